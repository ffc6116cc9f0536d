package main

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
)

// An operator reads from the shares whether moving regions has helped. An idle node counts, and an edge does not.
func TestSharesOfRegionsOfDifferentSizes(t *testing.T) {
	block := func(x, y int) board.BlockID { return board.Point{X: x, Y: y}.Block() }
	accepted := map[board.BlockID]int{block(0, 0): 10, block(100, 100): 20, block(200, 0): 25, block(200, 100): 45}
	regions := []board.RegionReport{
		{Rect: board.Rect{Width: 200, Height: 200}, Owner: "a", Placements: 999},
		{Rect: board.Rect{X: 200, Width: 100, Height: 100}, Owner: "b"},
		{Rect: board.Rect{X: 200, Y: 100, Width: 100, Height: 100}, Owner: "a"},
		{Rect: board.Rect{X: 300, Width: 100, Height: 100}, Owner: "c"},
	}
	members := []board.NodeReport{
		{Address: "a", Serving: true},
		{Address: "b", Serving: true},
		{Address: "c", Serving: true},
		{Address: "d", Serving: true},
		{Address: "edge", Edge: true},
	}
	report := measure.NewReport("storm", time.Time{})
	if err := addShares(report, placementsByNode(accepted, regions, members)); err != nil {
		t.Fatal(err)
	}

	want := map[string]float64{
		"share of a": 0.75, "share of b": 0.25, "share of c": 0, "share of d": 0, "busiestShareRatio": 3,
	}
	if !maps.Equal(report.Figures, want) {
		t.Errorf("got the figures %v, want %v", report.Figures, want)
	}
	var text strings.Builder
	report.Tables[0].Print(&text)
	const wantText = "a 75 75.0 % b 25 25.0 % c 0 0.0 % d 0 0.0 % busiest share / even share 3.00"
	if got := strings.Join(strings.Fields(text.String()), " "); !strings.HasSuffix(got, wantText) {
		t.Errorf("got the table %q, want %q", got, wantText)
	}
}

// A share that cannot be known is left out. NaN would also make the JSON fail.
func TestUnknownSharesAreLeftOut(t *testing.T) {
	for _, byNode := range []map[string]int{{}, {"a": 0}, {"a": 5, "": 5}} {
		report := measure.NewReport("storm", time.Time{})
		if err := addShares(report, byNode); err == nil || len(report.Figures)+len(report.Tables) > 0 {
			t.Errorf("%v: got %v and the figures %v", byNode, err, report.Figures)
		}
	}
}
