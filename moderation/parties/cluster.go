package parties

import (
	"cmp"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// foundersMax is how many stints may found groups. Any others can only join one, or stay alone.
	foundersMax = 800
	// comparisonsMax is how often those others are compared with a group in all. Small groups are left out first.
	comparisonsMax = 800_000
	// rounds is how often each founder chooses a group.
	rounds = 3
	// aloneBonusMax limits aloneBonus.
	aloneBonusMax = 4
	// A stint of at most fewMarks says little by itself. In the first round, such stints meet only each other,
	// and firstRoundBonus makes them join readily. Otherwise a crowd with one tile each would never form a group.
	fewMarks        = 2
	firstRoundBonus = -1
)

// aloneBonus returns the logarithm of how much a stint of some marks prefers standing alone to joining one other stint.
// A further picture costs the host a tap, but a wrong member may be banned.
func aloneBonus(marks int) float64 { return float64(min(marks, aloneBonusMax)) }

// group is stints with similar traits.
type group struct {
	profile
	size int // counts the stints
}

// cluster returns the marks of each group. It fits a Dirichlet process mixture, greedily:
// a stint goes to the group that predicts its traits best, and a large group attracts more than a small one.
func cluster(stints []*stint, t *traits, lead board.TileChange) [][]*mark {
	founders, others := chooseFounders(stints, lead)
	empty := t.newProfile()
	brief := slices.IndexFunc(founders, func(s *stint) bool { return len(s.marks) <= fewMarks })
	if brief < 0 {
		brief = len(founders)
	}
	groups := slices.Concat(
		assign(founders[:brief], nil, empty, aloneBonus),
		assign(founders[brief:], nil, empty, func(int) float64 { return firstRoundBonus }),
	)
	groups = mergeGroups(groups, founders, empty)
	for range rounds - 1 {
		groups = assign(founders, groups, empty, aloneBonus)
		groups = mergeGroups(groups, founders, empty)
	}
	largest := groups[:min(len(groups), comparisonsMax/max(1, len(others)))]
	for _, s := range others {
		s.moveTo(bestGroup(s, largest, empty.fit(s.traits)+aloneBonus(len(s.marks))))
	}
	return marksByGroup(stints)
}

// assign lets each stint choose one of the groups, or found another. It returns all groups.
func assign(stints []*stint, groups []*group, empty profile, bonus func(marks int) float64) []*group {
	for _, s := range stints {
		s.moveTo(nil)
		best := bestGroup(s, groups, empty.fit(s.traits)+bonus(len(s.marks)))
		if best == nil {
			best = &group{profile: empty.traits.newProfile()}
			groups = append(groups, best)
		}
		s.moveTo(best)
	}
	return groups
}

// chooseFounders returns the stints that are nearest to the lead, and a sample of the rest. Long ones come first.
func chooseFounders(stints []*stint, lead board.TileChange) (founders, others []*stint) {
	type ranked struct {
		*stint
		remoteness float64
	}
	all := make([]ranked, len(stints))
	for i, s := range stints {
		all[i] = ranked{s, math.Inf(1)}
		for _, m := range s.marks {
			tiles, ms := float64(spotTiles+distance(m.Tile, lead.Tile)), math.Abs(float64(m.AtMs-lead.AtMs))
			all[i].remoteness = min(all[i].remoteness, tiles*tiles*ms)
		}
	}
	slices.SortFunc(all, func(a, b ranked) int { return cmp.Compare(a.remoteness, b.remoteness) })
	const nearest = foundersMax / 2
	step := max(1, (len(all)-1)/nearest)
	for i, s := range all {
		if i < nearest || i%step == 0 {
			founders = append(founders, s.stint)
		} else {
			others = append(others, s.stint)
		}
	}
	slices.SortStableFunc(founders, func(a, b *stint) int { return cmp.Compare(len(b.marks), len(a.marks)) })
	return founders, others
}

// moveTo makes a stint a member of a group, or of none.
func (s *stint) moveTo(to *group) {
	if s.group != nil {
		s.group.remove(s.traits)
		s.group.size--
	}
	s.group = to
	if to != nil {
		to.add(s.traits)
		to.size++
	}
}

// bestGroup returns the group to which a stint most likely belongs, or nil if it more likely stands alone.
func bestGroup(s *stint, groups []*group, fitAlone float64) *group {
	var best *group
	bestFit := fitAlone
	for _, g := range groups {
		if !g.sharesColour(s.traits) {
			continue
		}
		if fit := g.fit(s.traits) + math.Log(float64(g.size)); fit > bestFit {
			best, bestFit = g, fit
		}
	}
	return best
}

// sharesColour reports whether the group has used one of the colours among some traits.
func (g *group) sharesColour(list []trait) bool {
	return slices.ContainsFunc(list, func(at trait) bool {
		return g.counts[at] > 0 && g.traits.nodes[at].root == rootColour
	})
}

// mergeGroups moves whole groups into larger ones that predict them well. It returns the rest, the largest first.
func mergeGroups(groups []*group, stints []*stint, empty profile) []*group {
	members := map[*group][]*stint{}
	for _, s := range stints {
		members[s.group] = append(members[s.group], s)
	}
	bySize := func(a, b *group) int { return cmp.Compare(b.size, a.size) }
	slices.SortStableFunc(groups, bySize)
	for i, small := range slices.Backward(groups) {
		if small.size < 2 { // a single stint has just made its choice
			continue
		}
		var list []trait
		for _, s := range members[small] {
			list = append(list, s.traits...)
		}
		best, bestFit := small, empty.fit(list)+aloneBonus(len(members[small][0].marks))+logGamma(small.size)
		for _, g := range groups[:i] {
			if fit := g.fit(list) + logGamma(g.size+small.size) - logGamma(g.size); fit > bestFit {
				best, bestFit = g, fit
			}
		}
		if best != small {
			for _, s := range members[small] {
				s.moveTo(best)
			}
			members[best] = append(members[best], members[small]...)
		}
	}
	slices.SortStableFunc(groups, bySize)
	return slices.DeleteFunc(groups, func(g *group) bool { return g.size == 0 })
}

func logGamma(n int) float64 {
	value, _ := math.Lgamma(float64(n))
	return value
}

// marksByGroup returns the marks of each group, and of each stint that has none.
func marksByGroup(stints []*stint) [][]*mark {
	var lists [][]*mark
	indexOf := map[*group]int{}
	for _, s := range stints {
		i, isKnown := indexOf[s.group]
		if !isKnown || s.group == nil {
			i = len(lists)
			indexOf[s.group] = i
			lists = append(lists, nil)
		}
		lists[i] = append(lists[i], s.marks...)
	}
	return lists
}
