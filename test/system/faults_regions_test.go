//go:build integration && unix

package system

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// placementsPerChange is how many placements must be accepted between two changes of the layout.
const placementsPerChange = 40

// steering is an operator who splits, merges and moves regions at random, through random nodes, during a storm.
type steering struct {
	cluster   *testCluster
	storm     *storm
	random    *rand.Rand
	addresses map[*node]string
	settings  board.Settings    // the newest
	keepOn    string            // if set, some region must stay moved to the node with this address
	spans     map[string][]span // by kind of change: from each change until its placements were accepted
}

// newSteering returns an operator for a cluster whose nodes all run.
func newSteering(c *testCluster, s *storm) *steering {
	c.t.Helper()
	o := &steering{
		cluster: c, storm: s, random: rand.New(rand.NewPCG(seed, 0)), settings: c.nodes[0].settings().Settings,
		addresses: map[*node]string{}, spans: map[string][]span{},
	}
	for _, n := range c.nodes {
		report, err := n.admin().Cluster(c.t.Context())
		if err != nil {
			c.t.Fatal(err)
		}
		o.addresses[n] = report.Node
	}
	return o
}

// changeAtRandom makes that many changes, each followed by some placements.
func (o *steering) changeAtRandom(changes int) {
	o.cluster.t.Helper()
	for range changes {
		change := o.draw()
		o.measure(string(change.Action), func() { o.change(change) })
	}
}

// measure runs a change, waits until every node has it and people have placed, and records the span.
func (o *steering) measure(kind string, change func()) {
	o.cluster.t.Helper()
	from := time.Now()
	change()
	for _, n := range o.cluster.running() {
		eventually(o.cluster.t, waitTimeout, "every node to get the layout", func() bool {
			return n.status().SettingsVersion == o.settings.Version
		})
	}
	o.storm.awaitAccepted(placementsPerChange)
	o.spans[kind] = append(o.spans[kind], span{from: from, to: time.Now()})
}

// change sends one change to a random node.
func (o *steering) change(change board.RegionChange) {
	t := o.cluster.t
	t.Helper()
	record, err := o.someNode().admin().ChangeRegions(t.Context(), change, "system test")
	if err != nil {
		t.Fatalf("%+v: %v", change, err)
	}
	o.settings = record.Settings
}

// resize sets the size of all regions through a random node.
func (o *steering) resize(size int) {
	t := o.cluster.t
	t.Helper()
	patch := client.SettingsPatch{RegionSize: &size}
	record, err := o.someNode().admin().ChangeSettings(t.Context(), o.settings.Version, patch, "system test")
	if err != nil {
		t.Fatalf("region size %d: %v", size, err)
	}
	o.settings = record.Settings
}

func (o *steering) someNode() *node {
	nodes := o.cluster.running()
	return nodes[o.random.IntN(len(nodes))]
}

// draw returns a random change that is possible, and that alters the layout.
func (o *steering) draw() board.RegionChange {
	actions := []board.RegionAction{board.RegionSplit, board.RegionMerge, board.RegionMove}
	for {
		at := board.Point{X: o.random.IntN(o.settings.Width), Y: o.random.IntN(o.settings.Height)}
		change := board.RegionChange{
			Action: actions[o.random.IntN(len(actions))], Area: board.Rect{X: at.X, Y: at.Y, Width: 1, Height: 1},
		}
		switch change.Action {
		case board.RegionSplit:
		case board.RegionMerge: // reaches into the next block to the right, below, or both
			change.Area.Width += o.random.IntN(2) * board.BlockSize
			change.Area.Height += o.random.IntN(2) * board.BlockSize
		case board.RegionMove:
			change.Node = o.addresses[o.someNode()]
		}
		next, err := change.Apply(o.settings)
		isKept := func(r board.Region) bool { return r.Node == o.keepOn }
		kept := o.keepOn == "" || slices.ContainsFunc(next.Regions, isKept)
		if err == nil && kept && !slices.Equal(next.Regions, o.settings.Regions) {
			return change
		}
	}
}

// moveHotSpotTo moves the region with the board's first tile to a node.
func (o *steering) moveHotSpotTo(n *node) {
	o.cluster.t.Helper()
	corner := board.Rect{Width: 1, Height: 1}
	change := board.RegionChange{Action: board.RegionMove, Area: corner, Node: o.addresses[n]}
	if o.settings.RegionOf(0).Node != change.Node {
		o.change(change)
	}
}

// awaitMovedRegions waits until all running nodes agree on who owns the regions that were moved to a node. The owner
// must be that node if it runs, and otherwise another node.
func (o *steering) awaitMovedRegions(to *node) {
	t := o.cluster.t
	t.Helper()
	address := o.addresses[to]
	why := poll(takeOverTimeout, func() string {
		owners := map[board.Rect]string{}
		for _, n := range o.cluster.running() {
			regions, err := n.admin().Regions(t.Context())
			if err != nil {
				return err.Error()
			}
			for _, r := range regions {
				if r.MovedTo != address {
					continue
				}
				disputed := owners[r.Rect] != "" && owners[r.Rect] != r.Owner
				if r.Owner == "" || disputed || (r.Owner == address) != to.running() {
					return fmt.Sprintf("%s reports %+v", n.url, r)
				}
				owners[r.Rect] = r.Owner
			}
		}
		if len(owners) == 0 {
			return "there are none"
		}
		return ""
	})
	if why != "" {
		t.Fatalf("the regions that were moved to %s (running: %t): %s", address, to.running(), why)
	}
}

// regionsChange splits, merges and moves regions 200 times. Meanwhile it kills a node to which regions were moved.
// Only the kill may disconnect anybody, or cost the listeners of the API of 2017 a placement.
func regionsChange(tr *trial) {
	tr.begin(setup{}, defaultLoad())
	s, victim := tr.storm, tr.cluster.nodes[2]
	listeners := []*listener2017{listen2017(tr.t, tr.cluster.nodes[0]), listen2017(tr.t, tr.cluster.nodes[1])}
	o := newSteering(tr.cluster, s)
	began := time.Now()

	endChanges := tr.fault("200 splits, merges and moves")
	for i := range 20 { // the kinds alternate, so that their waits are comparable even if the machine's load drifts
		o.measure("no change", func() {})
		o.measure("resize", func() { o.resize([]int{200, 300, 100}[i%3]) })
		o.changeAtRandom(5)
	}
	s.checkHeard(began, listeners...)
	s.checkStayedConnected()
	tr.noteWaits(o.spans)

	endKill := tr.fault("kill -9 of node 3, just after a region was moved to it")
	o.moveHotSpotTo(victim)
	victim.kill()
	o.keepOn = o.addresses[victim]
	o.changeAtRandom(10)
	o.awaitMovedRegions(victim)
	s.awaitUsersNotOn(victim)
	recovered := time.Now()
	o.changeAtRandom(40)
	victim.start()
	endKill()
	o.awaitMovedRegions(victim)
	tr.awaitRecovery()
	o.keepOn = ""
	o.changeAtRandom(50)
	endChanges()

	s.checkHeard(recovered, listeners...)
	all := s.acceptedSince(began)
	tr.note("The kill cost the two listeners of the API of 2017 %d and %d placements.",
		len(listeners[0].lacks(all)), len(listeners[1].lacks(all)))
	for _, session := range s.sessions() {
		want := uint64(0)
		if session.HTTP().URL == victim.url {
			want = 1
		}
		if losses := session.Stats().Losses; losses != want {
			s.violated("I9", "a session at %s was disconnected %d times, want %d", session.HTTP().URL, losses, want)
		}
	}
	tr.finish()
}

// noteWaits reports the longest wait of a placement during each kind of change.
func (tr *trial) noteWaits(spans map[string][]span) {
	for _, kind := range []string{"no change", "resize", "split", "merge", "move"} {
		var longest []time.Duration // of each change
		for _, s := range spans[kind] {
			longest = append(longest, tr.slowest(s.from, s.to))
		}
		if len(longest) == 0 {
			continue
		}
		slices.Sort(longest)
		tr.note("The longest wait of a placement with %q: %v at worst, and a median of %v over %d times.",
			kind, slices.Max(longest), longest[len(longest)/2], len(longest))
	}
}
