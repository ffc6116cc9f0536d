package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestNodesFindEachOther lets three nodes join, agree on owners, talk, drain, leave and die.
func TestNodesFindEachOther(t *testing.T) {
	a := startNode(t)
	b := startNode(t, a.GossipAddress())
	c := startNode(t, b.GossipAddress())
	awaitView(t, a, b, c)
	exchange(t, a, b, c)
	for i := range 200 {
		key := fmt.Sprint(i)
		if o := a.View().Owner(key); o != b.View().Owner(key) || o != c.View().Owner(key) || o == "" {
			t.Fatalf("%s: owners differ in equal views", key)
		}
	}

	b.SetState(context.Background(), Draining)
	eventually(t, "the draining node to own no keys", func() bool {
		for i := range 200 {
			if o := a.View().Owner(fmt.Sprint(i)); o == b.Address() {
				return false
			}
		}
		return a.View().Member(b.Address()) != nil
	})
	b.Leave()
	awaitView(t, a, c)
	if a.Send(b.Address(), []byte("x")) || a.metric(t, "placed_cluster_dropped_total", dropUnknown) != 1 {
		t.Error("a message for a node that has left was not dropped and counted")
	}

	c.close() // without announcing it
	awaitView(t, a)
}

// TestRejoinAfterFullStop starts nodes before those that they should join, and restarts one at its old address.
func TestRejoinAfterFullStop(t *testing.T) {
	gossip, remote := testport.Cluster.Free(t), testport.Cluster.Free(t)
	second := startNode(t, gossip)
	if n := len(second.View().Members); n != 1 {
		t.Fatalf("got %d members, want 1", n)
	}
	restarted := startWith(t, func(c *Config) { c.GossipListen, c.RemoteListen = gossip, remote })
	awaitView(t, restarted, second)
	exchange(t, restarted, second)

	// A killed process restarts before anybody has noticed. The others see its new incarnation.
	incarnation := second.View().Member(remote).Incarnation
	restarted.close()
	third := startWith(t, func(c *Config) {
		c.GossipListen, c.RemoteListen, c.Join = gossip, remote, []string{second.GossipAddress()}
	})
	eventually(t, "the new incarnation to appear", func() bool {
		m := second.View().Member(remote)
		return m != nil && m.Incarnation != incarnation
	})
	awaitView(t, third, second)
	exchange(t, third, second)
}

// TestDeadMembersAreRetried: nodes retry a dead member for a day. They do not report one that has left on purpose, even if Config.Join names it.
func TestDeadMembersAreRetried(t *testing.T) {
	gossip := testport.Cluster.Free(t)
	a := startNode(t, gossip)
	b := startNode(t, a.GossipAddress())
	leaving := startWith(t, func(c *Config) { c.GossipListen, c.Join = gossip, []string{a.GossipAddress()} })
	dying := startNode(t, a.GossipAddress())
	awaitView(t, a, b, leaving, dying)
	leaving.SetState(t.Context(), Draining)
	for _, n := range []*testNode{a, b} {
		eventually(t, "the drain to be announced", func() bool {
			m := n.View().Member(leaving.Address())
			return m != nil && m.State == Draining
		})
	}
	leaving.Leave()
	awaitView(t, a, b, dying)
	eventually(t, "gossip to report the leave", func() bool { return a.recordOf(gossip).left && b.recordOf(gossip).left })
	for what, n := range map[string]*testNode{"listed in Config.Join": a, "not listed": b} {
		if err := n.joinMissing(t.Context()); err != nil {
			t.Errorf("%s: the member that left is reported as unreachable: %v", what, err)
		}
		if missed := n.addressesToRetry(time.Now()); slices.Contains(missed, gossip) {
			t.Errorf("%s: the member that left is still retried", what)
		}
	}
	restarted := startWith(t, func(c *Config) { c.GossipListen = gossip }) // it joins nobody, but the node that remembers its address finds it
	awaitView(t, a, b, dying, restarted)

	address := dying.GossipAddress()
	dying.close()
	awaitView(t, a, b, restarted)
	eventually(t, "gossip to notice the death", func() bool { return !b.recordOf(address).removedAt.IsZero() })
	if err := b.joinMissing(t.Context()); err == nil {
		t.Error("the dead member is not reported as unreachable")
	}
	// rejoinLoop sets the same gauge, and may still be finishing an attempt from before the death.
	eventually(t, "one unreachable address", func() bool { return b.metric(t, "placed_cluster_unreachable", "") == 1 })
	if !slices.Contains(b.addressesToRetry(time.Now().Add(retryDeadFor-time.Minute)), address) {
		t.Error("the dead member is forgotten before retryDeadFor")
	}
	if slices.Contains(b.addressesToRetry(time.Now().Add(retryDeadFor+time.Minute)), address) || b.recordOf(address) != (addressRecord{}) {
		t.Error("the dead member is still retried after retryDeadFor")
	}
}

func (n *testNode) recordOf(address string) addressRecord {
	n.Cluster.mu.Lock()
	defer n.Cluster.mu.Unlock()
	return n.knownAddresses[address]
}

// TestAddressesAreBounded: a node remembers only the newest knownAddressesMax addresses.
func TestAddressesAreBounded(t *testing.T) {
	a := startNode(t)
	a.Cluster.mu.Lock()
	defer a.Cluster.mu.Unlock()
	now := time.Now()
	for i := range 3 * knownAddressesMax {
		address := fmt.Sprint("node", i)
		a.rememberAddress(address)
		if _, known := a.knownAddresses[address]; !known || len(a.knownAddresses) > knownAddressesMax {
			t.Fatalf("address %d: known %t, %d in all", i, known, len(a.knownAddresses))
		}
		a.knownAddresses[address] = addressRecord{removedAt: now.Add(time.Duration(i)), left: i%2 == 0}
	}
}

// TestJoinByName joins by a host name, with the default resolver.
func TestJoinByName(t *testing.T) {
	a := startNode(t)
	port := a.GossipAddress()[strings.LastIndex(a.GossipAddress(), ":"):]
	b := startNode(t, "localhost"+port)
	awaitView(t, a, b)
}

// fakeResolver is a Resolver of one name, whose addresses change.
type fakeResolver struct {
	mu        sync.Mutex // guards addresses
	addresses []string
}

func (n *fakeResolver) LookupHost(_ context.Context, host string) ([]string, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if net.ParseIP(host) != nil {
		return []string{host}, nil
	}
	if host != "placed.internal" || len(n.addresses) == 0 {
		return nil, fmt.Errorf("no such host %s", host)
	}
	return n.addresses, nil
}

// TestJoinByNameWithSeveralAddresses joins by a DNS name that has no addresses at first. Later it has several: that of
// the first node, between two dead ones. Only 127.0.0.1 has a listener, because macOS has no other loopback address.
func TestJoinByNameWithSeveralAddresses(t *testing.T) {
	resolver := &fakeResolver{}
	first := testport.Cluster.Free(t)
	_, port, _ := net.SplitHostPort(first)
	var nodes []*testNode
	for _, gossip := range []string{first, "127.0.0.1:0", "127.0.0.1:0"} {
		nodes = append(nodes, startWith(t, func(c *Config) {
			c.GossipListen, c.Join, c.Resolver = gossip, []string{"placed.internal:" + port}, resolver
		}))
	}
	if n := len(nodes[2].View().Members); n != 1 {
		t.Fatalf("got %d members while the name has no addresses, want 1", n)
	}
	resolver.mu.Lock()
	resolver.addresses = []string{"127.0.0.11", "127.0.0.1", "127.0.0.12"}
	resolver.mu.Unlock()
	awaitView(t, nodes...)
	exchange(t, nodes...)

	dead := []string{"127.0.0.11:" + port, "127.0.0.12:" + port}
	for i, n := range nodes {
		if missing, errs := n.missingAddresses(t.Context()); !slices.Equal(missing, dead) || errs != nil {
			t.Errorf("node %d goes on trying %v (errors: %v), want %v", i, missing, errs, dead)
		}
	}
}

// TestOtherBoardsAreRefused lets a node try to join the nodes of another board, and of another protocol.
func TestOtherBoardsAreRefused(t *testing.T) {
	a := startNode(t)
	for want, change := range map[string]func(*Config){
		"it serves another board: board-1, this node serves board-2":              func(c *Config) { c.Board = "board-2" },
		"it speaks another version of the protocol between nodes: 1, this node 2": func(c *Config) { c.Protocol = 2 },
	} {
		var err error
		eventually(t, "an answer to the join", func() bool {
			n := startWith(t, func(c *Config) {
				c.Join, c.RejoinEvery = []string{a.GossipAddress()}, time.Hour
				change(c)
			})
			err = n.Join(a.GossipAddress())
			return n.LockedOut() && isIncompatible(err) // a join may time out instead
		})
		want = "cluster: join " + a.GossipAddress() + ": " + want
		if err == nil || err.Error() != want {
			t.Errorf("error %v, want %q", err, want)
		}
	}
	eventually(t, "the refusal to be listed", func() bool {
		refused := a.Refused()
		return len(refused) == 1 && refused[0].Host == "127.0.0.1" && refused[0].Nodes == 1 && isIncompatible(refused[0].Err)
	})
	if len(a.View().Members) != 1 {
		t.Error("a node of another board became a member")
	}
}

// TestForeignPacketsAreDropped sends packets that a stale or foreign process would.
func TestForeignPacketsAreDropped(t *testing.T) {
	a := startNode(t)
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	for reason, change := range map[string]func(*packet){
		dropBoard:       func(p *packet) { p.board = "board-2" },
		dropProtocol:    func(p *packet) { p.protocol = 9 },
		dropIncarnation: func(p *packet) { p.toIncarnation++ },
	} {
		head := packet{board: "board-1", protocol: 1, from: b.Address(), fromIncarnation: b.config.Incarnation, toIncarnation: a.config.Incarnation}
		change(&head)
		sendRaw(t, a.Address(), appendBytes(head.appendHeader(nil), "x"))
		eventually(t, reason, func() bool { return a.metric(t, "placed_cluster_dropped_total", reason) == 1 })
	}
	sendRaw(t, a.Address(), []byte("nonsense"))
	eventually(t, "malformed", func() bool { return a.metric(t, "placed_cluster_dropped_total", dropMalformed) == 1 })
	exchange(t, a, b)
	if a.hasReceived(b.Address() + " x") {
		t.Error("a packet of another board or run was delivered")
	}
}

// TestSendQueueIsBounded fills the send queue for one node.
func TestSendQueueIsBounded(t *testing.T) {
	change := func(c *Config) { c.BatchFrom, c.PacketEvery, c.PeerBytesMax = 0, time.Hour, 1<<16 }
	a := startWith(t, change)
	b := startWith(t, func(c *Config) {
		change(c)
		c.Join = []string{a.GossipAddress()}
	})
	awaitView(t, a, b)
	sent := 0
	for a.Send(b.Address(), make([]byte, 1000)) {
		sent++
	}
	if sent < 60 || sent > 65 {
		t.Errorf("%d messages of 1000 bytes fit into 65536", sent)
	}
	if a.metric(t, "placed_cluster_dropped_total", dropFull) != 1 {
		t.Error("the message that did not fit was not counted")
	}
}

// TestMessagesAreBatched checks that a stream of messages is batched into few packets.
func TestMessagesAreBatched(t *testing.T) {
	a := startWith(t, func(c *Config) { c.BatchFrom, c.PacketEvery = 0, 20*time.Millisecond })
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	exchange(t, a, b)
	before, begin := a.metric(t, "placed_cluster_sent_packets_total", ""), time.Now()
	const messages = 150
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for i := range messages {
		<-tick.C
		a.Send(b.Address(), fmt.Appendf(nil, "message %d", i))
	}
	eventually(t, "the last message", func() bool { return b.hasReceived(fmt.Sprintf("%s message %d", a.Address(), messages-1)) })
	packets := a.metric(t, "placed_cluster_sent_packets_total", "") - before
	elapsed := time.Since(begin)
	heartbeats := elapsed/heartbeatEvery + 1 // they count as packets too
	if limit := float64(elapsed/a.config.PacketEvery + 1 + heartbeats); packets > limit {
		t.Errorf("%d messages left in %v packets, want %v at most", messages, packets, limit)
	}
	for i := range messages {
		if !b.hasReceived(fmt.Sprintf("%s message %d", a.Address(), i)) {
			t.Errorf("message %d is lost", i)
		}
	}
}

func TestConfigIsChecked(t *testing.T) {
	key := make([]byte, 32)
	for want, change := range map[string]func(*Config){
		"not on the loopback interface":       func(c *Config) { c.RemoteListen = "192.0.2.1:7947" },
		"listener \"0.0.0.0:7946\" is not on": func(c *Config) { c.GossipListen, c.Advertise = "0.0.0.0:7946", "192.0.2.1"; c.Keys = [][]byte{key} },
		"set the host":                        func(c *Config) { c.GossipListen, c.Insecure = ":7946", true },
		"a gossip key of 5 bytes":             func(c *Config) { c.Keys = [][]byte{[]byte("short")} },
		"join \"nowhere\"":                    func(c *Config) { c.Join = []string{"nowhere"} },
		"port \"x\"":                          func(c *Config) { c.RemoteListen = "127.0.0.1:x" },
		"the board's name":                    func(c *Config) { c.Board = "" },
		"protocol and incarnation":            func(c *Config) { c.Protocol = 0 },
		"suspicion multiplier":                func(c *Config) { c.SuspicionMult = 0 },
		"probe interval":                      func(c *Config) { c.ProbeTimeout = time.Second },
	} {
		config := testConfig()
		config.Incarnation = 1
		change(&config)
		if err := config.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v, want %q", err, want)
		}
	}
	if _, err := tryStart(t, func(c *Config) { c.SuspicionMult = 0 }); err == nil {
		t.Error("Start accepted an invalid Config")
	}
}

// TestAddressesInUse: the error names the listener that cannot be opened.
func TestAddressesInUse(t *testing.T) {
	a := startNode(t)
	if _, err := tryStart(t, func(c *Config) { c.RemoteListen = a.Address() }); err == nil || !strings.Contains(err.Error(), "listen for messages on "+a.Address()) {
		t.Errorf("got %v, want an error that names the listener", err)
	}
	if _, err := tryStart(t, func(c *Config) { c.GossipListen = a.GossipAddress() }); err == nil || !strings.Contains(err.Error(), "listen for gossip on "+a.GossipAddress()) {
		t.Errorf("got %v, want an error that names the listener", err)
	}
}

// TestPickedPortIsTaken: a node picks another port if some socket takes the first one before the node listens.
func TestPickedPortIsTaken(t *testing.T) {
	a, pick := startNode(t), freePort
	t.Cleanup(func() { freePort = pick })
	freePort = func(string) (int, error) {
		freePort = pick
		return int(netip.MustParseAddrPort(a.Address()).Port()), nil
	}
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	exchange(t, a, b)
}

// TestNobodyToJoin: a node that reaches nobody logs it, serves alone, and joins the others when they start.
func TestNobodyToJoin(t *testing.T) {
	gossip := testport.Cluster.Free(t)
	log := &testlog.Buffer{}
	a := startWith(t, func(c *Config) {
		logTo(log)(c)
		c.Join, c.Resolver = []string{gossip, "nowhere.invalid:7946"}, &fakeResolver{}
	})
	eventually(t, "two unreachable addresses", func() bool { return a.metric(t, "placed_cluster_unreachable", "") == 2 })
	if a.View().Owner("key") != a.Address() {
		t.Error("a node alone does not serve")
	}
	for _, what := range []string{"join " + gossip, "join nowhere.invalid:7946"} {
		if log.Count(what) == 0 {
			t.Errorf("the log does not name %q", what)
		}
	}
	if n := log.Count("some nodes to join did not answer"); n != 1 {
		t.Errorf("the warning was logged %d times, want 1", n)
	}
	b := startWith(t, func(c *Config) { c.GossipListen = gossip })
	awaitView(t, a, b)
	eventually(t, "one unreachable address", func() bool { return a.metric(t, "placed_cluster_unreachable", "") == 1 })
}

// A node that started beside an older one would migrate the board, and so stop that node.
func TestOlderReleasesAreRefused(t *testing.T) {
	ofFormat := func(format, formatMin int, join ...string) func(*Config) {
		return func(c *Config) {
			c.Version, c.Format, c.FormatMin, c.Join = "v"+strconv.Itoa(format), format, formatMin, join
		}
	}
	old := startWith(t, ofFormat(4, 0))
	var err error
	eventually(t, "an answer to the join", func() bool { // a join may time out instead
		_, err = tryStart(t, ofFormat(6, 5, old.GossipAddress()))
		return err != nil
	})
	if !errors.Is(err, ErrOlderRelease) || !strings.Contains(err.Error(), old.GossipAddress()) || !strings.Contains(err.Error(), "(v4)") {
		t.Errorf("got %v, want a refusal that names the older node and its version", err)
	}

	previous := startWith(t, ofFormat(5, 0))
	current := startWith(t, ofFormat(6, 5, previous.GossipAddress()))
	awaitView(t, previous, current)
	if got := current.View().Member(previous.Address()).Format; got != 5 || len(current.Refused()) > 0 {
		t.Errorf("the previous release has the format %d, and the refusals are %v", got, current.Refused())
	}
}
