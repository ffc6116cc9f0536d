package replay

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/blockcache"
	"github.com/placed-board/placed/store/mem"
)

// clusterNode has the Past of a node that reads through a block cache. Use it in a synctest bubble.
type clusterNode struct {
	*Past
	t             *testing.T
	event         *historytest.Event
	cache         *blockcache.Cache
	blockRequests atomic.Int64 // to the store, about blocks
	settingsReads atomic.Int64
}

func startClusterNode(t *testing.T, blocks int) *clusterNode {
	stored := mem.New()
	n := &clusterNode{t: t, event: historytest.NewEvent(t, stored), cache: blockcache.New(1 << 30)}
	for i := range 20 * blocks {
		n.paintUnseen(board.Point{X: i % blocks * board.BlockSize})
	}
	time.Sleep(time.Hour)
	st := mem.NewShared(stored.Data())
	st.SetScript(func(c mem.Call) mem.Outcome {
		if c.Partition.Class == store.ClassBlock {
			n.blockRequests.Add(1)
		}
		return mem.Normal()
	})
	settings := func(context.Context) ([]board.SettingsRecord, error) {
		n.settingsReads.Add(1)
		return []board.SettingsRecord{{Settings: board.DefaultSettings()}}, nil
	}
	n.Past = New(n.cache.View(st), history.NewRuleCache(st), settings, "", 1, noLog)
	return n
}

// paintUnseen stores a placement of which the node does not hear.
func (n *clusterNode) paintUnseen(at board.Point) {
	time.Sleep(time.Second)
	n.event.NowMs = time.Now().UnixMilli() - 1
	n.event.Paint("ann", at, board.Colour(1+time.Now().Unix()%7))
}

// paint stores a placement, and sends its commit to the node.
func (n *clusterNode) paint(at board.Point) {
	n.paintUnseen(at)
	head := must(n.event.Store.Head(n.t.Context(), store.Block(at.Block())))
	for entry := range n.event.Store.Journal(n.t.Context(), store.Block(at.Block()), head.Version) {
		ref := board.CommitRef{Block: at.Block(), Version: entry.Version}
		n.cache.Add(store.BlockEntry{CommitRef: ref, Value: entry.Value})
	}
}

// draw draws a time as the public route does, and returns how many placements the picture includes.
func (n *clusterNode) draw(atMs int64) (placements int, settled bool) {
	fingerprints, settled, err := n.Fingerprints(n.t.Context(), atMs, board.Everywhere())
	ids := slices.Collect(maps.Keys(must(fingerprints, err)))
	err = n.BlocksAt(n.t.Context(), atMs, ids, func(_ board.BlockID, _ uint64, chunks []board.PastChunk) {
		for _, chunk := range chunks {
			placements += int(chunk.Sequence)
		}
	})
	return must(placements, err), settled
}

// work runs a round of the worker that moves the watermark.
func (n *clusterNode) work() {
	if err := n.SettleWorker().Round(n.t.Context()); err != nil {
		n.t.Fatal(err)
	}
}

// Reading every block's head from Cassandra would take seconds.
func TestOpeningTheHistoryReadsNoBlock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const blocks = 5
		n := startClusterNode(t, blocks)
		work := n.Worker(func() bool { return false })
		if err := work.Round(t.Context()); err != nil || work.Delay != 0 {
			t.Fatalf("the first round comes after %v, and ends with %v", work.Delay, err)
		}
		n.blockRequests.Store(0)
		for round := 1; round <= 3; round++ {
			time.Sleep(2 * settleEvery)
			n.paint(board.Point{})
			firstMs, lastMs, _, err := n.Span(t.Context())
			times := must(n.FilmTimes(t.Context(), firstMs, must(lastMs, err), sliderStops))
			placements, _ := n.draw(lastMs)
			n.work()
			if lastMs != time.Now().UnixMilli() || len(times) < sliderStops/2 || placements != 20*blocks+round {
				t.Errorf("opening %d: ends at %d, has %d stops and %d placements", round, lastMs, len(times), placements)
			}
		}
		if got := n.blockRequests.Load(); got != 0 {
			t.Errorf("the openings made %d requests about blocks", got)
		}
	})
}

// Caches keep a settled board for ever, and an atlas keeps its pictures. Neither may rely on what the node has seen.
func TestSettledBoardsHaveWhatTheNodeHasMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startClusterNode(t, 1)
		n.draw(time.Now().UnixMilli())
		n.paintUnseen(board.Point{})
		atMs := time.Now().UnixMilli()
		if placements, settled := n.draw(atMs); placements != 20 || settled {
			t.Errorf("at once: %d placements, settled %v", placements, settled)
		}
		time.Sleep(2 * settledAfterMs * time.Millisecond)
		if _, settled := n.draw(atMs); settled {
			t.Error("the board is settled before the node has asked the store")
		}
		n.work()
		if placements, settled := n.draw(atMs); placements != 21 || !settled {
			t.Errorf("later: %d placements, settled %v", placements, settled)
		}
		n.paintUnseen(board.Point{})
		whole := must(publicAt(t.Context(), n.Past, time.Now().UnixMilli()))
		if got := whole.Chunks[0].Sequence; got != 22 {
			t.Errorf("BoardAt has %d placements, want 22", got)
		}
	})
}

// On a quiet board, the last ten minutes do not settle. Visitors of those must not make the node try each time.
func TestVisitorsCauseOneWatermarkAMinute(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startClusterNode(t, 1)
		atMs := time.Now().Add(-2 * settleEvery).UnixMilli()
		n.draw(atMs)
		n.work()
		must(n.SettingsAt(t.Context(), atMs))
		n.blockRequests.Store(0)
		time.Sleep(settleEvery / 2)
		n.draw(atMs)
		n.work()
		must(n.SettingsAt(t.Context(), atMs))
		if n.blockRequests.Load() != 0 || n.settingsReads.Load() != 1 {
			t.Errorf("%d requests about blocks, %d readings of the settings", n.blockRequests.Load(), n.settingsReads.Load())
		}
		if must(n.SettingsAt(t.Context(), time.Now().UnixMilli())); n.settingsReads.Load() != 2 {
			t.Error("the settings of the present came from an earlier reading")
		}
	})
}

// All past boards share one queue. A visitor who waited for the blocks' heads would hold up everybody else.
func TestNoVisitorWaitsForAWatermark(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const blocks = 5
		n := startClusterNode(t, blocks)
		atMs := time.Now().Add(-time.Hour / 2).UnixMilli()
		n.draw(time.Now().UnixMilli())
		for _, wantSettled := range []bool{false, true} {
			n.blockRequests.Store(0)
			placements, settled := n.draw(atMs)
			// A settled query lists the blocks, which is one request.
			if requests := n.blockRequests.Load(); placements != 20*blocks || settled != wantSettled || requests > 1 {
				t.Errorf("%d placements, settled %v, %d requests about blocks", placements, settled, requests)
			}
			n.work()
		}
	})
}
