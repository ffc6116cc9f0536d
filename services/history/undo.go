package history

import (
	"slices"

	"github.com/placed-board/placed/store"
)

// OriginalJob returns the rollback, clear or stamp that the job with a number goes back to.
// That is the job itself, unless it is an undo. An undo may name another undo.
// OriginalJob returns nil if one of these jobs is missing.
func OriginalJob(jobs []store.Job, number uint64) *store.Job {
	for {
		i := slices.IndexFunc(jobs, func(job store.Job) bool { return job.Number == number })
		if i < 0 {
			return nil
		}
		if jobs[i].Undoes == 0 {
			return &jobs[i]
		}
		number = jobs[i].Undoes
	}
}

// undoIndex lists undos by the number of the job that they undo.
type undoIndex map[uint64][]*store.Job

func indexUndos(jobs []store.Job) undoIndex {
	undos := undoIndex{}
	for i := range jobs {
		job := &jobs[i]
		if job.Undoes != 0 {
			undos[job.Undoes] = append(undos[job.Undoes], job)
		}
	}
	return undos
}

// isActive reports whether a job is in effect. It is, unless one of its undos is in effect.
func (undos undoIndex) isActive(job *store.Job) bool {
	return !slices.ContainsFunc(undos[job.Number], undos.isActive)
}
