package parties

import (
	"math"

	"github.com/placed-board/placed/board"
)

// A rule divides the board into square cells. It links placements only within a cell, or between adjacent cells.
// These are the sides of the cells, in tiles.
const (
	smallCellTiles = 2             // for the placements of different people, which must nearly touch
	largeCellTiles = 4             // for the placements of one person, who moves about within a drawing
	wholeBoard     = board.SideMax // one cell contains all tiles, so the distance does not matter
)

// Time gaps are measured in cooldowns, so that the rules suit both fast and slow boards.
const (
	cooldownMinMs     = 5000 // replaces a shorter cooldown, because people need time to choose a tile
	togetherCooldowns = 2    // people who place within this gap paint at the same time
	pauseCooldowns    = 15   // the work on one drawing may pause for this long
)

const (
	// fewTiles is the most tiles that one person usually places as part of a crowd.
	fewTiles = 5
	// fewColours is the most colours that one person usually needs for a drawing.
	fewColours = 5
)

// rule says which placements to link. Two placements are linked if the rule applies to both, their traits are equal,
// and they are close enough in space and time.
type rule struct {
	appliesTo func(placement) bool
	traitsOf  func(placement) traits
	cellTiles int   // the side of a cell
	withinMs  int64 // the time gap between the two origins must be less than this
	// needsSimilarColours makes a link count only if the two whole sets have a similar mix of colours.
	// Otherwise, two drawings would be joined merely because they touch in a colour that both use.
	needsSimilarColours bool
}

// traits is what two placements must have in common for a link. A rule sets only the fields that it compares.
type traits struct {
	painter       *painter
	network       string
	colour        board.Colour
	onPaintedTile bool
}

// rulesFor returns the rules, the most reliable first.
func rulesFor(spot Spot) []rule {
	const anyTimeMs = math.MaxInt64
	cooldownMs := max(spot.CooldownMs, cooldownMinMs)
	always := func(placement) bool { return true }
	noTraits := func(placement) traits { return traits{} }

	return []rule{
		{
			// One person draws. This rule does not link their placements on blank tiles with those on painted tiles,
			// which may be another drawing. The third rule does, if the colour is the same.
			appliesTo: always,
			traitsOf: func(p placement) traits {
				return traits{painter: p.painter, onPaintedTile: p.origin.onPaintedTile}
			},
			cellTiles: largeCellTiles,
			withinMs:  anyTimeMs,
		},
		{
			// Several people share the work on a line or an area of one colour.
			appliesTo:           always,
			traitsOf:            func(p placement) traits { return traits{colour: p.Colour} },
			cellTiles:           smallCellTiles,
			withinMs:            pauseCooldowns * cooldownMs,
			needsSimilarColours: true,
		},
		{
			// One person's line of one colour runs from blank tiles onto painted tiles.
			appliesTo: always,
			traitsOf:  func(p placement) traits { return traits{painter: p.painter, colour: p.Colour} },
			cellTiles: largeCellTiles,
			withinMs:  anyTimeMs,
		},
		{
			// A crowd paints in any colours, and each of its people places only a few tiles.
			appliesTo: func(p placement) bool { return p.painter.tiles <= fewTiles },
			traitsOf:  noTraits,
			cellTiles: smallCellTiles,
			withinMs:  togetherCooldowns * cooldownMs,
		},
		{
			// Several people spray random colours over a drawing.
			appliesTo: func(p placement) bool { return p.origin.onPaintedTile && len(p.painter.colours) > fewColours },
			traitsOf:  noTraits,
			cellTiles: smallCellTiles,
			withinMs:  togetherCooldowns * cooldownMs,
		},
		{
			// A vandal signs up as a new user for every tile, from one network, and paints in several places.
			appliesTo: func(p placement) bool { return p.painter.tiles == 1 && spot.Networks[p.User] != "" },
			traitsOf:  func(p placement) traits { return traits{network: spot.Networks[p.User], colour: p.Colour} },
			cellTiles: wholeBoard,
			withinMs:  togetherCooldowns * cooldownMs,
		},
	}
}
