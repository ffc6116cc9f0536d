package reports

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// StateConfig is what a State needs. Its functions are called under the journal's lock, so they must not take it.
type StateConfig struct {
	Board event.Board
	// Removed reports whether a removal hides what a user made at a time.
	Removed func(user board.UserID, madeAtMs int64) bool
	// Erased reports whether a user was erased.
	Erased func(board.UserID) bool
}

// State holds the reports after the journal's events so far. It does no I/O, reads no clock and takes no lock.
type State struct {
	cfg      StateConfig
	open     []parts                  // oldest first
	closings []closing                // oldest first
	sentMs   map[board.UserID][]int64 // the times of each user's latest PerHour reports, oldest first
}

// closing records that somebody has closed a report.
type closing struct {
	report   board.Report // as it was closed
	parts    parts
	reopened bool
}

// NewState returns the state before the first event.
func NewState(cfg StateConfig) *State {
	return &State{cfg: cfg, sentMs: map[board.UserID][]int64{}}
}

// Apply applies the next event. It ignores reports about tiles that a reset has deleted.
func (st *State) Apply(e *event.Event) {
	switch body := e.Body.(type) {
	case event.Reported:
		if !st.cfg.Board.WasResetAfter(body.Epoch, e.AtMs) {
			st.addPart(body.Report, e.AtMs)
		}
	case event.ReportHandled:
		if st.cfg.Board.WasResetAfter(body.Epoch, e.AtMs) {
			return
		}
		if body.Report.State == board.ReportOpen {
			st.reopen(body.Report.ID)
		} else {
			st.close(body.Report)
		}
	case event.BulkBegun:
		for _, report := range st.ReversedBy(&body.Action) {
			if report.Job == "" { // a report that a job closed reopens when that job is undone
				st.reopen(report.ID)
			}
		}
	default: // no other event concerns reports
	}
}

// addPart adds a part to the open report with its ID, or opens a new report.
func (st *State) addPart(part board.Report, atMs int64) {
	if i := st.openIndex(part.ID); i >= 0 {
		st.open[i] = append(st.open[i], &part)
	} else {
		st.open = append(st.open, parts{&part})
	}
	sent := append(st.sentMs[part.Reporter], atMs)
	if len(sent) > PerHour {
		sent = sent[1:]
	}
	st.sentMs[part.Reporter] = sent
}

// close closes a report, if it is open.
func (st *State) close(report board.Report) {
	i := st.openIndex(report.ID)
	if i < 0 {
		return
	}
	st.closings = append(st.closings, closing{report: report, parts: st.open[i]})
	st.open = slices.Delete(st.open, i, i+1)
}

// reopen opens a closed report again, even if that exceeds waitingMax.
func (st *State) reopen(id string) {
	closed := st.closingOf(id)
	if closed == nil {
		return
	}
	closed.reopened = true
	byTime := func(report parts, atMs int64) int { return cmp.Compare(report.first().AtMs, atMs) }
	i, _ := slices.BinarySearchFunc(st.open, closed.parts.first().AtMs, byTime)
	st.open = slices.Insert(st.open, i, closed.parts)
}

// openIndex returns the position of an open report, or -1.
func (st *State) openIndex(id string) int {
	return slices.IndexFunc(st.open, func(report parts) bool { return report.first().ID == id })
}

// closingOf returns how a report was closed, or nil if it is not closed now.
func (st *State) closingOf(id string) *closing {
	for i := range st.closings {
		c := &st.closings[i]
		if c.report.ID == id && !c.reopened {
			return c
		}
	}
	return nil
}

// closedNow returns the reports that are closed now, in the order in which they were closed.
func (st *State) closedNow() []board.Report {
	var list []board.Report
	for _, c := range st.closings {
		if !c.reopened {
			list = append(list, c.report)
		}
	}
	return list
}

// ReversedBy returns the closed reports whose closing a bulk action reverses. Only the undo of a moderator does that.
func (st *State) ReversedBy(action *board.BulkAction) []board.Report {
	if action.Kind != board.BulkUndoModerator {
		return nil
	}
	const noRemoval = ""
	return slices.DeleteFunc(st.closedNow(), func(report board.Report) bool {
		return !action.Reverses(noRemoval, report.By, report.HandledMs)
	})
}

// visible returns the parts of a report that no removal hides.
func (st *State) visible(report parts) parts {
	hidden := func(part *board.Report) bool { return st.cfg.Removed(part.Reporter, part.AtMs) }
	if !slices.ContainsFunc(report, hidden) {
		return report
	}
	return slices.DeleteFunc(slices.Clone(report), hidden)
}

// waiting returns the visible parts of the waiting reports, oldest report first.
func (st *State) waiting() []parts {
	var list []parts
	for _, report := range st.open {
		if visible := st.visible(report); len(visible) > 0 {
			list = append(list, visible)
		}
	}
	return list
}

// withoutErasedName replaces the name of a reported group if its author was erased, as package groups does.
func (st *State) withoutErasedName(report board.Report) board.Report {
	author := cmp.Or(report.GroupNamedBy, report.User) // 0.3.0 stored only the founder
	if report.Group != "" && st.cfg.Erased(author) {
		report.GroupName = board.Name("group " + report.Group)
	}
	return report
}
