package actors

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/wire"
)

// stage runs the nodes of a transcript on one goroutine, with one queue and a virtual clock. Unlike the simulation, it has no faults of its own.
type stage struct {
	t        *testing.T
	out      strings.Builder
	stored   *mem.Data
	nodes    []*stageNode
	sessions map[string]*stageSession // by user
	crashAt  map[string]string        // a crash point, by node
	random   *rand.Rand
	nowMs    int64
	queue    []stageEvent // oldest first
	stalled  bool         // background work, which is store calls, has to wait
}

// adasShard is the shard of the one user who places in the transcripts.
var adasShard = board.UserID("ada").Shard()

// stageEvent is a delivery of a message, a timer, or background work.
type stageEvent struct {
	node       *stageNode
	atMs       int64
	background bool
	run        func()
}

func newStage(t *testing.T) *stage {
	return &stage{
		t: t, stored: mem.NewData(), sessions: map[string]*stageSession{}, crashAt: map[string]string{},
		random: rand.New(rand.NewPCG(1, 1)), nowMs: 1_700_000_000_000,
	}
}

// errStageCrash is the panic that ends a node at its crash point.
var errStageCrash = errors.New("crash")

// runUntilIdle runs the events that are due, in order.
func (s *stage) runUntilIdle() {
	for {
		i := slices.IndexFunc(s.queue, func(e stageEvent) bool { return e.atMs <= s.nowMs && !(e.background && s.stalled) })
		if i < 0 {
			return
		}
		e := s.queue[i]
		s.queue = slices.Delete(s.queue, i, i+1)
		if !e.node.crashed {
			e.node.survive(e.run)
		}
	}
}

// wait lets time pass, and sends the ticks that System.startTimers would send.
func (s *stage) wait(d time.Duration) {
	for endMs := s.nowMs + d.Milliseconds(); s.nowMs < endMs; {
		s.nowMs += shardTickMs
		for _, n := range s.running() {
			local := &n.sys.router.Local
			n.Send(local.Shards[adasShard], shard.Tick{})
			for _, pid := range n.sys.router.AllRegions() { // there is at most one
				n.Send(pid, regionTick{})
			}
			n.Send(local.Feed, feedPoll{feed.PollMs})
			n.sys.router.PublishToPeers()
		}
		s.runUntilIdle()
	}
}

func (s *stage) running() []*stageNode {
	return slices.DeleteFunc(slices.Clone(s.nodes), func(n *stageNode) bool { return n.crashed })
}

func (s *stage) node(name string) *stageNode {
	i := slices.IndexFunc(s.nodes, func(n *stageNode) bool { return n.name == name })
	if i < 0 {
		s.t.Fatalf("there is no node %q", name)
	}
	return s.nodes[i]
}

// start starts a node on a board with a cooldown of one minute. It takes owner for the owner of every shard and region.
func (s *stage) start(name, owner string) {
	n := &stageNode{stage: s, name: name, owner: owner, actors: map[*actor.PID]*stageActor{}}
	s.nodes = append(s.nodes, n)
	config := DefaultConfig()
	config.Node = Node{ID: uint64(len(s.nodes)), Address: name, Incarnation: s.random.Uint64(), Shared: true}
	config.Store, config.Network, config.Clock = stageStore{mem.NewShared(s.stored), n}, stageNetwork{n}, n
	config.Logger, config.SubscriberActors, config.Board.CooldownMs = slog.New(slog.DiscardHandler), 1, 60_000
	config.CrashPoint = func(point string) {
		if point == s.crashAt[name] {
			panic(errStageCrash)
		}
	}
	n.sys = newSystem(s.t.Context(), config, n, simMetrics, node.NewPanics(config.Logger))
	if err := loadBoard(s.t.Context(), n.sys.node, config.Board); err != nil {
		s.t.Fatal(err)
	}
	n.sys.spawnPermanent(1)
	for _, member := range s.running() {
		member.sys.Member.ViewChanged()
	}
}

// stageNode is a node, and its node.Environment and Clock.
type stageNode struct {
	*stage
	name, owner string
	sys         *System
	actors      map[*actor.PID]*stageActor
	crashed     bool
}

func (n *stageNode) survive(run func()) {
	defer func() {
		switch reason := recover(); reason {
		case nil:
		case errStageCrash:
			n.crashed = true
			n.printf("%s crashes", n.name)
		default:
			panic(reason)
		}
	}()
	run()
}

func (n *stageNode) Read() (wallMs, monoMs int64) { return n.nowMs, n.nowMs }
func (n *stageNode) Random() uint64               { return n.random.Uint64() }

// Sleep returns at once, as if the node had stopped. No transcript needs a pause.
func (n *stageNode) Sleep(time.Duration) bool { return false }

func (n *stageNode) Go(f func()) {
	n.queue = append(n.queue, stageEvent{node: n, background: true, run: f})
}

func (n *stageNode) After(d time.Duration, f func()) {
	n.queue = append(n.queue, stageEvent{node: n, atMs: n.nowMs + d.Milliseconds(), run: f})
}

// Spawn leaves out all shards but ada's.
func (n *stageNode) Spawn(name string, producer actor.Producer) *actor.PID {
	kind, _, _ := strings.Cut(name, "-")
	if kind == "shard" && name != shardName(adasShard) {
		return nil
	}
	return n.spawn(name, kind, producer(), nil)
}

func (n *stageNode) spawn(name, kind string, shell actor.Actor, parent *actor.PID) *actor.PID {
	pid := actor.NewPID(n.name, name)
	n.actors[pid] = &stageActor{n: n, kind: kind, shell: shell, self: pid, parent: parent}
	n.Send(pid, &actor.Started{})
	return pid
}

func (n *stageNode) Send(to *actor.PID, message any) {
	n.After(0, func() {
		a := n.actors[to]
		if a == nil {
			return
		}
		if text := describe(message); text != "" {
			n.printf("%s: %-6s <- %s", n.name, a.kind, text)
		}
		a.message = message
		a.shell.Receive(a)
	})
}

// stageActor is the actor.Context of a shell. Methods that no shell calls are left out.
type stageActor struct {
	actor.Context
	n            *stageNode
	kind         string
	shell        actor.Actor
	self, parent *actor.PID
	message      any
}

func (a *stageActor) Message() any              { return a.message }
func (a *stageActor) Self() *actor.PID          { return a.self }
func (a *stageActor) Parent() *actor.PID        { return a.parent }
func (a *stageActor) Send(to *actor.PID, m any) { a.n.Send(to, m) }

func (a *stageActor) SpawnNamed(_ *actor.Props, name string) (*actor.PID, error) {
	return a.n.spawn(a.self.Id+"/"+name, "user", a.n.sys.newUserActor(), a.self), nil
}

func (a *stageActor) Poison(pid *actor.PID) {
	a.n.Send(pid, &actor.Stopping{})
	a.n.After(0, func() { delete(a.n.actors, pid) })
}

// stageNetwork is the Network of a node. It loses nothing.
type stageNetwork struct{ n *stageNode }

func (s stageNetwork) Owner(string) string  { return s.n.owner }
func (stageNetwork) Refused() []RefusedNode { return nil }

func (stageNetwork) LockedOut() bool { return false }
func (stageNetwork) Serve(bool)      {}

func (s stageNetwork) Members() (peers []MemberInfo) {
	for _, n := range s.n.running() {
		peers = append(peers, MemberInfo{Address: n.name, Serving: true})
	}
	return peers
}

func (s stageNetwork) Send(to string, data []byte) bool {
	receiver, data := s.n.node(to), slices.Clone(data)
	receiver.After(0, func() { receiver.sys.Member.Deliver(s.n.name, data) })
	return true
}

// stageStore prints the commits of blocks, and those of shards that change the outbox.
type stageStore struct {
	store.Store
	n *stageNode
}

func (s stageStore) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	result, err := s.Store.Commit(ctx, c)
	if len(c.Rows) > 0 && c.Partition.Class != store.ClassSettings {
		outcome := "stored"
		if !result.Applied {
			outcome = "refused, because " + result.Head.Owner.Address + " has written that version"
		}
		s.n.printf("%s: store  <- %s: %s", s.n.name, s.n.describeCommit(c), outcome)
	}
	return result, err
}

// stageSession is a user's newest session, and its wire.Conn.
type stageSession struct {
	node *stageNode
	id   wire.SessionID
	user board.UserID
}

// connect opens a session. The user called viewer also subscribes to the board.
func (s *stage) connect(userID board.UserID, n *stageNode) {
	session := &stageSession{node: n, user: userID}
	session.id = n.sys.Sessions.Connect(session, player.Session{User: userID, Name: board.Name(userID)})
	s.sessions[string(userID)] = session
	if userID == "viewer" {
		n.sys.Sessions.Receive(session.id, &wire.Subscribe{Whole: true})
	}
}

func (s *stageSession) Send(prepared wire.Prepared) wire.WriteStatus {
	for _, one := range coretest.Split(prepared) {
		message, err := wire.DecodeServer(coretest.Payload(one))
		if err != nil {
			s.node.t.Fatal(err)
		}
		if text := describeToClient(message); text != "" {
			s.node.printf("%s: %s's browser <- %s", s.node.name, s.user, text)
		}
	}
	return wire.WriteDone
}

func (*stageSession) Flush() wire.WriteStatus { return wire.WriteDone }
func (*stageSession) Close(int, string)       {}
