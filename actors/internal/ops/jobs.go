package ops

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// Clear starts a job that sets every tile of the rectangle to colour 0.
func (o *Operator) Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error) {
	job, err := o.clearJob(rect, by, why)
	if err != nil {
		return job, err
	}
	return o.startJob(ctx, job)
}

// EndEvent starts the job that ends an event and clears the board, with its hidden tiles.
// The error wraps board.ErrRefused unless that is the current event.
func (o *Operator) EndEvent(ctx context.Context, number int, by, why string) (board.Job, error) {
	job, err := o.clearJob(o.node.Settings().Bounds(), by, why)
	if err != nil {
		return job, err
	}
	if job.Rect, err = o.ClipToExtent(ctx, board.Everywhere()); err != nil {
		return job, err
	}
	job.EndsEvent = number
	return o.startJob(ctx, job)
}

// PlanClear returns what Clear would do now, without a picture: all of it would have colour 0.
func (o *Operator) PlanClear(ctx context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error) {
	job, err := o.clearJob(rect, by, why)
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

func (o *Operator) clearJob(rect board.Rect, by, why string) (board.Job, error) {
	wallMs, _ := o.node.Clock.Now()
	job := board.Job{Kind: board.KindClear.String(), By: by, Why: why, AtMs: wallMs}
	var err error
	if job.Rect, err = clip(rect, o.node.Settings().Bounds()); err != nil {
		return job, err
	}
	return job, user.CheckJob(&job)
}

// Rollback starts a job that reverts the placements in j.Rect since j.SinceMs: those of j.Users, or everybody's if that is empty. If
// j.Undoes is set, it undoes that job instead. It keeps tiles that somebody else has painted since. The error of an invalid job wraps
// board.ErrRefused.
func (o *Operator) Rollback(ctx context.Context, j board.Job) (board.Job, error) {
	job, _, err := o.rollbackJob(ctx, j)
	if err != nil {
		return j, err
	}
	return o.startJob(ctx, job)
}

// PlanRollback returns what Rollback would do now.
func (o *Operator) PlanRollback(ctx context.Context, j board.Job) (board.RollbackPlan, error) {
	job, jobs, err := o.rollbackJob(ctx, j)
	if err != nil {
		return board.RollbackPlan{Job: j}, err
	}
	plan, err := o.plan(ctx, jobs, 1)
	plan.Job = job
	return plan, err
}

// rollbackJob completes and checks a job that is to start now. It also returns all jobs of the board, this one included.
func (o *Operator) rollbackJob(ctx context.Context, j board.Job) (board.Job, []store.Job, error) {
	j.Kind = board.KindRollback.String()
	j.AtMs, _ = o.node.Clock.Now()
	rows, err := o.jobRows(ctx)
	if err != nil {
		return j, nil, err
	}
	return user.PrepareRollback(j, rows, func(r board.Rect) (board.Rect, error) { return o.ClipToExtent(ctx, r) })
}

// startJob waits until a job is durable.
func (o *Operator) startJob(ctx context.Context, job board.Job) (board.Job, error) {
	if err := o.checkWrite(); err != nil {
		return job, err
	}
	return change(ctx, func(reply func(board.Job, error)) {
		o.router.ToShard(board.OpsShard, user.StartJob{Job: job, Reply: reply})
	})
}

// Jobs returns the operators' jobs, the newest first.
func (o *Operator) Jobs(ctx context.Context) ([]board.Job, error) {
	if err := o.node.CheckOwner(); err != nil {
		return nil, err
	}
	return node.Ask(ctx, func(reply func([]board.Job)) { o.router.ToShard(board.OpsShard, user.GetJobs{Reply: reply}) })
}

// ClipToExtent returns the part of a rectangle that lies on the board or on its hidden tiles (history.Extent).
// The error wraps board.ErrRefused if there is none.
func (o *Operator) ClipToExtent(ctx context.Context, r board.Rect) (board.Rect, error) {
	extent, err := history.Extent(ctx, o.node.Store)
	if err != nil {
		return r, fmt.Errorf("actors: %w", err)
	}
	return clip(r, extent)
}

// clip returns the part of a rectangle that lies within b, which begins at the origin.
func clip(r, b board.Rect) (board.Rect, error) {
	if r.Width < 1 || r.Height < 1 || r.X < 0 || r.Y < 0 || !r.Overlaps(b) {
		return r, fmt.Errorf("actors: %w: the rectangle (%d,%d %dx%d) does not lie on the board", board.ErrRefused, r.X, r.Y, r.Width, r.Height)
	}
	r.Width, r.Height = min(r.Width, b.Width-r.X), min(r.Height, b.Height-r.Y)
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
