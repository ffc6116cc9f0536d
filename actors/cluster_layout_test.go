package actors

import (
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

func (m *member) changeRegions(action board.RegionAction, area board.Rect, node string) {
	m.node.t.Helper()
	m.node.change(func(s *board.Settings) {
		var err error
		if *s, err = (board.RegionChange{Action: action, Area: area, Node: node}).Apply(*s); err != nil {
			m.node.t.Fatal(err)
		}
	})
}

// runnersOf returns the addresses of the nodes that have an actor for a region.
func runnersOf(region board.Rect, members ...*member) (addresses string) {
	for _, m := range members {
		for r := range m.node.router.AllRegions() {
			if r.Rect == region {
				addresses += m.address
			}
		}
	}
	return addresses
}

// A moved region runs on its node alone. While that node does not serve, the hash chooses another.
func TestMovedRegionFollowsItsNode(t *testing.T) {
	area := board.Rect{Width: 200, Height: 300}
	slowest := inCluster(t, 0, func(t *testing.T, c *loadedCluster) {
		a := c.nodes[0]
		wantRunner := func(region board.Rect, want string) {
			t.Helper()
			<-time.After(5 * time.Second)
			if got := runnersOf(region, c.currentTargets()...); got != want {
				t.Errorf("%v runs on %q, want %q", region, got, want)
			}
		}
		a.changeRegions(board.RegionMerge, area, "")
		for _, m := range c.nodes {
			a.changeRegions(board.RegionMove, area, m.address)
			wantRunner(area, m.address)
		}
		wantRunner(board.BlockID(0).Rect(), "")

		c.sendTo(c.nodes[0], c.nodes[1])
		c.nodes[2].kill()
		wantRunner(area, a.Owner("region/0,0,200,300"))
		if r := a.node.Regions(t.Context())[0]; r.Owner == "c:1" || r.MovedTo != "c:1" || r.Rect != area {
			t.Errorf("got the report %+v", r)
		}

		c.sendTo(c.nodes[0], c.nodes[1], c.start(t, "c:1", nil))
		wantRunner(area, "c:1")
		a.changeRegions(board.RegionSplit, area, "")
		wantRunner(board.Rect{X: 100, Y: 100, Width: 100, Height: 200}, "c:1")
		wantRunner(area, "")
		a.changeRegions(board.RegionMove, area, "")
	})
	if slowest > 6*time.Second {
		t.Errorf("a placement took %v, want at most 6 s", slowest)
	}
}

// Balancing spreads a board that one node runs, and the nodes then report the regions that they own.
func TestBalanceSpreadsALargeRegion(t *testing.T) {
	inCluster(t, 0, func(t *testing.T, c *loadedCluster) {
		a := c.nodes[0]
		a.node.change(func(s *board.Settings) { s.RegionSize = 300 })
		<-time.After(RateSeconds * time.Second)
		plan, err := a.node.PlanBalance(t.Context(), a.node.Cluster(t.Context()))
		if err != nil || len(plan.Changes) == 0 {
			t.Fatalf("got %+v, %v", plan, err)
		}
		for _, change := range plan.Changes {
			a.changeRegions(change.Action, change.Area, change.Node)
		}
		perSecond, owned := map[string]float64{}, map[string]int{}
		for _, r := range a.node.Regions(t.Context()) {
			perSecond[r.Owner] += r.PerSecond
			owned[r.Owner]++
		}
		for i, n := range plan.Nodes {
			if got := perSecond[n.Address]; got == 0 || max(got-n.PerSecondAfter, n.PerSecondAfter-got) > 2 {
				t.Errorf("%s runs %v placements a second, and the plan said %v", n.Address, got, n.PerSecondAfter)
			}
			if got := a.node.Cluster(t.Context()).Members[i].Regions; got != owned[n.Address] {
				t.Errorf("%s reports %d regions, and owns %d", n.Address, got, owned[n.Address])
			}
		}
	})
}
