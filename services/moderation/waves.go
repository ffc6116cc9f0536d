package moderation

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file finds waves of people who begin to paint together, for bursts.go. It does no I/O.

const (
	// crowdCellTiles is the side of the cells in which dense counts placements.
	crowdCellTiles = 4
	// A pause ends a wave if it is pauseFactor times as long as the usual gap between two of its people.
	// It is at least pauseMinMs, and at most pauseMaxMs.
	pauseFactor = 10
	pauseMinMs  = 10_000
	pauseMaxMs  = 5 * 60_000
	// gapsCompared is how many gaps on each side of a person give the usual gap.
	gapsCompared = 5
	// A picture was raided if a raid has covered at least raidedTilesMin of its tiles.
	raidedTilesMin = 5
)

// cells is a set of squares of the board. A key is the column and the row of a square.
type cells map[board.Point]bool

func cellOf(tile board.Point, side int) board.Point {
	return board.Point{X: tile.X / side, Y: tile.Y / side}
}

// around returns a tile or a cell with its eight neighbours.
func around(p board.Point) []board.Point {
	all := make([]board.Point, 9)
	for i := range all {
		all[i] = board.Point{X: p.X + i%3 - 1, Y: p.Y + i/3 - 1}
	}
	return all
}

// takeTouching removes and returns a cell, and all cells that a chain of neighbours links to it.
func (c cells) takeTouching(start board.Point) cells {
	taken := cells{start: true}
	delete(c, start)
	for queue := []board.Point{start}; len(queue) > 0; queue = queue[1:] {
		for _, next := range around(queue[0]) {
			if c[next] {
				delete(c, next)
				taken[next], queue = true, append(queue, next)
			}
		}
	}
	return taken
}

// dense returns the changes that have some others in the neighbouring cells, at most windowMs before or after them.
// It leaves out the scattered tiles of a busy board, which would link everything. changes are in time order.
func dense(changes []board.TileChange, others int, windowMs int64) []board.TileChange {
	times := map[board.Point][]int64{} // by cell
	for _, c := range changes {
		cell := cellOf(c.Tile, crowdCellTiles)
		times[cell] = append(times[cell], c.AtMs)
	}
	return keep(changes, func(c board.TileChange) bool {
		count := 0
		for _, cell := range around(cellOf(c.Tile, crowdCellTiles)) {
			from, _ := slices.BinarySearch(times[cell], c.AtMs-windowMs)
			to, _ := slices.BinarySearch(times[cell], c.AtMs+windowMs+1)
			count += to - from
		}
		return count > others // c has counted itself
	})
}

// waveAround returns the range of the people who began to paint together with the one at an index, without a pause.
// firsts has each person's first change, in time order. end is exclusive.
func waveAround(firsts []board.TileChange, at int) (start, end int) {
	gapBefore := func(i int) int64 { return firsts[i].AtMs - firsts[i-1].AtMs }
	var gaps []int64
	for i := max(at-gapsCompared, 0) + 1; i < min(at+gapsCompared+1, len(firsts)); i++ {
		gaps = append(gaps, gapBefore(i))
	}
	pauseMs := int64(pauseMinMs)
	if slices.Sort(gaps); len(gaps) > 0 {
		pauseMs = min(max(pauseFactor*gaps[(len(gaps)-1)/2], pauseMinMs), pauseMaxMs)
	}
	start, end = at, at+1
	for start > 0 && gapBefore(start) < pauseMs {
		start--
	}
	for end < len(firsts) && gapBefore(end) < pauseMs {
		end++
	}
	return start, end
}

// withoutVictims leaves out the people who had begun a picture that raids have then covered. atSpot is in time order.
func withoutVictims(atSpot []board.TileChange, raids map[board.Point][]board.TileChange) []board.TileChange {
	covered := keep(atSpot, func(c board.TileChange) bool {
		return slices.ContainsFunc(raids[c.Tile], func(raid board.TileChange) bool {
			return raid.Colour != c.Colour && raid.AtMs >= c.AtMs+pauseMinMs // raiders also cover each other, but sooner
		})
	})
	if len(covered) < raidedTilesMin {
		return atSpot
	}
	isVictim := map[board.UserID]bool{}
	for _, first := range firstOfEach(atSpot) {
		isVictim[first.User] = first.AtMs <= covered[len(covered)-1].AtMs
	}
	return keep(atSpot, func(c board.TileChange) bool { return !isVictim[c.User] })
}
