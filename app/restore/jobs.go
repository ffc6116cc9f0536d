package restore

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

// This file keeps rollbacks, and the undos of jobs.
//
// A rollback selects placements by user, area and time, so it means the same on a restored board.
// A restore copies the rollback's row, with ID, author and time, and lets the job start from the beginning.
// The other jobs, clears and stamps, only paint tiles. A restore drops them, like all tiles newer than the backup.

// readJobRows returns a board's jobs, oldest first. After an error it returns what it could read.
func readJobRows(ctx context.Context, st store.Store) (jobs []store.JobRow, failure error) {
	for row, err := range st.Rows(ctx, store.Shard(board.OpsShard), "") {
		if err != nil {
			failure = errors.Join(failure, err)
			break
		}
		job, err := store.DecodeJobRow(row)
		if err != nil {
			failure = errors.Join(failure, err)
			continue
		}
		jobs = append(jobs, job)
	}
	slices.SortFunc(jobs, func(a, b store.JobRow) int { return cmp.Compare(a.AtMs, b.AtMs) })
	return jobs, failure
}

// keepJobs copies the rollbacks and undos that concern the target. writeMissingJobs filters out other kinds of jobs.
func (k *keeper) keepJobs(ctx context.Context, from newerBoard) error {
	jobs, err := readJobRows(ctx, from)
	if err != nil {
		k.damageReporter("rollbacks", from)(err)
	}
	sameBoard := k.isSameBoard(ctx, from)
	jobs = slices.DeleteFunc(jobs, func(job store.JobRow) bool {
		// A job from a different board counts only if it selects users or undoes a job.
		// A user is the same person on every board, but an area has different tiles.
		suitsAnyBoard := job.Users != "" || job.UndoesNumber != 0
		// The job must also be newer than the target's creation. An older job selects none of the target's placements.
		isAfterTargetCreation := job.AtMs > k.meta.CreatedAtMs
		concernsTarget := sameBoard || (suitsAnyBoard && isAfterTargetCreation)
		// Removal is set if one of these started the job: a removal, its undo, or the undo of a moderator's actions.
		// keepPeople copies those decisions, and finishModeration starts their jobs again.
		isStartedAgain := job.Removal != ""
		return isStartedAgain || !concernsTarget
	})
	return k.writeMissingJobs(ctx, jobs)
}

func (k *keeper) noteDroppedJobs() {
	if len(k.droppedJobs) > 0 {
		k.report.addNotef("Newer clears and stamps are left out, like other newer tiles: %d.", len(k.droppedJobs))
	}
}

// writeMissingJobs writes the rollbacks and undos that the target lacks, and counts them in the report.
// It records the clears and stamps in k.droppedJobs, and reports the rollbacks and undos that it must leave out.
// It writes an undo only if the target has the undone job, so jobs must be oldest first.
func (k *keeper) writeMissingJobs(ctx context.Context, jobs []store.JobRow) error {
	existing, err := store.ReadJobs(ctx, k.target)
	if err != nil {
		return err
	}
	known := map[uint64]bool{} // the target's jobs, by Number: the job's ID as an integer, not a serial number
	for _, job := range existing {
		known[job.Number] = true
	}
	for _, job := range jobs {
		selection := job.Selection()    // says which tiles or placements the job changes
		isUndo := job.UndoesNumber != 0 // UndoesNumber is the Number of the undone job, or 0
		switch {
		case known[job.Number]:
			continue
		case isUndo && known[job.UndoesNumber]:
			k.report.Counts[Undos]++
		case isUndo:
			k.report.addNotef("The undo %s is left out, because the backup lacks the job that it undoes.", job.ID)
			continue
		case job.EndsEvent != 0:
			continue // keepCorrections ends the event again if the event must be hidden
		case selection.Paints(): // a clear or a stamp
			k.droppedJobs[job.Number] = true
			continue
		case revertsEndOfEvent(&selection, existing):
			k.report.addLossf("The rollback %s is left out, because it would revert the end of an event.", job.ID)
			continue
		default:
			k.report.Counts[Rollbacks]++
		}
		// Reset the job's progress, so that it runs again on the target.
		job.Cursor = store.JobCursor{}
		job.Charged, job.Placed = 0, 0 // Charged counts placements recorded in the outbox, Placed those on the board
		job.Done = false
		value, err := json.Marshal(job)
		if err != nil {
			return fmt.Errorf("job %s: %w", job.ID, err)
		}
		row := store.Row{Key: job.ID, Value: value}
		if err := commitToShard(ctx, k.target, store.Shard(board.OpsShard), row); err != nil {
			return err
		}
		known[job.Number] = true
	}
	return nil
}

// revertsEndOfEvent reports whether a rollback would revert the clear that ended an event, and so bring that event's
// tiles back. jobs are the target's jobs. For example:
//  1. An event ends with a clear at 12:00.
//  2. The operator restores a backup of 11:00, so the event goes on.
//  3. The operator rolls back everybody's placements from 11:30 to 13:00.
//  4. The operator restores a backup that has the clear of 12:00. The rollback would now select that clear.
func revertsEndOfEvent(rollback *store.Job, jobs []store.Job) bool {
	selectsEverybody := len(rollback.Users) == 0
	// Take the event that was running at the end of the rollback's period. If the period began before that event,
	// the period includes the previous event's end.
	spansEndOfEvent := rollback.SinceMs < store.EventStartMs(jobs, rollback.EndMs())
	return selectsEverybody && spansEndOfEvent
}
