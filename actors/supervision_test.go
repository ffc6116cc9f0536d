package actors

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
)

// An actor restarts however often it panics. Otherwise placements would wait for ever in its mailbox.
func TestActorsAlwaysRestart(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *node) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		// These messages have a nil Reply function, so the actor panics.
		for kind, crash := range map[string]func(){
			"shard": func() { n.router.toShard(board.UserID("alice").Shard(), user.GetJobs{}) },
			"feed":  func() { n.router.toFeed(feed.GetBody{}) },
		} {
			before := n.counter("placed_actor_restarts_total", kind)
			const panics = restartsBeforePause + 2
			for range panics {
				crash()
			}
			n.waitFor(kind+" restarts", func() bool { return n.counter("placed_actor_restarts_total", kind) == before+panics })
			n.wantAccepted(n.place("alice", 1, 1, 3, 4))
			n.wantAccepted(n.place("bob-"+kind, 1, 1, 6, 6))
		}
	})
}

// A feed that starts while the store is down shows the whole board once it is back.
func TestFeedRetriesUntilTheStoreAnswers(t *testing.T) {
	st := mem.New()
	withNode(t, st, nil, func(n *node) {
		n.wantAccepted(n.place("alice", 1, 1, 3, 4))
		var calls atomic.Int64
		st.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpBlocks && calls.Add(1) <= 3 {
				return mem.Fail(errors.New("away"))
			}
			return mem.Normal()
		})
		n.router.toFeed(feed.GetBody{}) // panics
		n.waitFor("the tile is back", func() bool {
			image, ok := n.chunk(n.t.Context(), board.Point{X: 3, Y: 4}.Chunk())
			return ok && image.Sequence == 1
		})
		if calls.Load() != 4 {
			t.Errorf("the blocks were listed %d times, want 4", calls.Load())
		}
	})
}
