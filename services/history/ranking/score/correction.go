package score

import "github.com/placed-board/placed/board"

// Correction collects what new jobs have changed in one block.
// Nothing changes before Apply, so the caller can drop a Correction after an error, and begin again.
type Correction struct {
	counts    *Counts
	block     board.BlockID
	toggled   []recentPlacement // they may be of any age
	repainted []paintedTile
}

// Correct begins a correction of a block.
func (c *Counts) Correct(id board.BlockID) *Correction { return &Correction{counts: c, block: id} }

// Toggle notes that a placement that was added earlier is now hidden, or public again.
func (fix *Correction) Toggle(p Placement) {
	if p.User == "" {
		return
	}
	author := fix.counts.players.ids.find(string(p.User))
	fix.toggled = append(fix.toggled, p.asRecent(author))
}

// Repaint notes which placement has given a tile its public colour. For an empty tile, set only At.
func (fix *Correction) Repaint(p Placement) {
	author := fix.counts.players.ids.find(string(p.User))
	fix.repainted = append(fix.repainted, p.asPainted(author))
}

// Apply makes the changes.
func (fix *Correction) Apply() {
	c := fix.counts
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.block(fix.block)
	for _, p := range fix.toggled {
		c.toggle(b, p)
	}
	for _, painted := range fix.repainted {
		c.paint(b, painted)
	}
}

// toggle hides a counted placement, or makes it public again. p.Hidden is the new state.
func (c *Counts) toggle(b *block, p recentPlacement) {
	if p.Hidden {
		c.credit(placed, p.Player, -1)
	} else {
		c.credit(placed, p.Player, +1)
	}
	kept := b.findRecent(p.AtMs, p.Tile, func(other *recentPlacement) bool {
		return other.Player == p.Player && other.Hidden != p.Hidden
	})
	if kept != nil {
		c.countRecent(b, kept, -1)
		kept.Hidden = p.Hidden
		c.countRecent(b, kept, +1)
	}
}
