package parties

import (
	"math/bits"

	"github.com/placed-board/placed/board"
)

const (
	// A stint is described by samples of its placements. With all of them, the small differences between
	// diligent members of one team would outweigh what they share.
	placeSamples  = 8
	colourSamples = 12
	periodSamples = 3
	// A tile is part of a line or an area if lineNeighbours adjacent tiles have had its colour.
	lineNeighbours = 2
	// leadOffset is where the lead lies in the grid of squares: a third of the way from an edge, at every size.
	leadOffset = 0x5555
	// A placement that leaves another person's colour as it is, over staleTurns later, is no part of that work.
	staleTurns = 8
)

// The layers of a mark. A repair has the layer of the work that it repairs, and so defenders resemble the artists.
const (
	layerFirst = iota // the first colour that the tile was given
	layerLater        // any other colour
)

// mark is a placement with what the steps find out about it.
type mark struct {
	board.TileChange
	below  *mark // the previous placement on the tile, or nil
	origin *mark // the first placement of this colour on the tile, which may be this one
	bottom *mark // the first placement on the tile, which may be this one

	layer    int
	isInLine bool // see lineNeighbours

	place, colour, manner, period trait

	drawing *drawing // set by join
}

// periodMs returns the time of the work to which a mark belongs. For a repair, that is the time of the original.
func (m *mark) periodMs() int64 {
	if m.Colour == m.Before { // it repairs nothing
		return m.AtMs
	}
	return m.origin.AtMs
}

// trait is a node in a tree of ever finer descriptions, such as a square of 8 tiles within a square of 16 tiles.
// Whatever has a trait also has its ancestors.
type trait int32

// The roots of the trees.
const (
	rootPlace   trait = iota // of a mark: the squares that contain its tile
	rootColour               // of a mark
	rootManner               // of a mark: its layer, and whether it is part of a line
	rootPeriod               // of a mark: see periodMs
	rootArrival              // of a stint: when it begins
	rootEffort               // of a stint: roughly how many marks it has
	rootNetwork              // of a stint's painter
	roots
)

// variety says for each tree how varied a party is expected to be. The lower it is, the more a difference counts.
// It is the concentration of a Dirichlet prior. The values were tuned on simulated events.
var variety = [roots]float64{
	rootPlace: 3, rootColour: 1, rootManner: 1, rootPeriod: 3, rootArrival: 2, rootEffort: 2, rootNetwork: 10,
}

// traits holds the trees of one spot.
type traits struct {
	nodes    []node // by trait
	children map[branch]trait
	networks map[string]int // numbers them
}

type node struct {
	parent, root trait
	count        float64 // how often the trait occurs at the whole spot
}

type branch struct {
	parent trait
	value  int32
}

func newTraits() *traits {
	t := &traits{children: map[branch]trait{}, networks: map[string]int{}}
	for root := range roots {
		t.nodes = append(t.nodes, node{root: root})
	}
	return t
}

// observe counts the trait at the end of a path from a root, and returns it.
func (t *traits) observe(root trait, path ...int) trait {
	at := root
	t.nodes[at].count++
	for _, value := range path {
		key := branch{at, int32(value)}
		child, exists := t.children[key]
		if !exists {
			child = trait(len(t.nodes))
			t.children[key] = child
			t.nodes = append(t.nodes, node{parent: at, root: root})
		}
		at = child
		t.nodes[at].count++
	}
	return at
}

// dot is a colour on a tile.
type dot struct{ x, y, colour int16 }

func dotOf(x, y int, colour board.Colour) dot { return dot{int16(x), int16(y), int16(colour)} }

// describe returns a mark for each of the spot's changes, in the same order.
func (t *traits) describe(spot Spot) []*mark {
	marks := make([]*mark, len(spot.Changes))
	top, origins := map[board.Point]*mark{}, map[dot]*mark{}
	for i, c := range spot.Changes {
		m := &mark{TileChange: c, below: top[c.Tile]}
		key := dotOf(c.Tile.X, c.Tile.Y, c.Colour)
		if origins[key] == nil {
			origins[key] = m
		}
		m.origin, m.bottom = origins[key], m
		if m.below != nil {
			m.bottom = m.below.bottom
		}
		isStale := m.Colour == m.Before && m.User != m.origin.User && m.AtMs-m.origin.AtMs > staleTurns*spot.turnMs()
		if m.origin.below != nil || m.origin.Covers || isStale {
			m.layer = layerLater
		}
		marks[i], top[c.Tile] = m, m
	}
	for _, m := range marks {
		x, y := m.Tile.X-spot.Lead.Tile.X+leadOffset, m.Tile.Y-spot.Lead.Tile.Y+leadOffset
		square := func(side int) int { return x/side<<16 | y/side }
		neighbours := min(neighboursInColour(m, origins), lineNeighbours)
		m.isInLine = neighbours == lineNeighbours
		m.place = t.observe(rootPlace, square(64), square(32), square(16), square(8), square(4))
		m.colour = t.observe(rootColour, int(m.Colour))
		m.manner = t.observe(rootManner, m.layer, neighbours)
		m.period = t.observeTime(rootPeriod, m.periodMs(), spot)
	}
	return marks
}

// neighboursInColour counts the adjacent tiles that have had a mark's colour. It tells a drawing from scattered tiles.
func neighboursInColour(m *mark, origins map[dot]*mark) int {
	count := 0
	for i := range 9 {
		if origins[dotOf(m.Tile.X+i%3-1, m.Tile.Y+i/3-1, m.Colour)] != nil {
			count++
		}
	}
	return count - 1 // its own tile
}

func (t *traits) observeTime(root trait, atMs int64, spot Spot) trait {
	turns := int((atMs - spot.Changes[0].AtMs) / spot.turnMs())
	return t.observe(root, turns/512, turns/128, turns/32, turns/8, turns/2)
}

// ofStint returns the traits that stand for one stint.
func (t *traits) ofStint(marks []*mark, spot Spot) []trait {
	all := []trait{
		t.observeTime(rootArrival, marks[0].AtMs, spot),
		t.observe(rootEffort, bits.Len(uint(len(marks)))),
	}
	if network := spot.Networks[marks[0].User]; network != "" {
		if t.networks[network] == 0 {
			t.networks[network] = len(t.networks) + 1
		}
		all = append(all, t.observe(rootNetwork, t.networks[network]))
	}
	for _, m := range sample(marks, placeSamples) {
		all = append(all, m.place)
	}
	for _, m := range sample(marks, colourSamples) {
		all = append(all, m.colour, m.manner)
	}
	for _, m := range sample(marks, periodSamples) {
		all = append(all, m.period)
	}
	return all
}

// sample returns at most count elements of a list, evenly spaced.
func sample[T any](list []T, count int) []T {
	if len(list) <= count {
		return list
	}
	chosen := make([]T, count)
	for i := range chosen {
		chosen[i] = list[(2*i+1)*len(list)/(2*count)]
	}
	return chosen
}
