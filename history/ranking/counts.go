// Package ranking counts the tiles of players and groups, and ranks them. It does no I/O and reads no clock; history.Ranker does.
//
// One goroutine adds placements to Counts, and regularly takes a Table from it. A Table never changes, so requests read it without a lock.
// Both keep players in flat arrays without pointers, which the garbage collector need not scan.
package ranking

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// hourMs is the length of the short period.
const hourMs = 3600 * 1000

// Counts holds what rankings need to know of all placements so far. The zero value is empty.
type Counts struct {
	players  players
	placed   []uint32 // by player
	blocks   map[board.BlockID]*block
	newestMs int64 // of all placements by players, hidden ones included
}

// tile is the position of a tile in its block, row by row.
type tile uint16

func tileAt(p board.Point) tile {
	return tile(p.Y%board.BlockSize*board.BlockSize + p.X%board.BlockSize)
}

func (t tile) in(b board.BlockID) board.Point {
	origin := b.Origin()
	return board.Point{X: origin.X + int(t)%board.BlockSize, Y: origin.Y + int(t)/board.BlockSize}
}

// owners says who gave the tiles of a block their colours. It lists only painted tiles, so a large, sparse board needs little memory.
type owners struct {
	tiles   []tile   // ascending
	players []player // of each of these tiles
}

// block holds the counts of one block.
type block struct {
	owners
	shared  bool           // a Table has the owners, so they must be copied before they change
	colours []board.Colour // of each of the owners' tiles. All other tiles have colour 0
	recent  []placing      // in the journal's order, from the first placement of the last hour on
}

// placing is a public placement.
type placing struct {
	atMs    int64
	player  player
	tile    tile
	repeats bool // the tile had that colour already, so it has kept its owner
}

// Placement is a placement of the current event, with what the jobs have made of it.
type Placement struct {
	At      board.Point
	AtMs    int64
	Colour  board.Colour
	User    board.UserID // "" if it counts for nobody, like a clear or a stamp
	Hidden  bool         // it is not public, so it neither counts nor covers its tile
	Cleared bool         // a later clear covers it
}

// Add counts a placement. The placements of each block must come in the order of its journal.
// A player takes a tile over only by changing its colour. A clear or a stamp always takes it from its owner.
func (c *Counts) Add(p Placement) {
	if p.User != "" {
		c.newestMs = max(c.newestMs, p.AtMs)
	}
	if p.Hidden {
		return
	}
	author := nobody
	if p.User != "" {
		author = c.players.add(p.User)
		c.placed = append(c.placed, make([]uint32, c.players.count()-len(c.placed))...)
		c.placed[author]++
	}
	b, t := c.block(p.At.Block()), tileAt(p.At)
	i, listed := slices.BinarySearch(b.tiles, t)
	repeats := author != nobody && (listed && b.colours[i] == p.Colour || !listed && p.Colour == 0)
	if author != nobody || len(b.recent) > 0 { // a clear or stamp matters here only if it may cover a recent placement
		b.recent = append(b.recent, placing{p.AtMs, author, t, repeats})
	}
	b.dropUpTo(c.newestMs - hourMs)
	switch {
	case p.Cleared: // the clear may have no record on this tile
		b.paint(t, nobody, 0)
	case !repeats:
		b.paint(t, author, p.Colour)
	}
}

// Empty reports whether no player has placed a tile.
func (c *Counts) Empty() bool { return c.newestMs == 0 }

// ForgetTiles begins the recount of a block. The caller then passes each of its counted placements to Subtract, and adds it again.
func (c *Counts) ForgetTiles(b board.BlockID) { delete(c.blocks, b) }

// Subtract takes back a placement that was added before ForgetTiles.
func (c *Counts) Subtract(p Placement) {
	if p.User != "" && !p.Hidden {
		c.placed[c.players.find(p.User)]--
	}
}

func (c *Counts) block(id board.BlockID) *block {
	if c.blocks == nil {
		c.blocks = map[board.BlockID]*block{}
	}
	if c.blocks[id] == nil {
		c.blocks[id] = &block{}
	}
	return c.blocks[id]
}

func (b *block) paint(t tile, p player, colour board.Colour) {
	i, listed := slices.BinarySearch(b.tiles, t)
	if !listed && colour == 0 {
		return
	}
	if b.shared {
		b.owners, b.shared = owners{slices.Clone(b.tiles), slices.Clone(b.players)}, false
	}
	if !listed {
		b.tiles, b.players = slices.Insert(b.tiles, i, t), slices.Insert(b.players, i, nobody)
		b.colours = slices.Insert(b.colours, i, 0)
	}
	b.players[i], b.colours[i] = p, colour
}

// dropUpTo drops the recent placements before the first one that is newer than a time.
func (b *block) dropUpTo(atMs int64) {
	for len(b.recent) > 0 && b.recent[0].atMs <= atMs {
		b.recent = b.recent[1:]
	}
	if len(b.recent) == 0 {
		b.recent = nil // frees the array
	}
}
