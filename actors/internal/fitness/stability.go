package fitness

// trackInterruptions records whether all peers are silent, and reports whether the node is Interrupted. A node is
// Interrupted for FlappingMs after two interruptions have begun within FlappingMs.
//
// Interruptions do not count in a cluster of two, where the node cannot tell which side is at fault. Nor do they count
// if the node itself is late, because the peers' statuses may then wait in its sockets.
func (p *pace) trackInterruptions(f *Facts, isLate bool) (interrupted bool) {
	silence := f.ExpectedMembers > 1 && f.PeersSilentMs > interruptionMs
	begins := silence && !p.inInterruption && !isLate
	p.inInterruption = silence
	p.justInterrupted.update(f.NowMs, silence, newsMs)
	isSecond := begins && p.interruptedOnce.isActive(f.NowMs)
	p.interruptedOnce.update(f.NowMs, begins, FlappingMs)
	return p.interruptedTwice.update(f.NowMs, isSecond, FlappingMs)
}

// trackPanics reports whether the node's actors keep panicking, or did so within panicHoldMs.
func (p *pace) trackPanics(f *Facts) bool {
	if !p.panicked.isActive(f.NowMs) {
		p.panicRounds = 0
	}
	hasNew := f.Panics > p.panics
	if hasNew {
		p.panicRounds++
	}
	p.panics = f.Panics
	p.panicked.update(f.NowMs, hasNew, FlappingMs)
	return p.panicking.update(f.NowMs, hasNew && p.panicRounds >= panicRoundsMax, panicHoldMs)
}
