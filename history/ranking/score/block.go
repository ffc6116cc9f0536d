package score

import (
	"cmp"
	"slices"
	"sort"

	"github.com/placed-board/placed/board"
)

// tile is the position of a tile in its block, row by row.
type tile uint16

func tileAt(p board.Point) tile {
	return tile(p.Y%board.BlockSize*board.BlockSize + p.X%board.BlockSize)
}

// block holds the counts of one block. Its fields are exported for saving.
type block struct {
	ID      board.BlockID
	Painted []painting // sorted by tile. It lists only painted tiles, so a large, sparse board needs little memory
	Recent  []placing  // sorted by time. It has at least the hour before the newest placement
}

// painting says who gave a tile its colour.
type painting struct {
	Owner  number
	LowMs  uint32 // the low bits of the time. They suffice to find a recent placement
	Tile   tile
	Colour board.Colour
}

// placing is a player's placement.
type placing struct {
	AtMs   int64
	Player number
	Tile   tile
	Hidden bool
	Stands bool // it gave the tile its colour
}

// painting returns the tile as a placement leaves it.
func (p *Placement) painting(author number) painting {
	if p.Cleared { // the clear may have no record on this tile
		return painting{Tile: tileAt(p.At)}
	}
	return painting{Owner: author, LowMs: uint32(p.AtMs), Tile: tileAt(p.At), Colour: p.Colour}
}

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

func (b *block) search(t tile) (i int, listed bool) {
	if len(b.Painted) == board.BlockSize*board.BlockSize {
		return int(t), true
	}
	return slices.BinarySearchFunc(b.Painted, t, func(p painting, t tile) int { return cmp.Compare(p.Tile, t) })
}

func (b *block) colourOf(t tile) board.Colour {
	if i, listed := b.search(t); listed {
		return b.Painted[i].Colour
	}
	return 0
}

// paint gives a tile a new owner and colour.
func (c *Counts) paint(b *block, p painting) {
	i, listed := b.search(p.Tile)
	switch {
	case listed:
		c.setStanding(b, b.Painted[i], false)
		b.Painted[i] = p
	case p.Colour != 0 || p.Owner != nobody:
		b.Painted = slices.Insert(b.Painted, i, p)
	}
	c.setStanding(b, p, true)
}

// setStanding gives a tile to its owner, or takes it from them.
func (c *Counts) setStanding(b *block, p painting, stands bool) {
	if p.Owner == nobody {
		return
	}
	atMs := c.newestMs - int64(uint32(c.newestMs)-p.LowMs)
	recent := b.findRecent(atMs, p.Tile, func(q *placing) bool {
		return q.Player == p.Owner && q.Stands != stands && (q.Stands || !q.Hidden)
	})
	if recent != nil {
		recent.Stands = stands
	}
	if !c.bounds.Contains(b.point(p.Tile)) {
		return
	}
	change := int32(-1)
	if stands {
		change = 1
	}
	c.credit(standing, p.Owner, change)
	if recent != nil && atMs > c.hourStartMs {
		c.credit(hourStanding, p.Owner, change)
	}
}

// after returns the index of the first recent placement after a time.
func (b *block) after(atMs int64) int {
	return sort.Search(len(b.Recent), func(i int) bool { return b.Recent[i].AtMs > atMs })
}

// findRecent returns a matching recent placement with a given time and tile, or nil.
func (b *block) findRecent(atMs int64, t tile, matches func(*placing) bool) *placing {
	for i := b.after(atMs) - 1; i >= 0 && b.Recent[i].AtMs == atMs; i-- {
		if p := &b.Recent[i]; p.Tile == t && matches(p) {
			return p
		}
	}
	return nil
}

// addRecent keeps a placement if it is recent.
func (c *Counts) addRecent(b *block, p placing) {
	if c.dropOld(b); p.AtMs > c.newestMs-hourMs {
		b.Recent = slices.Insert(b.Recent, b.after(p.AtMs), p)
		c.countRecent(b, &p, 1)
	}
}

// dropOld drops the placements that can never be in the last hour again.
func (c *Counts) dropOld(b *block) {
	for len(b.Recent) > 0 && b.Recent[0].AtMs <= c.newestMs-hourMs {
		c.countRecent(b, &b.Recent[0], -1)
		b.Recent = b.Recent[1:]
	}
	if len(b.Recent) == 0 {
		b.Recent = nil // frees the array
	}
}

// countRecent counts a placement if it is in the last hour. With the change -1, it takes it back.
func (c *Counts) countRecent(b *block, p *placing, change int32) {
	if p.AtMs <= c.hourStartMs {
		return
	}
	if !p.Hidden {
		c.credit(hourPlaced, p.Player, change)
	}
	if p.Stands && c.bounds.Contains(b.point(p.Tile)) {
		c.credit(hourStanding, p.Player, change)
	}
}
