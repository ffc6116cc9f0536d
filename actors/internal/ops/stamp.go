package ops

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/jobplan"
)

// Stamp starts a job that puts a picture on the board. The caller has checked that the picture fits.
func (o *Operator) Stamp(ctx context.Context, stamp *board.Stamp, by, why string) (job board.Job, _ error) {
	id, err := jobplan.PutStamp(ctx, o.node.Store, stamp) // stores the picture as a blob
	if err != nil {
		return job, fmt.Errorf("actors: %w", err)
	}
	job = o.newStampJob(stamp, by, why)
	job.Stamp = id
	return o.startJob(ctx, job)
}

// PlanStamp returns what Stamp would do now.
func (o *Operator) PlanStamp(
	ctx context.Context, stamp *board.Stamp, by, why string,
) (plan board.RollbackPlan, err error) {
	r := stamp.Rect
	plan.Job = o.newStampJob(stamp, by, why)
	plan.Picture = r // the area of the preview
	// The preview is the current board with the stamp painted over it.
	if plan.Colours, err = o.reader.Picture(ctx, r); err != nil {
		return plan, err
	}
	stamp.Each(r, func(p board.Point, colour board.Colour) {
		row, column := p.Y-r.Y, p.X-r.X
		i := row*r.Width + column
		if plan.Colours[i] != colour {
			plan.Colours[i] = colour
			plan.Tiles++
		}
	})
	return plan, nil
}

func (o *Operator) newStampJob(stamp *board.Stamp, by, why string) board.Job {
	wallMs, _ := o.node.Clock.Now()
	return board.Job{Kind: board.KindStamp.String(), By: by, Why: why, Rect: stamp.Rect, AtMs: wallMs}
}
