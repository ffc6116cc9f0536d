package reports

import (
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// A new report that exceeds one of these bounds is refused. The last four count only waiting reports.
const (
	// PerHour is how many reports one user may send.
	PerHour = 5
	// sharedPartsMax is the number of waiting parts from which on ownPartsMax applies.
	sharedPartsMax = 500
	// ownPartsMax is how many waiting parts one user may then have. So a flood cannot keep others out.
	ownPartsMax = 5
	// waitingMax is how long the list of waiting reports may be. Filling it takes 300 identities.
	waitingMax = 2000
	// partsMax is how many parts may wait in all.
	partsMax = 20_000
)

// decideAdd returns the event for a new part, or nil if its reporter has sent it before.
func (st *State) decideAdd(part board.Report, nowMs int64) (*event.Event, error) {
	waiting := st.waiting()
	i := slices.IndexFunc(waiting, func(report parts) bool { return report.accepts(&part) })
	merges := i >= 0
	if merges && waiting[i].has(&part) {
		return nil, nil
	}
	if err := st.checkRate(part.Reporter, nowMs); err != nil {
		return nil, err
	}
	all, own := countParts(waiting, part.Reporter)
	if all >= sharedPartsMax && own >= ownPartsMax {
		return nil, fmt.Errorf("%w: %d of your reports are waiting for the moderators. Try again later",
			board.ErrRefused, own)
	}
	if all >= partsMax || (!merges && len(waiting) >= waitingMax) {
		return nil, fmt.Errorf("%w: %d reports are waiting for the moderators. Try again later", board.ErrRefused, all)
	}
	if merges {
		part.ID = waiting[i].first().ID
	}
	part.AtMs = nowMs
	part.State = board.ReportOpen
	part.Count = 0
	return event.New(nowMs, event.Reported{Epoch: st.cfg.Board.Epoch, Report: part}), nil
}

// checkRate returns a *board.ReportRateError if a user has sent PerHour reports within the last hour.
func (st *State) checkRate(reporter board.UserID, nowMs int64) error {
	sent := st.sentMs[reporter]
	if len(sent) < PerHour {
		return nil
	}
	waitMs := sent[0] + time.Hour.Milliseconds() - nowMs
	if waitMs <= 0 {
		return nil
	}
	return &board.ReportRateError{PerHour: PerHour, WaitMs: waitMs}
}

// countParts returns how many parts the reports have, and how many of them one user has sent.
func countParts(reports []parts, reporter board.UserID) (all, own int) {
	for _, report := range reports {
		all += len(report)
		for _, part := range report {
			if part.Reporter == reporter {
				own++
			}
		}
	}
	return all, own
}

// asClosed returns an open report as it is after somebody has closed it. It changes nothing.
func (st *State) asClosed(id string, state board.ReportState, by string, nowMs int64) (board.Report, error) {
	i := st.openIndex(id)
	if i < 0 {
		if closed := st.closingOf(id); closed != nil {
			return board.Report{}, alreadyClosedError{by: closed.report.By, state: closed.report.State}
		}
		return board.Report{}, fmt.Errorf("%w: there is no open report %.20q. Reload the list", board.ErrRefused, id)
	}
	shown := st.visible(st.open[i])
	if len(shown) == 0 {
		// The staff may close a report that a removal has just hidden. It then stays closed after an undo.
		shown = st.open[i]
	}
	report := shown.merged()
	report.State = state
	report.By = by
	report.HandledMs = nowMs
	return report, nil
}

// handledEvent returns the event that gives a report its new state.
func (st *State) handledEvent(report board.Report, nowMs int64) *event.Event {
	return event.New(nowMs, event.ReportHandled{Epoch: st.cfg.Board.Epoch, Report: report})
}

// alreadyClosedError says that a report was closed before.
type alreadyClosedError struct {
	by    string
	state board.ReportState
}

func (e alreadyClosedError) Error() string {
	return fmt.Sprintf("%s has already %s this report. There is nothing left to do", e.by, e.state)
}
