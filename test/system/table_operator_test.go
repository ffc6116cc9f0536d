//go:build integration && unix

package system

import (
	"net"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// These faults and scenarios of the table involve several machines, or the order in which they start.

// longOutage is longer than a node may be out of touch, so every node must assume that the fault is its own.
const longOutage = 8 * time.Second

// backoff returns how the regular players reconnect. Before a node starts first, all nodes are down for a while. That
// outage precedes the fault, but would leave a player in a pause of up to 30 s.
func (s *site) backoff() client.Backoff {
	if s.restartsAllNodes() {
		return client.Backoff{Max: 4 * time.Second}
	}
	return client.DefaultBackoff
}

func (s *site) restartsAllNodes() bool { return strings.HasSuffix(s.name, "starts first") }

// startsFirst returns a fault in which all nodes stop, and the wrongly configured node starts before the others.
func startsFirst(misconfigure func(*site) func()) func(*site) func() {
	return func(s *site) func() {
		// Alone, a node cannot know that its keyspace is wrong. Tiles on that board would be missing from ours.
		plugIn := cutFrom((*site).balancerAddresses, bothWays)(s)
		var right []*node
		var join []string
		for i, n := range s.cluster.nodes {
			join = append(join, net.JoinHostPort(s.network.address(i), gossipPort))
			if n != s.faulty {
				right = append(right, n)
				n.kill()
			}
		}
		heal := misconfigure(s)
		eventually(s.t, waitTimeout, "the wrong node to serve", s.faulty.isReady)
		s.faultAt = time.Now()
		for _, n := range right {
			n.setFlag("--join", strings.Join(join, ","))
			n.launch()
		}
		for _, n := range right {
			n.awaitReady()
		}
		eventually(s.t, waitTimeout, "the wrong node to step back", func() bool { return !s.faulty.isReady() })
		load.Sleep(s.t.Context(), balancerRise) // until then, the balancer's last resort would use any running node
		plugIn()
		s.downUntil = time.Now()
		return heal
	}
}

// panicRepeatedly runs a build whose shards panic after each placement.
func (s *site) panicRepeatedly() func() {
	return s.reconfigure(func(n *node) { n.env = append(n.env, "PLACED_PANIC_AT="+crashpoint.BeforeRemoval) })
}

// powerOffWithCassandra turns off a node and a Cassandra node at once, as on the manual's machines.
func (s *site) powerOffWithCassandra() func() {
	s.alsoFaulty = s.network.address(faultyCassandra)
	var drops []drop
	for _, peer := range s.allAddresses() {
		drops = append(drops, drop{node: s.faultyAt, peer: peer}, drop{node: faultyCassandra, peer: peer})
	}
	s.network.cut(drops...)
	s.kill()
	s.must(s.ring.faulty().Kill())
	return func() {
		s.network.cut()
		s.must(s.ring.faulty().Restart(s.t.Context()))
		s.restart()
	}
}

// runWithSecondCluster starts three spare nodes on the site's keyspace, and then stops one of the site's nodes.
func runWithSecondCluster(tr *trial) {
	s := startQuickSite(tr, ordinaryNode)
	j := startJudge(s)
	var spares []*node
	var gossip []string
	for range clusterNodes {
		gossip = append(gossip, testport.System.Free(s.t))
		n := newNode(s.t, "--store", "cassandra", "--cassandra-hosts", s.cluster.hosts[0], "--backup-to", "none",
			"--cassandra-keyspace", s.cluster.keyspace, "--cluster-host", "127.0.0.1", "--remote-listen", "127.0.0.1:0",
			"--gossip-listen", gossip[len(gossip)-1], "--join", gossip[0])
		n.env = []string{joinSecret(1)}
		n.launch()
		spares = append(spares, n)
	}
	for _, n := range spares {
		eventually(s.t, waitTimeout, "a spare node to yield", func() bool { return strings.Contains(n.whyNotReady(), "cut:") })
	}
	endFault := s.fault("three spare nodes outnumber the serving nodes")
	s.faulty.stop()
	j.act()
	for i := range int(ruleAppliesAfter.Seconds()) {
		s.checkNewcomer("I10", i)
		if status := s.witness.fetch(http.MethodGet, "/readyz?for=balancer", "").status; status != http.StatusOK {
			s.storm.violated("I10", "a serving node answers the balancer with %d", status)
		}
		load.Sleep(s.t.Context(), time.Second)
	}
	for _, n := range spares {
		if shown := j.exposed(s.t.Context(), n); len(shown) > 0 {
			s.storm.violated("I10", "a spare node shows %s", strings.Join(shown, " and "))
		}
		n.stop()
	}
	s.faulty.start()
	endFault()
	j.awaitRecovery()
	s.storm.awaitEveryone()
	s.finish()
}

// runLongOutage turns the switch off for longOutage. Afterwards, everybody must place again within ruleAppliesAfter.
func runLongOutage(tr *trial) {
	s := startQuickSite(tr, ordinaryNode)
	startJudge(s)
	endFault := s.fault("the switch is off")
	s.network.setSwitch("down")
	load.Sleep(s.t.Context(), longOutage)
	s.network.setSwitch("up")
	endFault()
	back := time.Now()
	load.Sleep(s.t.Context(), ruleAppliesAfter)
	s.checkNewcomer("I9", 0)
	s.storm.awaitEveryone()
	wait := s.longestWait(back, time.Now())
	s.note("After the switch was back, a player waited at most %v.", wait.Round(time.Millisecond))
	if wait > ruleAppliesAfter {
		s.storm.violated("I9", "after the switch was back, a player waited %v for a tile", wait)
	}
	s.awaitHealthy()
	s.finish()
}
