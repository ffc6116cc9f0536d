package actors

import (
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// An actor restarts however often it panics. Otherwise placements would wait for ever in its mailbox.
func TestActorsAlwaysRestart(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		// These messages have a nil Reply function, so the actor panics.
		for kind, crash := range map[string]func(){
			"shard": func() { n.router.ToShard(board.UserID("alice").Shard(), router.GetUnfinished{}) },
			"feed":  func() { n.node.Env.Send(n.router.Local.Feed, router.GetRates{}) },
		} {
			before := n.counter("placed_actor_restarts_total", kind)
			const panics = node.RestartsBeforePause + 2
			for range panics {
				crash()
			}
			eventually(t, kind+" restarts", func() bool { return n.counter("placed_actor_restarts_total", kind) == before+panics })
			n.wantAccepted(n.place("alice", 1, 1, 3, 4))
			n.wantAccepted(n.place("bob-"+kind, 1, 1, 6, 6))
		}
	})
}

// panickingEnv panics in the next call of Random once it is armed. Sealing a commit makes such a call.
type panickingEnv struct {
	node.Environment
	armed *atomic.Bool
}

func (e panickingEnv) Random() uint64 {
	if e.armed.Swap(false) {
		panic("no random number")
	}
	return e.Environment.Random()
}

// A panic while sealing a commit must release the store slot. Otherwise one actor that keeps panicking would stop all placements of the node.
func TestAPanicWhileSealingReleasesTheSlot(t *testing.T) {
	var shardArmed, regionArmed atomic.Bool
	panicInShard := func(c *Config) {
		c.CrashPoint = func(point string) {
			if point == crashpoint.BeforeRemoval && shardArmed.Swap(false) {
				panic(point)
			}
		}
	}
	withNode(t, mem.New(), panicInShard, func(n *testNode) {
		for range n.node.Store.Capabilities().Slots - 1 { // leaves one slot
			n.store.TakeSlot(func() {})
		}
		synctest.Wait()
		n.node.Env = panickingEnv{n.node.Env, &regionArmed} // only regions, which start later, use it
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		for kind, armed := range map[string]*atomic.Bool{"shard": &shardArmed, "region": &regionArmed} {
			armed.Store(true)
			n.place("bob-"+kind, 1, 1, 5, 5)
			eventually(t, kind+" restarts", func() bool { return n.counter("placed_actor_restarts_total", kind) == 1 })
			eventually(t, "a placement after a panic of the "+kind, func() bool {
				return n.place("carol-"+kind, 1, 1, 6, 6).Verdict == board.VerdictAccepted
			})
		}
	})
}

// A feed that starts while the store is down shows the whole board once it is back.
func TestFeedRetriesUntilTheStoreAnswers(t *testing.T) {
	st := mem.New()
	withNode(t, st, nil, func(n *testNode) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		var calls atomic.Int64
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpBlocks && calls.Add(1) <= 3 {
				return mem.Fail(errors.New("away"))
			}
			return mem.Normal()
		})
		n.router.ToFeed(feed.GetBody{}) // panics
		eventually(t, "the tile is back", func() bool {
			image, ok := n.Chunk(n.t.Context(), board.Point{X: 3, Y: 4}.Chunk())
			return ok && image.Sequence == 1
		})
		if calls.Load() != 4 {
			t.Errorf("the blocks were listed %d times, want 4", calls.Load())
		}
	})
}
