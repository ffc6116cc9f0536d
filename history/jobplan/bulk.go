package jobplan

import (
	"math"
	"slices"

	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// A removal of 5,000 users has 100 jobs. If each had to read every block by itself, that would take minutes. So a bulk action's jobs for named users
// share one plan, which covers all their users. Only one of these jobs has to write it.

// SharesPlan reports whether a job uses the shared plan of its bulk action.
func SharesPlan(jobs []store.Job, job *store.Job) bool {
	first := history.OriginalJob(jobs, job.Number)
	return job.Bulk != "" && first != nil && len(first.Users) > 0
}

// sharedSelection merges the users, rectangles and periods of the jobs that share a bulk action's plan into one rollback.
// The result only decides which tiles the planner looks at. The real jobs decide their colours.
func sharedSelection(jobs []store.Job, bulk string) *store.Job {
	shared := &store.Job{SinceMs: math.MaxInt64}
	for i := range jobs {
		if jobs[i].Bulk != bulk || !SharesPlan(jobs, &jobs[i]) {
			continue
		}
		first := history.OriginalJob(jobs, jobs[i].Number)
		shared.Users, shared.Rect = append(shared.Users, first.Users...), shared.Rect.Union(first.Rect)
		shared.SinceMs, shared.AtMs = min(shared.SinceMs, first.SinceMs), max(shared.AtMs, first.AtMs)
	}
	slices.Sort(shared.Users)
	shared.Users = slices.Compact(shared.Users)
	return shared
}
