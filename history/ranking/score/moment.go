package score

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// Moment is what rankings depend on besides placements and follows.
type Moment struct {
	AtMs   int64
	Bounds board.Rect // of the board. Tiles outside it do not stand
	Frozen bool       // the last hour then ends with the last placement
	Banned []board.UserID
	Groups []Group // those that are shown
}

// Group is a group that has a rank.
type Group struct {
	ID   board.GroupID
	Name board.Name
}

// SetMoment adjusts the rankings to a moment. Its time grows with the blocks, the bans, the groups and what has changed.
func (c *Counts) SetMoment(m Moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.atMs = m.AtMs
	c.setBounds(m.Bounds)
	if m.Frozen {
		c.setHourStart(c.newestMs - hourMs)
	} else {
		c.setHourStart(max(m.AtMs, c.newestMs) - hourMs)
	}
	c.setBanned(m.Banned)
	clear(c.groupNames)
	for _, g := range m.Groups {
		c.groupNames[c.group(g.ID)] = g.Name
	}
	for group := number(1); int(group) <= c.groups.ids.count; group++ {
		_, shown := c.groupNames[group]
		c.groups.exclude(group, !shown)
	}
}

// setBounds recounts the standing tiles of the blocks that a resize changes.
func (c *Counts) setBounds(bounds board.Rect) {
	before := c.bounds
	for _, b := range c.blocks {
		if rect := b.ID.Rect(); before.Intersect(rect) != bounds.Intersect(rect) {
			c.bounds = before
			c.countBlock(b, -1)
			c.bounds = bounds
			c.countBlock(b, 1)
		}
	}
	c.bounds = bounds
}

// countBlock counts a block's standing tiles and its last hour. With the change -1, it takes them back.
func (c *Counts) countBlock(b *block, change int32) {
	for _, p := range b.Painted {
		if c.bounds.Contains(b.point(p.Tile)) {
			c.credit(standing, p.Owner, change)
		}
	}
	for i := range b.Recent {
		c.countRecent(b, &b.Recent[i], change)
	}
}

// setHourStart moves the last hour. It moves back when the board is paused after a quiet time.
func (c *Counts) setHourStart(startMs int64) {
	for _, b := range c.blocks {
		c.dropOld(b)
	}
	earlier, later, change := c.hourStartMs, startMs, int32(-1)
	if earlier > later {
		earlier, later, change = later, earlier, 1
	}
	c.hourStartMs = earlier // so that countRecent takes the placements between the two
	for _, b := range c.blocks {
		for i, end := b.after(earlier), b.after(later); i < end; i++ {
			c.countRecent(b, &b.Recent[i], change)
		}
	}
	c.hourStartMs = startMs
}

func (c *Counts) setBanned(users []board.UserID) {
	banned := make(map[number]bool, len(users))
	for _, user := range users {
		banned[c.players.ids.add(string(user))] = true
	}
	for _, set := range []map[number]bool{banned, c.players.excluded} {
		for player := range set {
			if banned[player] != c.players.excluded[player] {
				c.creditGroup(player, -1)
				c.players.exclude(player, banned[player])
				c.creditGroup(player, 1)
			}
		}
	}
}

// Top returns the top lists and the totals. Equals are in the order of their IDs. The caller may change the result.
func (c *Counts) Top() board.Rankings {
	c.mu.Lock() // a list may need a refill
	defer c.mu.Unlock()
	period := func(standing, placed measure) board.PeriodRankings {
		all := &c.players.scores[placed]
		return board.PeriodRankings{Players: all.ranked, Placements: all.total, Standing: c.topLists(standing), Placed: c.topLists(placed)}
	}
	return board.Rankings{AtMs: c.atMs, Event: period(standing, placed), Hour: period(hourStanding, hourPlaced)}
}

func (c *Counts) topLists(m measure) board.TopLists {
	lists := board.TopLists{Players: []board.RankedPlayer{}, Groups: []board.RankedGroup{}}
	c.players.top(m, func(player number, score board.Score) {
		lists.Players = append(lists.Players, board.RankedPlayer{User: board.UserID(c.players.ids.id(player)), Score: score})
	})
	c.groups.top(m, func(group number, score board.Score) {
		id := board.GroupID(c.groups.ids.id(group))
		lists.Groups = append(lists.Groups, board.RankedGroup{ID: id, Name: c.groupNames[group], Score: score})
	})
	return lists
}

// Own returns the scores of a user and of their group.
func (c *Counts) Own(user board.UserID) board.OwnRanks {
	c.mu.RLock()
	defer c.mu.RUnlock()
	player := c.players.ids.find(string(user))
	own := board.OwnRanks{AtMs: c.atMs}
	own.Event, own.Hour = c.players.scoresOf(player)
	group := c.follows.get(player)
	if name, shown := c.groupNames[group]; shown {
		own.Group = &board.GroupRanks{ID: board.GroupID(c.groups.ids.id(group)), Name: name}
		own.Group.Event, own.Group.Hour = c.groups.scoresOf(group)
	}
	return own
}

func (c *contestants) scoresOf(who number) (event, hour board.Scores) {
	event = board.Scores{Standing: c.score(standing, who), Placed: c.score(placed, who)}
	hour = board.Scores{Standing: c.score(hourStanding, who), Placed: c.score(hourPlaced, who)}
	return event, hour
}

// Tiles returns x and y of a user's standing tiles, or an even sample of board.StandingTilesMax. It searches all painted tiles.
func (c *Counts) Tiles(user board.UserID) (tiles [][2]int) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	player := c.players.ids.find(string(user))
	total, found := int(c.players.tiles(standing, player)), 0
	for _, id := range slices.Sorted(maps.Keys(c.blocks)) {
		if found == total {
			break
		}
		b := c.blocks[id]
		for _, p := range b.Painted {
			if p.Owner != player || !c.bounds.Contains(b.point(p.Tile)) {
				continue
			}
			if found++; found*board.StandingTilesMax/total > len(tiles) {
				at := b.point(p.Tile)
				tiles = append(tiles, [2]int{at.X, at.Y})
			}
		}
	}
	return tiles
}
