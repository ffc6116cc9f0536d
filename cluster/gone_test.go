package cluster

import (
	"net"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/remote"

	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testport"
)

// TestGoneProcess: a member whose process has died leaves the view long before gossip could notice.
func TestGoneProcess(t *testing.T) {
	slow := func(join ...string) *testNode {
		return startWith(t, func(c *Config) {
			c.GossipListen, c.RemoteListen = testport.Cluster.Free(t), testport.Cluster.Free(t)
			c.Join, c.ProbeInterval, c.ProbeTimeout = join, time.Hour, time.Hour
		})
	}
	a := slow()
	b, c := slow(a.GossipAddress()), slow(a.GossipAddress())
	awaitView(t, a, b, c)
	exchange(t, a, b, c)
	gossip, address := c.GossipAddress(), c.Address()
	c.close()
	awaitView(t, a, b)
	for _, n := range []*testNode{a, b} {
		eventually(t, "the gone member to be counted", func() bool { return n.metric(t, "placed_cluster_gone_total", "") > 0 })
		if gone := n.metric(t, "placed_cluster_gone_total", ""); gone != 1 {
			t.Errorf("got %v gone members, want 1", gone)
		}
	}
	restarted := startWith(t, func(c *Config) {
		c.GossipListen, c.RemoteListen, c.Join = gossip, address, []string{a.GossipAddress()}
	})
	awaitView(t, a, b, restarted)
	exchange(t, a, b, restarted)
}

// TestListenerComesBack: a member that still gossips leaves the view while it refuses connections, and returns afterwards.
func TestListenerComesBack(t *testing.T) {
	a := startNode(t)
	b := startWith(t, func(c *Config) { c.RemoteListen, c.Join = testport.Cluster.Free(t), []string{a.GossipAddress()} })
	awaitView(t, a, b)
	exchange(t, a, b)
	b.remote.Shutdown(false)
	eventually(t, "the refusals to be noticed", func() bool { return a.View().Member(b.Address()) == nil })
	l, err := net.Listen("tcp", b.Address())
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	eventually(t, "the listener to be noticed", func() bool { return a.View().Member(b.Address()) != nil })
}

// TestSuspicionsAreCounted checks that we still recognise memberlist's log lines about suspicions.
func TestSuspicionsAreCounted(t *testing.T) {
	a := startNode(t)
	b := startNode(t, a.GossipAddress())
	awaitView(t, a, b)
	if n := a.metric(t, "placed_cluster_suspicions_total", "dead"); n != 0 {
		t.Errorf("got %v healthy members declared dead, want 0", n)
	}
	if err := b.list.Shutdown(); err != nil { // stops gossiping, but still accepts connections
		t.Fatal(err)
	}
	awaitView(t, a)
	for _, step := range []string{"suspected", "dead"} {
		if n := a.metric(t, "placed_cluster_suspicions_total", step); n < 1 {
			t.Errorf("step %s was counted %v times, want at least 1", step, n)
		}
	}
}

// TestLocalCloseIsNoFailure: if a connection that this node has closed were reported as lost, its replacement would be closed too. A
// busy node would then reconnect in a loop and lose messages.
func TestLocalCloseIsNoFailure(t *testing.T) {
	log := &testlog.Buffer{}
	a := startWith(t, logTo(log))
	b := startNode(t, a.GossipAddress())
	for _, message := range []string{"1", "2", "3", "4", "5"} {
		a.system.EventStream.Publish(&remote.EndpointTerminatedEvent{Address: b.Address()})
		eventually(t, "a message on a new connection", func() bool {
			a.Send(b.Address(), []byte(message))
			return b.hasReceived(a.Address() + " " + message)
		})
	}
	if n := log.Count("client connection is closing"); n > 0 {
		t.Errorf("%d closed connections were reported as lost", n)
	}
}
