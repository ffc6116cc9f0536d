package ops

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history/painters"
	"github.com/placed-board/placed/internal/timing"
)

// Timing returns painters.Timing at the node's time.
func (o *Operator) Timing(ctx context.Context, user board.UserID) (timing.Comparison, error) {
	nowMs, _ := o.node.Clock.Now()
	return painters.Timing(ctx, o.node.Store, user, nowMs)
}
