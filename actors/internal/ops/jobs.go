package ops

import (
	"cmp"
	"context"
	"fmt"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// Clear starts a job that sets every tile of the rectangle to colour 0.
func (o *Operator) Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error) {
	job, err := o.newClearJob(rect, by, why)
	if err != nil {
		return job, err
	}
	return o.startJob(ctx, job)
}

// EndEvent starts the job that ends the event with the given number. The job clears the board, including the tiles that
// were cut off when the board shrank. The error wraps board.ErrRefused if the event is not the current event. The
// caller must not pass 0, which would start an ordinary clear.
func (o *Operator) EndEvent(ctx context.Context, number int, by, why string) (board.Job, error) {
	job, err := o.newClearJob(o.node.Settings().Bounds(), by, why)
	if err != nil {
		return job, err
	}
	// newClearJob covers only the current board, so widen the rectangle.
	if job.Rect, err = o.ClipToExtent(ctx, board.Everywhere()); err != nil {
		return job, err
	}
	job.EndsEvent = number
	return o.startJob(ctx, job)
}

// PlanClear returns what Clear would do now. The result has no preview, because every tile would have colour 0.
func (o *Operator) PlanClear(ctx context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error) {
	job, err := o.newClearJob(rect, by, why)
	plan := board.RollbackPlan{Job: job}
	if err != nil {
		return plan, err
	}
	err = o.reader.EachTile(ctx, job.Rect, func(_ board.Point, colour board.Colour) {
		if colour != 0 {
			plan.Tiles++
		}
	})
	return plan, err
}

// newClearJob returns a checked job that would clear the part of rect that lies on the board.
func (o *Operator) newClearJob(rect board.Rect, by, why string) (board.Job, error) {
	wallMs, _ := o.node.Clock.Now()
	job := board.Job{Kind: board.KindClear.String(), By: by, Why: why, AtMs: wallMs}
	var err error
	if job.Rect, err = clip(rect, o.node.Settings().Bounds()); err != nil {
		return job, err
	}
	return job, shard.CheckJob(&job)
}

// Rollback starts a job that reverts the placements of j.Users in j.Rect since j.SinceMs. If j.Users is empty, the job
// reverts everybody's placements. If j.Undoes is set, the job undoes that earlier job instead. Tiles that somebody else
// has painted since stay as they are. If j is invalid, the error wraps board.ErrRefused.
func (o *Operator) Rollback(ctx context.Context, j board.Job) (board.Job, error) {
	job, _, err := o.newRollbackJob(ctx, j)
	if err != nil {
		return j, err
	}
	return o.startJob(ctx, job)
}

// PlanRollback returns what Rollback would do now.
func (o *Operator) PlanRollback(ctx context.Context, j board.Job) (board.RollbackPlan, error) {
	job, jobs, err := o.newRollbackJob(ctx, j)
	if err != nil {
		return board.RollbackPlan{Job: j}, err
	}
	plan, err := o.plan(ctx, jobs, 1 /* newCount */)
	plan.Job = job
	return plan, err
}

// newRollbackJob completes and checks a job that is to start now. It also returns all stored jobs, followed by the new
// job.
func (o *Operator) newRollbackJob(ctx context.Context, j board.Job) (board.Job, []store.Job, error) {
	j.Kind = board.KindRollback.String()
	j.AtMs, _ = o.node.Clock.Now()
	rows, err := o.jobRows(ctx)
	if err != nil {
		return j, nil, err
	}
	// Package user has the logic of all shards, including the ops shard's rules for jobs.
	return shard.PrepareRollback(j, rows, func(r board.Rect) (board.Rect, error) { return o.ClipToExtent(ctx, r) })
}

// startJob sends a job to the ops shard, and waits until the job is stored. The job then runs in the background.
func (o *Operator) startJob(ctx context.Context, job board.Job) (board.Job, error) {
	if err := o.checkWrite(); err != nil {
		return job, err
	}
	job.ID = cmp.Or(job.ID, idempotency.ID(ctx)) // so a repeated request gets its first job
	return askForChange(ctx, func(reply func(board.Job, error)) {
		o.router.ToShard(board.OpsShard, shard.StartJob{Job: job, Reply: reply})
	})
}

// Jobs asks the ops shard for its latest jobs, and returns them, the newest first. The list has a limited length, and
// only one job of each bulk action. AllJobs returns the complete list.
func (o *Operator) Jobs(ctx context.Context) ([]board.Job, error) {
	if err := o.node.CheckOwner(); err != nil { // this node is an edge that cannot reach its owner
		return nil, err
	}
	answer, err := node.Ask(ctx, func(reply func(result[[]board.Job])) {
		onListed := func(jobs []board.Job, err error) { reply(result[[]board.Job]{jobs, err}) }
		o.router.ToShard(board.OpsShard, shard.GetJobs{Reply: onListed})
	})
	return answer.value, cmp.Or(err, answer.err)
}

// ClipToExtent returns the part of a rectangle that lies within the board's extent. The extent is the board plus the
// tiles that were cut off when the board shrank. The error wraps board.ErrRefused if r does not overlap the extent.
func (o *Operator) ClipToExtent(ctx context.Context, r board.Rect) (board.Rect, error) {
	extent, err := history.Extent(ctx, o.node.Store)
	if err != nil {
		return r, fmt.Errorf("actors: %w", err)
	}
	return clip(r, extent)
}

// clip returns the part of r that lies within bounds. bounds must begin at (0,0).
func clip(r, bounds board.Rect) (board.Rect, error) {
	malformed := r.Width < 1 || r.Height < 1 || r.X < 0 || r.Y < 0
	if malformed || !r.Overlaps(bounds) {
		return r, fmt.Errorf("actors: %w: the rectangle (%d,%d %dx%d) does not lie on the board",
			board.ErrRefused, r.X, r.Y, r.Width, r.Height)
	}
	r.Width = min(r.Width, bounds.Width-r.X)
	r.Height = min(r.Height, bounds.Height-r.Y)
	return r, nil
}

// jobRows reads the rows of all jobs of the board.
func (o *Operator) jobRows(ctx context.Context) ([]store.Row, error) {
	var rows []store.Row
	for row, err := range o.node.Store.Rows(ctx, store.Shard(board.OpsShard), "") {
		if err != nil {
			return nil, fmt.Errorf("actors: read the jobs: %w", err)
		}
		rows = append(rows, row)
	}
	return rows, nil
}
