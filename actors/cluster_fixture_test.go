package actors

import (
	"context"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store/mem"
)

// testNet is a network of Systems in virtual time. It loses and delays messages, and cuts nodes off.
type testNet struct {
	store *mem.Data // shared by all nodes

	mu      sync.Mutex // guards the fields below
	members []*member
	loss    float64
	random  *rand.Rand

	unreachable bool // every Send fails
	losesAll    any  // no message of this value's type arrives
}

// member is the Network of one node.
type member struct {
	net         *testNet
	node        *testNode
	address     string
	incarnation uint64
	version     string
	serving     bool
	joined      bool // it has said whether it serves
	served      bool // it has served at some time
	dead        bool // the others consider it dead
	cut         bool // nothing reaches it, nothing leaves it
}

func newTestNet() *testNet {
	return &testNet{store: mem.NewData(), random: rand.New(rand.NewPCG(1, 2))}
}

// start adds a node that serves.
func (n *testNet) start(t *testing.T, address string, change func(*Config)) *member {
	t.Helper()
	m := &member{net: n, address: address, incarnation: rand.Uint64()}
	n.locked(func() { n.members = append(n.members, m) })
	started := newNode(t, mem.NewShared(n.store), func(c *Config) {
		h := fnv.New64()
		_, _ = h.Write([]byte(address))
		c.Node = Node{ID: h.Sum64(), Address: address, Incarnation: m.incarnation, Shared: true}
		c.Network = m
		if change != nil {
			change(c)
		}
	})
	n.locked(func() { m.node = started })
	n.announceView()
	started.Join()
	eventually(t, "the node to join", func() (joined bool) {
		n.locked(func() { joined = m.joined })
		return joined
	})
	eventually(t, "ready", func() bool { return started.Readiness().Ready || started.health.Refusal() == board.CodeClock })
	return m
}

// locked runs a function that reads or changes the network or its members.
func (n *testNet) locked(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
}

// remove takes a member out of every view.
func (n *testNet) remove(m *member) {
	n.locked(func() { n.members = slices.DeleteFunc(n.members, func(o *member) bool { return o == m }) })
	n.announceView()
}

// announceView tells every node of the new view.
func (n *testNet) announceView() {
	n.mu.Lock()
	members := slices.DeleteFunc(slices.Clone(n.members), func(m *member) bool { return m.node == nil || m.cut })
	n.mu.Unlock()
	for _, m := range members {
		m.node.ViewChanged()
	}
}

func (m *member) sees(other *member) bool { return other == m || !other.dead && !m.cut && !other.cut }

func (m *member) Owner(key string) string {
	m.net.mu.Lock()
	defer m.net.mu.Unlock()
	owner, highest := "", uint64(0)
	for _, other := range m.net.members {
		h := fnv.New64a()
		fmt.Fprintf(h, "%s %s", key, other.address)
		score := h.Sum64() * 0x9e3779b97f4a7c15
		if m.sees(other) && other.serving && (owner == "" || score > highest) {
			owner, highest = other.address, score
		}
	}
	return owner
}

func (m *member) Members() []MemberInfo {
	m.net.mu.Lock()
	defer m.net.mu.Unlock()
	var peers []MemberInfo
	for _, other := range m.net.members {
		if m.sees(other) {
			leaving := other.node != nil && other.node.Draining()
			peers = append(peers, MemberInfo{
				Address: other.address, Incarnation: other.incarnation, Serving: other.serving, Leaving: leaving,
				Version: other.version,
			})
		}
	}
	return peers
}

func (m *member) Send(to string, data []byte) bool {
	m.net.mu.Lock()
	defer m.net.mu.Unlock()
	i := slices.IndexFunc(m.net.members, func(o *member) bool { return o.address == to && (m.sees(o) || o.dead && !m.cut) })
	if i < 0 || m.net.unreachable { // messages to a node that has just died are lost silently
		return false
	}
	if m.dead || m.net.random.Float64() < m.net.loss {
		return true
	}
	receiver := m.net.members[i]
	if m.net.losesAll != nil && hasTypeOf(data, m.net.losesAll) {
		return true
	}
	bytes := slices.Clone(data)
	time.AfterFunc(time.Duration(1+m.net.random.IntN(5))*time.Millisecond, func() {
		m.net.mu.Lock()
		reached := receiver.node != nil && !receiver.dead && !receiver.cut
		m.net.mu.Unlock()
		if reached {
			receiver.node.Deliver(m.address, bytes)
		}
	})
	return true
}

// hasTypeOf reports whether an envelope holds a message of the example's type.
func hasTypeOf(data []byte, example any) bool {
	message, _ := envelope.Decode(data)
	return reflect.TypeOf(message) == reflect.TypeOf(example)
}

func (m *member) Serve(on bool) {
	m.net.locked(func() { m.serving, m.served = on, m.served || on })
	m.net.announceView()
	m.net.locked(func() { m.joined = true }) // only now, so that start returns after all nodes have the new view
}

func (*member) Refused() []RefusedNode { return nil }

func (*member) LockedOut() bool { return false }

// kill stops a node abruptly. The others notice after a while.
func (m *member) kill() {
	m.net.locked(func() { m.dead = true })
	ctx, cancel := context.WithCancel(context.Background())
	cancel() // no snapshots
	m.node.Stop(ctx)
	<-time.After(1300 * time.Millisecond)
	m.net.remove(m)
}

// pause imitates a frozen process while meanwhile runs. The node exchanges no messages, and its calls to the store
// wait. The other nodes take it for dead, but its own view never changes.
func (m *member) pause(meanwhile func()) {
	setDead := func(dead bool) {
		var members []*member
		m.net.locked(func() { m.dead, members = dead, slices.Clone(m.net.members) })
		for _, other := range members {
			if other != m {
				other.node.ViewChanged()
			}
		}
	}
	resumed := make(chan struct{})
	defer close(resumed)
	m.node.node.Store.(*mem.Store).SetScript(func(mem.Call) mem.Outcome {
		<-resumed
		return mem.Normal()
	})
	setDead(true)
	meanwhile()
	setDead(false)
	m.node.ProcessResumed()
}

// leave drains and stops a node.
func (m *member) leave() {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	m.node.Drain(ctx)
	m.node.Stop(ctx)
	m.net.remove(m)
}

// placeWithRetries retries one placement until it is accepted. It returns how long that took, and the refusals on the way.
func placeWithRetries(t *testing.T, via func() *member, user string, nonce uint64, p board.Point) (took time.Duration, refused []board.Code) {
	t.Helper()
	begin := time.Now()
	for time.Since(begin) < 2*time.Minute {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		o := via().node.Place(ctx, board.PlaceRequest{User: board.UserID(user), Nonce: nonce, At: p, Colour: 5}, player.Sender{})
		cancel()
		switch {
		case o.Verdict == board.VerdictAccepted:
			return time.Since(begin), refused
		case o.Code == board.CodeCooldown:
			<-time.After(time.Duration(o.WaitMs) * time.Millisecond)
			begin = time.Now()
			continue
		case o.Verdict == board.VerdictRefused && !o.Code.Transient():
			t.Errorf("%s was refused for good: %v", user, o.Code)
			return time.Since(begin), refused
		case o.Verdict == board.VerdictRefused:
			refused = append(refused, o.Code)
		}
		<-time.After(time.Duration(max(o.WaitMs, 50)) * time.Millisecond)
	}
	t.Errorf("%s: not placed within two minutes", user)
	return time.Since(begin), refused
}

// wantSameBoard waits until every node serves the same board, and verifies it against the journals.
func wantSameBoard(t *testing.T, members ...*member) {
	t.Helper()
	for _, m := range members {
		eventually(t, "no pending placement", func() bool { return m.node.Unfinished() == 0 })
	}
	body := func(m *member) string {
		b, _ := m.node.BoardBody()
		if len(b) < 64 {
			return fmt.Sprintf("no board of %s", m.address)
		}
		var chunks strings.Builder
		for c := range board.ChunkID(1 << 11) {
			if c.Valid() {
				sequence, _, image, ok := m.node.ChunkImage(c)
				if ok {
					fmt.Fprintf(&chunks, "%d %d %d %s\n", c, sequence, len(image), image)
				}
			}
		}
		return chunks.String()
	}
	eventually(t, "equal boards", func() bool {
		for _, m := range members[1:] {
			if body(m) != body(members[0]) {
				return false
			}
		}
		return true
	})
	for _, m := range members {
		m.node.verify()
	}
}

// startLoad makes users place through random nodes, within a square of side x side tiles, until stop is called.
func startLoad(t *testing.T, members func() []*member, users, side int) (stop func() (placed int, slowest time.Duration)) {
	var group sync.WaitGroup
	var mu sync.Mutex
	placed, slowest, done := 0, time.Duration(0), make(chan struct{})
	for u := range users {
		group.Go(func() {
			for nonce := uint64(1); ; nonce++ {
				select {
				case <-done:
					return
				default:
				}
				via := func() *member {
					all := members()
					return all[rand.IntN(len(all))]
				}
				took, _ := placeWithRetries(t, via, fmt.Sprintf("user-%d-%d", side, u), uint64(u)<<32|nonce, board.Point{X: rand.IntN(side), Y: rand.IntN(side)})
				mu.Lock()
				placed, slowest = placed+1, max(slowest, took)
				mu.Unlock()
			}
		})
	}
	stop = sync.OnceValues(func() (int, time.Duration) {
		close(done)
		group.Wait()
		return placed, slowest
	})
	t.Cleanup(func() { stop() })
	return stop
}

// loadedCluster is a cluster in which users keep placing.
type loadedCluster struct {
	*testNet
	nodes   []*member // the three nodes that it started with
	targets []*member // the nodes that users send to; guarded by mu
}

// sendTo moves the users to these nodes. A test must stop all other nodes.
func (c *loadedCluster) sendTo(targets ...*member) { c.locked(func() { c.targets = targets }) }

func (c *loadedCluster) currentTargets() (targets []*member) {
	c.locked(func() { targets = c.targets })
	return targets
}

// inCluster puts three nodes under load, runs faults, and checks that the remaining nodes converge. The network loses the given share of
// its messages. inCluster returns the longest time that a placement took.
func inCluster(t *testing.T, loss float64, faults func(*testing.T, *loadedCluster)) (slowest time.Duration) {
	t.Helper()
	placed := 0
	synctest.Test(t, func(t *testing.T) {
		c := &loadedCluster{testNet: newTestNet()}
		for _, address := range []string{"a:1", "b:1", "c:1"} {
			c.nodes = append(c.nodes, c.start(t, address, func(c *Config) { c.Board.CooldownMs = 1000 }))
		}
		c.locked(func() { c.loss = loss })
		c.sendTo(c.nodes...)
		stop := startLoad(t, c.currentTargets, 30, 300)
		<-time.After(3 * time.Second)
		if faults != nil {
			faults(t, c)
		}
		<-time.After(10 * time.Second)
		placed, slowest = stop()
		c.locked(func() { c.loss = 0 })
		remaining := c.currentTargets()
		wantSameBoard(t, remaining...)
		for _, m := range remaining {
			if len(m.node.router.AllRegions()) == 0 {
				t.Errorf("%s runs no region", m.address)
			}
		}
	})
	if placed < 200 {
		t.Errorf("got %d placements, want at least 200", placed)
	}
	t.Logf("%d placements, the slowest took %v", placed, slowest)
	return slowest
}
