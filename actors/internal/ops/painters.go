package ops

import (
	"context"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/painters"
	"github.com/placed-board/placed/store"
)

// Painters returns everybody who has painted in the query's rectangle, period and colour; painters.List has the
// details. The error wraps board.ErrRefused if the rectangle is off the board.
func (o *Operator) Painters(ctx context.Context, q board.PaintersQuery) (_ board.Painters, err error) {
	if q.Rect, err = o.ClipToExtent(ctx, q.Rect); err != nil {
		return board.Painters{}, err
	}
	jobs, err := store.ReadJobs(ctx, o.node.Store)
	if err != nil {
		return board.Painters{}, fmt.Errorf("actors: %w", err)
	}
	found, err := painters.List(ctx, o.node.Cached(o.node.Store), jobs, q)
	if err != nil {
		return board.Painters{}, fmt.Errorf("actors: %w", err)
	}
	return found, nil
}

// Changes returns the players' public placements in a rectangle and a period, in time order.
func (o *Operator) Changes(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) ([]board.TileChange, error) {
	jobs, err := store.ReadJobs(ctx, o.node.Store)
	if err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	return painters.Changes(ctx, o.node.Cached(o.node.Store), jobs, rect, sinceMs, untilMs)
}

// ChangesBy returns the public placements of some users; painters.ChangesBy has the details.
func (o *Operator) ChangesBy(
	ctx context.Context, users []board.UserID, rect board.Rect, sinceMs, untilMs int64,
) ([]board.TileChange, error) {
	jobs, err := store.ReadJobs(ctx, o.node.Store)
	if err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	return painters.ChangesBy(ctx, o.node.Cached(o.node.Store), jobs, users, rect, sinceMs, untilMs)
}

// ChangesWithoutRemoval returns what Changes would return if one removal had not happened. removal is the ID of that
// bulk action. The removal must not have been undone, because the undo's jobs would refer to jobs that are left out.
func (o *Operator) ChangesWithoutRemoval(
	ctx context.Context, removal string, rect board.Rect, sinceMs, untilMs int64,
) ([]board.TileChange, error) {
	jobs, err := store.ReadJobs(ctx, o.node.Store)
	if err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	jobs = slices.DeleteFunc(jobs, func(job store.Job) bool { return job.Bulk == removal })
	return painters.Changes(ctx, o.node.Cached(o.node.Store), jobs, rect, sinceMs, untilMs)
}

// RecentChanges returns the players' placements on the whole board, in the last few minutes before nowMs.
func (o *Operator) RecentChanges(ctx context.Context, nowMs int64) (board.RecentChanges, error) {
	return o.recent.Read(ctx, nowMs)
}

// FillBannedUntil sets BannedUntilMs of the painters who are banned. It reads one row for each painter.
func (o *Operator) FillBannedUntil(ctx context.Context, painters []*board.Painter) error {
	nowMs, _ := o.node.Clock.Now()
	for _, p := range painters {
		row, err := store.ReadUserRow(ctx, o.node.Store, p.ID)
		if err != nil {
			return fmt.Errorf("actors: read the ban of %q: %w", p.ID, err)
		}
		if row.BannedUntilMs > nowMs {
			p.BannedUntilMs = row.BannedUntilMs
		}
	}
	return nil
}
