//go:build integration && unix

package system

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/cassandra"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testport"
)

// Timeouts and limits. They allow for a busy machine.
const (
	cassandraTimeout = 3 * time.Minute
	takeOverTimeout  = 30 * time.Second      // for taking over a dead node's partitions; on a quiet machine about 2 s
	scrapePause      = 50 * time.Millisecond // between two polls of /metrics, which are expensive
	clusterNodes     = 3
)

// clusterKills is how often a node of a cluster is killed; PLACED_SYSTEM_KILLS sets it.
var clusterKills = func() int {
	if n, err := strconv.Atoi(os.Getenv("PLACED_SYSTEM_KILLS")); err == nil {
		return max(n, 1)
	}
	return 1
}()

// testCluster is the set of nodes that serve one board. Without hosts, the first has the embedded store and the others are its edges.
type testCluster struct {
	t        *testing.T
	hosts    []string // of Cassandra
	keyspace string
	setup    setup
	gossip   []string // addresses of all nodes, including stopped ones
	nodes    []*node

	user, password string // if Cassandra asks for them
}

// setup configures a testCluster. Its zero value is usable.
type setup struct {
	nodes     int                    // 0: clusterNodes
	flags     []string               // for each node, in addition to the cluster flags
	env       []string               // of each node
	binary    func() (string, error) // nil: the normal build
	hosts     []string               // of Cassandra; nil: the shared one
	configure func(i int, n *node)   // changes a node before its first start
}

// startCluster starts a cluster's nodes one at a time. The first creates the board.
func startCluster(t *testing.T, o setup) *testCluster {
	t.Helper()
	if len(o.hosts) == 0 {
		o.hosts = []string{cassandratest.SharedAddr(t)}
	}
	if mutant, ok := os.LookupEnv("PLACED_SYSTEM_MUTANT"); ok && o.binary == nil {
		o.binary, o.env = faultyBinary, append(slices.Clone(o.env), "PLACED_MUTANT="+mutant)
	}
	c := &testCluster{t: t, hosts: o.hosts, keyspace: cassandratest.NewKeyspace(), setup: o}
	nodes := cmp.Or(o.nodes, clusterNodes)
	for range nodes {
		c.gossip = append(c.gossip, testport.System.Free(t))
	}
	for _, gossip := range slices.Clone(c.gossip) {
		c.startNode(gossip, c.gossip)
	}
	for _, n := range c.nodes {
		c.awaitMembers(n, nodes)
	}
	return c
}

// join starts one more node and returns it when it serves.
func (c *testCluster) join() *node {
	c.t.Helper()
	gossip := testport.System.Free(c.t)
	c.gossip = append(c.gossip, gossip)
	return c.startNode(gossip, c.gossip)
}

// startNonMember starts one more node on the same keyspace. It knows no other node, and no other node knows it.
func (c *testCluster) startNonMember() *node {
	c.t.Helper()
	gossip := testport.System.Free(c.t)
	n := c.addNode(gossip, []string{gossip})
	n.launch()
	eventually(c.t, readyTimeout, "the node to serve", func() bool { // /readyz passes on only one of two lone nodes
		_, err := n.api().Board(c.t.Context())
		return err == nil
	})
	return n
}

func (c *testCluster) startNode(gossip string, join []string) *node {
	c.t.Helper()
	n := c.addNode(gossip, join)
	n.start()
	return n
}

// addNode adds a node that is not running yet.
func (c *testCluster) addNode(gossip string, join []string) *node {
	c.t.Helper()
	n := newNode(c.t, append([]string{
		"--store", "cassandra", "--cassandra-hosts", strings.Join(c.hosts, ","), "--cassandra-keyspace", c.keyspace, "--create-schema",
		"--gossip-listen", gossip, "--remote-listen", testport.System.Free(c.t), "--join", strings.Join(join, ","),
	}, c.setup.flags...)...)
	n.env = append([]string{"PLACED_SESSION_KEY=" + strings.Repeat("ab", 32)}, c.setup.env...)
	if c.setup.binary != nil {
		binary, err := c.setup.binary()
		if err != nil {
			c.t.Fatal(err)
		}
		n.binary = binary
	}
	if c.setup.configure != nil {
		c.setup.configure(len(c.nodes), n)
	}
	c.nodes = append(c.nodes, n)
	return n
}

// running returns the nodes whose process runs.
func (c *testCluster) running() []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return !n.running() })
}

// awaitMembers waits until a node counts that many serving members.
func (c *testCluster) awaitMembers(n *node, members int) {
	c.t.Helper()
	eventually(c.t, takeOverTimeout, fmt.Sprintf("%d members", members), func() bool {
		if n.metrics()[`placed_cluster_members{state="serving"}`] == float64(members) {
			return true
		}
		load.Sleep(c.t.Context(), scrapePause)
		return false
	})
}

func (c *testCluster) journals() *journals {
	c.t.Helper()
	if c.hosts == nil {
		return readJournals(c.t, c.nodes[0].dir)
	}
	config := cassandra.DefaultConfig()
	config.Hosts, config.Keyspace, config.Log = c.hosts, c.keyspace, slog.New(slog.DiscardHandler)
	config.Username, config.Password = c.user, c.password
	st, err := cassandra.Open(c.t.Context(), config)
	if err != nil {
		c.t.Fatal(err)
	}
	defer func() {
		if err := st.Close(); err != nil {
			c.t.Error(err)
		}
	}()
	return journalsOf(c.t, st)
}

// TestClusterInAStorm splits, merges, moves and resizes regions, and kills, pauses and drains nodes, while users place
// through three nodes. Every user must be able to continue each time (I1 to I6, I9).
func TestClusterInAStorm(t *testing.T) {
	t.Parallel()
	c := startCluster(t, setup{flags: defaultFlags})
	first, second, third := c.nodes[0], c.nodes[1], c.nodes[2]
	s := startStormOn(t, c.nodes, workload{users: 24, mirrors: 6, area: board.Rect{Width: 300, Height: 250}, colours: 16, attack: 0.1})
	s.awaitEveryone()

	listener, operator := listen2017(t, first), newSteering(c, s)
	others := []*listener2017{listen2017(t, second), listen2017(t, third)} // the faults below disconnect these
	began := time.Now()
	operator.changeAtRandom(20)
	operator.moveHotSpotTo(third)
	operator.awaitMovedRegions(third)
	s.checkHeard(began, append(others, listener)...)
	s.checkStayedConnected()

	var outages []time.Duration
	for range clusterKills {
		begin := time.Now()
		third.kill()
		s.awaitUsersNotOn(third)
		outages = append(outages, time.Since(begin).Round(time.Millisecond))
		c.awaitMembers(first, 2)
		operator.awaitMovedRegions(third)
		third.start()
		c.awaitMembers(first, 3)
		operator.awaitMovedRegions(third)
		s.awaitEveryone()
	}
	slices.Sort(outages)
	t.Logf("killed: everybody on the other nodes had placed again after %v, median %v", outages, outages[len(outages)/2])

	second.signal(syscall.SIGSTOP)
	c.awaitMembers(first, 2)
	s.awaitUsersNotOn(second)
	second.signal(syscall.SIGCONT)
	c.awaitMembers(second, 3)
	s.awaitEveryone()
	eventually(t, waitTimeout, "the node to notice that it was paused", func() bool { return second.metrics()["placed_cluster_pauses_total"] > 0 })

	var version uint64
	for _, size := range []string{"200", "100"} {
		version = second.set("--region-size", size).Version
		s.awaitAccepted(50)
	}

	for _, n := range c.nodes {
		eventually(t, waitTimeout, "every node to get the region size", func() bool { return n.status().SettingsVersion == version })
	}
	c.checkReports()
	began = time.Now()
	third.ctl(nil, "cluster", "drain")
	if code := third.awaitExit(stopTimeout); code != 0 {
		t.Errorf("a drained node ended with code %d", code)
	}
	if n := s.recorder.answerCount("draining"); n > 0 {
		t.Errorf("%d placements were refused as draining, although other nodes were serving", n)
	}
	s.awaitUsersNotOn(third)
	third.start()
	c.awaitMembers(first, 3)
	s.awaitEveryone()
	s.checkHeard(began, listener)
	s.finishOn(c)
}

// TestNamesInACluster is checkNamesAcross for three nodes on Cassandra.
func TestNamesInACluster(t *testing.T) {
	t.Parallel()
	checkNamesAcross(t, startCluster(t, setup{flags: defaultFlags}).nodes, board.Point{})
}

// checkReports checks that every node reports the same members and regions.
func (c *testCluster) checkReports() {
	c.t.Helper()
	for _, n := range c.nodes {
		eventually(c.t, waitTimeout, "every member to report its status", func() bool {
			var report board.ClusterReport
			n.ctl(&report, "cluster", "status")
			shards, healthy := 0, 0
			for _, m := range report.Members {
				shards += m.Shards
				if m.Heard && m.Serving && m.Ready && m.Sessions > 0 {
					healthy++
				}
			}
			return healthy == clusterNodes && shards == board.Shards
		})
		var regions []board.RegionReport
		n.ctl(&regions, "region", "list")
		owners, rate := map[string]bool{}, 0.0
		for _, r := range regions {
			owners[r.Owner] = true
			rate += r.PerSecond
		}
		if len(regions) != 9 || owners[""] || rate == 0 {
			c.t.Errorf("got regions %+v, want 9 with owners and traffic", regions)
		}
	}
	if _, stderr, code := c.nodes[0].tryCtl("region", "list"); code != 0 {
		c.t.Errorf("region list: %s", stderr)
	}
}

// TestInvalidClusterFlags checks that a node with the embedded store refuses to join a cluster.
func TestInvalidClusterFlags(t *testing.T) {
	t.Parallel()
	for want, flags := range map[string][]string{
		"cannot join others":           {"--gossip-listen", "127.0.0.1:0", "--join", "127.0.0.1:7946"},
		"through --store cassandra":    {"--join", "127.0.0.1:7946"},
		"--join needs --gossip-listen": {"--store", "cassandra", "--join", "127.0.0.1:7946"},
		"must be given together":       {"--store", "cassandra", "--gossip-listen", "127.0.0.1:0", "--cluster-cert", "x"},
	} {
		n := newNode(t, flags...)
		n.launch()
		if code := n.awaitExit(readyTimeout); code != 2 || !n.logged(want) || !oneLine(n.log()) {
			t.Errorf("%v: got exit code %d and %q, want 2 and one line with %q", flags, code, n.log(), want)
		}
	}
}
