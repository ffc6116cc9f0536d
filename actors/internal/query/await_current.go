package query

import (
	"context"
	"time"

	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/worker"
)

// AwaitCurrent doubles its pause from currentPauseMin to currentPauseMax, so that a waiting crowd costs little. It gives
// up after currentWaitMax, which is longer than a late node needs to catch up.
const (
	currentPauseMin = 20 * time.Millisecond
	currentPauseMax = 500 * time.Millisecond
	currentWaitMax  = 5 * time.Second
)

// AwaitCurrent waits until the node has the needed duties, and the newest settings that it has heard of. Those settings
// may make the board private. It returns false if the wait takes too long, or ctx ends.
//
// A faulty node returns false at once if it knows of a node that would serve the caller. Otherwise waiting is quicker
// for the caller, because a client doubles its pause after each refusal.
func (r *Reader) AwaitCurrent(ctx context.Context, needed duty.Set) bool {
	if !r.health.Duties().Has(needed) && r.health.OthersServeBetter() {
		return false
	}
	var waited time.Duration
	for !r.health.Duties().Has(needed) || r.peers.HaveNewerSettings() {
		pause := min(max(waited, currentPauseMin), currentPauseMax, currentWaitMax-waited)
		if pause == 0 || !worker.Sleep(ctx, pause) {
			return false
		}
		waited += pause
	}
	return true
}
