package jobplan

import (
	"math"
	"slices"

	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// A bulk action is one decision of a moderator that starts many jobs: removing 5,000 users takes 100 jobs.
// If each job had to read every block by itself, that would take minutes.
// So the jobs that name users share one plan, which covers all their users. Only one job has to carry it out.

// SharesPlan reports whether a job uses the shared plan of its bulk action.
func SharesPlan(jobs []store.Job, job *store.Job) bool {
	original := history.OriginalJob(jobs, job.Number)
	return job.Bulk != "" && original != nil && len(original.Users) > 0
}

// mergeBulk returns one rollback with the users, rectangles and periods of all jobs that share a bulk action's plan.
// The result only decides which tiles the planner looks at. The real jobs decide their colours.
func mergeBulk(jobs []store.Job, bulk string) *store.Job {
	merged := &store.Job{SinceMs: math.MaxInt64}
	for i := range jobs {
		if jobs[i].Bulk != bulk || !SharesPlan(jobs, &jobs[i]) {
			continue
		}
		original := history.OriginalJob(jobs, jobs[i].Number)
		merged.Users = append(merged.Users, original.Users...)
		merged.Rect = merged.Rect.Union(original.Rect)
		merged.SinceMs = min(merged.SinceMs, original.SinceMs)
		merged.AtMs = max(merged.AtMs, original.AtMs)
	}
	slices.Sort(merged.Users)
	merged.Users = slices.Compact(merged.Users)
	return merged
}
