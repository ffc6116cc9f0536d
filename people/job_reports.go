package people

import (
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// SettleByJob closes a report because a rollback hides its placement. It does nothing unless the report is open.
func (s *Service) SettleByJob(ctx context.Context, id string, job board.Job) error {
	return s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		e, _ := reg.reports.decideSettle(id, board.ReportSettled, job.By, nowMs)
		if e != nil {
			e.Report.Job = job.ID
		}
		return e, nil
	})
}

// ReopenReports reopens each report that a job has closed, if undone returns true for that job's ID.
func (s *Service) ReopenReports(ctx context.Context, undone func(job string) bool) error {
	if err := s.Refresh(ctx); err != nil {
		return err
	}
	for _, report := range read(s, func(reg *Registry) []board.Report { return reg.reports.closedNow() }) {
		if report.Job == "" || !undone(report.Job) {
			continue
		}
		if err := s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
			if done := reg.reports.closed(report.ID); done == nil || done.Job != report.Job {
				return nil, nil
			}
			return &event{Kind: kindReportHandled, AtMs: nowMs, Epoch: reg.reports.epoch, Report: &board.Report{ID: report.ID, State: board.ReportOpen}}, nil
		}); err != nil {
			return err
		}
	}
	return nil
}

// ReportsHandledByStaff returns the reports that the staff closed by hand, oldest first, once per closing. Some may have reopened since.
func (s *Service) ReportsHandledByStaff() []board.Report {
	return read(s, func(reg *Registry) (list []board.Report) {
		for _, done := range reg.reports.handled {
			list = append(list, reg.withoutErasedName(done.Report))
		}
		return slices.DeleteFunc(list, func(report board.Report) bool { return report.Job != "" })
	})
}
