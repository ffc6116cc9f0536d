package parties

import (
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

const (
	// cutGainMin is the logarithm of how many times more likely a cut must make a person's marks.
	cutGainMin = 10.0
	// cutDepthMax is how often a part may be cut again. So a person has at most eight stints.
	cutDepthMax = 3
)

// stint is consecutive placements with which one person has worked on one thing.
type stint struct {
	marks  []*mark // in time order
	traits []trait
	group  *group // set by cluster
}

// cutIntoStints returns the stints of everybody, in the order in which the people have arrived.
func cutIntoStints(marks []*mark, t *traits, turnMs int64) []*stint {
	var people [][]*mark
	indexOf := map[board.UserID]int{}
	for _, m := range marks {
		i, isKnown := indexOf[m.User]
		if !isKnown {
			i = len(people)
			indexOf[m.User] = i
			people = append(people, nil)
		}
		people[i] = append(people[i], m)
	}
	var stints []*stint
	empty := t.newProfile()
	for _, own := range people {
		stints = append(stints, cut(own, empty, turnMs, cutDepthMax)...)
	}
	return stints
}

// cut splits one person's marks where two profiles predict them much better than one. A pause favours a cut.
// This is known as binary segmentation.
func cut(own []*mark, empty profile, turnMs int64, depth int) []*stint {
	if len(own) < 2 || depth == 0 {
		return []*stint{{marks: own}}
	}
	reversed := slices.Clone(own)
	slices.Reverse(reversed)
	heads, tails := fitsOfPrefixes(own, empty), fitsOfPrefixes(reversed, empty)
	best, bestGain := 0, cutGainMin
	for i := 1; i < len(own); i++ {
		pauseTurns := max(1, float64(own[i].AtMs-own[i-1].AtMs)/float64(turnMs))
		gain := heads[i] + tails[len(own)-i] - heads[len(own)] + math.Log(pauseTurns)
		if gain > bestGain {
			best, bestGain = i, gain
		}
	}
	if best == 0 {
		return []*stint{{marks: own}}
	}
	return append(cut(own[:best], empty, turnMs, depth-1), cut(own[best:], empty, turnMs, depth-1)...)
}

// fitsOfPrefixes returns how well one profile fits the first 0, 1, 2, ... marks.
func fitsOfPrefixes(marks []*mark, empty profile) []float64 {
	nodes := empty.traits.nodes
	fits := make([]float64, len(marks)+1)
	var added []trait
	for i, m := range marks {
		roughPlace := nodes[nodes[m.place].parent].parent // people move about within a drawing
		own := []trait{roughPlace, m.colour, m.manner}
		fits[i+1] = fits[i] + empty.add(own)
		added = append(added, own...)
	}
	empty.remove(added)
	return fits
}
