package membership

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/node"
)

type monoClock struct{ ms int64 }

func (c *monoClock) Read() (wallMs, monoMs int64) { return c.ms, c.ms }

// A node whose watchers have left sends nothing more. Its last share must not count for ever.
func TestWatcherSharesExpire(t *testing.T) {
	clock := &monoClock{}
	peers := NewPeers(&node.State{Clock: node.NewGuardedClock(clock)})
	peers.recordWatchers("b:1", 5)
	clock.ms += peerStaleMs
	peers.recordWatchers("c:1", 60)
	peers.recordWatchers("c:1", 70)
	both := peers.OtherWatchers()
	clock.ms++
	if later := peers.OtherWatchers(); both != 75 || later != 70 {
		t.Errorf("got %d and then %d watchers, want 75 and 70", both, later)
	}
}
