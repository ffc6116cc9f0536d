package parties

import "math"

// profile counts the traits of some placements, and predicts further ones from them.
// It is a Dirichlet-multinomial model at each node of the trees. While it is empty, it predicts the whole spot.
type profile struct {
	traits *traits
	counts []int32 // by trait
}

func (t *traits) newProfile() profile { return profile{t, make([]int32, len(t.nodes))} }

// add counts some traits, and returns the logarithm of the probability that the profile gave them.
func (p profile) add(list []trait) float64 {
	const tiny = 1e-200 // a smaller product might underflow
	sum, product := 0.0, 1.0
	for _, at := range list {
		product *= p.chance(at)
		p.count(at, 1)
		if product < tiny {
			sum, product = sum+math.Log(product), 1
		}
	}
	return sum + math.Log(product)
}

// remove reverses add.
func (p profile) remove(list []trait) {
	for _, at := range list {
		p.count(at, -1)
	}
}

// fit returns what add would return, and leaves the profile as it is.
func (p profile) fit(list []trait) float64 {
	defer p.remove(list)
	return p.add(list)
}

// chance returns the probability that the next trait from the same tree is this one.
func (p profile) chance(at trait) float64 {
	nodes := p.traits.nodes
	prior := variety[nodes[at].root]
	matching, all := 1.0, 1.0
	for ; at >= roots; at = nodes[at].parent {
		parent := nodes[at].parent
		usualShare := nodes[at].count / nodes[parent].count
		matching *= float64(p.counts[at]) + prior*usualShare
		all *= float64(p.counts[parent]) + prior
	}
	return matching / all
}

func (p profile) count(at trait, change int32) {
	for ; at >= roots; at = p.traits.nodes[at].parent {
		p.counts[at] += change
	}
	p.counts[at] += change
}
