package score

import (
	"slices"
	"sort"
)

// recentPlacement is a player's placement that may count for the last hour.
type recentPlacement struct {
	AtMs   int64
	Player number
	Tile   tile
	Hidden bool
	Stands bool // it gave the tile its present colour
}

func (p *Placement) asRecent(author number) recentPlacement {
	return recentPlacement{AtMs: p.AtMs, Player: author, Tile: tileAt(p.At), Hidden: p.Hidden}
}

// indexAfter returns the index of the first recent placement after a time.
func (b *block) indexAfter(atMs int64) int {
	return sort.Search(len(b.Recent), func(i int) bool { return b.Recent[i].AtMs > atMs })
}

// findRecent returns a matching recent placement with a given time and tile, or nil.
func (b *block) findRecent(atMs int64, t tile, matches func(*recentPlacement) bool) *recentPlacement {
	for i := b.indexAfter(atMs) - 1; i >= 0 && b.Recent[i].AtMs == atMs; i-- {
		p := &b.Recent[i]
		if p.Tile == t && matches(p) {
			return p
		}
	}
	return nil
}

// addRecent keeps and counts a placement, unless it is too old.
func (c *Counts) addRecent(b *block, p recentPlacement) {
	c.dropOld(b)
	if c.tooOld(p.AtMs) {
		return
	}
	b.Recent = slices.Insert(b.Recent, b.indexAfter(p.AtMs), p)
	c.countRecent(b, &p, +1)
}

// tooOld reports whether a time can never be in the last hour again.
func (c *Counts) tooOld(atMs int64) bool { return atMs <= c.newestMs-hourMs }

// dropOld drops a block's placements that are too old.
func (c *Counts) dropOld(b *block) {
	for len(b.Recent) > 0 && c.tooOld(b.Recent[0].AtMs) {
		c.countRecent(b, &b.Recent[0], -1)
		b.Recent = b.Recent[1:]
	}
	if len(b.Recent) == 0 {
		b.Recent = nil // frees the array
	}
}

// countRecent adds a placement to the last hour's scores if change is +1, and subtracts it if change is -1.
// It ignores a placement from before the last hour.
func (c *Counts) countRecent(b *block, p *recentPlacement, change int32) {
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
