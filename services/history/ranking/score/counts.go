package score

import (
	"math"
	"sync"

	"github.com/placed-board/placed/board"
)

// hourMs is one hour, the period of the measures hourStanding and hourPlaced.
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
	hourStartMs int64 // the placements after this time count for the last hour
	bounds      board.Rect
	groupNames  map[number]board.Name // of the groups that are shown
}

// New returns empty counts. They rank correctly from the first call of SetMoment on.
func New() *Counts {
	return &Counts{
		players:     newContestants(),
		groups:      newContestants(),
		blocks:      map[board.BlockID]*block{},
		hourStartMs: math.MaxInt64,
		groupNames:  map[number]board.Name{},
	}
}

// Placement is a placement of the current event, with what moderators have done to it.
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
	b := c.block(p.At.Block())
	author := nobody
	if p.User != "" {
		author = c.players.ids.add(string(p.User))
		c.newestMs = max(c.newestMs, p.AtMs)
		c.addRecent(b, p.asRecent(author))
	}
	if p.Hidden {
		return
	}
	c.credit(placed, author, +1)
	changesColour := b.colourOf(tileAt(p.At)) != p.Colour
	if p.Cleared || author == nobody || changesColour {
		c.paint(b, p.asPainted(author))
	}
}

// credit adds a change to one measure of a player, and of their group.
func (c *Counts) credit(m measure, player number, change int32) {
	if player == nobody {
		return
	}
	ranked := c.players.add(m, player, change)
	group := c.follows.get(player)
	if ranked && group != nobody {
		c.groups.add(m, group, change)
	}
}

// Empty reports whether no player has placed a tile.
func (c *Counts) Empty() bool { return c.newestMs == 0 }

// Follow makes a player's tiles count for a group, or for none if id is "".
func (c *Counts) Follow(user board.UserID, id board.GroupID) {
	c.mu.Lock()
	defer c.mu.Unlock()
	player := c.players.ids.add(string(user))
	group := nobody
	if id != "" {
		group = c.groupNumber(id)
	}
	c.creditGroup(player, -1)
	c.follows.set(player, group)
	c.creditGroup(player, +1)
}

// ForgetFollows makes all players leave their groups.
func (c *Counts) ForgetFollows() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.groups = newContestants()
	c.follows = nil
	c.groupNames = map[number]board.Name{}
}

// groupNumber returns the number of a group. A new group is excluded until a Moment shows it.
func (c *Counts) groupNumber(id board.GroupID) number {
	group := c.groups.ids.find(string(id))
	if group == nobody {
		group = c.groups.ids.add(string(id))
		c.groups.exclude(group)
	}
	return group
}

// creditGroup adds all of a player's tiles to their group if sign is +1. It subtracts them if sign is -1.
func (c *Counts) creditGroup(player number, sign int32) {
	group := c.follows.get(player)
	if group == nobody {
		return
	}
	for m := range measures {
		c.groups.add(m, group, sign*c.players.tiles(m, player))
	}
}
