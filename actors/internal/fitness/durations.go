package fitness

// stopwatch measures how long a statement has been true without a break. It lets a finding wait until its cause has
// lasted. The zero value is ready for use.
type stopwatch struct {
	running bool
	startMs int64
}

// update records whether the statement is true now. It returns for how many milliseconds it has been true, or 0.
func (s *stopwatch) update(nowMs int64, isTrue bool) int64 {
	if !isTrue {
		s.running = false
		return 0
	}
	if !s.running {
		s.running, s.startMs = true, nowMs
	}
	return nowMs - s.startMs
}

// hold keeps a finding for a while after its cause has ended. The zero value is ready for use.
type hold struct{ untilMs int64 }

// update records whether the cause is present now. It reports whether the hold is active, which means that the cause
// was present within the last holdMs.
func (h *hold) update(nowMs int64, cause bool, holdMs int64) bool {
	if cause {
		h.untilMs = nowMs + holdMs
	}
	return h.isActive(nowMs)
}

func (h *hold) isActive(atMs int64) bool { return atMs < h.untilMs }
