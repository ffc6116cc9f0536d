package people

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/journal"
)

// Bounds of reports. A report that exceeds one of the first five bounds is refused.
// Handled reports do not count, and neither do those that a removal hides.
const (
	// ReportsPerHour is how many reports one user may send.
	ReportsPerHour = 5
	// reportsSharedMax is how many reports may wait for a moderator, whoever has sent them. It includes merged ones.
	reportsSharedMax = 500
	// reportsOwnMax is how many waiting reports each user may have beyond that. So a flood cannot keep others out.
	reportsOwnMax = 5
	// reportsOpenMax is how long the list of open reports may be. Filling it takes 300 identities.
	reportsOpenMax = 2000
	// reportsMax is how many reports may wait in all, including merged ones.
	reportsMax = 20_000
	// reportsQueuedMax is the length of the public queue at which reports are refused, so that people can still sign in during a flood.
	reportsQueuedMax = publicQueueMax / 8
	// reportsHandledMax is how many handled reports are listed. Older ones are only in the log.
	reportsHandledMax = 200
	// reportMergeTiles is the distance within which open reports about one painter merge.
	reportMergeTiles = 20
)

// reports is the part of the registry that holds players' reports.
type reports struct {
	epoch   uint64                   // the board's
	open    []*openReport            // oldest first
	handled []handledReport          // in the order in which they were handled
	sentMs  map[board.UserID][]int64 // times of each user's latest ReportsPerHour reports, oldest first
	// removed is Registry.removed.
	removed func(user board.UserID, madeAtMs int64) bool
}

// apply applies an event of kindReported or kindReportHandled.
func (r *reports) apply(e *event) {
	i := r.index(e.Report.ID)
	switch {
	case e.Kind == kindReported:
		if i < 0 {
			i = len(r.open)
			r.open = append(r.open, &openReport{Report: *e.Report})
		}
		user := e.Report.Reporter
		r.open[i].parts = append(r.open[i].parts, e.Report)
		r.sentMs[user] = appendLatest(r.sentMs[user], e.AtMs, ReportsPerHour)
	case e.Report.State == board.ReportOpen:
		r.reopen(e.Report.ID)
	case i >= 0:
		r.handled = append(r.handled, handledReport{Report: *e.Report, parts: r.open[i].parts})
		r.open = slices.Delete(r.open, i, i+1)
	}
}

// closed returns a report that is closed now, or nil.
func (r *reports) closed(id string) *handledReport {
	for i := range r.handled {
		if done := &r.handled[i]; done.ID == id && !done.reopened {
			return done
		}
	}
	return nil
}

// reopen opens a closed report again, even if that exceeds reportsOpenMax.
func (r *reports) reopen(id string) {
	done := r.closed(id)
	if done == nil {
		return
	}
	done.reopened = true
	report := openReport{*done.parts[0], done.parts}
	i, _ := slices.BinarySearchFunc(r.open, report.AtMs, func(o *openReport, atMs int64) int { return cmp.Compare(o.AtMs, atMs) })
	r.open = slices.Insert(r.open, i, &report)
}

// closedNow returns the reports that are closed now, in the order in which they were handled.
func (r *reports) closedNow() (list []board.Report) {
	for _, done := range r.handled {
		if !done.reopened {
			list = append(list, done.Report)
		}
	}
	return list
}

// reversedBy returns the closed reports whose closing an undo reverses.
func (r *reports) reversedBy(undo *board.BulkAction) []board.Report {
	if undo.Kind != board.BulkUndoModerator {
		return nil
	}
	return slices.DeleteFunc(r.closedNow(), func(report board.Report) bool { return !undo.Reverses("", report.By, report.HandledMs) })
}

// appendLatest appends v and keeps the last n elements.
func appendLatest[T any](list []T, v T, n int) []T {
	return append(list[max(len(list)+1-n, 0):], v)
}

// index returns the position of an open report, or -1.
func (r *reports) index(id string) int {
	return slices.IndexFunc(r.open, func(o *openReport) bool { return o.ID == id })
}

// decideAdd returns the event for a new report, or nil if its reporter has sent it before.
func (r *reports) decideAdd(report board.Report, nowMs int64) (*event, error) {
	waiting := r.waiting()
	i := slices.IndexFunc(waiting, func(o *openReport) bool {
		if o.Group != "" || report.Group != "" {
			return o.Group == report.Group && o.Template == report.Template && o.User == report.User
		}
		dx, dy := o.X-report.X, o.Y-report.Y
		samePainter := o.User == report.User
		return samePainter && max(dx, -dx, dy, -dy) <= reportMergeTiles
	})
	if i >= 0 && waiting[i].has(&report) {
		return nil, nil
	}
	if sent := r.sentMs[report.Reporter]; len(sent) == ReportsPerHour {
		if waitMs := sent[0] + time.Hour.Milliseconds() - nowMs; waitMs > 0 {
			return nil, &board.ReportRateError{PerHour: ReportsPerHour, WaitMs: waitMs}
		}
	}
	if err := checkRoom(waiting, report.Reporter, i < 0); err != nil {
		return nil, err
	}
	if i >= 0 {
		report.ID = waiting[i].ID
	}
	report.AtMs, report.State, report.Count = nowMs, board.ReportOpen, 0
	return &event{Kind: kindReported, AtMs: nowMs, Epoch: r.epoch, Report: &report}, nil
}

// checkRoom returns an error unless one more report of a user may wait. isNew is false if it merges into an open one.
func checkRoom(waiting []*openReport, reporter board.UserID, isNew bool) error {
	all, own := 0, 0
	for _, o := range waiting {
		all += len(o.parts)
		for _, part := range o.parts {
			if part.Reporter == reporter {
				own++
			}
		}
	}
	switch {
	case all >= reportsSharedMax && own >= reportsOwnMax:
		return fmt.Errorf("%w: %d of your reports are waiting for the moderators. Try again later", board.ErrRefused, own)
	case all >= reportsMax || isNew && len(waiting) >= reportsOpenMax:
		return fmt.Errorf("%w: %d reports are waiting for the moderators. Try again later", board.ErrRefused, all)
	}
	return nil
}

// decideSettle returns the event that closes a report.
func (r *reports) decideSettle(id string, state board.ReportState, by string, nowMs int64) (*event, error) {
	if i := r.index(id); i >= 0 {
		// The staff may close a report that a removal has just hidden. It then stays closed after an undo.
		report := cmp.Or(r.visible(r.open[i].parts), r.open[i]).merged()
		report.State, report.By, report.HandledMs = state, by, nowMs
		return &event{Kind: kindReportHandled, AtMs: nowMs, Epoch: r.epoch, Report: &report}, nil
	}
	if done := r.closed(id); done != nil {
		return nil, handledError{done.Report}
	}
	return nil, fmt.Errorf("%w: there is no open report %.20q. Reload the list", board.ErrRefused, id)
}

// handledError says that a report was closed before.
type handledError struct{ board.Report }

func (e handledError) Error() string {
	return fmt.Sprintf("%s has already %s this report. There is nothing left to do", e.By, e.State)
}

// AddReport stores a player's report, or merges it into an open one nearby. Sending it again changes nothing. A refusal is a
// *board.ReportRateError or wraps board.ErrRefused.
func (s *Service) AddReport(ctx context.Context, report board.Report) error {
	report.ID = randomHex(idBytes)
	s.mu.RLock()
	e, err := s.registry.reports.decideAdd(report, time.Now().UnixMilli())
	s.mu.RUnlock()
	if e == nil {
		return err // most of a flood ends here, without queuing
	}
	if s.journal.Waiting(journal.Ordinary) >= reportsQueuedMax {
		return board.ErrRegistryBusy
	}
	return s.submitPublic(ctx, func(reg *Registry, nowMs int64) (*event, error) { return reg.reports.decideAdd(report, nowMs) })
}

// SettleReport closes an open report and returns it. If somebody else was first, the error wraps board.ErrRefused and names them.
func (s *Service) SettleReport(ctx context.Context, id string, state board.ReportState, by string) (board.Report, error) {
	var e *event
	err := s.submit(ctx, s.afterReading(func(reg *Registry, nowMs int64) (_ *event, err error) {
		e, err = reg.reports.decideSettle(id, state, by, nowMs)
		return e, err
	}))
	if handled, ok := errors.AsType[handledError](err); ok {
		name, _ := s.NameOf(ctx, board.UserID(handled.By))
		handled.By = string(name)
		err = fmt.Errorf("%w: %w", board.ErrRefused, handled)
	}
	if err != nil {
		return board.Report{}, err
	}
	return read(s, func(reg *Registry) board.Report { return reg.withoutErasedName(*e.Report) }), nil
}

// Reports returns the open reports and then the latest handled ones, each newest first.
// It leaves out what the users of a removal have sent.
func (s *Service) Reports() []board.Report {
	s.mu.RLock()
	defer s.mu.RUnlock()
	r, list := &s.registry.reports, []board.Report{}
	for _, open := range slices.Backward(r.waiting()) {
		list = append(list, s.registry.withoutErasedName(open.merged()))
	}
	slices.SortStableFunc(list, func(a, b board.Report) int { return cmp.Compare(b.AtMs, a.AtMs) }) // a first part may be hidden
	listedMax := len(list) + reportsHandledMax
	for i := len(r.handled) - 1; i >= 0 && len(list) < listedMax; i-- {
		done := &r.handled[i]
		if o := r.visible(done.parts); o != nil && !done.reopened {
			report := s.registry.withoutErasedName(o.merged())
			report.State, report.By, report.HandledMs, report.Job = done.State, done.By, done.HandledMs, done.Job
			list = append(list, report)
		}
	}
	return list
}

// HasReported reports whether a user has sent a report. They need not have placed a tile for that.
func (s *Service) HasReported(user board.UserID) bool {
	return read(s, func(reg *Registry) bool { return len(reg.reports.sentMs[user]) > 0 })
}
