package fitness

// timer measures how long a statement has been true without a break.
type timer struct {
	running bool
	sinceMs int64
}

// update records whether the statement is true now. It returns for how many milliseconds it has been true, or 0.
func (t *timer) update(nowMs int64, isTrue bool) int64 {
	if !isTrue || !t.running {
		t.running, t.sinceMs = isTrue, nowMs
	}
	return nowMs - t.sinceMs
}

// hold keeps a finding for a while after its cause has ended.
type hold struct{ untilMs int64 }

// update records whether the cause is present now, and reports whether it was present within the last holdMs.
func (h *hold) update(nowMs int64, cause bool, holdMs int64) bool {
	if cause {
		h.untilMs = nowMs + holdMs
	}
	return h.isActive(nowMs)
}

func (h *hold) isActive(nowMs int64) bool { return nowMs < h.untilMs }
