// Package score counts the tiles of players and groups, and ranks them. It reads no store and no clock; ranking.Ranker does.
//
// Begin reading at Counts. Each change updates the scores, the ranks and the top lists in place.
// Players and tiles are kept in arrays without pointers, which the garbage collector need not scan.
package score

import (
	"math"
	"sync"

	"github.com/placed-board/placed/board"
)

// hourMs is the length of the short period.
const hourMs = 3600 * 1000

// Counts holds the rankings of one event. Top, Own and Tiles are safe for concurrent use.
// One goroutine calls all other methods. It locks only to make changes, so saving delays no request.
type Counts struct {
	mu       sync.RWMutex
	players  *contestants
	groups   *contestants
	follows  paged[number] // each player's group
	blocks   map[board.BlockID]*block
	newestMs int64 // of all placements by players, hidden ones included

	// From the last Moment.
	atMs        int64
	hourStartMs int64 // the recent placements after this time count for the last hour
	bounds      board.Rect
	groupNames  map[number]board.Name // of the groups that are shown
}

// New returns empty counts. They rank correctly from the first call of SetMoment on.
func New() *Counts {
	return &Counts{
		players: newContestants(), groups: newContestants(),
		blocks: map[board.BlockID]*block{}, hourStartMs: math.MaxInt64, groupNames: map[number]board.Name{},
	}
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
	c.mu.Lock()
	defer c.mu.Unlock()
	b, author := c.block(p.At.Block()), nobody
	if p.User != "" {
		author = c.players.ids.add(string(p.User))
		c.newestMs = max(c.newestMs, p.AtMs)
		c.addRecent(b, placing{AtMs: p.AtMs, Player: author, Tile: tileAt(p.At), Hidden: p.Hidden})
	}
	if p.Hidden {
		return
	}
	c.credit(placed, author, 1)
	if p.Cleared || author == nobody || b.colourOf(tileAt(p.At)) != p.Colour {
		c.paint(b, p.painting(author))
	}
}

// credit changes a count of a player and of their group.
func (c *Counts) credit(m measure, player number, change int32) {
	if player != nobody && c.players.add(m, player, change) {
		if group := c.follows.get(player); group != nobody {
			c.groups.add(m, group, change)
		}
	}
}

// Empty reports whether no player has placed a tile.
func (c *Counts) Empty() bool { return c.newestMs == 0 }

// Correction collects what new jobs have changed in one block. Nothing changes before Apply, so a failed recount can be repeated.
type Correction struct {
	counts   *Counts
	block    board.BlockID
	placings []placing
	tiles    []painting
}

// Correct begins a correction.
func (c *Counts) Correct(b board.BlockID) *Correction { return &Correction{counts: c, block: b} }

// Toggle notes that a placement that was added is now hidden, or public again.
func (x *Correction) Toggle(p Placement) {
	if p.User != "" {
		author := x.counts.players.ids.find(string(p.User))
		x.placings = append(x.placings, placing{AtMs: p.AtMs, Player: author, Tile: tileAt(p.At), Hidden: p.Hidden})
	}
}

// Repaint notes which placement has given a tile its public colour. For an empty tile, set only At.
func (x *Correction) Repaint(p Placement) {
	x.tiles = append(x.tiles, p.painting(x.counts.players.ids.find(string(p.User))))
}

// Apply makes the changes.
func (x *Correction) Apply() {
	c := x.counts
	c.mu.Lock()
	defer c.mu.Unlock()
	b := c.block(x.block)
	for _, p := range x.placings {
		change := int32(1)
		if p.Hidden {
			change = -1
		}
		c.credit(placed, p.Player, change)
		if old := b.findRecent(p.AtMs, p.Tile, func(q *placing) bool { return q.Player == p.Player && q.Hidden != p.Hidden }); old != nil {
			c.countRecent(b, old, -1)
			old.Hidden = p.Hidden
			c.countRecent(b, old, 1)
		}
	}
	for _, p := range x.tiles {
		c.paint(b, p)
	}
}

// Follow makes a player's tiles count for a group, or for none if id is "".
func (c *Counts) Follow(user board.UserID, id board.GroupID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	player := c.players.ids.add(string(user))
	c.creditGroup(player, -1)
	group := nobody
	if id != "" {
		group = c.group(id)
	}
	c.follows.set(player, group)
	c.creditGroup(player, 1)
}

// ForgetFollows makes all players leave their groups.
func (c *Counts) ForgetFollows() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.groups, c.follows, c.groupNames = newContestants(), nil, map[number]board.Name{}
}

// group returns the number of a group. A new one is excluded until a Moment shows it.
func (c *Counts) group(id board.GroupID) number {
	group := c.groups.ids.find(string(id))
	if group == nobody {
		group = c.groups.ids.add(string(id))
		c.groups.exclude(group, true)
	}
	return group
}

// creditGroup adds a player's tiles to their group. With the sign -1, it subtracts them.
func (c *Counts) creditGroup(player number, sign int32) {
	if group := c.follows.get(player); group != nobody {
		for m := range measures {
			c.groups.add(m, group, sign*c.players.tiles(m, player))
		}
	}
}
