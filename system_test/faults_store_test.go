//go:build unix

package system_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/testproxy"
	"github.com/placed-board/placed/store/cassandra/cassandratest"
)

// storeScenarios inject faults into Cassandra and the connections to it.
var storeScenarios = []scenario{
	{name: "slow and silent store", short: true, run: slowAndSilentStore},
	{name: "cassandra node killed", run: cassandraNodeKilled},
	{name: "cassandra node paused", run: cassandraNodePaused},
	{name: "two cassandra nodes down", run: twoCassandraNodesDown},
	{name: "cassandra restarted", run: cassandraRestarted},
	{name: "cassandra stutters", run: cassandraStutters},
}

// Timeouts and limits. They allow for a busy machine.
const (
	ringWithin          = 6 * time.Minute        // for three Cassandra nodes to be up
	storeSlowBy         = 150 * time.Millisecond // each way
	storeTimeout        = time.Second            // --cassandra-timeout behind proxies
	storeReportedWithin = 20 * time.Second       // until a node says that its store is down
	idleUserTimeout     = 10 * time.Second       // for an answer, while the store is down
	stutterFor          = 1500 * time.Millisecond
	stutterTimes        = 6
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
	host := sharedHost(t)
	var proxies storeProxies
	for i := range proxies {
		proxies[i] = testproxy.New(t, host)
	}
	return setup{
		flags:   []string{"--cassandra-timeout", storeTimeout.String()},
		arrange: func(i int, n *node) { n.setFlag("--cassandra-hosts", proxies[i].Addr()) },
	}, proxies
}

// slowAndSilentStore delays traffic to the store, drops replies to successful commits, and delivers commits after their timeout. Then it
// breaks connections, and finally cuts all nodes off from the store.
func slowAndSilentStore(f *trial) {
	o, proxies := proxiedSetup(f.t)
	f.begin(o, usual())
	f.resizing(time.Second)
	first, second := f.c.list[0], f.c.list[1]

	over := f.fault("traffic to and from the store is delayed by %v", storeSlowBy)
	proxies.delay(storeSlowBy)
	f.s.awaitEveryone()
	proxies.delay(0)
	over()

	for _, fault := range []struct {
		what  string
		node  *node
		proxy *testproxy.Proxy
		way   testproxy.Direction
	}{
		{"answers of the store to a node are held back: commits time out although applied", second, proxies[1], testproxy.ToClient},
		{"a node's requests to the store are held back: commits time out and are applied late", first, proxies[0], testproxy.ToServer},
	} {
		unknown := unknownCommits(fault.node)
		over := f.fault("%s", fault.what)
		fault.proxy.Hold(fault.way)
		eventually(f.t, moreWithin, "commits of unknown outcome", func() bool { return unknownCommits(fault.node) > unknown })
		f.awaitStoreDown(fault.node)
		fault.proxy.Release(fault.way)
		over()
		f.s.awaitEveryone()
	}

	over = f.fault("all connections to the store break, twice")
	for range 2 {
		proxies.each((*testproxy.Proxy).Cut)
		f.s.awaitAccepted(20)
	}
	over()
	f.s.awaitEveryone()

	idleUsers := f.idleUsers()
	over = f.fault("no node reaches the store")
	proxies.each(func(p *testproxy.Proxy) { p.Hold(testproxy.ToServer) })
	for _, n := range f.c.list {
		f.awaitStoreDown(n)
	}
	f.checkStoreRefusals(idleUsers)
	proxies.each(func(p *testproxy.Proxy) { p.Release(testproxy.ToServer) })
	over()
	f.s.awaitEveryone()
	f.resent()
	f.finish()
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

// resent checks that commits were sent again, and puts the number into the report.
func (f *trial) resent() {
	f.t.Helper()
	count := 0.0
	for _, n := range f.c.list {
		for name, v := range n.metrics() {
			if strings.HasPrefix(name, "placed_store_commits_resent_total{") {
				count += v
			}
		}
	}
	f.note("%v commits of unknown outcome were sent again", count)
	if count == 0 {
		f.t.Error("no commit was retried, so the faults had no effect")
	}
}

// awaitStoreDown waits until a node's readyz reports the store as unavailable.
func (f *trial) awaitStoreDown(n *node) {
	f.t.Helper()
	why := awaitThat(storeReportedWithin, func() string {
		reasons := n.readyReasons()
		for _, reason := range reasons {
			if strings.HasPrefix(reason, "store: ") {
				return ""
			}
		}
		return fmt.Sprintf("readyz of %s says %q", n.url, reasons)
	})
	if why != "" {
		f.s.violated("I8", "the store has been down for %v, but %s", storeReportedWithin, why)
	}
}

// idleUsers connects one user to each node. They are ready to place, but send nothing.
func (f *trial) idleUsers() []*painter {
	f.t.Helper()
	var users []*painter
	for i := range f.c.list {
		u := &painter{name: board.UserID(fmt.Sprintf("idle user %d", i)), random: rand.New(rand.NewPCG(seed, uint64(i)))}
		u.first = f.s.dialUser(u, client.Options{})
		ctx, cancel := context.WithTimeout(f.t.Context(), moreWithin)
		err := u.first.WaitReady(ctx)
		cancel()
		f.must(err)
		users = append(users, u)
	}
	return users
}

// checkStoreRefusals has each user send one placement while the store is down, and checks that it is refused for that reason.
func (f *trial) checkStoreRefusals(users []*painter) {
	f.t.Helper()
	sent, begin := map[*painter]attempt{}, time.Now()
	for _, u := range users {
		turn, _ := u.first.Turn()
		sent[u] = attempt{u.name, u.random.Uint64()}
		at := f.s.point(u)
		f.s.ledger.sent(u.name, turn, sent[u].nonce, at, 1)
		f.must(u.first.PlaceAs(turn, sent[u].nonce, at, 1))
	}
	heard := map[string]int{}
	_ = awaitThat(idleUserTimeout, func() string {
		clear(heard)
		for _, key := range sent {
			heard[outcome(f.s.ledger.placement(key))]++
		}
		if n := heard[board.VerdictUnknown.String()]; n > 0 {
			return fmt.Sprintf("%d wait", n)
		}
		return ""
	})
	f.note("Idle users placed once while the store was down. Their answers after %v: %v", time.Since(begin).Round(time.Millisecond), heard)
	if heard[board.CodeStore.String()] != len(users) {
		f.s.violated("I8", "the store was down, but %d idle users got the answers %v", len(users), heard)
	}
}

// sharedRing starts the three Cassandra nodes of the scenarios that need them, once. Each scenario leaves all three up.
var sharedRing = sync.OnceValues(func() (*cassandratest.Ring, error) {
	ctx, cancel := context.WithTimeout(context.Background(), ringWithin)
	defer cancel()
	ring, err := cassandratest.StartRing(ctx, cassandratest.Options{Dir: filepath.Join(binaries, "ring")})
	theRing = ring
	return ring, err
})

// theRing is what sharedRing has started; it ends with the tests.
var theRing *cassandratest.Ring

// onRing begins a trial on three Cassandra nodes, each with a copy of everything.
func (f *trial) onRing() *cassandratest.Ring {
	f.t.Helper()
	ring, err := sharedRing()
	if err == nil {
		err = restartRing(f.t, ring) // another scenario may have failed half way
	}
	if err != nil {
		f.t.Fatal(err)
	}
	f.begin(setup{hosts: ring.Hosts(), flags: []string{"--cassandra-replication", strconv.Itoa(cassandratest.RingNodes)}}, ringLoad())
	f.resizing(time.Second)
	return ring
}

// ringLoad is light enough for three Cassandra nodes on one small machine.
func ringLoad() workload {
	l := usual()
	l.users, l.mirrors, l.patience = 12, 3, ringWithin
	return l
}

func restartRing(t *testing.T, ring *cassandratest.Ring) error {
	ctx, cancel := context.WithTimeout(t.Context(), ringWithin)
	defer cancel()
	for _, n := range ring.Nodes {
		_ = n.Resume() // one that is down does not need it
	}
	return ring.Restart(ctx)
}

func (f *trial) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// withoutStoreRefusals checks that do causes no store refusals. It ignores "busy", which duplicate turns get anyway.
func (f *trial) withoutStoreRefusals(do func()) {
	f.t.Helper()
	noticed := []string{board.CodeStore.String(), board.CodeLoading.String()}
	before := map[string]int{}
	for _, answer := range noticed {
		before[answer] = f.s.ledger.answered(answer)
	}
	do()
	for _, answer := range noticed {
		if n := f.s.ledger.answered(answer) - before[answer]; n > 0 {
			f.t.Errorf("%d placements were answered %q although two of three replicas were up", n, answer)
			for _, node := range f.c.list {
				f.t.Logf("node %d says:\n%s", f.number(node), strings.Join(node.logLines("store health changed", "the store failed"), ""))
			}
		}
	}
}

// logLines returns the lines of a node's log that contain any of the texts.
func (n *node) logLines(texts ...string) []string {
	return slices.DeleteFunc(slices.Collect(strings.Lines(n.stderr.String())), func(line string) bool {
		return !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(line, text) })
	})
}

// cassandraNodeKilled kills one Cassandra node after the other: placements go on with two of three replicas.
func cassandraNodeKilled(f *trial) {
	ring := f.onRing()
	for i, n := range ring.Nodes {
		f.withoutStoreRefusals(func() {
			over := f.fault("kill -9 of Cassandra node %d of 3", i+1)
			f.must(n.Kill())
			f.s.awaitEveryone()
			f.must(ring.Await(f.t.Context(), cassandratest.RingNodes-1))
			f.s.awaitEveryone()
			f.must(ring.Restart(f.t.Context()))
			over()
		})
		f.s.awaitEveryone()
	}
	f.finish()
}

// cassandraNodePaused suspends each Cassandra node in turn. Its connections stay open but get no replies.
func cassandraNodePaused(f *trial) {
	ring := f.onRing()
	for i, n := range ring.Nodes {
		over := f.fault("SIGSTOP of Cassandra node %d of 3", i+1)
		f.must(n.Pause())
		for range 3 {
			f.s.awaitEveryone()
		}
		f.must(n.Resume())
		over()
		f.must(ring.Await(f.t.Context(), cassandratest.RingNodes))
		f.s.awaitEveryone()
	}
	f.resent()
	f.finish()
}

// twoCassandraNodesDown leaves one replica of three. Nodes must report that, refuse placements without recording them, and recover when
// a replica returns.
func twoCassandraNodesDown(f *trial) {
	ring := f.onRing()
	idleUsers := f.idleUsers()
	over := f.fault("kill -9 of two Cassandra nodes of 3")
	f.must(ring.Nodes[1].Kill())
	f.must(ring.Nodes[2].Kill())
	for _, n := range f.c.list {
		f.awaitStoreDown(n)
	}
	f.checkStoreRefusals(idleUsers)
	accepted := f.s.ledger.acceptances()
	for _, n := range f.c.list {
		if _, err := n.api().Board(f.t.Context()); err != nil {
			f.t.Errorf("the board is no longer shown: %v", err)
		}
	}
	f.note("%d placements were accepted with one of three replicas", f.s.ledger.acceptances()-accepted)
	f.must(ring.Nodes[1].Restart(f.t.Context()))
	f.must(ring.Await(f.t.Context(), cassandratest.RingNodes-1))
	f.s.awaitEveryone()
	f.must(ring.Restart(f.t.Context()))
	over()
	f.finish()
}

// cassandraRestarted kills all three nodes at once and brings them back.
func cassandraRestarted(f *trial) {
	ring := f.onRing()
	over := f.fault("kill -9 of all Cassandra nodes")
	f.must(ring.Kill())
	for _, n := range f.c.list {
		f.awaitStoreDown(n)
	}
	f.must(ring.Restart(f.t.Context()))
	over()
	f.s.awaitEveryone()
	f.resent()
	f.finish()
}

// cassandraStutters briefly pauses each Cassandra node in turn, like a long garbage collection.
func cassandraStutters(f *trial) {
	ring := f.onRing()
	over := f.fault("each Cassandra node is paused for %v in turn, %d times", stutterFor, stutterTimes)
	for i := range stutterTimes * cassandratest.RingNodes {
		n := ring.Nodes[i%cassandratest.RingNodes]
		f.must(n.Pause())
		load.Sleep(f.t.Context(), stutterFor)
		f.must(n.Resume())
	}
	over()
	f.s.awaitEveryone()
	f.finish()
}
