package query

import (
	"context"
	"time"

	"github.com/placed-board/placed/internal/duty"
	"github.com/placed-board/placed/internal/worker"
)

// AwaitCurrent checks every currentPollEvery, and gives up after currentWaitMax. That wait is longer than a late node
// needs to regain its duties, once the store answers again.
const (
	currentPollEvery = 20 * time.Millisecond
	currentWaitMax   = 5 * time.Second
)

// AwaitCurrent waits until the node has the needed duties, and the newest settings that it has heard of. Those settings
// may make the board private. It returns false if the wait takes too long, or ctx ends. If a fault has cost the node
// the duties, it returns false at once, because another node can serve the caller.
func (r *Reader) AwaitCurrent(ctx context.Context, needed duty.Set) bool {
	for waited := time.Duration(0); ; waited += currentPollEvery {
		duties := r.health.Duties()
		if duties.Has(needed) && !r.peers.HaveNewerSettings() {
			return true
		}
		faulty := !duties.Has(needed) && !duties.Has(duty.TakePlayers)
		if faulty || waited >= currentWaitMax || !worker.Sleep(ctx, currentPollEvery) {
			return false
		}
	}
}
