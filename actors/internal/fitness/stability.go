package fitness

const (
	// FlappingMs is the period within which a second interruption, crash or panic counts as a repetition.
	FlappingMs = 30_000
	// interruptionMs is how long all peers must be silent to count as an interruption. It is two missed statuses.
	interruptionMs = 2000
	// panicStreakLimit is the panicJudge.streak at which a node's actors count as panicking again and again.
	panicStreakLimit = 4
	// panicHoldMs is long, because the panics end when the node gives its work away, and would return with that work.
	panicHoldMs = 600_000
)

// interruptionJudge finds out whether a node keeps losing contact with all its peers.
type interruptionJudge struct {
	wasSilent          bool // all peers were silent at the previous decision
	recentSilence      hold // active while all peers are silent, and for statusDelayMs afterwards
	recentInterruption hold // active for FlappingMs after an interruption has begun

	interrupted, unstable hold // each keeps the finding of that name
}

// judge returns Interrupted if two interruptions have begun within FlappingMs. It adds Unstable if the peers are not
// the cause. isLate says that the node itself is TimersLate or Lagging.
func (j *interruptionJudge) judge(f *Facts, isLate bool) Condition {
	// Silence does not count in a cluster of two, where the node cannot tell which of the two is at fault.
	isSilent := f.ExpectedMembers >= 2 && f.PeersSilentMs > interruptionMs
	// Nor is it an interruption if the node is late, because the peers' statuses may wait unread in its sockets.
	begins := isSilent && !j.wasSilent && !isLate
	j.wasSilent = isSilent

	isRepeated := begins && j.recentInterruption.isActive(f.NowMs)
	j.recentInterruption.update(f.NowMs, begins, FlappingMs)
	interrupted := j.interrupted.update(f.NowMs, isRepeated, FlappingMs)

	// Only the statuses that arrive just after the silence show whether the peers were interrupted or late too.
	wasSilentRecently := j.recentSilence.update(f.NowMs, isSilent, statusDelayMs)
	justReconnected := wasSilentRecently && !isSilent
	fineNodes := f.countHealthyWithout(TimersLate) // a healthy node is neither Interrupted nor Lagging
	peersWereFine := justReconnected && f.isAtLeastHalf(fineNodes)
	unstable := j.unstable.update(f.NowMs, interrupted && peersWereFine, FlappingMs)
	return Interrupted.If(interrupted) | Unstable.If(unstable)
}

// panicJudge finds out whether a node's actors keep panicking.
type panicJudge struct {
	lastPanics  int64 // Facts.Panics at the previous decision
	streak      int   // how many decisions have seen new panics; FlappingMs without a panic resets it
	recentPanic hold  // active for FlappingMs after a panic
	panicking   hold  // active for panicHoldMs after each panic, once streak has reached panicStreakLimit
}

// judge returns Interrupted, Unstable and Crashing together, or none of them.
func (j *panicJudge) judge(f *Facts) Condition {
	hasNewPanics := f.Panics > j.lastPanics
	j.lastPanics = f.Panics
	if !j.recentPanic.isActive(f.NowMs) {
		j.streak = 0
	}
	if hasNewPanics {
		j.streak++
	}
	j.recentPanic.update(f.NowMs, hasNewPanics, FlappingMs)
	panicking := j.panicking.update(f.NowMs, hasNewPanics && j.streak >= panicStreakLimit, panicHoldMs)
	return (Interrupted | Unstable | Crashing).If(panicking)
}
