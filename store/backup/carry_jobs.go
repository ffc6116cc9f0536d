package backup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A rollback selects placements by user, area and time, so it means the same on a restored board. A restore copies its row,
// with ID, author and time, and lets it start from the beginning. Clears and stamps paint, so they are lost like newer tiles.

// readJobsToCarry returns the jobs of a replaced board that may concern a board with this time of creation, oldest first.
// It leaves out the jobs of bulk actions, which package moderation starts again. After an error it returns what it could read.
func readJobsToCarry(ctx context.Context, st store.Store, createdMs int64) (jobs []store.JobRow, failure error) {
	meta, failure := st.Meta(ctx)
	sameBoard := meta.CreatedAtMs == createdMs
	for row, err := range st.Rows(ctx, store.Shard(board.OpsShard), "") {
		if err != nil {
			failure = errors.Join(failure, err)
			break
		}
		job, err := store.DecodeJobRow(row)
		failure = errors.Join(failure, err)
		// A player is the same on every board, but an area is not.
		concerns := sameBoard || job.AtMs > createdMs && (job.Users != "" || job.Undoes != "")
		if err == nil && job.Removal == "" && concerns {
			jobs = append(jobs, job)
		}
	}
	slices.SortFunc(jobs, func(a, b store.JobRow) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return jobs, failure
}

// carryJobs writes the rollbacks that the store lacks, and the undos of the jobs that it then has.
func (c *Carried) carryJobs(ctx context.Context, st store.Store, jobs []store.JobRow) error {
	existing, err := store.ReadJobs(ctx, st)
	if err != nil {
		return err
	}
	known := map[uint64]bool{}
	for _, job := range existing {
		known[job.Number] = true
	}
	for _, job := range jobs {
		switch selection := job.Selection(); {
		case known[job.Number]:
			continue
		case known[selection.Undoes]:
			c.Undos++
		case selection.Undoes != 0:
			continue // the job that it undoes is lost
		case selection.Paints() || revertsEndOfEvent(&selection, existing):
			c.LostJobs++
			continue
		default:
			c.Rollbacks++
		}
		job.Cursor, job.Charged, job.Placed, job.Done = store.JobCursor{}, 0, 0, false
		value, err := json.Marshal(job)
		if err != nil {
			return fmt.Errorf("job %s: %w", job.ID, err)
		}
		if err := commitToShard(ctx, st, store.Shard(board.OpsShard), store.Row{Key: job.ID, Value: value}); err != nil {
			return err
		}
		known[job.Number] = true
	}
	return nil
}

// revertsEndOfEvent reports whether a rollback would bring a finished event's tiles back. That can only happen if an earlier
// restore took the replaced board back to before that event's end.
func revertsEndOfEvent(rollback *store.Job, jobs []store.Job) bool {
	return len(rollback.Users) == 0 && rollback.SinceMs < store.EventStartMs(jobs, rollback.EndMs())
}
