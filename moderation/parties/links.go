package parties

import (
	"cmp"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// Two placements are neighbours if they lie in the same square of the board, or in adjacent squares.
	// One person moves about within a drawing, so their own placements are compared in larger squares.
	squareTiles    = 2
	ownSquareTiles = 4
	// Periods count in turns, so that they suit every pace. A turn is the cooldown, but at least turnMinMs.
	turnMinMs = 5000
	// Work on one drawing may rest for pauseTurns. Placements within togetherTurns count as simultaneous.
	pauseTurns    = 15
	togetherTurns = 2
	noLimit       = math.MaxInt64
	// Up to fewTiles are no drawing by themselves.
	fewTiles = 5
	// A drawing seldom needs more than fewColours from one person.
	fewColours = 5
)

// none stands in for the index of a placement.
const none = -1

// placement is a change, with what the earlier changes of its tile say about it.
type placement struct {
	board.TileChange
	below int // the index of the tile's previous placement, or none

	// A repair brings back the colour that the previous placement has replaced. It belongs to the work that it
	// repairs, and takes these two fields from there. That keeps the defenders of a picture with its artists.
	workMs  int64 // the time of the placement
	isOnTop bool  // the tile had been painted before
}

// describe returns a placement for each change.
func describe(changes []board.TileChange) []placement {
	placements := make([]placement, len(changes))
	latest := map[board.Point]int{}
	for i, c := range changes {
		p := placement{TileChange: c, below: none, workMs: c.AtMs}
		if below, isPainted := latest[c.Tile]; isPainted {
			p.below, p.isOnTop = below, true
			repaired := placements[below].below
			if repaired != none && placements[repaired].Colour == c.Colour {
				p.workMs, p.isOnTop = placements[repaired].workMs, placements[repaired].isOnTop
			}
		}
		placements[i], latest[c.Tile] = p, i
	}
	return placements
}

// link is two placements that look like parts of one drawing. It has their indexes.
type link struct {
	earlier, later int
	apartMs        int64 // between their values of workMs
}

// likeness is what two placements must share for a link. A rule sets only the fields that matter to it.
type likeness struct {
	user    board.UserID
	network string
	colour  board.Colour
	isOnTop bool
}

// rule says which placements to link.
type rule struct {
	// likenessOf returns false for a placement to which the rule does not apply.
	likenessOf  func(placement) (likeness, bool)
	squareTiles int   // how far apart they may lie
	turnsMax    int64 // how far apart in time they may be
	// comparesColours keeps two drawings apart that merely touch in one of their colours.
	comparesColours bool
}

// rulesFor returns the rules, the most reliable first.
func rulesFor(spot Spot) []rule {
	tilesBy, coloursBy := map[board.UserID]int{}, map[board.UserID]map[board.Colour]bool{}
	for _, c := range spot.Changes {
		tilesBy[c.User]++
		if coloursBy[c.User] == nil {
			coloursBy[c.User] = map[board.Colour]bool{}
		}
		coloursBy[c.User][c.Colour] = true
	}
	// One person draws. What they paint over others is another matter than what they paint on free tiles.
	byOnePerson := func(p placement) (likeness, bool) { return likeness{user: p.User, isOnTop: p.isOnTop}, true }
	// Several people share the work on a line or an area.
	inOneColour := func(p placement) (likeness, bool) { return likeness{colour: p.Colour}, true }
	// One person's line runs from free tiles onto painted ones.
	inOneLine := func(p placement) (likeness, bool) { return likeness{user: p.User, colour: p.Colour}, true }
	// A crowd paints in any colours, and each of its people places only a few tiles.
	byCrowd := func(p placement) (likeness, bool) { return likeness{}, tilesBy[p.User] <= fewTiles }
	// Several people spray a picture, and keep changing their colours.
	asConfetti := func(p placement) (likeness, bool) {
		return likeness{}, p.isOnTop && len(coloursBy[p.User]) > fewColours
	}
	// A troll takes a new name for every tile, and paints in several places.
	byThrowawayNames := func(p placement) (likeness, bool) {
		network := spot.Networks[p.User]
		return likeness{network: network, colour: p.Colour}, network != "" && tilesBy[p.User] == 1
	}
	return []rule{
		{likenessOf: byOnePerson, squareTiles: ownSquareTiles, turnsMax: noLimit},
		{likenessOf: inOneColour, squareTiles: squareTiles, turnsMax: pauseTurns, comparesColours: true},
		{likenessOf: inOneLine, squareTiles: ownSquareTiles, turnsMax: noLimit},
		{likenessOf: byCrowd, squareTiles: squareTiles, turnsMax: togetherTurns},
		{likenessOf: asConfetti, squareTiles: squareTiles, turnsMax: togetherTurns},
		{likenessOf: byThrowawayNames, squareTiles: board.SideMax, turnsMax: togetherTurns},
	}
}

// links links each placement to the latest one like it in each square around it. The closest in time come first.
func (r rule) links(placements []placement, turnMs int64) (links []link) {
	latest := map[likeness]map[board.Point]int{} // by square
	for i, p := range placements {
		like, applies := r.likenessOf(p)
		if !applies {
			continue
		}
		if latest[like] == nil {
			latest[like] = map[board.Point]int{}
		}
		bySquare, square := latest[like], squareOf(p.Tile, r.squareTiles)
		for _, near := range around(square) {
			earlier, exists := bySquare[near]
			apartMs := max(p.workMs-placements[earlier].workMs, placements[earlier].workMs-p.workMs)
			if exists && apartMs/turnMs < r.turnsMax {
				links = append(links, link{earlier, i, apartMs})
			}
		}
		bySquare[square] = i
	}
	slices.SortFunc(links, func(a, b link) int {
		return cmp.Or(cmp.Compare(a.apartMs, b.apartMs), a.later-b.later, a.earlier-b.earlier)
	})
	return links
}

// squareOf returns the column and the row of the square that contains a tile.
func squareOf(tile board.Point, side int) board.Point {
	return board.Point{X: tile.X / side, Y: tile.Y / side}
}

// around returns a square and the eight squares next to it.
func around(square board.Point) (all [9]board.Point) {
	for i := range all {
		all[i] = board.Point{X: square.X + i%3 - 1, Y: square.Y + i/3 - 1}
	}
	return all
}
