package actors

import (
	"testing"
	"time"

	"github.com/placed-board/placed/actors/internal/storeio"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A placement whose block cannot commit is sent again every shard.ResendMs, and each time is counted.
func TestResendsAreCounted(t *testing.T) {
	st := mem.New()
	withNode(t, st, nil, func(n *testNode) {
		resends := func() float64 { return n.counter("placed_charges_resent_total", "") }
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		if resends() != 0 {
			t.Fatalf("got %v resends without faults, want 0", resends())
		}
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpCommit && c.Partition.Class == store.ClassBlock {
				return mem.UnknownDropped()
			}
			return mem.Normal()
		})
		n.want(n.place("bob", 1, 1, 5, 6), board.VerdictCharged, board.CodeOK)
		eventually(t, "two resends", func() bool { return resends() >= 2 })
		st.SetScript(nil)
		<-time.After(2 * storeio.CommitRetryMsMax * time.Millisecond)
		n.wantAccepted(n.place("bob", 1, 1, 5, 6))
	})
}
