package actors

import (
	"fmt"
	"log/slog"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// simNode is one process of a node: its cores with their mailboxes, its router, and its view of the cluster. It carries out effects as the
// shells do.
type simNode struct {
	w              *world
	index          int
	instance       int // counts the runs of its process
	node           Node
	skewMs         int64
	sys            *System // handles messages between nodes; its actors never start
	shards         []*simShard
	regions        []*simRegion
	feed           *simFeed
	sub            *simSubscriber
	settingsWriter *simSettingsWriter
	inUse          int
	waiting        []*box // for a slot
	grants         []any
	refuse         board.Code      // the result of the node's health check
	pending        []board.BlockID // that the feed has not heard of

	boxes    map[*actor.PID]func(any)
	arriving bool // a packet is being delivered
	sorting  bool // messages wait in sorted
	sorted   []simMail

	view       *cluster.View
	up         bool
	serving    bool
	cutToMs    int64
	standsToMs int64
}

// simMetrics are required by the product's code, and never read.
var simMetrics = newMetrics(prometheus.NewRegistry())

func newSimNode(w *world, index int) *simNode {
	n := &simNode{w: w, index: index, node: Node{ID: uint64(100 + index), Address: fmt.Sprintf("node%d", index), Shared: true}}
	if w.happens(w.odds.apart) {
		n.skewMs = w.between(-20_000, 20_000)
	}
	return n
}

// start begins a run of the node's process.
func (n *simNode) start() {
	w := n.w
	n.instance++
	n.up = true
	n.node.Incarnation = w.rand.Uint64()
	rules := w.rulesOf()
	n.shards, n.regions, n.waiting, n.grants, n.inUse, n.refuse = nil, nil, nil, nil, 0, board.CodeOK
	n.boxes, n.view = map[*actor.PID]func(any){}, cluster.NewView(1, []cluster.Member{n.member()})
	n.sys = &System{
		config: Config{Network: n}, node: n.node, metrics: simMetrics, log: slog.New(slog.DiscardHandler), guard: newClockGuard(simClock{n}),
	}
	if w.odds.nodes == 1 {
		n.sys.config.Network = nil
	}
	n.sys.lastSession.Store(w.firstSession())
	n.sys.router = n.newRouter(rules)
	n.feed = newSimFeed(n, 0)
	n.sub = newSimSubscriber(n)
	n.settingsWriter = newSimSettingsWriter(n)
	for _, index := range w.shards {
		n.shards = append(n.shards, newSimShard(n, index))
	}
	n.pending = w.core.Blocks()
	n.loadAllBlocks()
}

// awaitBlocks asks again for the blocks that the feed has not heard of since the process began, as the product does.
func (n *simNode) awaitBlocks() {
	for _, id := range n.pending {
		n.sys.router.toBlock(id, EnsureLoaded{Block: id})
	}
}

// loadAllBlocks has the blocks loaded and announced to a feed that starts, wherever they live.
func (n *simNode) loadAllBlocks() {
	for _, id := range n.w.core.Blocks() {
		n.sys.router.toBlock(id, EnsureLoaded{Block: id})
	}
}

// firstSession returns a random first session ID, so that an answer for a session of an earlier process reaches nobody.
func (w *world) firstSession() uint64 {
	if w.mutant.sessions != nil {
		return w.mutant.sessions(w)
	}
	return w.rand.Uint64()>>2 | 1<<48
}

// simClock is the clock of a node.
type simClock struct{ n *simNode }

// Read implements Clock.
func (c simClock) Read() (wallMs, monoMs int64) { return c.n.wallMs(), c.n.w.nowMs }

func (n *simNode) wallMs() int64 { return n.w.nowMs + n.skewMs }

func (n *simNode) rules() *Rules { return n.sys.router.rules.Load() }

// random gives the cores attempt ids and jitter.
func (n *simNode) random() uint64 { return n.w.rand.Uint64() }

// shardOwner returns the node that owns a shard in the view of the first node; nil when it sees nobody there.
func (w *world) shardOwner(index int) *simNode {
	return w.byAddress(w.nodes[0].sys.router.ownership.ShardOwner(index))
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

// Store slots: granted in random order.

func (n *simNode) takeSlot(b *box, grant any) {
	n.waiting, n.grants = append(n.waiting, b), append(n.grants, grant)
	n.grant()
}

func (n *simNode) release() {
	n.inUse--
	n.grant()
}

func (n *simNode) grant() {
	for n.inUse < n.w.odds.slotsMax && len(n.waiting) > 0 {
		i := n.w.rand.IntN(len(n.waiting))
		b, m := n.waiting[i], n.grants[i]
		n.waiting, n.grants = slices.Delete(n.waiting, i, i+1), slices.Delete(n.grants, i, i+1)
		n.inUse++
		b.put(m)
	}
}

// simFeed is the feed actor of a node.
type simFeed struct {
	n    *simNode
	core *Feed
	box  *box
}

func newSimFeed(n *simNode, tick uint64) *simFeed {
	f := &simFeed{n: n, core: NewFeed(simEpoch, n.node.Incarnation, tick, n.rules())}
	f.box = n.w.newBox(n, n.node.Address+"/feed", f.receive)
	return f
}

func (f *simFeed) receive(m any) {
	w := f.n.w
	message := m.(FeedMessage)
	if mutate := w.mutant.feed; mutate != nil {
		message = mutate(f, message)
	}
	if images, ok := message.(BlockImages); ok {
		f.n.pending = slices.DeleteFunc(f.n.pending, func(id board.BlockID) bool { return id == images.Block })
	}
	for _, effect := range f.core.Receive(f.n.wallMs(), message) {
		switch e := effect.(type) {
		case ToSubscribers:
			f.n.sub.box.put(e.Message)
		case ToSubscriber:
			f.n.sub.box.put(e.Message)
		case AskBlock:
			f.n.sys.router.pull(e.Block)
		case TellWatchers:
		}
	}
}

// simSubscriber is the subscriber actor of a node.
type simSubscriber struct {
	n    *simNode
	core *Subscriber
	box  *box
}

func newSimSubscriber(n *simNode) *simSubscriber {
	s := &simSubscriber{n: n}
	s.box = n.w.newBox(n, n.node.Address+"/subscriber", s.receive)
	s.start()
	return s
}

func (s *simSubscriber) start() {
	n := s.n
	s.core = NewSubscriber(0, n.node, NodeHello{Epoch: simEpoch, Incarnation: n.node.Incarnation}, n.rules(), 0)
	n.feed.box.put(GetTable{Subscriber: 0})
}

func (s *simSubscriber) receive(m any) {
	w := s.n.w
	if a, ok := m.(Answered); ok && ofBan(a.Session) {
		w.banAnswered(a)
		return
	}
	message := m.(SubscriberMessage)
	if mutate := w.mutant.subscriber; mutate != nil {
		message = mutate(message)
	}
	for _, effect := range s.core.Receive(s.n.wallMs(), message) {
		switch e := effect.(type) {
		case ToFeed:
			s.n.feed.box.put(e.Message)
		case ToShard:
			s.n.sys.router.toUser(e.User, e.Message)
		}
	}
}

// session returns a number for a new session, never used twice in a process.
func (n *simNode) session() wire.SessionID { return wire.SessionID(n.sys.lastSession.Add(1)) }

// simSettingsWriter is the settings actor of a node.
type simSettingsWriter struct {
	n    *simNode
	core *SettingsWriter
	box  *box
}

func newSimSettingsWriter(n *simNode) *simSettingsWriter {
	k := &simSettingsWriter{n: n, core: NewSettingsWriter(n.node, n.rules(), n.random)}
	k.box = n.w.newBox(n, n.node.Address+"/settings", k.receive)
	return k
}

func (k *simSettingsWriter) receive(m any) {
	n, w := k.n, k.n.w
	message := m.(SettingsMessage)
	if mutate := w.mutant.settingsWriter; mutate != nil {
		message = mutate(k, message)
	}
	for _, effect := range k.core.Receive(n.wallMs(), message) {
		switch e := effect.(type) {
		case MakeSettingsCommit:
			n.commit(coreInstance{&k.core.commits, 0}, e.Commit, false, func(attempt uint64, r store.Result) {
				k.box.put(SettingsCommitDone{Attempt: attempt, Result: r})
			})
		case ReadSettings:
			read := SettingsRead{}
			n.read("read settings", func() {}, func() {
				for _, entry := range w.core.Journal(store.Settings(), e.From) {
					r, err := store.DecodeSettings(entry.Value)
					if err != nil {
						panic(err)
					}
					read.Records = append(read.Records, r)
				}
			}, func(failed bool) { read.Failed = failed; k.box.put(read) })
		case AnnounceSettings:
			n.adopt(e.Rules)
		case AnswerChange:
			e.Reply(e.Record, e.Err)
		}
	}
}

// adopt gives newer settings to every core of the node, and lets the others know.
func (n *simNode) adopt(rules *Rules) { n.inOrder(func() { n.sys.announce(rules) }) }

// toFeed gives a message to the feed; questions to its shell are answered here.
func (n *simNode) toFeed(m any) {
	if f, ok := m.(FeedMessage); ok {
		n.feed.box.put(f)
	}
}

// tell sends the node's status to the others.
func (n *simNode) tell() {
	if n.w.odds.nodes > 1 {
		n.sys.sendStatus(n.feed.core.counts())
		n.awaitBlocks()
	}
}
