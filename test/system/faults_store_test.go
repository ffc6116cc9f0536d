//go:build integration && unix

package system

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testproxy"
)

// storeScenarios inject faults into Cassandra and the connections to it.
var storeScenarios = []scenario{
	{name: "slow and silent store", short: true, run: slowAndSilentStore},
	{name: "cassandra node killed", run: cassandraNodeKilled},
	{name: "two cassandra nodes down", run: twoCassandraNodesDown},
	{name: "cassandra restarted", run: cassandraRestarted},
	{name: "cassandra stutters", run: cassandraStutters},
}

// Timeouts and limits. They allow for a busy machine.
const (
	ringTimeout          = 6 * time.Minute        // for three Cassandra nodes to be up
	storeSlowBy          = 150 * time.Millisecond // each way
	storeTimeout         = time.Second            // --cassandra-timeout behind proxies
	storeReportedTimeout = 20 * time.Second       // until a node says that its store is down
	idleUserTimeout      = 10 * time.Second       // for an answer, while the store is down
	stutterFor           = 1500 * time.Millisecond
	stutterTimes         = 6
)

// storeProxies holds the proxy between each node and Cassandra.
type storeProxies [clusterNodes]*testproxy.Proxy

func (ps storeProxies) each(do func(*testproxy.Proxy)) {
	for _, p := range ps {
		do(p)
	}
}

// delay delays all traffic by d in each direction.
func (ps storeProxies) delay(d time.Duration) {
	for _, p := range ps {
		p.Delay(testproxy.ToServer, d)
		p.Delay(testproxy.ToClient, d)
	}
}

// proxiedSetup is a board whose nodes each reach the shared Cassandra through a proxy of their own.
func proxiedSetup(t *testing.T) (setup, storeProxies) {
	t.Helper()
	host := cassandratest.SharedAddr(t)
	var proxies storeProxies
	for i := range proxies {
		proxies[i] = testproxy.New(t, host)
	}
	return setup{
		flags:     []string{"--cassandra-timeout", storeTimeout.String()},
		configure: func(i int, n *node) { n.setFlag("--cassandra-hosts", proxies[i].Addr()) },
	}, proxies
}

// slowAndSilentStore delays traffic to the store, drops replies to successful commits, and delivers commits after their timeout. Then it
// breaks connections, and finally cuts all nodes off from the store.
func slowAndSilentStore(tr *trial) {
	o, proxies := proxiedSetup(tr.t)
	tr.begin(o, defaultLoad())
	tr.startResizing(time.Second)
	first, second := tr.cluster.nodes[0], tr.cluster.nodes[1]

	endFault := tr.fault("traffic to and from the store is delayed by %v", storeSlowBy)
	proxies.delay(storeSlowBy)
	tr.storm.awaitEveryone()
	proxies.delay(0)
	endFault()

	for _, fault := range []struct {
		what      string
		node      *node
		proxy     *testproxy.Proxy
		direction testproxy.Direction
	}{
		{"answers of the store to a node are held back: commits time out although applied", second, proxies[1], testproxy.ToClient},
		{"a node's requests to the store are held back: commits time out and are applied late", first, proxies[0], testproxy.ToServer},
	} {
		unknown := unknownCommits(fault.node)
		endFault := tr.fault("%s", fault.what)
		fault.proxy.Hold(fault.direction)
		eventually(tr.t, waitTimeout, "commits of unknown outcome", func() bool { return unknownCommits(fault.node) > unknown })
		tr.awaitStoreDown(fault.node)
		fault.proxy.Release(fault.direction)
		endFault()
		tr.storm.awaitEveryone()
	}

	endFault = tr.fault("all connections to the store break, twice")
	for range 2 {
		proxies.each((*testproxy.Proxy).Cut)
		tr.storm.awaitAccepted(20)
	}
	endFault()
	tr.storm.awaitEveryone()

	idleUsers := tr.idleUsers()
	endFault = tr.fault("no node reaches the store")
	proxies.each(func(p *testproxy.Proxy) { p.Hold(testproxy.ToServer) })
	for _, n := range tr.cluster.nodes {
		tr.awaitStoreDown(n)
	}
	tr.checkStoreRefusals(idleUsers)
	proxies.each(func(p *testproxy.Proxy) { p.Release(testproxy.ToServer) })
	endFault()
	tr.storm.awaitEveryone()
	tr.checkCommitsResent()
	tr.finish()
}

// A store that answers too late must delay a node's start, and not end it.
func TestStartWaitsForABusyCassandra(t *testing.T) {
	t.Parallel()
	keyspace := []string{"--store", "cassandra", "--cassandra-keyspace", cassandratest.NewKeyspace()}
	host := cassandratest.SharedAddr(t)
	startNode(t, append(keyspace, "--cassandra-hosts", host, "--create-schema")...).stop()

	const promptAnswers = 60 // enough to connect, but not to start
	var answers atomic.Int64
	proxy := startCQLProxy(t, "127.0.0.1", host, func() time.Duration {
		if answers.Add(1) <= promptAnswers {
			return 0
		}
		return time.Minute
	})
	proxy.delaying.Store(true)
	n := newNode(t, append(keyspace, "--cassandra-hosts", proxy.address, "--cassandra-timeout", "2s")...)
	n.launch()
	n.awaitLog("Cassandra is busy")
	proxy.delaying.Store(false)
	n.awaitReady()
}

// unknownCommits is how many commits of a node ended without a known outcome.
func unknownCommits(n *node) (count float64) {
	for name, v := range n.metrics() {
		if strings.HasPrefix(name, "placed_store_commits_total{") && strings.Contains(name, `outcome="unknown"`) {
			count += v
		}
	}
	return count
}

// checkCommitsResent checks that commits were sent again, and puts the number into the report.
func (tr *trial) checkCommitsResent() {
	tr.t.Helper()
	count := 0.0
	for _, n := range tr.cluster.nodes {
		for name, v := range n.metrics() {
			if strings.HasPrefix(name, "placed_store_commits_resent_total{") {
				count += v
			}
		}
	}
	tr.note("%v commits of unknown outcome were sent again", count)
	if count == 0 {
		tr.t.Error("no commit was retried, so the faults had no effect")
	}
}

// awaitStoreDown waits until a node's readyz reports the store as unavailable.
func (tr *trial) awaitStoreDown(n *node) {
	tr.t.Helper()
	why := poll(storeReportedTimeout, func() string {
		reasons := n.readyReasons()
		for _, reason := range reasons {
			if strings.HasPrefix(reason, "store: ") {
				return ""
			}
		}
		return fmt.Sprintf("readyz of %s says %q", n.url, reasons)
	})
	if why != "" {
		tr.storm.violated("I8", "the store has been down for %v, but %s", storeReportedTimeout, why)
	}
}

// idleUsers connects one user to each node. They are ready to place, but send nothing.
func (tr *trial) idleUsers() []*painter {
	tr.t.Helper()
	for _, n := range tr.cluster.nodes {
		n.awaitReady() // a node that has lost the store passes placements on sooner than it signs people in
	}
	var users []*painter
	for i := range tr.cluster.nodes {
		u := &painter{name: board.UserID(fmt.Sprintf("idle user %d", i)), random: rand.New(rand.NewPCG(seed, uint64(i)))}
		u.first = tr.storm.dialUser(u, client.Options{})
		ctx, cancel := context.WithTimeout(tr.t.Context(), waitTimeout)
		err := u.first.WaitReady(ctx)
		cancel()
		tr.must(err)
		users = append(users, u)
	}
	return users
}

// checkStoreRefusals has each user send a placement while the store is down, and checks that it is refused for that reason. Nodes notice the outage
// at different times, so shards may be moving. A user who therefore gets "busy" tries again.
func (tr *trial) checkStoreRefusals(users []*painter) {
	tr.t.Helper()
	sent, begin := map[*painter]attempt{}, time.Now()
	place := func(u *painter) {
		turn, _ := u.first.Turn()
		sent[u] = attempt{u.name, u.random.Uint64()}
		at := tr.storm.randomTile(u)
		tr.storm.recorder.recordSent(u.name, turn, sent[u].nonce, at, 1)
		tr.must(u.first.PlaceAs(turn, sent[u].nonce, at, 1))
	}
	for _, u := range users {
		place(u)
	}
	outcomes := map[string]int{}
	_ = poll(idleUserTimeout, func() string {
		clear(outcomes)
		for _, u := range users {
			got := outcome(tr.storm.recorder.placement(sent[u]))
			if outcomes[got]++; got == board.CodeBusy.String() {
				place(u)
			}
		}
		if n := outcomes[board.VerdictUnknown.String()] + outcomes[board.CodeBusy.String()]; n > 0 {
			return fmt.Sprintf("%d wait", n)
		}
		return ""
	})
	tr.note("Idle users placed while the store was down. Their answers after %v: %v", time.Since(begin).Round(time.Millisecond), outcomes)
	if outcomes[board.CodeStore.String()] != len(users) {
		tr.storm.violated("I8", "the store was down, but %d idle users got the answers %v", len(users), outcomes)
	}
}

// sharedRing starts the three Cassandra nodes of the scenarios that need them, once. Each scenario leaves all three up.
var sharedRing = sync.OnceValues(func() (*cassandratest.Ring, error) {
	ctx, cancel := context.WithTimeout(context.Background(), ringTimeout)
	defer cancel()
	ring, err := cassandratest.StartRing(ctx, cassandratest.Options{Dir: filepath.Join(binaries, "ring")})
	startedRing = ring
	return ring, err
})

// startedRing is what sharedRing has started; it ends with the tests.
var startedRing *cassandratest.Ring

// beginOnRing begins a trial on three Cassandra nodes, each with a copy of everything.
func (tr *trial) beginOnRing() *cassandratest.Ring {
	tr.t.Helper()
	ring, err := sharedRing()
	if err == nil {
		err = restartRing(tr.t, ring) // another scenario may have failed half way
	}
	if err != nil {
		tr.t.Fatal(err)
	}
	tr.begin(setup{hosts: ring.Hosts(), flags: []string{"--cassandra-replication", strconv.Itoa(cassandratest.RingNodes)}}, ringLoad())
	tr.startResizing(time.Second)
	return ring
}

// ringLoad is light enough for three Cassandra nodes on one small machine.
func ringLoad() workload {
	l := defaultLoad()
	l.users, l.mirrors, l.answerTimeout = 12, 3, ringTimeout
	return l
}

func restartRing(t *testing.T, ring *cassandratest.Ring) error {
	ctx, cancel := context.WithTimeout(t.Context(), ringTimeout)
	defer cancel()
	for _, n := range ring.Nodes {
		_ = n.Resume() // one that is down does not need it
	}
	return ring.Restart(ctx)
}

// withoutStoreRefusals checks that do causes no store refusals. It ignores "busy", which duplicate turns get anyway.
func (tr *trial) withoutStoreRefusals(do func()) {
	tr.t.Helper()
	refusals := []string{board.CodeStore.String(), board.CodeLoading.String()}
	before := map[string]int{}
	for _, answer := range refusals {
		before[answer] = tr.storm.recorder.answerCount(answer)
	}
	do()
	for _, answer := range refusals {
		if n := tr.storm.recorder.answerCount(answer) - before[answer]; n > 0 {
			tr.t.Errorf("%d placements were answered %q although two of three replicas were up", n, answer)
			for _, node := range tr.cluster.nodes {
				tr.t.Logf("node %d says:\n%s", tr.number(node), strings.Join(node.logLines("store health changed", "the store failed"), ""))
			}
		}
	}
}

// cassandraNodeKilled kills one Cassandra node after the other: placements go on with two of three replicas.
func cassandraNodeKilled(tr *trial) {
	ring := tr.beginOnRing()
	for i, n := range ring.Nodes {
		tr.withoutStoreRefusals(func() {
			endFault := tr.fault("kill -9 of Cassandra node %d of 3", i+1)
			tr.must(n.Kill())
			tr.storm.awaitEveryone()
			tr.must(ring.Await(tr.t.Context(), cassandratest.RingNodes-1))
			tr.storm.awaitEveryone()
			tr.must(ring.Restart(tr.t.Context()))
			endFault()
		})
		tr.storm.awaitEveryone()
	}
	tr.finish()
}

// twoCassandraNodesDown leaves one replica of three. Nodes must report that, refuse placements without recording them, and recover when
// a replica returns.
func twoCassandraNodesDown(tr *trial) {
	ring := tr.beginOnRing()
	idleUsers := tr.idleUsers()
	endFault := tr.fault("kill -9 of two Cassandra nodes of 3")
	tr.must(ring.Nodes[1].Kill())
	tr.must(ring.Nodes[2].Kill())
	for _, n := range tr.cluster.nodes {
		tr.awaitStoreDown(n)
	}
	tr.checkStoreRefusals(idleUsers)
	accepted := tr.storm.recorder.acceptances()
	for _, n := range tr.cluster.nodes {
		if _, err := n.api().Board(tr.t.Context()); err != nil {
			tr.t.Errorf("the board is no longer shown: %v", err)
		}
	}
	tr.note("%d placements were accepted with one of three replicas", tr.storm.recorder.acceptances()-accepted)
	tr.must(ring.Nodes[1].Restart(tr.t.Context()))
	tr.must(ring.Await(tr.t.Context(), cassandratest.RingNodes-1))
	tr.storm.awaitEveryone()
	tr.must(ring.Restart(tr.t.Context()))
	endFault()
	tr.finish()
}

// cassandraRestarted kills all three nodes at once and brings them back.
func cassandraRestarted(tr *trial) {
	ring := tr.beginOnRing()
	endFault := tr.fault("kill -9 of all Cassandra nodes")
	tr.must(ring.Kill())
	for _, n := range tr.cluster.nodes {
		tr.awaitStoreDown(n)
	}
	tr.must(ring.Restart(tr.t.Context()))
	endFault()
	tr.storm.awaitEveryone()
	tr.checkCommitsResent()
	tr.finish()
}

// cassandraStutters briefly pauses each Cassandra node in turn, like a long garbage collection.
func cassandraStutters(tr *trial) {
	ring := tr.beginOnRing()
	endFault := tr.fault("each Cassandra node is paused for %v in turn, %d times", stutterFor, stutterTimes)
	for i := range stutterTimes * cassandratest.RingNodes {
		n := ring.Nodes[i%cassandratest.RingNodes]
		tr.must(n.Pause())
		load.Sleep(tr.t.Context(), stutterFor)
		tr.must(n.Resume())
	}
	endFault()
	tr.storm.awaitEveryone()
	tr.finish()
}
