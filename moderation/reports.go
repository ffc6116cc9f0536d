package moderation

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// RemoveGroup removes a group of players, and settles the reports about it.
func (s *Service) RemoveGroup(ctx context.Context, id board.GroupID, by, why string) error {
	if err := s.cfg.Groups.Remove(ctx, id, by, why); err != nil {
		return err
	}
	s.cfg.Log.Info("group removed", "group", id, "by", by, "why", why)
	for _, report := range s.cfg.People.Reports() {
		if report.Group == id && report.State == board.ReportOpen {
			_, _ = s.cfg.People.SettleReport(ctx, report.ID, board.ReportSettled, by) // if that fails, the desk still lists it
		}
	}
	return nil
}

// updateReports reopens the reports whose rollback is undone. Then it closes each open report whose placement is hidden by an active rollback,
// and those of finished events.
func (s *Service) updateReports(ctx context.Context) error {
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return err
	}
	jobs := indexJobs(all)
	if err := s.cfg.People.ReopenReports(ctx, func(job string) bool { return jobs.undone[job] }); err != nil {
		return err
	}
	rollbacks := jobs.rollbacksByUser()
	for _, report := range s.cfg.People.Reports() {
		if report.State != board.ReportOpen || report.Group != "" { // a group outlasts rollbacks and events
			continue
		}
		if report.AtMs <= jobs.lastEnd.AtMs {
			if err := s.cfg.People.SettleByJob(ctx, report.ID, jobs.lastEnd); err != nil {
				return err
			}
			continue
		}
		onTile := slices.DeleteFunc(slices.Concat(rollbacks[report.User], rollbacks[everybody]), func(job *board.Job) bool {
			return !job.Rect.Contains(board.Point{X: report.X, Y: report.Y})
		})
		if len(onTile) == 0 {
			continue
		}
		atMs, err := s.cfg.Operator.ReportedMs(ctx, report)
		hides := func(job *board.Job) bool {
			return atMs >= job.SinceMs && atMs <= min(cmp.Or(job.UntilMs, job.AtMs), job.AtMs)
		}
		if i := slices.IndexFunc(onTile, hides); i >= 0 {
			err = s.cfg.People.SettleByJob(ctx, report.ID, *onTile[i])
		}
		if err != nil {
			return err
		}
	}
	return nil
}
