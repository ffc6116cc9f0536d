package score

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/board"
)

// Top returns the top lists and the totals. Ties are in the order of their IDs. The caller may change the result.
func (c *Counts) Top() board.Rankings {
	c.mu.Lock() // not RLock, because contestants.top may refill its leaders
	defer c.mu.Unlock()
	return board.Rankings{
		AtMs:  c.atMs,
		Event: c.periodRankings(standing, placed),
		Hour:  c.periodRankings(hourStanding, hourPlaced),
	}
}

func (c *Counts) periodRankings(byStanding, byPlaced measure) board.PeriodRankings {
	placedScores := &c.players.scores[byPlaced]
	return board.PeriodRankings{
		Players:    placedScores.ranked,
		Placements: placedScores.total,
		Standing:   c.topLists(byStanding, byPlaced),
		Placed:     c.topLists(byPlaced, byPlaced),
	}
}

// topLists ranks by the measure m. Each entry also gets its count by the measure byPlaced.
func (c *Counts) topLists(m, byPlaced measure) board.TopLists {
	lists := board.TopLists{Players: []board.RankedPlayer{}, Groups: []board.RankedGroup{}}
	lists.MoreTiedPlayers = c.players.top(m, func(player number, score board.Score) {
		user := board.UserID(c.players.ids.id(player))
		placements := int(c.players.tiles(byPlaced, player))
		lists.Players = append(lists.Players, board.RankedPlayer{User: user, Score: score, Placed: placements})
	})
	lists.MoreTiedGroups = c.groups.top(m, func(group number, score board.Score) {
		id := board.GroupID(c.groups.ids.id(group))
		placements := int(c.groups.tiles(byPlaced, group))
		ranked := board.RankedGroup{ID: id, Name: c.groupNames[group], Score: score, Placed: placements}
		lists.Groups = append(lists.Groups, ranked)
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

// Tiles returns x and y of a user's standing tiles. Of more than board.StandingTilesMax, it returns an even sample.
// It searches all painted tiles of the board.
func (c *Counts) Tiles(user board.UserID) [][2]int {
	c.mu.RLock()
	defer c.mu.RUnlock()
	player := c.players.ids.find(string(user))
	total := int(c.players.tiles(standing, player))
	found := 0
	var sample [][2]int
	for _, id := range slices.Sorted(maps.Keys(c.blocks)) {
		if found == total {
			break
		}
		b := c.blocks[id]
		for _, painted := range b.Painted {
			if painted.Owner != player || !c.bounds.Contains(b.point(painted.Tile)) {
				continue
			}
			found++
			wantedByNow := found * board.StandingTilesMax / total
			if len(sample) < wantedByNow {
				at := b.point(painted.Tile)
				sample = append(sample, [2]int{at.X, at.Y})
			}
		}
	}
	return sample
}
