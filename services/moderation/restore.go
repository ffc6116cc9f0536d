package moderation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
)

// restorePollEvery is how often FinishRestore looks at the jobs, and repeats a failed step.
const restorePollEvery = 20 * time.Millisecond

// FinishRestore carries out all unfinished bulk actions, and waits until every job is done. It then reopens the reports
// that a lost job had closed, such as the end of an event. No node may serve the board meanwhile. It retries until ctx ends.
func (s *Service) FinishRestore(ctx context.Context) error {
	for {
		done, err := s.tryFinishRestore(ctx)
		if done && err == nil {
			return nil
		}
		if !worker.Sleep(ctx, restorePollEvery) {
			return cmp.Or(err, ctx.Err())
		}
	}
}

func (s *Service) tryFinishRestore(ctx context.Context) (done bool, _ error) {
	if err := s.FinishPending(ctx); err != nil {
		return false, err
	}
	all, err := s.cfg.Operator.AllJobs(ctx)
	if err != nil || slices.ContainsFunc(all, func(job board.Job) bool { return !job.Done }) {
		return false, err
	}
	jobs := indexJobs(all)
	if err := s.cfg.People.Reports.Reopen(ctx, func(job string) bool { return jobs.byID[job] == nil }); err != nil {
		return false, err
	}
	return true, s.updateReports(ctx)
}
