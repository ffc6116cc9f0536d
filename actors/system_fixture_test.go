package actors

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testmetric"
	"github.com/placed-board/placed/test/kit/testwait"
	"github.com/placed-board/placed/wire"
)

// testNode is a System on a memory store, in a bubble of virtual time.
type testNode struct {
	*System
	*Sessions
	*Reader
	*Operator
	*Member
	t        *testing.T
	registry *prometheus.Registry
	stopOnce sync.Once
}

// withNode runs a test in virtual time, on a node that is ready.
func withNode(t *testing.T, st *mem.Store, change func(*Config), do func(n *testNode)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := start(t, st, change)
		do(n)
		n.verifyAndStop()
	})
}

// start starts a node without a cluster, and waits until it is ready.
func start(t *testing.T, st *mem.Store, change func(*Config)) *testNode {
	t.Helper()
	n := newNode(t, st, change)
	eventually(t, "ready", func() bool { return n.Readiness().Ready })
	return n
}

// newNode starts a System with a board of 300x300 tiles and a cooldown of a minute. change may be nil.
// The node stops when the test ends. Otherwise synctest would panic after a failed test, and end all other tests too.
func newNode(t *testing.T, st *mem.Store, change func(*Config)) *testNode {
	t.Helper()
	registry := prometheus.NewRegistry()
	c := DefaultConfig()
	c.Node = Node{ID: 1, Address: "alone", Incarnation: 7}
	c.Store, c.Metrics, c.Logger = st, registry, slog.New(slog.DiscardHandler)
	c.Board.Width, c.Board.Height, c.Board.CooldownMs = 300, 300, 60_000
	if change != nil {
		change(&c)
	}
	s, err := Start(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	n := &testNode{
		System: s, Sessions: s.Sessions, Reader: s.Reader, Operator: s.Operator, Member: s.Member,
		t: t, registry: registry,
	}
	t.Cleanup(func() {
		n.Stop(context.Background())
		<-time.After(10 * time.Second) // the node's timers must expire before the bubble ends
	})
	return n
}

// Stop stops the node, unless it has been stopped before.
func (n *testNode) Stop(ctx context.Context) { n.stopOnce.Do(func() { n.System.Stop(ctx) }) }

func noCooldown(c *Config) { c.Board.CooldownMs = 0 }

// verifyAndStop verifies the board, stops the node and lets protoactor's dead-letter throttle end before the bubble does.
func (n *testNode) verifyAndStop() {
	n.t.Helper()
	n.verify()
	n.Stop(context.Background())
	<-time.After(5 * time.Second)
}

var eventually = testwait.Within(time.Minute)

// counter returns the value of a counter. label is empty if it has none.
func (n *testNode) counter(name, label string) float64 {
	n.t.Helper()
	return testmetric.Value(n.t, n.registry, name, label)
}

func (n *testNode) verify() {
	n.t.Helper()
	eventually(n.t, "no pending placement", func() bool { return n.Unfinished() == 0 })
	<-time.After(300 * time.Millisecond) // the feed's next frame
	report, err := n.Verify(n.t.Context(), nil)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, v := range report.Violations {
		n.t.Errorf("%s: %s", v.Invariant, v.What)
	}
}

func (n *testNode) place(user string, turn, nonce uint64, x, y int) board.PlaceOutcome {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(n.t.Context(), time.Minute)
	defer cancel()
	return n.Place(ctx, board.PlaceRequest{User: board.UserID(user), Turn: turn, Nonce: nonce, At: board.Point{X: x, Y: y}, Colour: 5}, player.Sender{})
}

func (n *testNode) want(o board.PlaceOutcome, v board.Verdict, c board.Code) board.PlaceOutcome {
	n.t.Helper()
	if o.Verdict != v || o.Code != c {
		n.t.Fatalf("got %v %v (%+v), want %v %v", o.Verdict, o.Code, o, v, c)
	}
	return o
}

func (n *testNode) wantAccepted(o board.PlaceOutcome) board.PlaceOutcome {
	n.t.Helper()
	return n.want(o, board.VerdictAccepted, board.CodeOK)
}

// recordingConn records the messages to a session.
type recordingConn struct {
	mu       sync.Mutex // guards received
	received []wire.ServerMessage
}

func (c *recordingConn) Send(m wire.Prepared) wire.WriteStatus {
	if decoded, err := wire.DecodeServer(coretest.Payload(m)); err == nil {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.received = append(c.received, decoded)
	}
	return wire.WriteDone
}
func (c *recordingConn) Flush() wire.WriteStatus { return wire.WriteDone }
func (c *recordingConn) Close(int, string)       {}

// has reports whether a matching message has arrived.
func (c *recordingConn) has(match func(wire.ServerMessage) bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.ContainsFunc(c.received, match)
}

// brokenConn panics at the first message.
type brokenConn struct{}

func (brokenConn) Send(wire.Prepared) wire.WriteStatus { panic("broken connection") }
func (brokenConn) Flush() wire.WriteStatus             { return wire.WriteClosed }
func (brokenConn) Close(int, string)                   {}

// jumpingClock can be shifted against the monotonic clock.
type jumpingClock struct {
	node.SystemClock
	mu      sync.Mutex // guards shiftMs
	shiftMs int64
}

func (c *jumpingClock) Read() (int64, int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall, mono := c.SystemClock.Read()
	return wall + c.shiftMs, mono
}

func (c *jumpingClock) shift(ms int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.shiftMs += ms
}

// change stores a new version of the settings, as an operator does.
func (n *testNode) change(change func(*board.Settings)) {
	n.t.Helper()
	next := n.Settings().Settings
	change(&next)
	if _, err := n.ChangeSettings(n.t.Context(), next.Version, next, "test", ""); err != nil {
		n.t.Fatal(err)
	}
}
