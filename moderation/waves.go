package moderation

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// This file finds placements that belong together, in space and in time. It does no I/O.
// Its results are only suggestions: a moderator sees a preview, and decides.

const (
	// crowdCellTiles is the side of the cells by which crowdAround links placements.
	crowdCellTiles = 4
	// A pause ends a wave if it is pauseFactor times as long as the usual gap between two of its people.
	// It is at least pauseMinMs, and at most pauseMaxMs.
	pauseFactor = 10
	pauseMinMs  = 10_000
	pauseMaxMs  = 5 * 60_000
	// gapsCompared is how many gaps on each side of a person give the usual gap.
	gapsCompared = 5
	// A crowd's placement has crowdNeighbours others near it in space and time. It may have to wait for them
	// crowdSlack times as long as the lead has, but at least crowdWindowMinMs.
	crowdNeighbours  = 3
	crowdSlack       = 4
	crowdWindowMinMs = 5000
	// A crowd's main colours are those of at least one in mainColourOneIn of its placements.
	mainColourOneIn = 5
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

// keep returns the changes for which a condition holds, in a new list.
func keep(changes []board.TileChange, condition func(board.TileChange) bool) (kept []board.TileChange) {
	for _, c := range changes {
		if condition(c) {
			kept = append(kept, c)
		}
	}
	return kept
}

// linkedTo returns the changes that a chain of neighbouring cells links to a tile, and those cells.
func linkedTo(tile board.Point, changes []board.TileChange) ([]board.TileChange, cells) {
	painted := cells{}
	for _, c := range changes {
		painted[cellOf(c.Tile, crowdCellTiles)] = true
	}
	spot := painted.takeTouching(cellOf(tile, crowdCellTiles))
	return keep(changes, func(c board.TileChange) bool { return spot[cellOf(c.Tile, crowdCellTiles)] }), spot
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

// denseAround returns lead, and the changes that are roughly as dense as it. So a slow raid is found like a fast one.
func denseAround(lead board.TileChange, changes []board.TileChange) []board.TileChange {
	near := around(cellOf(lead.Tile, crowdCellTiles))
	var distancesMs []int64
	for _, c := range changes {
		if c != lead && slices.Contains(near, cellOf(c.Tile, crowdCellTiles)) {
			distancesMs = append(distancesMs, max(c.AtMs-lead.AtMs, lead.AtMs-c.AtMs))
		}
	}
	slices.Sort(distancesMs)
	distancesMs = slices.DeleteFunc(distancesMs, func(ms int64) bool { return ms > pauseMaxMs })
	others := min(crowdNeighbours, len(distancesMs))
	if others == 0 {
		return []board.TileChange{lead}
	}
	return dense(changes, others, min(max(crowdSlack*distancesMs[others-1], crowdWindowMinMs), pauseMaxMs))
}

// firstOfEach returns each user's first change.
func firstOfEach(changes []board.TileChange) []board.TileChange {
	seen := map[board.UserID]bool{}
	return keep(changes, func(c board.TileChange) bool {
		isFirst := !seen[c.User]
		seen[c.User] = true
		return isFirst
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

// boundsOf returns the smallest rectangle around some changes. The list must not be empty.
func boundsOf(changes []board.TileChange) board.Rect {
	rectOf := func(c board.TileChange) board.Rect { return board.Rect{X: c.Tile.X, Y: c.Tile.Y, Width: 1, Height: 1} }
	bounds := rectOf(changes[0])
	for _, c := range changes {
		bounds = bounds.Union(rectOf(c))
	}
	return bounds
}

// picture has the colours of some tiles.
type picture map[board.Point]board.Colour

// pictureAt returns the colours that tiles had just before a time. It has only the tiles that have changed since.
func pictureAt(atMs int64, changes []board.TileChange) picture {
	p := picture{}
	for _, c := range slices.Backward(changes) {
		if c.AtMs >= atMs {
			p[c.Tile] = c.Before
		}
	}
	return p
}

// hasNear reports whether a tile or one of its neighbours has a colour. People who repair a picture may be off by a tile.
func (p picture) hasNear(tile board.Point, colour board.Colour) bool {
	return slices.ContainsFunc(around(tile), func(near board.Point) bool {
		found, ok := p[near]
		return ok && found == colour
	})
}

// withoutStrays returns lead, and the changes that touch another tile among them, as those of a drawing do.
func withoutStrays(lead board.TileChange, changes []board.TileChange) []board.TileChange {
	painted := cells{}
	for _, c := range changes {
		painted[c.Tile] = true
	}
	return keep(changes, func(c board.TileChange) bool {
		return c == lead || slices.ContainsFunc(around(c.Tile), func(p board.Point) bool { return p != c.Tile && painted[p] })
	})
}

// byTile groups changes by their tile.
func byTile(changes []board.TileChange) map[board.Point][]board.TileChange {
	groups := map[board.Point][]board.TileChange{}
	for _, c := range changes {
		groups[c.Tile] = append(groups[c.Tile], c)
	}
	return groups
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

// crowdAround returns the placements of the people who have painted like lead: near it, and in the same wave.
// With sameColour, they have used its colour. Otherwise, if lead has covered others' work, they have
// done so too, or have continued that drawing on empty tiles in one of its main colours.
// changes are all those around lead, in time order. The result has lead.
//
// It leaves out the people who have mostly done something else, such as the artists and those who repair their picture.
func crowdAround(lead board.TileChange, changes []board.TileChange, sameColour bool) []board.TileChange {
	if sameColour {
		return crowdOf(lead, changes, true, func(c board.TileChange) bool { return c.Colour == lead.Colour })
	}
	core := crowdOf(lead, changes, false, func(c board.TileChange) bool { return c.Covers || !lead.Covers })
	if !lead.Covers {
		// A drawing may begin on empty tiles, and go on over a picture that is only a little older.
		if raid := withoutVictims(core, byTile(core)); slices.Contains(raid, lead) {
			return raid
		}
		return core
	}
	uses := map[board.Colour]int{}
	for _, c := range core {
		uses[c.Colour]++
	}
	return crowdOf(lead, changes, false, func(c board.TileChange) bool {
		return c.Covers || c.AtMs >= core[0].AtMs-pauseMinMs && mainColourOneIn*uses[c.Colour] >= len(core)
	})
}

// crowdOf does the work of crowdAround. alike says which placements may belong to the crowd, and must accept lead.
func crowdOf(
	lead board.TileChange, changes []board.TileChange, sameColour bool, alike func(board.TileChange) bool,
) []board.TileChange {
	linked, _ := linkedTo(lead.Tile, denseAround(lead, keep(changes, alike)))
	firsts := firstOfEach(linked)
	start, end := waveAround(firsts, slices.IndexFunc(firsts, func(c board.TileChange) bool { return c.User == lead.User }))
	sinceMs := firsts[start].AtMs

	original := pictureAt(sinceMs, changes)
	joinsIn := func(c board.TileChange) bool {
		repairs := original.hasNear(c.Tile, c.Colour)
		if sameColour { // a black raid goes on beside a black stripe, and on it
			repairs = c.Colour == original[c.Tile] && c.Colour != c.Before
		}
		return c == lead || c.AtMs >= sinceMs && alike(c) && !repairs
	}
	hits, spot := linkedTo(lead.Tile, keep(linked, joinsIn))

	// Others may join as long as the wave's people keep painting. With one colour, they may join at any time.
	inWave, untilMs := map[board.UserID]bool{}, sinceMs
	for _, first := range firsts[start:end] {
		inWave[first.User] = true
	}
	for _, c := range hits {
		if sameColour || inWave[c.User] {
			untilMs = c.AtMs
		}
	}
	hits = keep(changes, func(c board.TileChange) bool { return spot[cellOf(c.Tile, crowdCellTiles)] && joinsIn(c) })
	if !sameColour && !lead.Covers {
		hits = withoutStrays(lead, hits)
	}

	balance := map[board.UserID]int{} // placements that join in, less the others
	for _, c := range changes {
		atSpot := spot[cellOf(c.Tile, crowdCellTiles)]
		switch {
		case joinsIn(c) && (atSpot || sameColour):
			balance[c.User]++
		case c.AtMs < sinceMs && !atSpot: // raiders may have played elsewhere before
		case c.AtMs >= sinceMs && atSpot && !sameColour && c.Colour != original[c.Tile]: // may be either
		default:
			balance[c.User]--
		}
	}
	members := map[board.UserID]bool{}
	for _, first := range firstOfEach(hits) {
		members[first.User] = first.User == lead.User || first.AtMs <= untilMs && balance[first.User] > 0
	}
	return keep(hits, func(c board.TileChange) bool { return members[c.User] })
}
