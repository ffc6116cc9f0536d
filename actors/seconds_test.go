package actors

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/store/mem"
)

// A node serves no second that it has not seen, because watchers would take it for one without changes.
// It also cuts seconds while it is idle, and does not take the board that it has loaded for a change.
func TestSecondsAfterARestartAndAClockStep(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st, clock := mem.New(), &jumpingClock{SystemClock: *node.NewSystemClock()}
		n := start(t, st, nil)
		_, before := n.Seconds()
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		if n.Second(t.Context(), before).Frame == nil && n.Second(t.Context(), before+1).Frame == nil {
			t.Error("no second has the placement")
		}
		n.verifyAndStop()

		n = start(t, st, func(c *Config) { c.Clock = clock })
		first, _ := n.Seconds()
		if old, second := n.Second(t.Context(), before), n.Second(t.Context(), first); old != nil || second.Frame != nil {
			t.Errorf("after a restart, an old second is %+v, and the first one has the frame %+v", old, second.Frame)
		}
		if idle := n.Second(t.Context(), first+30); time.Now().Unix() != idle.Second+1 {
			t.Errorf("an idle node has cut second %d at %d", idle.Second, time.Now().Unix())
		}

		clock.shift(-3_600_000)
		eventually(t, "the seconds to follow the clock", func() bool {
			oldest, open := n.Seconds()
			return oldest < open && open < first
		})
		n.verifyAndStop()
	})
}
