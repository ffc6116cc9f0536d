package score

import "github.com/placed-board/placed/board"

// measure is a way of counting tiles.
type measure int

const (
	standing     measure = iota // the tiles that stand
	placed                      // all public placements
	hourStanding                // the tiles that stand, and were placed in the last hour
	hourPlaced                  // the public placements of the last hour
	measures                    // how many measures there are
)

// contestants are all players, or all groups.
type contestants struct {
	ids      ids
	scores   [measures]scores
	excluded map[number]bool // banned players, or groups that are not shown
}

func newContestants() *contestants {
	c := &contestants{excluded: map[number]bool{}}
	for m := range measures {
		c.scores[m] = scores{ids: &c.ids, tiles: counters{large: map[number]int32{}}, histogram: map[int32]int{}}
	}
	return c
}

// add changes somebody's count of tiles. ranked is false if they are excluded.
func (c *contestants) add(m measure, who number, change int32) (ranked bool) {
	s := &c.scores[m]
	before := s.entryOf(who)
	after := entry{who: who, tiles: before.tiles + change}
	s.tiles.set(who, after.tiles)
	if c.excluded[who] {
		return false
	}
	s.leave(before)
	s.enter(after)
	return true
}

// exclude takes somebody out of the rankings.
func (c *contestants) exclude(who number) {
	if c.excluded[who] {
		return
	}
	c.excluded[who] = true
	for m := range measures {
		s := &c.scores[m]
		s.leave(s.entryOf(who))
	}
}

// include reverses exclude.
func (c *contestants) include(who number) {
	if !c.excluded[who] {
		return
	}
	delete(c.excluded, who)
	for m := range measures {
		s := &c.scores[m]
		s.enter(s.entryOf(who))
	}
}

// tiles returns somebody's count of tiles, or 0 if they are excluded.
func (c *contestants) tiles(m measure, who number) int32 {
	if c.excluded[who] {
		return 0
	}
	return c.scores[m].tiles.get(who)
}

func (c *contestants) scoresOf(who number) (event, hour board.Scores) {
	event = board.Scores{Standing: c.score(standing, who), Placed: c.score(placed, who)}
	hour = board.Scores{Standing: c.score(hourStanding, who), Placed: c.score(hourPlaced, who)}
	return event, hour
}

func (c *contestants) score(m measure, who number) board.Score {
	tiles := c.tiles(m, who)
	if tiles == 0 {
		return board.Score{}
	}
	return board.Score{Tiles: int(tiles), Rank: c.scores[m].rankOf(tiles)}
}

// top visits a top list, the best first. If too many leaders have dropped out, it first refills them.
// It returns how many share the last rank, but do not fit into the list.
func (c *contestants) top(m measure, visit func(number, board.Score)) (moreTied int) {
	s := &c.scores[m]
	if len(s.leaders) < min(board.RankedMax, s.ranked) {
		s.refillLeaders(c.excluded)
	}
	listed := min(len(s.leaders), board.RankedMax)
	var score board.Score
	for i, leader := range s.leaders[:listed] {
		if int(leader.tiles) != score.Tiles { // ties share a rank
			score = board.Score{Tiles: int(leader.tiles), Rank: i + 1}
			moreTied = s.histogram[leader.tiles]
		}
		visit(leader.who, score)
		moreTied--
	}
	return moreTied
}
