package score

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// tile is the position of a tile in its block, row by row.
type tile uint16

func tileAt(at board.Point) tile {
	row, column := at.Y%board.BlockSize, at.X%board.BlockSize
	return tile(row*board.BlockSize + column)
}

// block holds the tiles and the recent placements of one block. Its fields are exported for saving.
type block struct {
	ID      board.BlockID
	Painted []paintedTile     // sorted by tile. It lists only painted tiles, so a sparse board needs little memory
	Recent  []recentPlacement // sorted by time. It has at least the hour before the board's newest placement
}

// paintedTile says who gave a tile its colour.
type paintedTile struct {
	Owner  number
	LowMs  uint32 // the low 32 bits of the placement's time. They are enough to find it in block.Recent
	Tile   tile
	Colour board.Colour
}

// asPainted returns the tile as a placement leaves it.
func (p *Placement) asPainted(author number) paintedTile {
	if p.Cleared { // the journal may have no record of the clear on this tile, so it is applied here
		return paintedTile{Tile: tileAt(p.At)}
	}
	return paintedTile{Owner: author, LowMs: uint32(p.AtMs), Tile: tileAt(p.At), Colour: p.Colour}
}

// block returns the block with an ID, which it adds if necessary.
func (c *Counts) block(id board.BlockID) *block {
	if c.blocks[id] == nil {
		c.blocks[id] = &block{ID: id}
	}
	return c.blocks[id]
}

func (b *block) point(t tile) board.Point {
	origin := b.ID.Origin()
	return board.Point{X: origin.X + int(t)%board.BlockSize, Y: origin.Y + int(t)/board.BlockSize}
}

// search returns the index at which Painted has a tile, or would have it.
func (b *block) search(t tile) (i int, listed bool) {
	allPainted := len(b.Painted) == board.BlockSize*board.BlockSize
	if allPainted {
		return int(t), true
	}
	return slices.BinarySearchFunc(b.Painted, t, func(p paintedTile, t tile) int { return cmp.Compare(p.Tile, t) })
}

func (b *block) colourOf(t tile) board.Colour {
	if i, listed := b.search(t); listed {
		return b.Painted[i].Colour
	}
	return 0
}

// paint gives a tile a new owner and colour.
func (c *Counts) paint(b *block, painted paintedTile) {
	i, listed := b.search(painted.Tile)
	switch {
	case listed:
		c.countOwner(b, b.Painted[i], -1)
		b.Painted[i] = painted
	case painted.Colour != 0 || painted.Owner != nobody:
		b.Painted = slices.Insert(b.Painted, i, painted)
	}
	c.countOwner(b, painted, +1)
}

// countOwner makes a tile stand for its owner if change is +1. It takes the tile from them if change is -1.
func (c *Counts) countOwner(b *block, painted paintedTile, change int32) {
	if painted.Owner == nobody {
		return
	}
	ageMs := uint32(c.newestMs) - painted.LowMs // correct for up to 49 days, and only the last hour matters
	atMs := c.newestMs - int64(ageMs)
	gains := change > 0
	recent := b.findRecent(atMs, painted.Tile, func(p *recentPlacement) bool {
		if gains {
			return p.Player == painted.Owner && !p.Stands && !p.Hidden
		}
		return p.Player == painted.Owner && p.Stands
	})
	if recent != nil {
		recent.Stands = gains
	}
	if !c.bounds.Contains(b.point(painted.Tile)) {
		return
	}
	c.credit(standing, painted.Owner, change)
	if recent != nil && atMs > c.hourStartMs {
		c.credit(hourStanding, painted.Owner, change)
	}
}
