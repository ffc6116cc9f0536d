package ops

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/store"
)

// Painters returns history.Painters for the board's jobs. The error wraps board.ErrRefused if the rectangle is off the board.
func (o *Operator) Painters(ctx context.Context, rect board.Rect, sinceMs, untilMs int64) (board.Painters, error) {
	rect, err := o.ClipToExtent(ctx, rect)
	if err != nil {
		return board.Painters{}, err
	}
	jobs, err := store.ReadJobs(ctx, o.node.Store)
	if err != nil {
		return board.Painters{}, fmt.Errorf("actors: %w", err)
	}
	found, err := history.Painters(ctx, o.node.Store, jobs, rect, sinceMs, untilMs)
	if err != nil {
		return board.Painters{}, fmt.Errorf("actors: %w", err)
	}
	return found, nil
}

// AddBans sets BannedUntilMs of the painters who are banned. It reads one row for each painter.
func (o *Operator) AddBans(ctx context.Context, painters []*board.Painter) error {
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
