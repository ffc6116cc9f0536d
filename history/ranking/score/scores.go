package score

import (
	"cmp"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// measure is a way of counting tiles.
type measure int

const (
	standing measure = iota
	placed
	hourStanding
	hourPlaced
	measures // how many there are
)

// leadersMax bounds a list of leaders. It is longer than a top list, so that many leaders can fall before it needs a refill.
const leadersMax = 4 * board.RankedMax

// paged holds a value for each number. The zero value has zeros.
type paged[T any] []*[pageLength]T

func (p paged[T]) get(n number) (value T) {
	if int(n/pageLength) < len(p) {
		value = p[n/pageLength][n%pageLength]
	}
	return value
}

func (p *paged[T]) set(n number, value T) {
	for int(n/pageLength) >= len(*p) {
		*p = append(*p, new([pageLength]T))
	}
	(*p)[n/pageLength][n%pageLength] = value
}

// counters holds a count for each number. Most players have few tiles, so a count usually takes one byte.
type counters struct {
	small paged[uint8]
	large map[number]int32 // the counts from math.MaxUint8 on
}

func (c *counters) get(n number) int32 {
	if count := c.small.get(n); count < math.MaxUint8 {
		return int32(count)
	}
	return c.large[n]
}

func (c *counters) set(n number, count int32) {
	if count >= math.MaxUint8 {
		c.large[n] = count
	} else if c.small.get(n) == math.MaxUint8 {
		delete(c.large, n)
	}
	c.small.set(n, uint8(min(count, math.MaxUint8)))
}

// entry is a player or a group with their count of tiles.
type entry struct {
	who   number
	tiles int32
}

// scores ranks all players, or all groups, by one measure.
type scores struct {
	ids   *ids
	tiles counters // also of those who are excluded; the other fields leave those out

	with   map[int32]int // for each count of tiles above 0: how many have it
	ranked int           // how many have tiles
	total  int           // their tiles

	leaders []entry // everybody with tiles who is not worse than bar, the best first
	bar     entry   // zero if leaders has everybody
}

// order sorts the best first, and equals by their IDs.
func (s *scores) order(a, b entry) int {
	if a.tiles != b.tiles {
		return cmp.Compare(b.tiles, a.tiles)
	}
	return s.ids.compare(a.who, b.who)
}

func (s *scores) leads(e entry) bool { return e.tiles > 0 && s.order(e, s.bar) <= 0 }

// enter gives somebody their rank.
func (s *scores) enter(e entry) {
	if e.tiles > 0 {
		s.with[e.tiles]++
		s.ranked, s.total = s.ranked+1, s.total+int(e.tiles)
		s.offer(e)
	}
}

// offer adds somebody to the leaders if they are good enough.
func (s *scores) offer(e entry) {
	if !s.leads(e) {
		return
	}
	i, _ := slices.BinarySearchFunc(s.leaders, e, s.order)
	if s.leaders = slices.Insert(s.leaders, i, e); len(s.leaders) > leadersMax {
		s.leaders, s.bar = s.leaders[:leadersMax], s.leaders[leadersMax-1]
	}
}

// leave reverses enter.
func (s *scores) leave(e entry) {
	if e.tiles <= 0 {
		return
	}
	if s.with[e.tiles]--; s.with[e.tiles] == 0 {
		delete(s.with, e.tiles)
	}
	s.ranked, s.total = s.ranked-1, s.total-int(e.tiles)
	if s.leads(e) {
		i, _ := slices.BinarySearchFunc(s.leaders, e, s.order)
		s.leaders = slices.Delete(s.leaders, i, i+1)
	}
}

// contestants are all players, or all groups.
type contestants struct {
	ids      ids
	scores   [measures]scores
	excluded map[number]bool // banned players, or groups that are not shown. Their tiles are counted, but have no rank
}

func newContestants() *contestants {
	c := &contestants{excluded: map[number]bool{}}
	for m := range measures {
		c.scores[m] = scores{ids: &c.ids, tiles: counters{large: map[number]int32{}}, with: map[int32]int{}}
	}
	return c
}

// add changes somebody's count of tiles. It reports whether those tiles have a rank.
func (c *contestants) add(m measure, who number, change int32) bool {
	s := &c.scores[m]
	before := s.tiles.get(who)
	s.tiles.set(who, before+change)
	if c.excluded[who] {
		return false
	}
	s.leave(entry{who, before})
	s.enter(entry{who, before + change})
	return true
}

// exclude takes somebody out of the rankings, or brings them back.
func (c *contestants) exclude(who number, excluded bool) {
	if c.excluded[who] == excluded {
		return
	}
	for m := range measures {
		if s := &c.scores[m]; excluded {
			s.leave(entry{who, s.tiles.get(who)})
		} else {
			s.enter(entry{who, s.tiles.get(who)})
		}
	}
	if c.excluded[who] = excluded; !excluded {
		delete(c.excluded, who)
	}
}

// tiles returns somebody's count of tiles, or 0 if they are excluded.
func (c *contestants) tiles(m measure, who number) int32 {
	if c.excluded[who] {
		return 0
	}
	return c.scores[m].tiles.get(who)
}

func (c *contestants) score(m measure, who number) board.Score {
	tiles := c.tiles(m, who)
	if tiles == 0 {
		return board.Score{}
	}
	score := board.Score{Tiles: int(tiles), Rank: 1}
	for count, with := range c.scores[m].with {
		if count > tiles {
			score.Rank += with
		}
	}
	return score
}

// top visits a top list, the best first. If too many leaders have fallen, it first searches everybody for new ones.
func (c *contestants) top(m measure, visit func(number, board.Score)) {
	s := &c.scores[m]
	if len(s.leaders) < min(board.RankedMax, s.ranked) {
		s.leaders, s.bar = s.leaders[:0], entry{}
		for who := number(1); int(who) <= c.ids.count; who++ {
			if e := (entry{who, s.tiles.get(who)}); s.leads(e) && !c.excluded[who] {
				s.offer(e)
			}
		}
	}
	var score board.Score
	for i, e := range s.leaders[:min(len(s.leaders), board.RankedMax)] {
		if int(e.tiles) != score.Tiles {
			score = board.Score{Tiles: int(e.tiles), Rank: i + 1}
		}
		visit(e.who, score)
	}
}
