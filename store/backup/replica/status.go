package replica

import (
	"cmp"
	"time"
)

// Status says what the bucket has.
type Status struct {
	Board   string    // the ID under which the bucket has this board; empty until the first check
	Newest  time.Time // the time of the newest copy; zero until a check has found a whole copy, and during a repair
	Checked time.Time // when the last successful check began

	// Behind is at least the age of the oldest change that no copy has. It also grows while a check is overdue.
	// So 0 means that a restore has every change.
	Behind        time.Duration
	Overdue       bool // Checked is more than checkValidFor ago
	HeldUnchanged bool // the board is unchanged since its restore, so nothing is sent
	// NeedsChange asks the operator to end the hold by changing the board, unless this is a trial restore.
	// A held board gets no new copies, and its old copies do not expire.
	NeedsChange bool

	Err      error   // why the copy cannot be sent or checked
	CleanErr error   // why old copies cannot be deleted
	Others   []Board // the other boards in the bucket, with only ID and Newest
	Future   string  // the name of a base whose time is ahead of the clock, or ""; only a Periodic sets this field
	Sent     int64   // the bytes that were uploaded since the node's start

	// Only a Periodic sets these fields.
	Lacks      Lacks
	UrgentLate bool // the copy of a closing or a protection should have arrived by now
}

// Lacks lists changes that were made after the newest copy began. The zero value does not promise that the copy has
// every change: new names are not listed, and neither are the changes since the last Periodic.Watch.
type Lacks struct {
	Placements  uint64
	Closing     bool
	Protections bool // any change that PeriodicConfig.IsUrgent selects
}

// published is a snapshot of the sender's fields, which Sender.Status reads from other goroutines.
type published struct {
	Status
	currentAt, uncheckedSince time.Time
	feed                      Feed // the active run's feed if activeRun.isSent is true, and otherwise nil
}

// publish updates the snapshot that Sender.Status reads.
func (s *Sender) publish() {
	p := published{Status: s.status, currentAt: s.currentAt, uncheckedSince: s.uncheckedSince}
	p.HeldUnchanged = s.held == heldUnchanged
	p.Err = cmp.Or(s.sendTask.err, s.checkTask.err, s.baseTask.err, s.firstBaseError(),
		s.readBackTask.err, s.idleTask.err, s.heldError())
	p.CleanErr = s.cleanTask.err
	if p.Checked.IsZero() {
		p.Newest = time.Time{}
	}
	if s.active.isSent() {
		p.feed = s.active.feed
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.published = p
}

// forgetCheck makes the status say that no whole copy is known.
func (s *Sender) forgetCheck() {
	if !s.status.Checked.IsZero() {
		s.status.Checked = time.Time{}
		s.uncheckedSince = s.config.Now()
	}
}

// isSent reports whether the bucket has a base of the run, and every change that was taken from the feed.
// It returns false for a nil run.
func (active *activeRun) isSent() bool {
	return active != nil && active.hasBase() && len(active.unsent) == 0 && !active.isTaking
}

// Status says what the bucket has.
func (s *Sender) Status() Status {
	s.mu.Lock()
	defer s.mu.Unlock()
	p, now := s.published, s.config.Now()
	status := p.Status
	status.Sent = s.sent.Load()
	status.HeldUnchanged = p.HeldUnchanged && s.config.Store.Unchanged()
	status.NeedsChange = status.HeldUnchanged && now.Sub(s.config.RestoredAt) >= unchangedWarnAfter
	isAllSent := p.feed != nil && !p.feed.Pending()
	// Each case below sets Behind to at least a millisecond, because 0 would promise that nothing is missing.
	if !status.HeldUnchanged && !isAllSent {
		status.Behind = max(now.Sub(p.currentAt), time.Millisecond)
	}
	if p.Checked.IsZero() {
		status.Behind = max(status.Behind, now.Sub(p.uncheckedSince), time.Millisecond)
	} else if late := now.Sub(p.Checked) - checkValidFor; late > 0 {
		status.Overdue = true
		status.Behind = max(status.Behind, late, time.Millisecond)
	}
	return status
}
