//go:build integration && unix

package system

import (
	"slices"
	"strings"

	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// olderNodeStopsTheUpgrade tries to skip a release. A migration would stop the older node in the middle of an event,
// and it could never start again.
func olderNodeStopsTheUpgrade(tr *trial) {
	older := testprogram.OlderRelease.Program(tr.t)
	tr.cluster = startCluster(tr.t, setup{nodes: 2, flags: defaultFlags, configure: func(_ int, n *node) {
		n.binary = older
	}})
	staying, replaced := tr.cluster.nodes[0], tr.cluster.nodes[1]
	tr.stormOn([]*node{staying}, validLoad())
	format := staying.storedFormat()

	replaced.stop()
	replaced.binary = placedBinary
	tr.checkRefused(replaced, "with --join", "older release", tr.cluster.gossip[0])
	address := staying.flags[slices.Index(staying.flags, "--remote-listen")+1] // as the roster has it
	tr.checkRefusedAsOutsider(replaced, "older release", address)
	if got := staying.storedFormat(); got != format {
		tr.t.Errorf("the refused node has changed the board's format from %d to %d", format, got)
	}

	endFault := tr.fault("both nodes restart with %s", testprogram.OlderRelease.Number)
	replaced.binary = older
	replaced.start()
	staying.stop()
	staying.start()
	endFault()
	tr.awaitRecovery()

	endFault = tr.fault("both nodes stop, and then start with this build")
	staying.stop()
	replaced.stop()
	for _, n := range tr.cluster.nodes {
		n.binary = placedBinary
		n.start()
	}
	endFault()
	tr.awaitRecovery()
	tr.finish()
}

// olderNodeStaysOut starts a machine that has missed two upgrades. It would misread the board and the other nodes.
func olderNodeStaysOut(tr *trial) {
	older := testprogram.OlderRelease.Program(tr.t)
	tr.cluster = startCluster(tr.t, setup{flags: defaultFlags})
	tr.stormOn(tr.cluster.nodes[:2], validLoad())
	late := tr.cluster.nodes[2]
	late.stop()
	late.binary = older
	tr.checkRefused(late, "with --join", "level 5")
	tr.checkRefusedAsOutsider(late, "level 5")

	late.binary = placedBinary
	late.start()
	tr.awaitRecovery()
	tr.finish()
	tr.checkNoneFailed()
}

// olderEdgeStaysOut is olderNodeStaysOut for an edge.
func olderEdgeStaysOut(tr *trial) {
	older := testprogram.OlderRelease.Program(tr.t)
	o := tr.startOwnerWithEdges(placedBinary, 2)
	tr.stormOn(tr.cluster.nodes[:2], validLoad())
	late := tr.cluster.nodes[2]
	late.stop()
	late.binary = older
	tr.checkRefused(late, "as an edge", "level 5")
	o.awaitEdges(1)

	late.binary = placedBinary
	late.start()
	o.awaitEdges(2)
	tr.finish()
	tr.checkNoneFailed()
}

// olderEdgeLeaves skips a release on an owner and its edge. The two releases must never serve the board together.
func olderEdgeLeaves(tr *trial) {
	older := testprogram.OlderRelease.Program(tr.t)
	o := tr.startOwnerWithEdges(older, 1)
	tr.stormOn([]*node{o.node}, validLoad())
	edge := tr.cluster.nodes[1]
	edge.stop()
	edge.binary = placedBinary
	tr.checkRefused(edge, "as an edge", "older release")
	edge.binary = older
	edge.start()

	endFault := tr.fault("the owner restarts with this build")
	o.stop()
	o.binary = placedBinary
	o.start()
	endFault()
	if code := edge.awaitExit(waitTimeout); code <= 0 {
		tr.t.Errorf("the older edge has ended with code %d, want a failure", code)
	}

	edge.binary = placedBinary
	edge.start()
	o.awaitEdges(1)
	tr.finish()
}

// checkRefusedAsOutsider runs checkRefused for a node that shares only the keyspace with the others.
func (tr *trial) checkRefusedAsOutsider(n *node, texts ...string) {
	tr.t.Helper()
	asMember := slices.Clone(n.flags)
	dropFlag := func(flag string) {
		i := slices.Index(n.flags, flag)
		n.flags = slices.Delete(n.flags, i, i+2)
	}
	dropFlag("--join")
	n.setFlag("--gossip-listen", testport.System.Free(tr.t)) // the others would find the node at its usual address
	tr.checkRefused(n, "without --join", texts...)

	dropFlag("--gossip-listen")
	dropFlag("--remote-listen")
	tr.checkRefused(n, "without gossip", texts...)
	n.flags = asMember
}

// checkRefused starts a node that has to fail with all the texts in its last line. Everybody must go on placing.
func (tr *trial) checkRefused(n *node, how string, texts ...string) {
	tr.t.Helper()
	endFault := tr.fault("node %d starts %s, and is refused", tr.number(n), how)
	n.launch()
	code := n.awaitExit(waitTimeout)
	endFault()
	lines := strings.Split(strings.TrimSpace(n.log()), "\n")
	message := lines[len(lines)-1]
	tr.t.Log(message)
	for _, text := range texts {
		if code <= 0 || !strings.Contains(message, text) {
			tr.t.Errorf("%s: got exit code %d and %q, want a failure with %q", how, code, message, text)
		}
	}
	tr.storm.awaitEveryone()
}
