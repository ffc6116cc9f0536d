package balance

import (
	"hash/fnv"
	"math/rand/v2"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
)

// threeNodes returns an idle cluster on a board of ten by ten blocks. salt varies the hash.
func threeNodes(regionSize int, salt byte) Load {
	load := Load{Settings: board.DefaultSettings(), PerSecond: map[board.BlockID]float64{}, Seconds: 10}
	load.Settings.RegionSize = regionSize
	for _, address := range []string{"a", "b", "c"} {
		load.Cluster.Members = append(load.Cluster.Members, board.NodeReport{Address: address, Serving: true, Ready: true})
	}
	load.Owner = func(r board.Region) string {
		if r.Node != "" {
			return r.Node
		}
		h := fnv.New32a()
		_, _ = h.Write(append([]byte(r.Key()), salt))
		return string(rune('a' + h.Sum32()>>8%3))
	}
	return load
}

func (l *Load) paint(area board.Rect, perSecond float64) {
	for b := range area.Blocks() {
		l.PerSecond[b] += perSecond
	}
}

// carryOut applies a plan. It checks that the nodes then have the load that the plan has promised.
func carryOut(t rapid.TB, load *Load, plan board.BalancePlan) (busiestOfEven float64) {
	t.Helper()
	for _, change := range plan.Changes {
		var err error
		if load.Settings, err = change.Apply(load.Settings); err != nil {
			t.Fatalf("%v: %v", change, err)
		}
	}
	byNode, total, busiest := map[string]float64{}, 0.0, 0.0
	for b, rate := range load.PerSecond {
		byNode[load.Owner(load.Settings.RegionOf(b))] += rate
		total += rate
	}
	for _, n := range plan.Nodes {
		if off := byNode[n.Address] - n.PerSecondAfter; max(off, -off) > 1e-6 {
			t.Fatalf("%s gets %v placements a second, but the plan says %v", n.Address, byNode[n.Address], n.PerSecondAfter)
		}
		busiest = max(busiest, n.PerSecondAfter)
	}
	return busiest / (total / 3)
}

// Twelve equally busy blocks end as four on each node, wherever they lie and however large their regions are.
func TestTwelveBusyBlocks(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		load := threeNodes(100*rapid.IntRange(1, 10).Draw(t, "size"), rapid.Byte().Draw(t, "salt"))
		x, y := 100*rapid.IntRange(0, 6).Draw(t, "col"), 100*rapid.IntRange(0, 7).Draw(t, "row")
		for b := range (board.Rect{X: x, Y: y, Width: 400, Height: 300}).Blocks() {
			load.PerSecond[b] = rapid.Float64Range(27, 29).Draw(t, "rate")
		}
		if got := carryOut(t, &load, Plan(load)); got > 1.1 {
			t.Fatalf("the busiest node has %.2f even shares", got)
		}
		if again := Plan(load); !again.Empty() {
			t.Fatalf("a second plan has %v", again.Changes)
		}
	})
}

// For any load, a plan that changes regions relieves the busiest node, and keeps what it promises.
func TestPlansHelp(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		load := threeNodes(100*rapid.IntRange(1, 10).Draw(t, "size"), rapid.Byte().Draw(t, "salt"))
		for range rapid.IntRange(1, 5).Draw(t, "areas") {
			side := rapid.IntRange(1, 500)
			area := board.Rect{X: side.Draw(t, "x"), Y: side.Draw(t, "y"), Width: side.Draw(t, "w"), Height: side.Draw(t, "h")}
			load.paint(area, rapid.Float64Range(0.1, 500).Draw(t, "rate"))
		}
		plan := Plan(load)
		carryOut(t, &load, plan)
		var now, after float64
		for _, n := range plan.Nodes {
			now, after = max(now, n.PerSecond), max(after, n.PerSecondAfter)
		}
		if (after < now) != (len(plan.Changes) > 0) || load.Settings.Validate() != nil {
			t.Fatalf("%v takes the busiest node from %v to %v: %v", plan.Changes, now, after, load.Settings.Validate())
		}
	})
}

// An operator would not expect a plan to move quiet regions before it splits the hot spot.
func TestHotSpotIsSplitFirst(t *testing.T) {
	load := threeNodes(200, 0)
	hot := board.Rect{X: 200, Y: 200, Width: 200, Height: 200}
	load.paint(load.Settings.Bounds(), 2)
	load.paint(hot, 40)
	if got := Plan(load).Changes[0]; got != (board.RegionChange{Action: board.RegionSplit, Area: hot}) {
		t.Errorf("the plan begins with %v", got)
	}
}

func TestNoPlanWhereNoneHelps(t *testing.T) {
	block := board.Rect{Width: 1, Height: 1}
	for name, prepare := range map[string]func(*Load){
		"an idle board":  func(*Load) {},
		"one busy block": func(l *Load) { l.paint(block, 500) },
		"one busy block in a large region": func(l *Load) {
			l.Settings.RegionSize = 1000
			l.paint(block, 500)
		},
		"one busy block among quiet ones": func(l *Load) {
			l.paint(l.Settings.Bounds(), 0.1)
			l.paint(block, 500)
		},
		"a few placements that fall on one node by chance": func(l *Load) {
			l.Settings.RegionSize = 1000
			l.paint(board.Rect{Width: 200, Height: 100}, 0.1)
		},
		"one node that serves": func(l *Load) {
			l.Cluster.Members[1].Serving, l.Cluster.Members[2].Serving = false, false
			l.Owner = func(board.Region) string { return "a" }
			l.paint(l.Settings.Bounds(), 5)
		},
	} {
		load := threeNodes(100, 0)
		prepare(&load)
		if plan := Plan(load); !plan.Empty() || plan.Changes == nil {
			t.Errorf("%s: got %+v", name, plan)
		}
	}
}

func TestNoRegionGoesToANodeThatDoesNotServe(t *testing.T) {
	load := threeNodes(100, 0)
	load.Cluster.Members[1].Serving = false
	load.Owner = func(r board.Region) string { return map[string]string{"": "a", "c": "c"}[r.Node] }
	load.paint(board.Rect{Width: 400, Height: 100}, 50)
	plan := Plan(load)
	got := []float64{plan.Nodes[0].PerSecondAfter, plan.Nodes[1].PerSecondAfter, plan.Nodes[2].PerSecondAfter}
	if !slices.Equal(got, []float64{100, 0, 100}) || len(plan.Changes) != 2 {
		t.Errorf("got %+v", plan)
	}
}

func TestSessions(t *testing.T) {
	for _, c := range []struct {
		name      string
		now, want []int
		prepare   func(*board.ClusterReport)
	}{
		{"a node has returned", []int{100, 100, 0}, []int{66, 67, 67}, nil},
		{"nearly even", []int{1050, 1000, 950}, []int{1050, 1000, 950}, nil},
		{"too few to matter", []int{6, 3, 0}, []int{6, 3, 0}, nil},
		{"a node is not ready", []int{150, 50, 0}, []int{100, 100, 0}, func(r *board.ClusterReport) {
			r.Members[2].Ready = false
		}},
		{"the balancer does not reach a node", []int{100, 100, 0}, []int{100, 100, 0}, func(r *board.ClusterReport) {
			r.Faults = []board.Fault{{Machine: "c", Kind: board.FaultBalancer}}
		}},
		{"edges", []int{0, 200, 0}, []int{0, 100, 100}, func(r *board.ClusterReport) {
			r.Members[1].Edge, r.Members[2].Edge = true, true
		}},
	} {
		load := threeNodes(100, 0)
		for i, n := range c.now {
			load.Cluster.Members[i].Sessions = n
		}
		if c.prepare != nil {
			c.prepare(&load.Cluster)
		}
		plan := Plan(load)
		got := []int{plan.Nodes[0].SessionsAfter, plan.Nodes[1].SessionsAfter, plan.Nodes[2].SessionsAfter}
		if !slices.Equal(got, c.want) || plan.Empty() != slices.Equal(c.now, c.want) {
			t.Errorf("%s: got %v, want %v; empty: %t", c.name, got, c.want, plan.Empty())
		}
	}
}

// BenchmarkPlan plans for the largest board as one region, with 3,000 busy blocks.
func BenchmarkPlan(b *testing.B) {
	load := threeNodes(board.SideMax, 0)
	load.Settings.Width, load.Settings.Height = board.SideMax, board.SideMax
	random := rand.New(rand.NewPCG(1, 2))
	for range 3600 {
		load.PerSecond[board.NewBlockID(random.IntN(100), random.IntN(100))] += 0.1
	}
	for b.Loop() {
		Plan(load)
	}
}
