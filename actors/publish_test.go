package actors

import (
	"bytes"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// withTwoNodes runs a test in a settled cluster. at is a blank tile whose block belongs to the other node.
func withTwoNodes(t *testing.T, do func(t *testing.T, jobsNode, other *member, at board.Point)) {
	synctest.Test(t, func(t *testing.T) {
		network := newTestNet()
		jobsNode, other := network.start(t, "a:1", noCooldown), network.start(t, "b:1", noCooldown)
		<-time.After(5 * time.Second)
		if other.node.RunsJobs() {
			jobsNode, other = other, jobsNode
		}
		var at board.Point
		for i := 0; !other.node.router.OwnsBlock(at.Block()); i++ {
			at = board.Point{X: i % 3 * board.BlockSize, Y: i / 3 * board.BlockSize}
		}
		do(t, jobsNode, other, at)
	})
}

// Otherwise tile cards, the event stream, the rankings and the past each read every commit from Cassandra.
// An upgrade must not add that load either.
// Even if the commit gets lost, a node must learn how far the journal goes. Its past would otherwise lack the tile.
func TestNodesGetEachOthersCommits(t *testing.T) {
	for name, c := range map[string]struct {
		version string
		lost    any
	}{
		"the same version": {},
		"another version":  {version: "another version"},
		"lost commits":     {lost: envelope.RecentCommits{}},
	} {
		withTwoNodes(t, func(t *testing.T, jobsNode, other *member, atOther board.Point) {
			var atJobsNode board.Point
			for i := 0; !jobsNode.node.router.OwnsBlock(atJobsNode.Block()); i++ {
				atJobsNode = board.Point{X: i % 3 * board.BlockSize, Y: i / 3 * board.BlockSize}
			}
			jobsNode.net.locked(func() { jobsNode.version, jobsNode.net.losesAll = c.version, c.lost })
			other.node.wantAccepted(other.node.place("ann", 1, 1, atOther.X, atOther.Y))
			other.node.wantAccepted(other.node.place("bob", 1, 1, atJobsNode.X, atJobsNode.Y))
			<-time.After(time.Second)
			for receiver, at := range map[*member]board.Point{jobsNode: atOther, other: atJobsNode} {
				firstEntry := func(st store.Store) []byte {
					for entry := range st.Journal(t.Context(), store.Block(at.Block()), 1) {
						return entry.Value
					}
					return nil
				}
				onlyMemory := receiver.node.Cached(mem.New())
				inMemory := firstEntry(onlyMemory)
				if kept := bytes.Equal(inMemory, firstEntry(other.node.node.Store)); kept != (c.lost == nil) {
					t.Errorf("%s: the node has %x in memory", name, inMemory)
				}
				head, err := onlyMemory.(store.Follower).Seen().Head(t.Context(), store.Block(at.Block()))
				if err != nil || head.Version != 1 {
					t.Errorf("%s: the node has seen %d commits, want 1: %v", name, head.Version, err)
				}
			}
		})
	}
}

// Nodes send their placements only once a frame. That must not cost the viewers of other nodes a frame.
func TestPlacementsReachOtherNodesForTheNextFrame(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, jobsNode, other *member, at board.Point) {
		for turn := uint64(1); turn <= 5; turn++ {
			<-atNextMultiple(feed.TickMs)
			<-time.After(feed.TickMs / 2 * time.Millisecond)
			other.node.wantAccepted(other.node.place("ann", turn, turn, at.X, at.Y))
			<-atNextMultiple(feed.TickMs)
			synctest.Wait()
			wasIdle := turn == 1
			if shown, _, _, _ := jobsNode.node.ChunkImage(at.Chunk()); shown != turn && !wasIdle {
				t.Errorf("the next frame shows %d of %d placements", shown, turn)
			}
		}
	})
}

// A clear plans from the jobs node's copy of the board, which lags behind the other nodes' blocks.
func TestClearRemovesATileThatWasJustAccepted(t *testing.T) {
	withTwoNodes(t, func(t *testing.T, jobsNode, other *member, at board.Point) {
		for i := range 5 {
			other.node.wantAccepted(other.node.place(fmt.Sprint("user", i), 1, 1, at.X, at.Y))
			tile := board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1}
			if _, err := jobsNode.node.Clear(t.Context(), tile, "op", "test"); err != nil {
				t.Fatal(err)
			}
			<-time.After(3 * time.Second)
			if details, err := other.node.Tile(t.Context(), at); err != nil || details.Colour != 0 {
				t.Fatalf("after clear %d: %+v, %v", i, details, err)
			}
		}
	})
}
