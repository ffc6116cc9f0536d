package moderation

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
)

// SettleReportWith closes a report until a rollback or a removal is undone, and returns the report.
// The rollback need not hide the reported tile, whose painter may be innocent. But the log shows only the rollback,
// so it must be the caller's own, near the tile, and later than the report.
func (s *Service) SettleReportWith(ctx context.Context, id, rollback, by string) (board.Report, error) {
	report, err := s.findTileReport(id)
	if err != nil {
		return board.Report{}, err
	}
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return board.Report{}, err
	}
	undone, reach := indexJobs(all).undone, reachOf(board.Point{X: report.X, Y: report.Y})
	i := slices.IndexFunc(all, func(job board.Job) bool {
		isNamed := job.ID == rollback || job.Removal == rollback
		isInEffect := job.Kind == board.KindRollback.String() && job.Undoes == "" && !undone[job.ID]
		return isNamed && isInEffect && job.By == by && job.AtMs >= report.AtMs && job.Rect.Overlaps(reach)
	})
	if i < 0 {
		return board.Report{}, refusef("%.40q is not a rollback that you have made here since the report", rollback)
	}
	defer s.reportsDue.Store(true) // somebody may undo the rollback meanwhile
	if err := s.cfg.People.Reports.SettleByJob(ctx, id, all[i]); err != nil {
		return board.Report{}, err
	}
	return s.findTileReport(id)
}

// findTileReport returns an open or recently closed report about a tile.
func (s *Service) findTileReport(id string) (board.Report, error) {
	for _, report := range s.cfg.People.Reports.List() {
		if report.ID == id && report.Group == "" {
			return report, nil
		}
	}
	return board.Report{}, refusef("there is no report %.40q about a tile", id)
}

// updateReportsIfDue updates the reports after a start and after a failure, which may have come between a decision and its reports.
func (s *Service) updateReportsIfDue(ctx context.Context) error {
	failed, starting := s.reportsDue.Swap(false), !s.started.Swap(true)
	if !failed && !starting || len(s.cfg.People.Reports.List()) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, bulkTimeout)
	defer cancel()
	if failed {
		return s.updateReports(ctx)
	}
	return s.updateReportsBy(ctx, newestJob)
}

// newestJob returns the one job that a stop can have interrupted. Release 0.2.0 left the reports about older rollbacks open, and a start keeps them so.
func newestJob(all []board.Job) []board.Job {
	if len(all) == 0 {
		return nil
	}
	return []board.Job{slices.MaxFunc(all, func(a, b board.Job) int { return cmp.Compare(a.AtMs, b.AtMs) })}
}

// updateReports reopens the reports whose rollback is undone. Then it closes each open report whose placement is hidden by an active rollback,
// and those of finished events.
func (s *Service) updateReports(ctx context.Context) error {
	return s.updateReportsBy(ctx, func(all []board.Job) []board.Job { return all })
}

// updateReportsBy is like updateReports, but only the chosen jobs close reports about tiles.
func (s *Service) updateReportsBy(ctx context.Context, choose func(all []board.Job) []board.Job) (failure error) {
	defer func() {
		if failure != nil {
			s.reportsDue.Store(true)
		}
	}()
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil {
		return err
	}
	jobs := indexJobs(all)
	if err := s.cfg.People.Reports.Reopen(ctx, func(job string) bool { return jobs.undone[job] }); err != nil {
		return err
	}
	if err := s.settleDecidedReports(ctx); err != nil {
		return err
	}
	rollbacks, chosen := jobs.rollbacksByUser(), indexJobs(choose(all)).rollbacksByUser()
	for _, report := range s.cfg.People.Reports.List() {
		if report.State != board.ReportOpen {
			continue
		}
		if report.Group != "" { // a group outlasts plain rollbacks and events
			if err := s.settleGroupReport(ctx, report, rollbacks[report.User]); err != nil {
				return err
			}
			continue
		}
		if report.AtMs <= jobs.lastEnd.AtMs {
			if err := s.cfg.People.Reports.SettleByJob(ctx, report.ID, jobs.lastEnd); err != nil {
				return err
			}
			continue
		}
		if err := s.settleTileReport(ctx, report, all, onTile(chosen, report)); err != nil {
			return err
		}
	}
	return nil
}

// settleTileReport closes a report if one of the rollbacks hides its placement.
func (s *Service) settleTileReport(ctx context.Context, report board.Report, all []board.Job, rollbacks []*board.Job) error {
	if len(rollbacks) == 0 {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(all), func(job board.Job) bool { return job.AtMs >= report.AtMs })
	inEffectThen := onTile(indexJobs(earlier).rollbacksByUser(), report)
	atMs, err := s.cfg.Operator.ReportedMs(ctx, report, func(atMs int64) bool { return firstHiding(inEffectThen, atMs) != nil })
	if job := firstHiding(rollbacks, atMs); job != nil && err == nil {
		return s.cfg.People.Reports.SettleByJob(ctx, report.ID, *job)
	}
	return err
}

// onTile returns the rollbacks that cover a report's painter and tile.
func onTile(byUser map[board.UserID][]*board.Job, report board.Report) []*board.Job {
	return slices.DeleteFunc(slices.Concat(byUser[report.User], byUser[everybody]), func(job *board.Job) bool {
		return !job.Rect.Contains(board.Point{X: report.X, Y: report.Y})
	})
}

// firstHiding returns the first rollback whose period contains a time, or nil.
func firstHiding(rollbacks []*board.Job, atMs int64) *board.Job {
	for _, job := range rollbacks {
		if atMs >= job.SinceMs && atMs <= min(cmp.Or(job.UntilMs, job.AtMs), job.AtMs) {
			return job
		}
	}
	return nil
}
