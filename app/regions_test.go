package app

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
)

// TestRegionDelaysOfAllNodes: a region's figures cover its blocks and the shards of every node, until a node falls silent.
func TestRegionDelaysOfAllNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newRegionDelays(&Config{})
		d.own = func() shard.BlockDelays {
			return shard.BlockDelays{board.NewBlockID(2, 0): {Confirmed: 1, WaitedMs: 10}}
		}
		check := func(want ...float64) {
			t.Helper()
			regions := []board.RegionReport{
				{Rect: board.Rect{Width: 200, Height: 200}}, {Rect: board.Rect{X: 200, Width: 200, Height: 200}},
			}
			d.AddTo(t.Context(), regions)
			if got := []float64{regions[0].WaitMs, regions[1].WaitMs, regions[1].RefusedPerSecond}; !slices.Equal(got, want) {
				t.Errorf("got %v, want %v", got, want)
			}
		}
		for range 2 { // a newer report replaces the older one
			_, _ = d.collect(t.Context(), delaysReport{Address: "b", Delays: shard.BlockDelays{
				board.NewBlockID(2, 0): {Confirmed: 2, WaitedMs: 60}, board.NewBlockID(3, 1): {Confirmed: 1, WaitedMs: 50, Refused: 5},
			}})
		}
		check(0, 30, 0.5)
		time.Sleep(delaysKeptFor)
		check(0, 10, 0)
	})
}
