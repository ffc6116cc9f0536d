package ops

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/painters"
	"github.com/placed-board/placed/services/history/timing"
)

// Timing compares the timing of a user's placements with an ordinary player's, which helps to spot bots. If user is "",
// it lists the busiest players instead. painters.Timing has the details.
func (o *Operator) Timing(ctx context.Context, user board.UserID) (timing.Comparison, error) {
	nowMs, _ := o.node.Clock.Now()
	return painters.Timing(ctx, o.node.Cached(o.node.Store), user, nowMs)
}
