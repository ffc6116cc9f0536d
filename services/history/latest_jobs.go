package history

import (
	"context"
	"time"
)

type latestJobsKey struct{}

// WithLatestJobs returns a context in which every RuleCache knows all jobs that have started before this call.
func WithLatestJobs(ctx context.Context) context.Context {
	return context.WithValue(ctx, latestJobsKey{}, time.Now())
}

// oldestCheckAllowed returns the time after which a RuleCache must have checked for new jobs, to serve ctx.
func oldestCheckAllowed(ctx context.Context) time.Time {
	oldest := time.Now().Add(-RuleMaxAge)
	if asked, ok := ctx.Value(latestJobsKey{}).(time.Time); ok && asked.After(oldest) {
		return asked
	}
	return oldest
}
