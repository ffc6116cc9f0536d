//go:build integration && unix

package system

import (
	"slices"
	"syscall"
	"time"

	"github.com/placed-board/placed/bench/load"
)

// edgeScenarios run an owner and two edges as if on separate machines: each has its own network namespace, and all use the cluster's keys.
var edgeScenarios = []scenario{
	{name: "edge asleep", run: edgeAsleep},
	{name: "edges without their owner", run: edgesWithoutOwner},
}

const (
	// spareMachine is the namespace after those of the owner and its edges.
	spareMachine = clusterNodes
	// edgeSleep and ownerOutage are the lengths of the two long faults.
	edgeSleep, ownerOutage = 35 * time.Second, 2 * time.Minute
)

// startEdges starts the owner, as the trial's first node, and its edges, which choose their own cluster ports. Users connect to the edges.
func (tr *trial) startEdges() (*network, *owner) {
	tr.t.Helper()
	w, keys := newNetwork(tr.t, spareMachine+1), slices.Concat(clusterKeys(tr.t, "01"))
	o := newOwner(tr.t, keys...)
	o.remote = w.listen(0, w.host(0, o.node))
	tr.cluster = &testCluster{t: tr.t, nodes: []*node{o.node, w.host(1, newEdge(tr.t, o.remote, keys...)), w.host(2, newEdge(tr.t, o.remote, keys...))}}
	for _, n := range tr.cluster.nodes {
		n.start()
	}
	o.awaitEdges(2)
	l := defaultLoad()
	l.users, l.answerTimeout = 12, ownerOutage+defaultAnswerTimeout
	tr.stormOn(tr.cluster.nodes[1:], l)
	return w, o
}

// edgeAsleep starts nodes that must be refused, and lets the machine of the second edge sleep until gossip has
// forgotten it. Users of the first edge must be able to place throughout.
func edgeAsleep(tr *trial) {
	w, o := tr.startEdges()
	tr.startResizing(time.Second)
	edge := tr.cluster.nodes[2]

	endFault := tr.fault("the owner restarts, and a copy of its data starts on another machine")
	copied := w.host(spareMachine, newNode(tr.t, slices.Clone(o.flags)...))
	w.listen(spareMachine, copied)
	copied.env = o.env
	o.stop()
	command(tr.t, "", "cp", "-pR", o.dir, copied.dir)
	o.start()
	copied.checkStartFails("is a copy of the board that " + o.remote + " is serving")
	endFault()
	w.host(spareMachine, newEdge(tr.t, o.remote)).checkStartFails("needs the cluster's keys")
	w.host(spareMachine, newEdge(tr.t, o.remote, "--insecure")).checkStartFails("the same --cluster-ca")

	endFault = tr.fault("the machine of an edge sleeps")
	w.cut(w.between(2, []int{0, 1}, allPorts)...)
	edge.signal(syscall.SIGSTOP)
	load.Sleep(tr.t.Context(), edgeSleep)
	o.awaitEdges(1)
	edge.signal(syscall.SIGCONT)
	tr.storm.awaitUsersNotOn(edge)
	tr.healEdges(w, o)
	endFault()
	tr.finish()
}

// edgesWithoutOwner turns the owner's machine off for minutes. Unlike a killed process on loopback, it closes no connections. The edges must
// keep their sessions and serve the board.
func edgesWithoutOwner(tr *trial) {
	w, o := tr.startEdges()
	endFault := tr.fault("the owner's machine is off for %v", ownerOutage)
	w.cut(w.between(0, []int{1, 2}, allPorts)...)
	o.kill()
	load.Sleep(tr.t.Context(), ownerOutage)
	for _, edge := range tr.cluster.nodes[1:] {
		edge.awaitOwnerLost()
		if _, err := edge.api().Board(tr.t.Context()); err != nil || !edge.isReady() {
			tr.t.Errorf("node %d does not serve the board without its owner: %v, readyz says %q", tr.number(edge), err, edge.whyNotReady())
		}
	}
	o.start()
	tr.healEdges(w, o)
	endFault()
	tr.cluster.nodes[1].set("--announcement", "the owner is back")
	tr.storm.checkStayedConnected()
	tr.finish()
}

// healEdges heals the network, and waits until all users have placed again, and both edges are connected and have caught up.
func (tr *trial) healEdges(w *network, o *owner) {
	tr.t.Helper()
	w.cut()
	healed := time.Now()
	o.awaitEdges(2)
	tr.storm.awaitEveryone()
	for _, edge := range tr.cluster.nodes[1:] {
		eventually(tr.t, waitTimeout, "the edge to reach its owner", func() bool { return edge.metrics()["placed_edge_connected"] == 1 })
	}
	recovered := time.Now()
	tr.awaitEdgeBoards(o)
	tr.note("The edges recovered %v after the network did. Their boards were current %v later.",
		recovered.Sub(healed).Round(time.Millisecond), time.Since(recovered).Round(time.Millisecond))
}

// awaitEdgeBoards waits until the edges show all that the owner shows now. An edge learns of missed placements from the
// owner's next status. If the next fault began earlier, the edge would stay further behind than earliestValid allows.
func (tr *trial) awaitEdgeBoards(o *owner) {
	tr.t.Helper()
	want := chunksOf(tr.t, o.board())
	for _, edge := range tr.cluster.nodes[1:] {
		eventually(tr.t, readLag, "the edge's board to catch up", func() bool {
			got := chunksOf(tr.t, edge.board())
			for id, chunk := range want {
				if got[id] == nil || got[id].Sequence < chunk.Sequence {
					return false
				}
			}
			return true
		})
	}
}
