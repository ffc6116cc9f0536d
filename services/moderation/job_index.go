package moderation

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// jobIndex answers questions about all jobs of a board.
type jobIndex struct {
	all     []board.Job // oldest first
	byID    map[string]*board.Job
	byBulk  map[string][]*board.Job // by the ID of their bulk action
	lastEnd board.Job               // the clear that ended the previous event; zero during the first one
	undone  map[string]bool         // by ID. A job is in effect again after its undo was undone
}

func indexJobs(jobs []board.Job) *jobIndex {
	x := &jobIndex{all: jobs, byID: map[string]*board.Job{}, byBulk: map[string][]*board.Job{}, undone: map[string]bool{}}
	for i := range slices.Backward(jobs) {
		job := &jobs[i]
		x.byID[job.ID], x.byBulk[job.Removal] = job, append(x.byBulk[job.Removal], job)
		if job.EndsEvent > x.lastEnd.EndsEvent {
			x.lastEnd = *job
		}
		if job.Undoes != "" && !x.undone[job.ID] {
			x.undone[job.Undoes] = true
		}
	}
	return x
}

// original returns the rollback, clear or stamp at the end of a chain of undos.
func (x *jobIndex) original(job *board.Job) *board.Job {
	for x.byID[job.Undoes] != nil {
		job = x.byID[job.Undoes]
	}
	return job
}

// everybody stands for the users of a rollback that names none.
const everybody board.UserID = ""

// rollbacksByUser returns the rollbacks in effect, by the user whose placements they revert.
func (x *jobIndex) rollbacksByUser() map[board.UserID][]*board.Job {
	rollbacks := map[board.UserID][]*board.Job{}
	for i := range x.all {
		job := &x.all[i]
		if job.Kind != board.KindRollback.String() || job.Undoes != "" || x.undone[job.ID] {
			continue
		}
		if job.Users == "" {
			rollbacks[everybody] = append(rollbacks[everybody], job)
		}
		for _, user := range job.Users.Users() {
			rollbacks[user] = append(rollbacks[user], job)
		}
	}
	return rollbacks
}
