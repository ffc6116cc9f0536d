package balance

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/placed-board/placed/board"
)

// The first two limits are fractions of an even share, which is the rate of all placements divided by the nodes.
const (
	// unevenAbove is the load of the busiest node from which a plan changes regions.
	unevenAbove = 1.1
	// gainMin is how much a change must take off the busiest node to be worth a handover.
	gainMin = 0.01
	// gapShareMax is the largest region to move, as a fraction of the gap between the two nodes. A larger one would
	// only make the other node the busiest.
	gapShareMax = 0.8
	// stepsMax ends the search. The plan is then the best layout so far.
	stepsMax = 100
)

// layout is a version of the settings, with the load that its regions and nodes would have.
type layout struct {
	settings board.Settings
	busy     []busyRegion       // the busiest first
	byNode   map[string]float64 // placements a second, by address
}

// busyRegion is a region that has had placements lately.
type busyRegion struct {
	board.Region
	owner     string
	perSecond float64
	blocks    int // how many of its blocks are busy
}

// weigh distributes the blocks' rates over the regions and nodes of a layout.
func weigh(load *Load, settings board.Settings) *layout {
	l := &layout{settings: settings, byNode: map[string]float64{}}
	index := map[board.Region]int{}
	for _, block := range slices.Sorted(maps.Keys(load.PerSecond)) { // the same load must give the same plan
		if !settings.HasBlock(block) {
			continue
		}
		region := settings.RegionOf(block)
		if _, ok := index[region]; !ok {
			index[region] = len(l.busy)
			l.busy = append(l.busy, busyRegion{Region: region, owner: load.Owner(region)})
		}
		r := &l.busy[index[region]]
		r.perSecond += load.PerSecond[block]
		r.blocks++
		l.byNode[r.owner] += load.PerSecond[block]
	}
	slices.SortStableFunc(l.busy, func(a, b busyRegion) int { return cmp.Compare(b.perSecond, a.perSecond) })
	return l
}

// planRegions relieves the busiest node, one change at a time. It returns the changes that lead to the best layout
// that it has found, and that layout.
func planRegions(load *Load, now *layout) ([]board.RegionChange, *layout) {
	var nodes []string
	total := 0.0
	for _, m := range load.Cluster.Members {
		if m.Serving {
			nodes = append(nodes, m.Address)
			total += now.byNode[m.Address]
		}
	}
	changes := []board.RegionChange{}
	if len(nodes) < 2 {
		return changes, now
	}
	even := total / float64(len(nodes))
	chance := 2 * math.Sqrt(even/load.Seconds) // two standard deviations of a rate that counts random placements
	if now.peak(nodes) <= max(even*unevenAbove, even+chance) {
		return changes, now
	}

	best, bestSteps := now, 0
	for current := now; len(changes) < stepsMax; {
		change, ok := current.nextChange(nodes, even)
		if !ok {
			break
		}
		settings, err := change.Apply(current.settings)
		if err != nil {
			break
		}
		changes, current = append(changes, change), weigh(load, settings)
		if current.peak(nodes) < best.peak(nodes)-even*gainMin {
			best, bestSteps = current, len(changes)
		}
	}
	return changes[:bestSteps], best
}

// peak returns the placements a second of the busiest node.
func (l *layout) peak(nodes []string) float64 { return l.byNode[slices.MaxFunc(nodes, l.compareLoad)] }

func (l *layout) compareLoad(a, b string) int { return cmp.Compare(l.byNode[a], l.byNode[b]) }

// nextChange relieves the busiest node. even is an even share, in placements a second.
// It returns false if no change can gain gainMin.
func (l *layout) nextChange(nodes []string, even float64) (board.RegionChange, bool) {
	from, to := slices.MaxFunc(nodes, l.compareLoad), slices.MinFunc(nodes, l.compareLoad)
	gap := l.byNode[from] - l.byNode[to]
	toMove, canMove := l.bestToMove(from, gap, even*gainMin)
	toSplit, canSplit := l.bestToSplit(from, gap, even*gainMin)
	switch {
	case canSplit && (!canMove || toSplit.perSecond > even): // moving the others cannot make up for so busy a region
		return board.RegionChange{Action: board.RegionSplit, Area: l.areaOf(toSplit)}, true
	case canMove:
		return board.RegionChange{Action: board.RegionMove, Area: l.areaOf(toMove), Node: to}, true
	}
	return board.RegionChange{}, false
}

// bestToMove returns the region of a node that best closes the gap to another node.
func (l *layout) bestToMove(node string, gap, leastGain float64) (best busyRegion, found bool) {
	for _, r := range l.busy {
		gain := min(r.perSecond, gap-r.perSecond) // by how much the busier of the two nodes is relieved
		if r.owner == node && r.perSecond <= gap*gapShareMax && gain > leastGain {
			best, found, leastGain = r, true, gain
		}
	}
	return best, found
}

// bestToSplit returns the busiest region of a node whose average busy block could move.
func (l *layout) bestToSplit(node string, gap, leastGain float64) (best busyRegion, found bool) {
	for _, r := range l.busy {
		if r.owner == node && r.blocks > 1 && r.perSecond > leastGain && r.perSecond/float64(r.blocks) <= gap*gapShareMax {
			return r, true
		}
	}
	return best, false
}

// areaOf returns the part of a region that is on the board.
func (l *layout) areaOf(r busyRegion) board.Rect { return r.Intersect(l.settings.Bounds()) }
