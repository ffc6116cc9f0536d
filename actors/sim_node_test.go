package actors

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store/mem"
)

// simNode is one process of a node: a real System with a simulated environment, network, clock and store.
type simNode struct {
	w      *world
	index  int
	node   Node
	skewMs int64
	sys    *System

	actors                       map[*actor.PID]*simActor
	shards, regions, subscribers []*simActor
	feed, writer                 *simActor

	view           *cluster.View
	up             bool
	serving        bool
	arriving       bool // a packet is being delivered
	comparedClocks bool // it knew all clocks when it last checked its own
	cutUntilMs     int64
	pausedUntilMs  int64
}

// simMetrics are required by the product's code, and never read.
var simMetrics = node.NewMetrics(prometheus.NewRegistry())

func newSimNode(w *world, index int) *simNode {
	n := &simNode{w: w, index: index, node: Node{ID: uint64(100 + index), Address: fmt.Sprintf("node%d", index), Shared: true}}
	if w.faultHappens(w.scenario.skewedClock) {
		n.skewMs = w.between(-20_000, 20_000)
	}
	if skews := w.scenario.skewsMs; skews != nil {
		n.skewMs = skews[index]
	}
	return n
}

// start starts the process. It starts no timers: the scheduler sends the ticks.
func (n *simNode) start() {
	w := n.w
	n.up, n.node.Incarnation = true, w.rand.Uint64()
	n.actors, n.view = map[*actor.PID]*simActor{}, cluster.NewView(1, []cluster.Member{n.member()})
	config := Config{
		Node: n.node, Store: simStore{mem.NewShared(w.stored), n}, Clock: simClock{n},
		Logger: slog.New(simLog{slog.DiscardHandler, n}), SubscriberActors: w.scenario.subscribers, PaceAboveViewers: w.scenario.crowd, CrashPoint: func(string) {},
		CachedRows:      []int{1, 2, 1000}[w.seed%3] * board.UserShards, // so that some shards evict rows
		BlockCacheBytes: []int{2 << 10, 1 << 20}[w.seed/3%2],            // and some nodes evict commits
	}
	if w.scenario.nodes > 1 {
		config.Network = n
	}
	n.sys = newSystem(context.Background(), config, simEnv{n}, simMetrics, node.NewPanics(config.Logger))
	if err := loadBoard(context.Background(), n.sys.node, config.Board); err != nil {
		panic(err)
	}
	n.sys.spawnPermanent(1)
	for _, a := range slices.Concat([]*simActor{n.writer, n.feed}, n.subscribers, n.shards) {
		a.start()
	}
	if w.scenario.nodes > 1 {
		n.sys.node.Env.Go(n.sys.Member.AwaitBlocks)
	}
}

// simLog fails the seed when a node logs an error that the simulation did not inject.
type simLog struct {
	slog.Handler
	n *simNode
}

func (simLog) Enabled(_ context.Context, level slog.Level) bool { return level >= slog.LevelWarn }

func (l simLog) Handle(_ context.Context, r slog.Record) error {
	l.n.sys.node.StoreLogLimit = node.LogLimiter{} // no rate limit
	for a := range r.Attrs {
		if err, ok := a.Value.Any().(error); ok && !errors.Is(err, errInjected) {
			l.n.w.fail("I6", "%s: %s: %v", l.n.node.Address, r.Message, err)
		}
	}
	return nil
}

// simClock is the clock of a node.
type simClock struct{ n *simNode }

// Read implements Clock.
func (c simClock) Read() (wallMs, monoMs int64) { return c.n.wallMs(), c.n.w.nowMs }

func (n *simNode) wallMs() int64 { return n.w.nowMs + n.skewMs }

func (n *simNode) rules() *partition.Rules { return n.sys.node.Rules() }

// shardOwner returns the node that owns a shard in the view of the first node; nil when it sees nobody there.
func (w *world) shardOwner(index int) *simNode {
	return w.byAddress(w.nodes[0].sys.router.Ownership.ShardOwner(index))
}

// someNode returns a node that runs, if there is one.
func (w *world) someNode() *simNode {
	from := w.rand.IntN(len(w.nodes))
	for i := range w.nodes {
		if n := w.nodes[(from+i)%len(w.nodes)]; n.up {
			return n
		}
	}
	return w.nodes[from]
}

func (w *world) byAddress(address string) *simNode {
	for _, n := range w.nodes {
		if n.node.Address == address {
			return n
		}
	}
	return nil
}

func (n *simNode) feedCore() *feed.Feed { return n.feed.shell.(*feedActor).core }

// sendStatus sends the node's status to the others. The node then checks its clock.
func (n *simNode) sendStatus() {
	if n.w.scenario.nodes > 1 {
		n.sys.Member.SendStatus(n.feedCore().Counts())
		n.comparedClocks = n.w.scenario.skewsMs != nil && n.knowsAllClocks()
	}
}

// chunk returns a chunk as the node's feed has it.
func (n *simNode) chunk(id board.ChunkID) (image region.ChunkImage) {
	n.feed.receive(feed.GetTiles{Chunk: id, Reply: func(i region.ChunkImage) { image = i }})
	return image
}
