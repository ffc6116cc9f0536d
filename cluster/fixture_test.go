package cluster

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/test/kit/testcert"
	"github.com/placed-board/placed/test/kit/testlog"
	"github.com/placed-board/placed/test/kit/testmetric"
	"github.com/placed-board/placed/test/kit/testwait"
)

// testNode is a node of a test with what it has received.
type testNode struct {
	*Cluster
	registry *prometheus.Registry

	mu       sync.Mutex // guards received
	received []string   // "from payload"
}

func testConfig() Config {
	c := DefaultConfig()
	c.GossipListen, c.RemoteListen, c.Board, c.Protocol = "127.0.0.1:0", "127.0.0.1:0", "board-1", 1
	c.Logger = slog.New(slog.DiscardHandler)
	c.RejoinEvery = 100 * time.Millisecond
	return c
}

// tryStart starts a node with testConfig, modified by change.
func tryStart(t testing.TB, change func(*Config)) (*testNode, error) {
	t.Helper()
	n := &testNode{registry: prometheus.NewRegistry()}
	c := testConfig()
	c.Incarnation, c.Metrics = uint64(time.Now().UnixNano()), n.registry
	c.Receive = func(from string, payload []byte) {
		n.mu.Lock()
		defer n.mu.Unlock()
		n.received = append(n.received, from+" "+string(payload))
	}
	change(&c)
	var err error
	n.Cluster, err = Start(context.Background(), c)
	if err == nil {
		t.Cleanup(func() {
			if n.ctx.Err() == nil {
				n.close()
			}
		})
	}
	return n, err
}

// startNode starts a node that serves and joins the gossip addresses.
func startNode(t testing.TB, join ...string) *testNode {
	t.Helper()
	return startWith(t, func(c *Config) { c.Join = join })
}

func startWith(t testing.TB, change func(*Config)) *testNode {
	t.Helper()
	n, err := tryStart(t, change)
	if err != nil {
		t.Fatal(err)
	}
	n.SetState(context.Background(), Serving)
	return n
}

func (n *testNode) hasReceived(message string) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Contains(n.received, message)
}

// metric returns the value of a counter or gauge. label is empty if it has none.
func (n *testNode) metric(t testing.TB, name, label string) float64 {
	t.Helper()
	return testmetric.Value(t, n.registry, name, label)
}

var eventually = testwait.Within(30 * time.Second)

// awaitView waits until every node's view has exactly these nodes, all serving.
func awaitView(t testing.TB, nodes ...*testNode) {
	t.Helper()
	eventually(t, "all views to agree", func() bool {
		for _, n := range nodes {
			n.viewMu.Lock() // updateView publishes a view before it updates the routes and send queues
			v := n.View()
			n.viewMu.Unlock()
			if len(v.Members) != len(nodes) {
				return false
			}
			for _, other := range nodes {
				if m := v.Member(other.Address()); m == nil || m.State != Serving {
					return false
				}
			}
		}
		return true
	})
}

// exchange waits until each node has received a message from every other one.
func exchange(t testing.TB, nodes ...*testNode) {
	t.Helper()
	for _, from := range nodes {
		for _, to := range nodes {
			if from == to {
				continue
			}
			eventually(t, "a message", func() bool {
				from.Send(to.Address(), []byte("hello"))
				return to.hasReceived(from.Address() + " hello")
			})
		}
	}
}

// authority signs certificates.
type authority struct{ *testcert.Authority }

func newAuthority(t testing.TB) *authority {
	t.Helper()
	return &authority{testcert.NewAuthority(t, t.TempDir())}
}

// load signs a certificate for a DNS name and loads it as a node would.
func (a *authority) load(name string) (*TLS, error) {
	cert, key := a.Sign(name, name)
	return loadTLS(cert, key, a.File, "placed")
}

func loadTLS(certFile, keyFile, caFile, name string) (*TLS, error) {
	certificates, err := LoadCertificates(certFile, keyFile, caFile, name, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return certificates.TLS(), nil
}

// attach makes a node log into l.
// logTo is an option that sends the log of a node to log.
func logTo(log *testlog.Buffer) func(*Config) {
	return func(c *Config) { c.Logger = log.Logger() }
}
