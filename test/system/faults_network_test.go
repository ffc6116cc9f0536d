//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testcert"
)

// networkScenarios cut several machines, single links or single ports, which the fault table does not.
// The first one is a cell of that table without its time limits, for every change.
var networkScenarios = []scenario{
	{name: "network", short: true, run: func(tr *trial) { tr.runPartitions(minority) }},
	{name: "network cut both ways", run: func(tr *trial) { tr.runPartitions(allIsolated, oneLinkCut) }},
	// Each of these cuts needs its own cluster, because a node that is cut off twice counts as unstable, and stays out for 30 s.
	{name: "one node without gossip", run: func(tr *trial) { tr.runPartitions(gossipCut) }},
	{name: "one node without messages", run: func(tr *trial) { tr.runPartitions(messagesCut) }},
	{name: "all nodes without messages", run: func(tr *trial) { tr.runPartitions(allMessagesCut) }},
}

// All nodes use the same ports, since each has its own address.
const (
	publicPort, adminPort   = "8080", "8081"
	gossipPort, messagePort = "7946", "7947"
	allPorts                = ""
)

// partition describes a network partition of three nodes.
type partition struct {
	what  string
	drops func(w *network) []drop
	// members is how many serving members each node must see during the partition. 0 means not checked.
	members [clusterNodes]int
	// available lists the nodes whose users must still be able to place. Other users may be refused, but never get a false answer.
	// nil means that exactly one node must take players, and that it may be any node.
	available []int
}

// Partitions that isolate a node isolate the third.
var (
	minority = partition{
		what:    "the third node is cut off from both others",
		drops:   func(w *network) []drop { return w.between(2, []int{0, 1}, allPorts) },
		members: [...]int{2, 2, 0}, available: []int{0, 1},
	}
	// The nodes lose each other at different moments. A node that briefly sees a larger side keeps answering 503.
	allIsolated = partition{
		what: "every node is cut off from every other",
		drops: func(w *network) []drop {
			return slices.Concat(w.between(2, []int{0, 1}, allPorts), w.between(0, []int{1}, allPorts))
		},
	}
	oneLinkCut = partition{
		what:      "the first two nodes are cut off from each other, the third reaches both",
		drops:     func(w *network) []drop { return w.between(0, []int{1}, allPorts) },
		available: []int{0, 1, 2},
	}
	gossipCut = partition{
		what:    "the third node's gossip is cut, messages pass",
		drops:   func(w *network) []drop { return w.between(2, []int{0, 1}, gossipPort) },
		members: [...]int{2, 2, 0}, available: []int{0, 1},
	}
	messagesCut = partition{
		what:    "the third node's messages are cut, gossip passes",
		drops:   func(w *network) []drop { return w.between(2, []int{0, 1}, messagePort) },
		members: [...]int{2, 2, 2}, available: []int{0, 1},
	}
	allMessagesCut = partition{
		what: "all messages are cut, gossip passes",
		drops: func(w *network) []drop {
			return slices.Concat(w.between(2, []int{0, 1}, messagePort), w.between(0, []int{1}, messagePort))
		},
		available: []int{0}, // the first of them serves alone
	}
)

// runPartitions runs a storm on three nodes in separate namespaces, and applies and heals each partition in turn.
func (tr *trial) runPartitions(partitions ...partition) {
	w := newNetwork(tr.t, clusterNodes)
	tr.begin(w.setup(tr.t), defaultLoad())
	tr.startResizing(time.Second)
	for _, p := range partitions {
		tr.cut(w, p)
	}
	tr.finish()
}

// cut partitions the network and checks that the expected users can place. Then it heals the network and checks all users.
func (tr *trial) cut(w *network, p partition) {
	tr.t.Helper()
	endFault := tr.fault("%s", p.what)
	w.cut(p.drops(w)...)
	begin := time.Now()
	if p.available == nil {
		p.available = []int{tr.awaitOnlyNodeInBalancer()}
	}
	tr.storm.awaitUsers(tr.usersOn(p.available))
	placedAgain := time.Since(begin)
	for i, n := range tr.cluster.nodes {
		if p.members[i] > 0 {
			tr.cluster.awaitMembers(n, p.members[i])
		}
	}
	seen := time.Since(begin)
	tr.storm.awaitUsers(tr.usersOn(p.available)) // again, now that membership has settled
	settled := time.Since(begin)
	w.cut()
	endFault()
	healed := time.Now()
	for _, n := range tr.cluster.nodes {
		tr.cluster.awaitMembers(n, clusterNodes)
	}
	tr.storm.awaitEveryone()
	round := func(d time.Duration) time.Duration { return d.Round(10 * time.Millisecond) }
	tr.note("%s: users of available nodes placed after %v; the views settled after %v; they placed again after %v; all users placed %v after healing",
		p.what, round(placedAgain), round(seen), round(settled), round(time.Since(healed)))
}

// awaitOnlyNodeInBalancer waits until a node serves alone, its users place, and no other node passes the balancer's
// check. It returns that node.
func (tr *trial) awaitOnlyNodeInBalancer() int {
	tr.t.Helper()
	var passing []int
	why := poll(waitTimeout, func() string {
		<-time.After(scrapePause)
		passing = nil
		for i, n := range tr.cluster.nodes {
			if n.fetch(http.MethodGet, "/readyz?for=balancer", "").status == http.StatusOK {
				passing = append(passing, i)
			}
		}
		if len(passing) != 1 {
			return fmt.Sprintf("the nodes %v pass the balancer's check, want one", passing)
		}
		if serving := tr.cluster.nodes[passing[0]].metrics()[`placed_cluster_members{state="serving"}`]; serving != 1 {
			return fmt.Sprintf("node %d sees %v serving members, want only itself", passing[0], serving)
		}
		const placeWithin = 5 * time.Second // otherwise ask again, because another node may have won meanwhile
		return stuckUser(tr.usersOn(passing), placeWithin)
	})
	if why != "" {
		tr.storm.violated("I9", "after %v, %s", waitTimeout, why)
		tr.t.FailNow()
	}
	return passing[0]
}

// usersOn returns the users who place through some of the nodes.
func (tr *trial) usersOn(nodes []int) []*painter {
	return slices.DeleteFunc(slices.Clone(tr.storm.users), func(u *painter) bool {
		return !slices.ContainsFunc(nodes, func(i int) bool { return tr.cluster.nodes[i].url == u.first.HTTP().URL })
	})
}

// between returns rules that drop a node's traffic with others, on one port or all. The receiver drops the packets,
// so the sender gets no error.
func (w *network) between(node int, others []int, port string) []drop {
	var drops []drop
	for _, other := range others {
		for _, match := range portMatches(port) {
			drops = append(drops, drop{node, true, w.address(other), match}, drop{other, true, w.address(node), match})
		}
	}
	return drops
}

// portMatches returns iptables matches for UDP and TCP traffic to and from a port.
func portMatches(port string) []string {
	if port == allPorts {
		return []string{""}
	}
	var matches []string
	for _, protocol := range []string{"udp", "tcp"} {
		for _, side := range []string{"sport", "dport"} {
			matches = append(matches, fmt.Sprintf("-p %s --%s %s", protocol, side, port))
		}
	}
	return matches
}

// setup runs each node in its namespace, with keys. It starts another Cassandra, because the shared one advertises a loopback address.
func (w *network) setup(t *testing.T) setup {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), cassandraTimeout)
	defer cancel()
	server, err := cassandratest.Start(ctx, cassandratest.Options{Dir: t.TempDir(), ListenAddress: w.testAddress(), Disposable: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Kill() })
	store := server.Addr()
	var join []string
	for i := range w.nodes {
		join = append(join, net.JoinHostPort(w.address(i), gossipPort))
	}
	gossip, _ := clusterKeys(t, "01")
	authority := testcert.NewAuthority(t, t.TempDir())
	return setup{hosts: []string{store}, flags: gossip, configure: func(i int, n *node) {
		cert, key := authority.Sign(fmt.Sprintf("node-%d", i), "placed")
		n.flags = append(n.flags, "--cluster-cert", cert, "--cluster-key", key, "--cluster-ca", authority.File)
		w.host(i, n)
		w.listen(i, n)
		n.setFlag("--join", strings.Join(join, ","))
	}}
}

// host makes n run in namespace i, and returns it.
func (w *network) host(i int, n *node) *node {
	n.execPrefix = w.execPrefix(i)
	n.url, n.adminURL = "http://"+net.JoinHostPort(w.address(i), publicPort), "http://"+net.JoinHostPort(w.address(i), adminPort)
	n.setFlag("--unlimited", w.testAddress()) // the storm signs in several times under each name
	return n
}

// listen gives n the usual cluster ports of namespace i, and returns its --remote-listen.
func (w *network) listen(i int, n *node) string {
	remote := net.JoinHostPort(w.address(i), messagePort)
	n.setFlag("--gossip-listen", net.JoinHostPort(w.address(i), gossipPort))
	n.setFlag("--remote-listen", remote)
	return remote
}
