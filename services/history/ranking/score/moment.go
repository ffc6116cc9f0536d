package score

import "github.com/placed-board/placed/board"

// Moment is what rankings depend on besides placements and follows.
type Moment struct {
	AtMs   int64
	Bounds board.Rect // of the board. Tiles outside it do not stand
	Frozen bool       // the board is paused or closed. The last hour then ends with the last placement
	Banned []board.UserID
	Groups []Group // those that are shown
}

// Group is a group that has a rank.
type Group struct {
	ID   board.GroupID
	Name board.Name
}

// SetMoment adjusts the rankings to a moment.
// Its cost grows with the number of blocks, bans and groups, and with what has changed.
func (c *Counts) SetMoment(m Moment) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.atMs = m.AtMs
	c.setBounds(m.Bounds)
	hourEndMs := c.newestMs
	if !m.Frozen {
		hourEndMs = max(m.AtMs, c.newestMs)
	}
	c.setHourStart(hourEndMs - hourMs)
	c.setBanned(m.Banned)
	c.setShownGroups(m.Groups)
}

// setBounds recounts the blocks that a resize changes.
func (c *Counts) setBounds(bounds board.Rect) {
	before := c.bounds
	for _, b := range c.blocks {
		rect := b.ID.Rect()
		if before.Intersect(rect) == bounds.Intersect(rect) {
			continue
		}
		// Subtract the block under the old bounds, and add it under the new ones.
		c.bounds = before
		c.countBlock(b, -1)
		c.bounds = bounds
		c.countBlock(b, +1)
	}
	c.bounds = bounds
}

// countBlock adds a block's standing tiles and its last hour if change is +1. It subtracts them if change is -1.
func (c *Counts) countBlock(b *block, change int32) {
	for _, painted := range b.Painted {
		if c.bounds.Contains(b.point(painted.Tile)) {
			c.credit(standing, painted.Owner, change)
		}
	}
	for i := range b.Recent {
		c.countRecent(b, &b.Recent[i], change)
	}
}

// setHourStart moves the start of the last hour. The placements between the old and the new start leave it.
// If the board is paused after a quiet time, the start moves back, and they enter it again.
func (c *Counts) setHourStart(startMs int64) {
	for _, b := range c.blocks {
		c.dropOld(b)
	}
	earlierMs := min(c.hourStartMs, startMs)
	laterMs := max(c.hourStartMs, startMs)
	change := int32(-1)
	if startMs < c.hourStartMs {
		change = +1
	}
	c.hourStartMs = earlierMs // otherwise countRecent would ignore the placements between the two
	for _, b := range c.blocks {
		between := b.Recent[b.indexAfter(earlierMs):b.indexAfter(laterMs)]
		for i := range between {
			c.countRecent(b, &between[i], change)
		}
	}
	c.hourStartMs = startMs
}

// setBanned excludes these players, and no others. The tiles of an excluded player do not count for their group.
func (c *Counts) setBanned(users []board.UserID) {
	banned := make(map[number]bool, len(users))
	for _, user := range users {
		player := c.players.ids.add(string(user))
		banned[player] = true
		if !c.players.excluded[player] {
			c.creditGroup(player, -1)
			c.players.exclude(player)
		}
	}
	for player := range c.players.excluded {
		if !banned[player] {
			c.players.include(player)
			c.creditGroup(player, +1)
		}
	}
}

// setShownGroups excludes all groups but these.
func (c *Counts) setShownGroups(groups []Group) {
	clear(c.groupNames)
	for _, group := range groups {
		c.groupNames[c.groupNumber(group.ID)] = group.Name
	}
	for group := number(1); int(group) <= c.groups.ids.count; group++ {
		if _, shown := c.groupNames[group]; shown {
			c.groups.include(group)
		} else {
			c.groups.exclude(group)
		}
	}
}
