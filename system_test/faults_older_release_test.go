//go:build integration && unix

package system_test

import (
	"maps"
	"slices"
	"strings"
)

// olderNodeStopsTheUpgrade tries to skip a release. A migration would stop the older node in the middle of an event,
// and it could never start again.
func olderNodeStopsTheUpgrade(tr *trial) {
	older := olderRelease.binary(tr.t)
	tr.cluster = startCluster(tr.t, setup{nodes: 2, flags: defaultFlags, configure: func(_ int, n *node) {
		n.binary = older
	}})
	staying, replaced := tr.cluster.nodes[0], tr.cluster.nodes[1]
	tr.stormOn([]*node{staying}, validLoad())
	address := staying.flags[slices.Index(staying.flags, "--remote-listen")+1]
	format := staying.storedFormat()

	replaced.stop()
	replaced.binary = placedBinary
	tr.tryEachWayIn(replaced, "older release", address)
	if got := staying.storedFormat(); got != format {
		tr.t.Errorf("the refused node has changed the board's format from %d to %d", format, got)
	}

	endFault := tr.fault("both nodes restart with %s", olderRelease.number)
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
	older := olderRelease.binary(tr.t)
	tr.cluster = startCluster(tr.t, setup{flags: defaultFlags})
	tr.stormOn(tr.cluster.nodes[:2], validLoad())
	late := tr.cluster.nodes[2]
	late.stop()
	late.binary = older
	tr.tryEachWayIn(late, "level 5")

	late.binary = placedBinary
	late.start()
	tr.awaitRecovery()
	tr.finish()
	tr.checkNoneFailed()
}

// olderEdgeStaysOut is olderNodeStaysOut for an edge.
func olderEdgeStaysOut(tr *trial) {
	older := olderRelease.binary(tr.t)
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

// tryEachWayIn runs checkRefused for a stopped node on Cassandra: as a member, as a cluster of its own, and alone.
func (tr *trial) tryEachWayIn(n *node, texts ...string) {
	tr.t.Helper()
	omitted := map[string][]string{
		"with --join":    nil,
		"without --join": {"--join"},
		"without gossip": {"--join", "--gossip-listen", "--remote-listen"},
	}
	all := n.flags
	for _, how := range slices.Sorted(maps.Keys(omitted)) {
		n.flags = slices.Clone(all)
		for _, flag := range omitted[how] {
			i := slices.Index(n.flags, flag)
			n.flags = slices.Delete(n.flags, i, i+2)
		}
		tr.checkRefused(n, how, texts...)
	}
	n.flags = all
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
