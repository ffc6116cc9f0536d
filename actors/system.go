package actors

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// Node identifies a node and its process.
type Node = partition.Node

// Config is what a System needs. All fields without a default must be set.
type Config struct {
	Node             Node
	Store            store.Store
	Network          Network // nil: no other nodes
	Role             Role    // what this node may own in a cluster
	Clock            Clock   // if nil, the machine's clock
	Logger           *slog.Logger
	Metrics          prometheus.Registerer
	Version          string // the program's version, shown in the status
	SubscriberActors int    // 1 to 1024
	// PaceAboveViewers is how many viewers one subscriber actor may have before feed.Fanout paces its socket writes.
	PaceAboveViewers int
	// Board holds the settings of a new board.
	Board board.Settings
	// CrashPoint is called at each of CrashPoints, so that tests can end the process there. It may be nil.
	CrashPoint func(point string)
}

// Intervals and limits of a System.
const (
	shardTickMs   = 100  // how often shards check for overdue placements
	regionTickMs  = 250  // how often regions check their timeouts
	healthMs      = 1000 // how often the node checks the store's health
	blockCallsMax = 16   // concurrent block loads, head checks and snapshot writes; more wait
	drainPollMs   = 20   // how often a draining node counts its unfinished placements
	// ShardCountTimeout is how long Status and Drain wait for the shards to count their placements.
	ShardCountTimeout = time.Second
)

// By default a node has subscribersDefault subscriber actors, or one for each processor if that is more. More subscribers have fewer sessions each, so
// answers wait less behind the writes of a frame: about 6 ms with 16,000 sessions on a node.
const subscribersDefault = 32

// DefaultConfig returns a Config with every default set.
func DefaultConfig() Config {
	return Config{
		Clock: NewSystemClock(), SubscriberActors: max(subscribersDefault, runtime.GOMAXPROCS(0)), PaceAboveViewers: feed.PaceAboveViewers,
		Board: board.DefaultSettings(),
	}
}

// Validate returns an error that lists all missing and invalid fields.
func (c *Config) Validate() error {
	var errs []error
	if c.Store == nil || c.Logger == nil || c.Metrics == nil {
		errs = append(errs, errors.New("store, logger and metrics must be set"))
	}
	if c.Node.Address == "" || len(c.Node.Address) > store.OwnerAddressMax {
		errs = append(errs, fmt.Errorf("node address must have 1..%d bytes", store.OwnerAddressMax))
	}
	if c.SubscriberActors < 1 || c.SubscriberActors > 1024 {
		errs = append(errs, fmt.Errorf("%d subscribers are not within 1..1024", c.SubscriberActors))
	}
	return errors.Join(append(errs, c.Board.Validate())...)
}

// System starts, routes to and stops the actors of one node, and answers what transport asks. A session's Place goes to the shard of its user,
// everything else to the session's subscriber.
type System struct {
	config  Config
	node    Node
	store   store.Store
	log     *slog.Logger
	metrics *metrics
	clock   *clockGuard
	meta    store.Meta
	env     environment
	process *process // the env that Start made, for Stop
	router  *router
	storeIO *storeIO
	ctx     context.Context
	stop    context.CancelFunc
	timers  sync.WaitGroup

	sessions            sessionTable
	regionInstances     atomic.Uint64 // how many regions were spawned
	people              people        // counts the people online
	userProps           *actor.Props
	userInstances       atomic.Uint64               // how many user cores were made
	generations         [board.Shards]atomic.Uint64 // current generation of each shard, for new user actors
	users               atomic.Int64                // user actors alive
	blocks              atomic.Int64                // blocks of the running regions
	frameNumber         atomic.Uint64               // of the newest frame
	body                bodyCache
	watchers            watchers
	feedSettingsVersion atomic.Uint64 // settings version of the feed
	refusal             atomic.Uint32 // the board.Code with which the node refuses placements, or CodeOK
	draining            atomic.Bool
	state               systemState
	subscriberCounters  []atomic.Pointer[feed.SubscriberCounters] // the newest counters of each subscriber

	viewMu           sync.Mutex // held during ViewChanged
	peers            peers
	nextStatusBlock  atomic.Int64  // index of the first block in the next status message
	servingMu        sync.Mutex    // guards calls of Network.Serve, so that they keep their order
	statusDue        chan struct{} // capacity 1: makes sendStatusLoop send at once
	joined           atomic.Bool   // Join has compared the clocks
	clockWrong       atomic.Bool
	aheadMs          atomic.Int64 // how far this node's clock is ahead of the median of all members
	storeFailing     atomic.Bool
	failingSinceMs   atomic.Int64 // when the store began to fail, monotonic; 0 while it works
	nonMemberAtMs    atomic.Int64 // when a node outside the cluster last committed, monotonic
	nonMemberAddress atomic.Pointer[string]
}

// systemState holds what the actors have reported about themselves.
type systemState struct {
	mu                     sync.Mutex             // guards the fields below
	missingBlocks          map[board.BlockID]bool // blocks with placements that the feed has not received yet
	shardSettings          [board.Shards]uint64   // the settings version that each shard uses
	pendingWithOldSettings [board.Shards]int      // pending placements under older settings
	health                 store.Health
}

// Start opens the board in the store, creates it if there is none, and starts the actors. The caller closes the store after Stop.
func Start(ctx context.Context, config Config) (*System, error) {
	if config.Clock == nil {
		config.Clock = NewSystemClock()
	}
	if config.CrashPoint == nil {
		config.CrashPoint = func(string) {}
	}
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	running, stop := context.WithCancel(context.Background())
	p := newProcess(config.Logger, running.Done())
	s := newSystem(running, config, p, newMetrics(config.Metrics))
	s.process, s.stop = p, stop
	if err := s.load(ctx); err != nil {
		stop()
		p.shutdown(nil)
		return nil, err
	}
	p.workers.startup.Add(1) // no actor may run until the router knows all of them
	s.spawn(runtime.GOMAXPROCS(0))
	p.workers.startup.Done()
	s.registerGauges(config.Metrics)
	s.startTimers()
	return s, nil
}

// newSystem connects the parts of a node that runs until ctx ends. config must be complete.
func newSystem(ctx context.Context, config Config, env environment, m *metrics) *System {
	s := &System{
		config: config, node: config.Node, store: config.Store, log: config.Logger, metrics: m, env: env, ctx: ctx,
		clock: newClockGuard(config.Clock), statusDue: make(chan struct{}, 1),
		subscriberCounters: make([]atomic.Pointer[feed.SubscriberCounters], config.SubscriberActors),
	}
	s.storeIO = &storeIO{
		store: s.store, env: env, metrics: m, log: s.log, crash: config.CrashPoint, ctx: ctx,
		slots: newSemaphore(s.store.Capabilities().Slots), rowReads: newSemaphore(rowReadsMax), blockCalls: newSemaphore(blockCallsMax),
	}
	s.router = &router{
		env: env, node: s.node, ownership: newOwnership(config), network: config.Network, metrics: m,
		regions: map[board.RegionID]*actor.PID{}, spawnRegion: s.spawnRegion,
	}
	// Session IDs start at random, so that late answers for an earlier process reach no session. The top two bits stay clear:
	// one is waiterBit (router_answers.go), and the other leaves room to count up.
	s.router.lastSession.Store(env.Random() >> 2)
	return s
}

// load reads the settings, and the list of blocks that the feed has to receive before the node is ready.
func (s *System) load(ctx context.Context) error {
	rules, err := s.openBoard(ctx)
	if err != nil {
		return fmt.Errorf("actors: open board: %w", err)
	}
	blocks, err := s.store.Blocks(ctx)
	if err != nil {
		return fmt.Errorf("actors: list blocks: %w", err)
	}
	s.state.missingBlocks = map[board.BlockID]bool{}
	for _, b := range blocks {
		s.state.missingBlocks[b] = true
	}
	s.feedSettingsVersion.Store(rules.Version())
	s.router.rules.Store(rules)
	return nil
}

// spawn starts the permanent actors: settings, feed, subscribers and shards. Regions and users are spawned at first use.
func (s *System) spawn(processors int) {
	r := s.router
	s.userProps = actor.PropsFromProducer(s.newUserActor, actor.WithMailbox(actor.UnboundedLockfree()), actor.WithDispatcher(inline{}))
	r.settings = s.env.Spawn("settings", func() actor.Actor { return &settingsActor{sys: s} })
	fanout := feed.NewFanout(s.config.SubscriberActors, processors)
	r.feed = s.env.Spawn("feed", func() actor.Actor { return &feedActor{sys: s, fanout: fanout} })
	for i := range s.config.SubscriberActors {
		conns := map[wire.SessionID]wire.Conn{}
		producer := func() actor.Actor { return &subscriberActor{index: i, sys: s, conns: conns} }
		r.subscribers = append(r.subscribers, s.env.Spawn(fmt.Sprintf("subscriber-%d", i), producer))
	}
	for i := range board.Shards {
		r.shards = append(r.shards, s.env.Spawn(shardName(i), func() actor.Actor { return newShardActor(i, s) }))
	}
}

// spawnRegion starts a region under a new name, because a region with the same ID may still be waiting for its last commit.
func (s *System) spawnRegion(id board.RegionID) *actor.PID {
	slotsRequested := new(int) // outside the actor, so that the count survives a restart
	name := fmt.Sprintf("region-%s-%d", id, s.regionInstances.Add(1))
	return s.env.Spawn(name, func() actor.Actor { return newRegionActor(id, s, slotsRequested) })
}

// startTimers starts the timers of the actors.
func (s *System) startTimers() {
	every := func(ms int, do func()) {
		s.timers.Go(func() {
			t := time.NewTicker(time.Duration(ms) * time.Millisecond)
			defer t.Stop()
			for {
				select {
				case <-s.ctx.Done():
					return
				case <-t.C:
					do()
				}
			}
		})
	}
	if s.config.Role != RoleEdge { // an edge runs no partitions, and every wakeup costs processor time
		every(shardTickMs, func() {
			for _, pid := range s.router.shards {
				s.env.Send(pid, user.ShardTick{})
			}
		})
		every(regionTickMs, func() {
			for _, pid := range s.router.allRegions() {
				s.env.Send(pid, regionTick{})
			}
		})
		if s.config.Network != nil {
			every(publishEveryMs, s.router.publishToPeers)
		}
	}
	polls := 0
	every(feed.PollMs, func() {
		s.env.Send(s.router.feed, feedPoll{})
		s.tickSubscribers(polls)
		polls++
	})
	every(settings.TickMs, func() { s.env.Send(s.router.settings, settings.Tick{}) })
	every(healthMs, s.checkHealth)
	if s.config.Network != nil {
		s.timers.Go(s.sendStatusLoop)
		s.timers.Go(s.awaitBlocks)
	}
	s.checkHealth()
}

// checkHealth decides whether the whole node refuses new placements.
func (s *System) checkHealth() {
	h := s.store.Health(s.ctx)
	code := board.CodeOK
	switch {
	case s.draining.Load() && !s.OthersServe():
		code = board.CodeDraining
	case h.Err != nil || h.LowSpace:
		code = board.CodeStore
	}
	s.state.mu.Lock()
	before := s.state.health
	s.state.health = h
	s.refusal.Store(uint32(code)) // under the lock, so that readiness and refusals change together
	s.state.mu.Unlock()
	if (before.Err == nil) != (h.Err == nil) || before.LowSpace != h.LowSpace {
		s.log.Warn("store health changed", "free_bytes", h.FreeBytes, "low_space", h.LowSpace, "error", h.Err)
	}
}

// currentRefusal returns why the node accepts no placements at the moment, or CodeOK.
func (s *System) currentRefusal() board.Code { return board.Code(s.refusal.Load()) }

func (s *System) reportProblem(what string, err error) {
	s.metrics.problems.Inc()
	s.log.Error("stored data could not be used", "what", what, "error", err)
}

func (s *System) recordShardSettings(e user.SettingsApplied) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	s.state.shardSettings[e.Shard], s.state.pendingWithOldSettings[e.Shard] = e.Version, e.PendingWithOldSettings
}
