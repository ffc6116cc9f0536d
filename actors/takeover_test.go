package actors

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// Only a block's owner tells the others how many placements the block has. So a new owner that has missed the last
// placement must find it in the store, or its viewers lack the tile until somebody places in that block again.
func TestNewOwnerFindsThePlacementThatItMissed(t *testing.T) {
	handovers := map[string]func(from, to *member, at board.Point){
		"a move": func(from, to *member, at board.Point) {
			from.changeRegions(board.RegionMove, at.Block().Rect(), to.address)
		},
		"a resize": func(from, to *member, at board.Point) {
			size := 2 * board.BlockSize
			for to.Owner("region/"+(&board.Settings{RegionSize: size}).RegionOf(at.Block()).Key()) != to.address {
				size += board.BlockSize
			}
			from.node.change(func(s *board.Settings) { s.RegionSize = size })
		},
		"a crash": func(from, _ *member, _ board.Point) { from.kill() },
	}
	for name, handOver := range handovers {
		for suffix, failedListings := range map[string]int64{"": 0, " and a failing store": 3} {
			t.Run(name+suffix, func(t *testing.T) {
				withTwoNodes(t, func(t *testing.T, next, owner *member, at board.Point) {
					var listings atomic.Int64
					next.node.scriptStore(func(c mem.Call) mem.Outcome {
						if c.Op == mem.OpBlocks && listings.Add(1) <= failedListings {
							return mem.Refuse(store.ErrBusy)
						}
						return mem.Normal()
					})
					user := userInShardOf(owner)
					owner.net.locked(func() { owner.net.loss = 1 })
					owner.node.wantAccepted(owner.node.place(user, 1, 1, at.X, at.Y))
					// The owner publishes the placement meanwhile, and its shard empties the outbox.
					<-time.After(2 * time.Second)
					handOver(owner, next, at)
					owner.net.locked(func() { owner.net.loss = 0 })

					eventually(t, "the tile in the new owner's feed", func() bool {
						sequence, _, _, ok := next.node.ChunkImage(at.Chunk())
						return ok && sequence == 1
					})
				})
			})
		}
	}
}

// userInShardOf returns a user whose shard a node owns.
func userInShardOf(m *member) string {
	user := "ann"
	for !m.node.router.OwnsShard(board.UserID(user).Shard()) {
		user += "a"
	}
	return user
}

// Each load is several requests to Cassandra, and placements for other blocks wait behind it.
func TestChangeOfSettingsLoadsOnlyNewRegionsAndSlowly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const columns = 10
		m := newTestNet().start(t, "a:1", func(c *Config) {
			c.Board.Width, c.Board.Height, c.Board.CooldownMs = columns*board.BlockSize, columns*board.BlockSize, 0
		})
		for i := range columns * columns {
			x, y := i%columns*board.BlockSize, i/columns*board.BlockSize
			m.node.wantAccepted(m.node.place("ann", 0, uint64(1+i), x, y))
		}
		<-time.After(time.Second)
		var listings atomic.Int64
		m.node.scriptStore(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpBlocks {
				listings.Add(1)
			}
			return mem.Normal()
		})
		wantAfter := func(wait time.Duration, wantListings, wantLoaded int64) {
			t.Helper()
			<-time.After(wait)
			if got := listings.Swap(0); got != wantListings {
				t.Errorf("the node has listed the blocks %d times, want %d", got, wantListings)
			}
			if got := m.node.node.Blocks.Load(); got != wantLoaded {
				t.Errorf("%d blocks are loaded, want %d", got, wantLoaded)
			}
		}

		m.node.change(func(s *board.Settings) { s.CooldownMs = 1000 })
		wantAfter(time.Second, 0, columns*columns)
		m.changeRegions(board.RegionMerge, board.Rect{X: 800, Y: 800, Width: 200, Height: 200}, "")
		wantAfter(300*time.Millisecond, 1, columns*columns) // the last blocks did not wait for the unchanged ones
		m.node.change(func(s *board.Settings) { s.RegionSize, s.Regions = 500, nil })
		wantAfter(300*time.Millisecond, 1, 16)
		wantAfter(5*time.Second, 0, columns*columns)
	})
}
