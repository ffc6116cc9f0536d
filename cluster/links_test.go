package cluster

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"
)

// mesh simulates the heartbeats between several nodes, with some links broken.
type mesh struct {
	now   time.Time
	view  *View
	nodes map[string]*links
	cut   map[string]bool // "ab": nothing from a arrives at b
}

func newMesh(addresses ...string) *mesh {
	m := &mesh{now: time.Unix(1000, 0), nodes: map[string]*links{}, cut: map[string]bool{}}
	var members []Member
	for _, a := range addresses {
		members = append(members, Member{Address: a, State: Serving})
	}
	m.view = NewView(1, members)
	for _, a := range addresses {
		m.nodes[a] = newLinks(a)
		m.nodes[a].setMembers(m.now, m.view)
	}
	return m
}

// advance advances time. The nodes exchange heartbeats and update their states.
func (m *mesh) advance(d time.Duration) {
	for end := m.now.Add(d); m.now.Before(end); m.now = m.now.Add(heartbeatEvery) {
		for from, l := range m.nodes {
			faults, err := decodeFaults(appendFaults(nil, l.faults(m.now)))
			if err != nil {
				panic(err)
			}
			for to, other := range m.nodes {
				if from != to && !m.cut[from+to] {
					other.heartbeatReceived(m.now, from, maps.Clone(faults))
				}
			}
		}
		next := NewView(m.view.Number+1, slices.Clone(m.view.Members))
		for i := range next.Members {
			if next.Members[i].State = Serving; m.nodes[next.Members[i].Address].isolated(m.now, m.view) {
				next.Members[i].State = Isolated
			}
		}
		m.view = next // by gossip, which is not cut
	}
}

func (m *mesh) disconnect(a, b string) { m.cut[a+b], m.cut[b+a] = true, true }

// TestLinks cuts links, and checks which nodes serve and how messages are routed.
func TestLinks(t *testing.T) {
	for _, c := range []struct {
		name    string
		cut     func(*mesh)
		serving string
		routes  map[string]string // "ab": the next hop from a to b
	}{
		{"all links up", func(*mesh) {}, "abc", map[string]string{"ab": "b", "ca": "a"}},
		{"one link down", func(m *mesh) { m.disconnect("a", "b") }, "abc", map[string]string{"ab": "c", "ba": "c", "ac": "c", "cb": "b"}},
		{"one link down, one way", func(m *mesh) { m.cut["ab"] = true }, "abc", map[string]string{"ab": "c", "ba": "c"}},
		{"one isolated", func(m *mesh) { m.disconnect("a", "b"); m.disconnect("a", "c") }, "bc", map[string]string{"ab": "", "ba": "", "bc": "c"}},
		{"one cannot receive", func(m *mesh) { m.cut["ba"], m.cut["ca"] = true, true }, "bc", map[string]string{"ab": "", "ba": ""}},
		{"one cannot send", func(m *mesh) { m.cut["ab"], m.cut["ac"] = true, true }, "bc", map[string]string{"ab": "", "ba": ""}},
		{"all isolated", func(m *mesh) { m.disconnect("a", "b"); m.disconnect("a", "c"); m.disconnect("b", "c") }, "a", map[string]string{"ab": "", "cb": ""}},
	} {
		t.Run(c.name, func(t *testing.T) {
			m := newMesh("a", "b", "c")
			m.advance(time.Second)
			c.cut(m)
			m.advance(linkTimeout - time.Second)
			if serving := m.serving(); serving != "abc" {
				t.Errorf("before the links time out: %s serve, want abc", serving)
			}
			m.advance(4 * time.Second)
			if serving := m.serving(); serving != c.serving {
				t.Errorf("%s serve, want %s", serving, c.serving)
			}
			for pair, via := range c.routes {
				if got := m.nodes[pair[:1]].route(m.now, pair[1:]); got != via {
					t.Errorf("%s sends to %s by %q, want %q", pair[:1], pair[1:], got, via)
				}
			}
			clear(m.cut)
			m.advance(2 * time.Second)
			if serving := m.serving(); serving != "abc" {
				t.Errorf("after the links recover: %s serve, want abc", serving)
			}
		})
	}
}

func (m *mesh) serving() string {
	var serving strings.Builder
	for i := range m.view.Members {
		if m.view.Members[i].State == Serving {
			serving.WriteString(m.view.Members[i].Address)
		}
	}
	return serving.String()
}

// TestTwoNodesPartitioned: if two nodes cannot reach each other, the one with the first address keeps serving.
func TestTwoNodesPartitioned(t *testing.T) {
	m := newMesh("a", "b")
	m.disconnect("a", "b")
	m.advance(linkTimeout + 2*time.Second)
	if serving := m.serving(); serving != "a" {
		t.Errorf("%q serve, want a", serving)
	}
}

// TestPacketsAreRelayed has a node pass a packet on, and drop one for a node outside the cluster.
func TestPacketsAreRelayed(t *testing.T) {
	a := startNode(t)
	b := startNode(t, a.GossipAddress())
	c := startNode(t, a.GossipAddress())
	awaitView(t, a, b, c)
	inner := packet{kind: packetRelayed, board: "board-1", protocol: 1, from: a.Address(), fromIncarnation: a.config.Incarnation, toIncarnation: b.config.Incarnation}
	outer := packet{kind: packetToRelay, board: "board-1", protocol: 1, from: a.Address(), fromIncarnation: a.config.Incarnation, toIncarnation: c.config.Incarnation}
	send := func(to string) {
		sendRaw(t, c.Address(), append(appendBytes(outer.appendHeader(nil), to), appendBytes(inner.appendHeader(nil), "relayed")...))
	}
	send(b.Address())
	eventually(t, "the packet to arrive", func() bool { return b.hasReceived(a.Address() + " relayed") })
	send(startNode(t).Address()) // not a member
	eventually(t, "the packet to be dropped", func() bool { return c.metric(t, "placed_cluster_dropped_total", dropUnreachable) == 1 })
	if n := c.metric(t, "placed_cluster_passed_on_total", ""); n != 1 {
		t.Errorf("got %v relayed packets, want 1", n)
	}
}

func TestDecodeFaults(t *testing.T) {
	for _, b := range [][]byte{{0, 1, 'a'}, {3, 1, 'a'}, {1}, {1, 2, 'a'}} {
		if faults, err := decodeFaults(b); err == nil {
			t.Errorf("decodeFaults(%v) = %v, want an error", b, faults)
		}
	}
}
