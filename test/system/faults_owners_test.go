//go:build integration && unix

package system

import (
	"slices"
	"syscall"
	"time"
)

// ownerScenarios move partitions back and forth between nodes.
var ownerScenarios = []scenario{
	{name: "owners change", run: ownersChange},
	{name: "unknown nodes", run: unknownNodes},
}

// ownersChange pauses a node until others take over its partitions, resumes it, and finally kills it.
func ownersChange(tr *trial) {
	tr.begin(setup{}, defaultLoad())
	tr.startResizing(time.Second)
	first, third := tr.cluster.nodes[0], tr.cluster.nodes[2]
	for range 2 {
		endFault := tr.fault("SIGSTOP of a node until the others take over")
		third.signal(syscall.SIGSTOP)
		tr.cluster.awaitMembers(first, clusterNodes-1)
		tr.storm.awaitUsersNotOn(third)
		third.signal(syscall.SIGCONT)
		tr.cluster.awaitMembers(third, clusterNodes)
		endFault()
		tr.storm.awaitEveryone()
	}
	endFault := tr.fault("kill -9 of a node")
	third.kill()
	tr.storm.awaitUsersNotOn(third)
	third.start()
	endFault()
	tr.cluster.awaitMembers(first, clusterNodes)
	tr.finish()
}

// conflictPlacements is how many placements unknownNodes waits for while both nodes claim everything.
const conflictPlacements = 600

// unknownNodes runs two nodes that share a store but no cluster, so each believes that it owns everything. Then one restarts as a
// member.
func unknownNodes(tr *trial) {
	c := startCluster(tr.t, setup{nodes: 1, flags: defaultFlags})
	first, second := c.nodes[0], c.startNonMember()
	endFault := tr.fault("two nodes do not know of each other")
	l := defaultLoad()
	l.attack = 0.3
	tr.beginOn(c, l)
	tr.storm.awaitAccepted(conflictPlacements)
	second.stop()
	second.flags[slices.Index(second.flags, "--join")+1] = c.gossip[0]
	second.start()
	c.awaitMembers(first, 2)
	endFault()
	tr.finish()
}
