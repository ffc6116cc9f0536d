package reports

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/people/internal/event"
)

const (
	// queuedMax is the length of the journal's public queue at which reports are refused.
	// So people can still sign in during a flood.
	queuedMax = event.PublicQueueMax / 8
	// ClosedListedMax is how many closed reports Service.List returns. Older ones are only in the moderators' log.
	ClosedListedMax = 200
	// anyOpenKept is how long Service.AnyOpen reuses its answer. Every page asks, and a flood makes the check slow.
	anyOpenKept = 200 * time.Millisecond
)

// Directory knows what users are called.
type Directory interface {
	NameOf(context.Context, board.UserID) (board.Name, error)
}

// Service keeps the reports for one node. Its methods are safe for concurrent use.
type Service struct {
	journal   *event.Journal
	state     *State // guarded by the journal's lock
	directory Directory

	anyOpen struct {
		sync.Mutex
		answer  bool
		checked time.Time
	}
}

// NewService returns a service. The caller applies the journal's events to the state.
func NewService(journal *event.Journal, state *State, directory Directory) *Service {
	return &Service{journal: journal, state: state, directory: directory}
}

// Add stores a player's report, or merges it into an open one nearby. Sending it again changes nothing.
// A refusal is a *board.ReportRateError or wraps board.ErrRefused.
func (s *Service) Add(ctx context.Context, report board.Report) error {
	report.ID = event.NewID()
	decide := func(nowMs int64) (*event.Event, error) { return s.state.decideAdd(report, nowMs) }
	planned, err := s.journal.DryRun(decide)
	if err != nil || planned == nil {
		return err // most of a flood ends here, without queuing
	}
	if s.journal.PublicQueueLen() >= queuedMax {
		return board.ErrRegistryBusy
	}
	return s.journal.Submit(ctx, event.PublicQueue, decide)
}

// Settle closes an open report and returns it.
// If somebody else was first, the error wraps board.ErrRefused and names them.
func (s *Service) Settle(ctx context.Context, id string, state board.ReportState, by string) (board.Report, error) {
	ctx = idempotency.Part(ctx, id) // one request may close several reports
	stored, err := s.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		report, err := s.state.asClosed(id, state, by, nowMs)
		if err != nil {
			return nil, err
		}
		return s.state.handledEvent(report, nowMs), nil
	})
	if already, ok := errors.AsType[alreadyClosedError](err); ok {
		name, _ := s.directory.NameOf(ctx, board.UserID(already.by)) // after an error, the name is the ID
		already.by = string(name)
		return board.Report{}, fmt.Errorf("%w: %w", board.ErrRefused, already)
	}
	if err != nil {
		return board.Report{}, err
	}
	s.journal.RLock()
	defer s.journal.RUnlock()
	return s.state.withoutErasedName(stored.Body.(event.ReportHandled).Report), nil
}

// SettleByJob closes a report because a rollback hides its placement. It does nothing unless the report is open.
func (s *Service) SettleByJob(ctx context.Context, id string, job board.Job) error {
	return s.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		report, notOpen := s.state.asClosed(id, board.ReportSettled, job.By, nowMs)
		if notOpen != nil {
			return nil, nil
		}
		report.Job = job.ID
		return s.state.handledEvent(report, nowMs), nil
	})
}

// Reopen reopens each report that a job has closed, if undone returns true for that job's ID.
func (s *Service) Reopen(ctx context.Context, undone func(job string) bool) error {
	if err := s.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return err
	}
	s.journal.RLock()
	closed := s.state.closedNow()
	s.journal.RUnlock()
	for _, report := range closed {
		if report.Job == "" || !undone(report.Job) {
			continue
		}
		if err := s.reopenIfClosedBy(ctx, report.ID, report.Job); err != nil {
			return err
		}
	}
	return nil
}

func (s *Service) reopenIfClosedBy(ctx context.Context, id, job string) error {
	return s.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		closed := s.state.closingOf(id)
		if closed == nil || closed.report.Job != job {
			return nil, nil
		}
		return s.state.handledEvent(board.Report{ID: id, State: board.ReportOpen}, nowMs), nil
	})
}

// List returns the open reports and then the latest closed ones, each newest first.
// It leaves out what the users of a removal have sent.
func (s *Service) List() []board.Report {
	s.journal.RLock()
	defer s.journal.RUnlock()
	list := []board.Report{}
	for _, report := range slices.Backward(s.state.waiting()) {
		list = append(list, s.state.withoutErasedName(report.merged()))
	}
	// A report has the time of its first visible part, so a removal can change the order.
	slices.SortStableFunc(list, func(a, b board.Report) int { return cmp.Compare(b.AtMs, a.AtMs) })

	listedMax := len(list) + ClosedListedMax
	for _, closed := range slices.Backward(s.state.closings) {
		if len(list) == listedMax {
			break
		}
		visible := s.state.visible(closed.parts)
		if closed.reopened || len(visible) == 0 {
			continue
		}
		report := s.state.withoutErasedName(visible.merged())
		report.State = closed.report.State
		report.By = closed.report.By
		report.HandledMs = closed.report.HandledMs
		report.Job = closed.report.Job
		list = append(list, report)
	}
	return list
}

// AnyOpen reports whether List has an open report. Its answer is up to anyOpenKept old.
func (s *Service) AnyOpen() bool {
	s.anyOpen.Lock()
	defer s.anyOpen.Unlock()
	if time.Since(s.anyOpen.checked) >= anyOpenKept {
		s.journal.RLock()
		defer s.journal.RUnlock()
		s.anyOpen.answer = len(s.state.waiting()) > 0
		s.anyOpen.checked = time.Now()
	}
	return s.anyOpen.answer
}

// HandledByStaff returns the reports that the staff has closed by hand, oldest first, once for each closing.
// Some may have reopened since.
func (s *Service) HandledByStaff() []board.Report {
	s.journal.RLock()
	defer s.journal.RUnlock()
	var list []board.Report
	for _, closed := range s.state.closings {
		if closed.report.Job == "" {
			list = append(list, s.state.withoutErasedName(closed.report))
		}
	}
	return list
}

// HasReported reports whether a user has sent a report. They need not have placed a tile for that.
func (s *Service) HasReported(user board.UserID) bool {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return len(s.state.sentMs[user]) > 0
}
