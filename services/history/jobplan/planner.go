// Package jobplan computes which tiles a rollback, an undo or a stamp has to write. The actors then write them.
//
// A plan is a list of tiles with their new colours. The plan of a rollback or an undo makes each tile show its newest
// public placement again. Package history defines jobs, and history.Rule says what is public.
// Times are Unix milliseconds. Begin with NewPlanner, then read Rollback.Plan.
package jobplan

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// Planner says what a job has to write.
type Planner interface {
	// Plan returns the changes within a chunk's rectangle, sorted by tile. jobs are all jobs of the board.
	// It can be called again after an error.
	Plan(ctx context.Context, st history.Reader, jobs []store.Job, rect board.Rect) ([]store.Change, error)
}

// NewPlanner returns the planner of the stamp, rollback or undo with a number.
func NewPlanner(jobs []store.Job, number uint64) Planner {
	job := findJob(jobs, number)
	if job != nil && job.Stamp != "" {
		return &stampPlanner{job: job, stamp: board.Stamp{Rect: job.Rect}}
	}
	return NewRollback(jobs, number)
}

// findJob returns the job with a number, or nil.
func findJob(jobs []store.Job, number uint64) *store.Job {
	for i := range jobs {
		if jobs[i].Number == number {
			return &jobs[i]
		}
	}
	return nil
}
