package shard

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// These functions work on the stored rows of the ops shard, so any node can call them without asking the shard.

// PrepareRollback fills in a rollback's users, rectangle and period, and checks the rollback without starting it.
// It returns that rollback, and all jobs of the board with the rollback last. rows are the rows of the ops shard.
// clip cuts a rectangle to the board, and refuses a rectangle that lies outside.
func PrepareRollback(
	request board.Job, rows []store.Row, clip func(board.Rect) (board.Rect, error),
) (board.Job, []store.Job, error) {
	j := &job{Job: request}
	fillUsers(&j.Job)
	isUndo := j.Undoes != ""
	beginsInPast := j.SinceMs > 0 && j.SinceMs <= j.AtMs
	if !isUndo && !beginsInPast {
		return request, nil, fmt.Errorf("actors: roll back: %w: since %d ms is not in the past",
			board.ErrRefused, j.SinceMs)
	}
	var known jobList
	_ = known.load(rows) // the shard reports rows that do not decode
	err := known.resolveUndo(j)
	if err != nil {
		return request, nil, err
	}
	clipped, err := clip(j.Rect)
	switch {
	case err == nil:
		j.Rect = clipped
	case isUndo && errors.Is(err, board.ErrRefused):
		// A job can be undone even if its rectangle is no longer on the board.
	default:
		return request, nil, err
	}
	if err := CheckJob(&j.Job); err != nil {
		return request, nil, err
	}
	known.add(j)
	return j.Job, known.forPlan, nil
}

// DescribeJobs returns the jobs in the rows as operators see them, the oldest first.
func DescribeJobs(rows []store.Row) []board.Job {
	var known jobList
	_ = known.load(rows) // the shard reports rows that do not decode
	list := make([]board.Job, len(known.all))
	for i, j := range known.all {
		list[i] = j.withCounts()
	}
	return list
}

// PrepareJobs previews a bulk action. It returns all jobs of the board as they would be if the requested jobs started
// now. It does not call CheckJob.
func PrepareJobs(requests []board.Job, rows []store.Row, wallMs int64) ([]store.Job, error) {
	var known jobList
	_ = known.load(rows) // the shard reports rows that do not decode
	for i, request := range requests {
		request.AtMs = wallMs
		// Removal is the ID of the job's bulk action. For a preview, any ID will do.
		request.Removal = cmp.Or(request.Removal, "preview")
		// Small numbers do not collide with the numbers of real jobs, which are random or begin with a timestamp.
		j := &job{Job: request, number: uint64(i + 1)}
		if err := known.resolveUndo(j); err != nil {
			return nil, err
		}
		known.add(j)
	}
	return known.forPlan, nil
}
