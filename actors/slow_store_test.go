package actors

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// coldStore takes 100 commits a second, one at a time, like a Cassandra that has just started on a busy machine.
type coldStore struct {
	store.Store
	busy    chan struct{}
	commits atomic.Int64
}

func (s *coldStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	s.busy <- struct{}{}
	<-time.After(10 * time.Millisecond)
	<-s.busy
	s.commits.Add(1)
	return s.Store.Commit(ctx, c)
}

// With commits of their own, 333 placements a second would need 666 commits, and the wait would grow without end.
func TestASlowStoreGetsLargerCommitsInsteadOfAQueue(t *testing.T) {
	var cold coldStore
	withNode(t, mem.New(), func(c *Config) { cold.Store, cold.busy, c.Store = c.Store, make(chan struct{}, 1), &cold }, func(n *testNode) {
		waits := make([]time.Duration, 3000)
		var users sync.WaitGroup
		for i := range waits {
			<-time.After(3 * time.Millisecond)
			users.Go(func() {
				start := time.Now()
				place := func() board.PlaceOutcome { return n.place(fmt.Sprint("user", i), 1, 1, i*7%300, i*101%300) }
				o := place()
				for ; o.Verdict == board.VerdictCharged; o = place() {
					<-time.After(20 * time.Millisecond)
				}
				if o.Verdict != board.VerdictAccepted {
					t.Errorf("placement %d: %v %v", i, o.Verdict, o.Code)
				}
				waits[i] = time.Since(start)
			})
		}
		users.Wait()
		if early, late := slices.Max(waits[:1500]), slices.Max(waits[1500:]); late > early*3/2 {
			t.Errorf("the longest wait grew from %v to %v", early, late)
		}
		if commits := cold.commits.Load(); commits > int64(len(waits))/2 {
			t.Errorf("%d placements took %d commits", len(waits), commits)
		}
	})
}

// Operators see how long a block's commit has kept a placement waiting, and only while that is recent.
func TestNodeReportsTheDelaysOfBlocks(t *testing.T) {
	var cold coldStore
	withNode(t, mem.New(), func(c *Config) { cold.Store, cold.busy, c.Store = c.Store, make(chan struct{}, 1), &cold }, func(n *testNode) {
		<-time.After(time.Second) // the shards finish their first commits
		n.wantAccepted(n.place("ann", 0, 1, 250, 150))
		<-time.After(time.Second)
		if got := n.BlockDelays(); len(got) != 1 || got[board.NewBlockID(2, 1)] != (shard.Delays{Confirmed: 1, WaitedMs: 10}) {
			t.Errorf("got %v, want one placement that has waited for one commit", got)
		}
		<-time.After(RateSeconds * time.Second)
		if got := n.BlockDelays(); len(got) != 0 {
			t.Errorf("much later: got %v, want none", got)
		}
	})
}
