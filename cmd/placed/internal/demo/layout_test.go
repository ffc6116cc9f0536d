package demo

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestEvenOut: the demo starts about even, and moves no more regions than that takes.
func TestEvenOut(t *testing.T) {
	for _, c := range []struct {
		shares, want []int
		moves        int
	}{
		{[]int{32, 25, 43}, []int{32, 32, 36}, 7},
		{[]int{31, 31, 35}, []int{31, 31, 35}, 0},
		{[]int{0, 9}, []int{3, 6}, 3},
		{[]int{97}, []int{97}, 0},
	} {
		nodes := []string{"a", "b", "c"}[:len(c.shares)]
		var regions []board.RegionReport
		for i, share := range c.shares {
			for range share {
				regions = append(regions, board.RegionReport{Rect: board.Rect{X: len(regions)}, Owner: nodes[i]})
			}
		}
		moves := evenOut(regions, nodes)
		for _, move := range moves {
			regions[move.Area.X].Owner = move.Node
		}
		got := make([]int, len(nodes))
		for _, region := range regions {
			got[slices.Index(nodes, region.Owner)]++
		}
		if !slices.Equal(got, c.want) || len(moves) != c.moves {
			t.Errorf("%v: got %v after %d moves, want %v after %d", c.shares, got, len(moves), c.want, c.moves)
		}
	}
}
