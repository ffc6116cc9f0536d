//go:build integration && unix

package system

import (
	"bytes"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/kit/cassandratest"
)

// tableCooldown is the cooldown on the boards of the fault table.
const tableCooldown = 2 * time.Second

// site is a deployment as the manual describes it: three machines with placed, behind HAProxy.
// They are nodes on Cassandra, or a server with two edges. One machine of the site will have a fault.
type site struct {
	*trial
	machine  machine // the kind of the faulty machine
	network  *network
	ring     *tableRing // nil without three Cassandra nodes
	balancer *node      // has only a URL

	faultyAt  int    // the namespace of the faulty machine
	faulty    *node  // nil if that machine runs Cassandra
	clockFile string // shifts the clock of faulty
	witness   *node  // a healthy node, which the host and the operator use

	faultAt       time.Time   // a fault that needs preparations sets it again
	downUntil     time.Time   // a fault that stops all nodes sets it; no plan can run before
	alsoFaulty    string      // the host of a Cassandra node that fails together with the faulty node, or ""
	hasOtherBoard atomic.Bool // the faulty node serves another keyspace

	// What the operator must learn. A fault that is special changes these.
	isNamed func(board.ClusterReport) bool
	alert   string // "" for none
}

// startQuickSite starts a site on a single Cassandra node, or with edges.
func startQuickSite(tr *trial, m machine) *site {
	s := &site{trial: tr, machine: m, network: newNetwork(tr.t, spareMachine+1)}
	if m == edgeNode {
		s.start(nil)
		return s
	}
	host, w := tr.stores.singleNode(tr.t), s.network
	for i := range w.nodes {
		command(tr.t, "", "ip", "-n", w.namespace(i), "route", "add", withoutPort(host), "via", w.testAddress())
	}
	s.start([]string{host})
	return s
}

// startRingSite starts a site on three Cassandra nodes.
func startRingSite(tr *trial, m machine) *site {
	ring := tr.stores.healthyRing(tr.t)
	tr.t.Cleanup(func() { ring.spoiled = ring.spoiled || !tr.checked })
	s := &site{trial: tr, machine: m, network: ring.network, ring: ring}
	s.start(ring.Hosts())
	return s
}

func (s *site) start(cassandraHosts []string) {
	s.cluster = &testCluster{t: s.t, hosts: cassandraHosts, keyspace: cassandratest.NewKeyspace()}
	s.faultyAt = s.chooseFaulty()
	for i := range clusterNodes {
		n := s.newNode(i)
		s.cluster.nodes = append(s.cluster.nodes, n)
		if i != s.faultyAt {
			s.witness = n
			continue
		}
		s.faulty, s.clockFile = n, filepath.Join(s.t.TempDir(), "clock")
		writeFile(s.t, s.clockFile, "0s")
		n.env = append(n.env, "PLACED_CLOCK_FILE="+s.clockFile)
		mountSmallDisk(s.t, n.dir)
	}
	if s.machine != edgeNode {
		s.createKeyspace(s.cluster.keyspace)
	}
	for _, n := range s.cluster.nodes {
		n.launch()
	}
	for _, n := range s.cluster.nodes {
		n.awaitReady()
	}
	s.awaitHealthy()
	var servers []string
	for _, host := range s.network.addresses(0, spareMachine+1) {
		servers = append(servers, net.JoinHostPort(host, publicPort))
	}
	address, haproxy := startHAProxy(s.t, "", s.network.balancerAddress(), servers)
	s.balancer = &node{t: s.t, url: "http://" + address}
	// Until its first check, HAProxy also sends requests to the spare machine. That check then breaks them off.
	eventually(s.t, proxyTimeout, "HAProxy to miss the spare machine", func() bool {
		return haproxy.Stderr.Count("best_nodes/node4 is DOWN") > 0
	})
	eventually(s.t, proxyTimeout, "HAProxy to serve", s.balancer.isReady)
}

// createKeyspace waits for other cells, because Cassandra does not order concurrent changes of its schema.
func (s *site) createKeyspace(keyspace string) {
	s.stores.schemaMu.Lock()
	defer s.stores.schemaMu.Unlock()
	config := cassandra.DefaultConfig()
	config.Hosts, config.Keyspace = s.cluster.hosts, keyspace
	s.must(cassandra.CreateSchema(s.t.Context(), config))
}

// chooseFaulty returns the namespace of a machine of the wanted kind.
func (s *site) chooseFaulty() int {
	var members []cluster.Member
	for i := range clusterNodes {
		members = append(members, cluster.Member{Address: s.nodeAddress(i), State: cluster.Serving})
	}
	jobs := cluster.NewView(1, members).Owner(fmt.Sprint("shard/", board.OpsShard))
	jobsAt := slices.Index(s.network.addresses(0, clusterNodes), withoutPort(jobs))
	return map[machine]int{
		jobsNode: jobsAt, ordinaryNode: (jobsAt + 1) % clusterNodes, edgeNode: 2, cassandraNode: faultyCassandra,
	}[s.machine]
}

// newNode returns the node for a namespace. No --join lists the faulty machine, as if it had been added last.
func (s *site) newNode(i int) *node {
	w := s.network
	n := w.host(i, newNode(s.t, "--trusted-proxies", w.balancerAddress(), "--drain-notice", "2s"))
	n.setFlag("--unlimited", w.testAddress()+",127.0.0.1")
	w.listen(i, n)
	binary, err := faultyBinary()
	s.must(err)
	n.binary = binary
	n.env = []string{joinSecret(1), "PLACED_MUTANT=" + os.Getenv("PLACED_SYSTEM_MUTANT")}
	if s.machine == edgeNode && i > 0 {
		n.setFlag("--edge-of", s.nodeAddress(0))
		return n
	}
	n.flags = append(n.flags, "--width", "300", "--height", "250", "--cooldown", "0s", "--backup-to", "none")
	if s.machine == edgeNode {
		return n
	}
	var join []string
	for _, host := range s.withoutFaulty(w.addresses(0, clusterNodes)) {
		join = append(join, net.JoinHostPort(host, gossipPort))
	}
	n.flags = append(n.flags, "--store", "cassandra", "--cassandra-hosts", strings.Join(s.cluster.hosts, ","),
		"--cassandra-keyspace", s.cluster.keyspace, "--join", strings.Join(join, ","))
	return n
}

// joinSecret returns the environment variable with one of several secrets.
func joinSecret(which byte) string {
	return "PLACED_JOIN_SECRET=" + cluster.Secret(bytes.Repeat([]byte{which}, 32)).Text()
}

// awaitHealthy waits until every node sees three ready members and no fault, and wants players.
func (s *site) awaitHealthy() {
	s.t.Helper()
	isIdle := func(m board.NodeReport) bool { return !m.Ready || !m.Serving && !m.Edge }
	why := poll(recoveryTimeout, func() string {
		<-time.After(2 * scrapePause)
		for _, n := range s.cluster.nodes {
			r, err := n.admin().Cluster(s.t.Context())
			if err != nil || len(r.Members) != clusterNodes || slices.ContainsFunc(r.Members, isIdle) || len(r.Faults) > 0 {
				return fmt.Sprintf("%s reports %+v, %v", n.url, r, err)
			}
		}
		return ""
	})
	if why != "" {
		s.t.Fatalf("the site has no fault, but after %v %s", recoveryTimeout, why)
	}
}

// expectFault demands that the status names the faulty machine with one of these kinds, and that an alert follows.
func (s *site) expectFault(named ...board.FaultKind) {
	switch {
	case s.machine == cassandraNode:
		named = kinds{board.FaultCassandra}
	case s.machine == edgeNode && slices.Contains(named, board.FaultCut):
		named = kinds{board.FaultGone} // an edge that has lost its owner cannot tell anybody that it runs
	}
	s.alert = "PlacedMachineFaulty"
	s.isNamed = func(r board.ClusterReport) bool {
		return slices.ContainsFunc(r.Faults, func(f board.Fault) bool {
			return s.isFaulty(f.Machine) && slices.Contains(named, f.Kind)
		})
	}
}

func (s *site) nodeAddress(i int) string { return net.JoinHostPort(s.network.address(i), messagePort) }

func (s *site) isFaulty(address string) bool {
	return withoutPort(address) == s.network.address(s.faultyAt)
}

func (s *site) withoutFaulty(addresses []string) []string {
	return slices.DeleteFunc(addresses, s.isFaulty)
}

func withoutPort(address string) string {
	host, _, _ := strings.Cut(address, ":")
	return host
}

// peerAddresses returns the other machines that run the same program as the faulty one.
func (s *site) peerAddresses() []string {
	if s.machine == cassandraNode {
		return s.network.addresses(firstCassandra, faultyCassandra)
	}
	return s.withoutFaulty(s.network.addresses(0, clusterNodes))
}

// storeAddresses returns the other ends of the connections between placed and its store.
func (s *site) storeAddresses() (addresses []string) {
	if s.machine == cassandraNode {
		return s.network.addresses(0, clusterNodes)
	}
	if s.machine == edgeNode {
		return s.network.addresses(0, 1)
	}
	for _, host := range s.cluster.hosts {
		addresses = append(addresses, withoutPort(host))
	}
	return addresses
}

func (s *site) innerAddresses() []string { return append(s.peerAddresses(), s.storeAddresses()...) }

func (s *site) balancerAddresses() []string { return []string{s.network.balancerAddress()} }

func (s *site) allAddresses() []string { return append(s.innerAddresses(), s.balancerAddresses()...) }
