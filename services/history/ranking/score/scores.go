package score

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
)

// leadersMax bounds the leaders: the best contestants, who are kept sorted, and from whom a top list is taken.
// There are more leaders than a top list needs, so many can drop out before refillLeaders must search everybody.
const leadersMax = 4 * board.RankedMax

// entry is a player or a group with their count of tiles.
type entry struct {
	who   number
	tiles int32
}

// scores ranks all players, or all groups, by one measure.
type scores struct {
	ids   *ids
	tiles counters // of everybody. The fields below leave out those who are excluded

	histogram map[int32]int // for each count of tiles above 0: how many have that count
	ranked    int           // how many have tiles
	total     int           // the sum of their tiles

	leaders []entry // everybody with tiles who is not worse than cutoff, the best first
	cutoff  entry   // the worst entry that may be a leader. It is zero if everybody with tiles is one
}

// compare sorts the best first, and ties by their IDs.
func (s *scores) compare(a, b entry) int {
	if a.tiles != b.tiles {
		return cmp.Compare(b.tiles, a.tiles)
	}
	return s.ids.compare(a.who, b.who)
}

// leads reports whether an entry belongs among the leaders.
func (s *scores) leads(e entry) bool { return e.tiles > 0 && s.compare(e, s.cutoff) <= 0 }

// enter gives somebody their rank.
func (s *scores) enter(e entry) {
	if e.tiles <= 0 {
		return
	}
	s.histogram[e.tiles]++
	s.ranked++
	s.total += int(e.tiles)
	if s.leads(e) {
		s.addLeader(e)
	}
}

// leave reverses enter.
func (s *scores) leave(e entry) {
	if e.tiles <= 0 {
		return
	}
	s.histogram[e.tiles]--
	if s.histogram[e.tiles] == 0 {
		delete(s.histogram, e.tiles)
	}
	s.ranked--
	s.total -= int(e.tiles)
	if s.leads(e) {
		i, _ := slices.BinarySearchFunc(s.leaders, e, s.compare)
		s.leaders = slices.Delete(s.leaders, i, i+1)
	}
}

// addLeader adds an entry to the leaders. If they are too many then, it drops the worst, and raises the cutoff.
func (s *scores) addLeader(e entry) {
	i, _ := slices.BinarySearchFunc(s.leaders, e, s.compare)
	s.leaders = slices.Insert(s.leaders, i, e)
	if len(s.leaders) > leadersMax {
		s.leaders = s.leaders[:leadersMax]
		s.cutoff = s.leaders[leadersMax-1]
	}
}

// refillLeaders searches everybody for the best.
func (s *scores) refillLeaders(excluded map[number]bool) {
	s.leaders = s.leaders[:0]
	s.cutoff = entry{}
	for who := number(1); int(who) <= s.ids.count; who++ {
		e := s.entryOf(who)
		if s.leads(e) && !excluded[who] {
			s.addLeader(e)
		}
	}
}

func (s *scores) entryOf(who number) entry { return entry{who: who, tiles: s.tiles.get(who)} }

// rankOf returns the rank of a count of tiles: one more than the number of those who have more.
func (s *scores) rankOf(tiles int32) int {
	rank := 1
	for count, howMany := range s.histogram {
		if count > tiles {
			rank += howMany
		}
	}
	return rank
}
