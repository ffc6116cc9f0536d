//go:build unix

package system_test

import (
	"slices"
	"syscall"
	"time"

	"github.com/placed-board/placed/internal/load"
)

// edgeScenarios run an owner and two edges as if on separate machines: each has its own network namespace, and all use the cluster's keys.
var edgeScenarios = []scenario{
	{name: "edges cut off", run: edgesCutOff},
	{name: "edges without their owner", run: edgesWithoutOwner},
}

const (
	// spareMachine is the namespace after those of the owner and its edges.
	spareMachine = clusterNodes
	// edgeSleep and ownerOutage are the lengths of the two long faults.
	edgeSleep, ownerOutage = 35 * time.Second, 2 * time.Minute
)

// startEdges starts the owner, as the trial's first node, and its edges, which choose their own cluster ports. Users connect to the edges.
func (f *trial) startEdges() (*network, *owner) {
	f.t.Helper()
	w, keys := newNetwork(f.t, spareMachine+1), slices.Concat(clusterKeys(f.t, "01"))
	o := newOwner(f.t, keys...)
	o.remote = w.listen(0, w.host(0, o.node))
	f.c = &testCluster{t: f.t, list: []*node{o.node, w.host(1, newEdge(f.t, o.remote, keys...)), w.host(2, newEdge(f.t, o.remote, keys...))}}
	for _, n := range f.c.list {
		n.start()
	}
	o.awaitEdges(2)
	l := usual()
	l.users, l.patience = 12, ownerOutage+finalWithin
	f.stormOn(f.c.list[1:], l)
	return w, o
}

// edgesCutOff starts nodes that must be refused, cuts the links of the second edge, and lets its machine sleep. Users of the first edge must
// be able to place throughout.
func edgesCutOff(f *trial) {
	w, o := f.startEdges()
	f.resizing(time.Second)
	edge := f.c.list[2]

	over := f.fault("the owner restarts, and a copy of its data starts on another machine")
	copied := w.host(spareMachine, newNode(f.t, slices.Clone(o.flags)...))
	w.listen(spareMachine, copied)
	copied.env = o.env
	o.stop()
	command(f.t, "", "cp", "-pR", o.dir, copied.dir)
	o.start()
	copied.refusesToStart("is a copy of the board that " + o.remote + " is serving")
	over()
	w.host(spareMachine, newEdge(f.t, o.remote)).refusesToStart("needs the cluster's keys")
	w.host(spareMachine, newEdge(f.t, o.remote, "--insecure")).refusesToStart("the same --cluster-ca")

	cut := func(what string, drops []drop, meanwhile func()) {
		over := f.fault("%s", what)
		w.cut(drops...)
		meanwhile()
		f.s.awaitUsersNotOn(edge)
		f.healEdges(w, o)
		over()
	}
	disconnected := func() {
		eventually(f.t, moreWithin, "the edge to report the cut", func() bool {
			load.Sleep(f.t.Context(), scrapePause)
			return edge.metrics()["placed_edge_connected"] == 0
		})
	}
	isolated := w.between(2, []int{0, 1}, allPorts, bothWays)
	cut("the link between the owner and an edge is cut", w.between(2, []int{0}, allPorts, bothWays), disconnected)
	cut("an edge is cut off from all nodes", isolated, edge.awaitOwnerLost)
	f.s.stayedConnected()
	cut("the machine of an edge sleeps", isolated, func() {
		edge.signal(syscall.SIGSTOP)
		load.Sleep(f.t.Context(), edgeSleep)
		o.awaitEdges(1)
		edge.signal(syscall.SIGCONT)
	})
	f.finish()
}

// edgesWithoutOwner turns the owner's machine off for minutes. Unlike a killed process on loopback, it closes no connections. The edges must
// keep their sessions and serve the board.
func edgesWithoutOwner(f *trial) {
	w, o := f.startEdges()
	over := f.fault("the owner's machine is off for %v", ownerOutage)
	w.cut(w.between(0, []int{1, 2}, allPorts, bothWays)...)
	o.kill()
	load.Sleep(f.t.Context(), ownerOutage)
	for _, edge := range f.c.list[1:] {
		edge.awaitOwnerLost()
		if _, err := edge.api().Board(f.t.Context()); err != nil || !edge.isReady() {
			f.t.Errorf("node %d does not serve the board without its owner: %v, readyz says %q", f.number(edge), err, edge.reasons())
		}
	}
	o.start()
	f.healEdges(w, o)
	over()
	f.c.list[1].set("--announcement", "the owner is back")
	f.s.stayedConnected()
	f.finish()
}

// healEdges heals the network, and waits until both edges are connected and all users have placed again.
func (f *trial) healEdges(w *network, o *owner) {
	f.t.Helper()
	w.cut()
	healed := time.Now()
	o.awaitEdges(2)
	f.s.awaitEveryone()
	for _, edge := range f.c.list[1:] {
		eventually(f.t, moreWithin, "the edge to reach its owner", func() bool { return edge.metrics()["placed_edge_connected"] == 1 })
	}
	f.note("The edges recovered %v after the network did.", time.Since(healed).Round(time.Millisecond))
}
