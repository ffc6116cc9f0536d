package actors

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/asynkron/protoactor-go/actor"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/wire"
)

// Config is what a System needs. All fields without a default must be set.
type Config struct {
	Node        Node
	Store       store.Store
	Ownership   Ownership // nil: that of Network, or Alone
	Network     Network   // nil: no other nodes
	Role        Role      // in the Network
	Clock       Clock     // nil: the machine's
	Logger      *slog.Logger
	Metrics     prometheus.Registerer
	Version     string // of the program, for the status
	Subscribers int    // subscriber actors, 1 to 1024
	TickMs      int    // interval at which shards check for overdue placements, 10 to 1000
	// Board holds the settings of a new board.
	Board board.Settings
	// CrashPoint is called at each of CrashPoints, so that tests can end the process there. It may be nil.
	CrashPoint func(point string)
}

// Intervals and limits of a System.
const (
	ShardTickMs  = 100  // how often shards check for overdue placements
	RegionTickMs = 250  // how often regions check for due snapshots
	HealthMs     = 1000 // how often the node checks the store's health
	LoadsMax     = 16   // concurrent block loads and snapshot writes; more wait
	DrainPollMs  = 20   // how often a draining node counts its pending placements
	// OpenWait is how long a shard may take to count its pending placements. One that takes longer counts as one.
	OpenWait = time.Second
)

// SubscribersDefault is the number of subscribers, unless there are more processors. An answer waits while its subscriber writes a frame. With
// 16,000 sessions, each of them writes for about 6 ms.
const SubscribersDefault = 32

// DefaultConfig returns a Config with every default set.
func DefaultConfig() Config {
	return Config{Clock: NewSystemClock(), Subscribers: max(SubscribersDefault, runtime.GOMAXPROCS(0)), TickMs: ShardTickMs, Board: board.DefaultSettings()}
}

// Validate returns what is missing or impossible.
func (c *Config) Validate() error {
	var errs []error
	if c.Store == nil || c.Logger == nil || c.Metrics == nil {
		errs = append(errs, errors.New("store, logger and metrics must be set"))
	}
	if c.Node.Address == "" || len(c.Node.Address) > store.OwnerAddressMax {
		errs = append(errs, fmt.Errorf("node address must have 1..%d bytes", store.OwnerAddressMax))
	}
	if c.Subscribers < 1 || c.Subscribers > 1024 {
		errs = append(errs, fmt.Errorf("%d subscribers are not within 1..1024", c.Subscribers))
	}
	if c.TickMs < 10 || c.TickMs > 1000 {
		errs = append(errs, fmt.Errorf("tick of %d ms is not within 10..1000", c.TickMs))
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
	guard   *clockGuard
	meta    store.Meta
	actors  *actor.ActorSystem
	root    *actor.RootContext
	router  *router
	storeIO *storeIO
	loads   *slots
	workers *workers
	ctx     context.Context
	stop    context.CancelFunc
	timers  sync.WaitGroup

	sessions        sessionTable
	lastSession     atomic.Uint64
	regionInstances atomic.Uint64 // regions spawned so far
	people          people
	userProps       *actor.Props
	instances       atomic.Uint64               // of user cores
	generations     [board.Shards]atomic.Uint64 // current generation of each shard, for new user actors
	users           atomic.Int64                // user actors alive
	blocks          atomic.Int64                // blocks of the running regions
	tick            atomic.Uint64
	body            bodyCache
	watchers        watchers
	bodyRules       atomic.Uint64 // settings version of the feed
	refuse          atomic.Uint32 // board.Code
	draining        atomic.Bool
	state           systemState
	counted         []atomic.Pointer[SubscriberCounters]

	viewMu           sync.Mutex // held during ViewChanged
	peers            peers
	nextCount        atomic.Int64  // index of the first block in the next status message
	servingMu        sync.Mutex    // guards calls of Network.Serve, so that they keep their order
	statusDue        chan struct{} // capacity 1: makes sendStatusLoop send at once
	joined           atomic.Bool   // Join has compared the clocks
	clockOff         atomic.Bool
	aheadMs          atomic.Int64 // how far this node's clock is ahead of the median of all members
	storeOff         atomic.Bool
	failingMs        atomic.Int64 // when the store began to fail, monotonic; 0 while it works
	nonMemberMs      atomic.Int64 // when a node outside the cluster last committed, monotonic
	nonMemberAddress atomic.Pointer[string]
}

// systemState holds what the actors have reported about themselves.
type systemState struct {
	mu     sync.Mutex             // guards the fields below
	blocks map[board.BlockID]bool // blocks with placements that the feed has not received yet
	shards [board.Shards]uint64   // active settings version
	older  [board.Shards]int      // pending placements under older settings
	health store.Health
}

// Start opens the board in the store, creates it if there is none, and starts the actors. The caller closes the store after Stop.
func Start(ctx context.Context, config Config) (*System, error) {
	if config.Ownership == nil && config.Network != nil {
		config.Ownership = newClusterOwnership(config.Network)
	} else if config.Ownership == nil {
		config.Ownership = Alone{config.Node.Address}
	}
	if config.Clock == nil {
		config.Clock = NewSystemClock()
	}
	if config.CrashPoint == nil {
		config.CrashPoint = func(string) {}
	}
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	s := &System{
		config: config, node: config.Node, store: config.Store, log: config.Logger, metrics: newMetrics(config.Metrics),
		guard: newClockGuard(config.Clock), loads: newSlots(LoadsMax), workers: newWorkers(), statusDue: make(chan struct{}, 1),
		counted: make([]atomic.Pointer[SubscriberCounters], config.Subscribers),
	}
	s.state.blocks = map[board.BlockID]bool{}
	s.ctx, s.stop = context.WithCancel(context.Background())
	s.storeIO = &storeIO{store: s.store, slots: newSlots(s.store.Capabilities().Slots), rows: newSlots(RowReadsMax), metrics: s.metrics, log: s.log, crash: config.CrashPoint, ctx: s.ctx}
	rules, err := s.openBoard(ctx)
	if err != nil {
		s.stop()
		return nil, fmt.Errorf("actors: open board: %w", err)
	}
	blocks, err := s.store.Blocks(ctx)
	if err != nil {
		s.stop()
		return nil, fmt.Errorf("actors: list blocks: %w", err)
	}
	for _, b := range blocks {
		s.state.blocks[b] = true
	}
	s.bodyRules.Store(rules.Version())
	s.spawn(rules)
	s.registerGauges(config.Metrics)
	s.startTimers()
	return s, nil
}

func (s *System) random() uint64 { return rand.Uint64() }

// spawn starts the actors: subscribers, feed, settings, shards. Regions are spawned at first use.
func (s *System) spawn(rules *Rules) {
	quiet := func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.NewTextHandler(io.Discard, nil)) }
	s.actors = actor.NewActorSystem(actor.WithLoggerFactory(quiet))
	s.root = s.actors.Root
	s.router = &router{
		root: s.root, later: func(d time.Duration, f func()) { time.AfterFunc(d, f) }, node: s.node, ownership: s.config.Ownership, network: s.config.Network, metrics: s.metrics, regions: map[board.RegionID]*actor.PID{},
		waiterID: func() wire.SessionID { return wire.SessionID(s.lastSession.Add(1)) | waiterBit },
	}
	s.lastSession.Store(rand.Uint64() >> 2) // so that late answers for an earlier process reach no session
	s.router.rules.Store(rules)
	// Each region gets a new name, because a region with the same ID may still be waiting for its last commit.
	s.router.spawnRegion = func(id board.RegionID) *actor.PID {
		slots := new(int)
		return s.spawnNamed(fmt.Sprintf("region-%s-%d", id, s.regionInstances.Add(1)), func() actor.Actor { return newRegionActor(id, s, slots) })
	}
	s.userProps = actor.PropsFromProducer(func() actor.Actor { return &userActor{sys: s} },
		actor.WithMailbox(actor.UnboundedLockfree()), actor.WithDispatcher(inline{}))
	// protoactor publishes an actor's name before its mailbox works, so no actor may send until all are spawned.
	s.workers.startup.Add(1)
	defer s.workers.startup.Done()
	s.router.feed, s.router.settings = s.actors.NewLocalPID("feed"), s.actors.NewLocalPID("settings")
	for i := range board.Shards {
		s.router.shards = append(s.router.shards, s.actors.NewLocalPID(shardName(i)))
	}
	for i := range s.config.Subscribers {
		s.router.subscribers = append(s.router.subscribers, s.actors.NewLocalPID(subscriberName(i)))
	}
	s.spawnNamed("settings", func() actor.Actor { return &settingsActor{sys: s} })
	fanout := NewFanout(s.config.Subscribers, runtime.GOMAXPROCS(0), s.random)
	s.spawnNamed("feed", func() actor.Actor { return &feedActor{sys: s, fanout: fanout} })
	for i := range s.config.Subscribers {
		conns := &connections{open: map[wire.SessionID]wire.Conn{}}
		s.spawnNamed(subscriberName(i), func() actor.Actor { return &subscriberActor{index: i, sys: s, conns: conns} })
	}
	for i := range board.Shards {
		s.spawnNamed(shardName(i), func() actor.Actor { return newShardActor(i, s) })
	}
}

// spawnNamed spawns a top-level actor.
func (s *System) spawnNamed(name string, producer func() actor.Actor) *actor.PID {
	panicked := supervision{s.log}
	pid, err := s.root.SpawnNamed(actor.PropsFromProducer(producer, actor.WithGuardian(panicked), actor.WithSupervisor(panicked),
		actor.WithDispatcher(s.workers)), name)
	if err != nil {
		panic(fmt.Sprintf("actors: spawn %s: %v", name, err)) // a name is used twice
	}
	return pid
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
	every(s.config.TickMs, func() {
		for _, pid := range s.router.shards {
			s.root.Send(pid, ShardTick{})
		}
	})
	every(RegionTickMs, func() {
		for _, pid := range s.router.allRegions() {
			s.root.Send(pid, RegionTick{})
		}
	})
	polls := 0
	every(FeedPollMs, func() {
		s.root.Send(s.router.feed, feedPoll{})
		s.tickSubscribers(polls)
		polls++
	})
	every(SettingsTickMs, func() { s.root.Send(s.router.settings, SettingsTick{}) })
	every(HealthMs, s.checkHealth)
	if s.config.Network != nil {
		every(DeltaMs, s.router.flushDeltas)
		s.timers.Go(s.sendStatusLoop)
		s.timers.Go(s.awaitBlocks)
	}
	s.checkHealth()
}

// checkHealth decides whether the whole node refuses new placements.
func (s *System) checkHealth() {
	h := s.store.Health(s.ctx)
	s.state.mu.Lock()
	before := s.state.health
	s.state.health = h
	s.state.mu.Unlock()
	if (before.Err == nil) != (h.Err == nil) || before.Tight != h.Tight {
		s.log.Warn("store health changed", "free_bytes", h.FreeBytes, "tight", h.Tight, "error", h.Err)
	}
	code := board.CodeOK
	switch {
	case s.draining.Load() && !s.OthersServe():
		code = board.CodeDraining
	case h.Err != nil || h.Tight:
		code = board.CodeStore
	}
	s.refuse.Store(uint32(code))
}

// refusing returns why the node accepts no placements at the moment, or CodeOK.
func (s *System) refusing() board.Code { return board.Code(s.refuse.Load()) }

// announce sends newer settings to every actor of the node.
func (s *System) announce(rules *Rules) {
	old := s.router.rules.Load()
	if rules.Version() <= old.Version() {
		return
	}
	s.router.rules.Store(rules)
	for _, pid := range s.router.shards {
		s.router.root.Send(pid, SettingsChanged{Rules: rules})
	}
	s.router.toFeed(SettingsChanged{Rules: rules})
	resized := old.Settings().RegionSize != rules.Settings().RegionSize
	for id, pid := range s.router.allRegions() {
		if resized && id.Size != rules.Settings().RegionSize {
			s.router.forgetRegion(id)
			s.router.root.Send(pid, retireRegion{})
			continue
		}
		s.router.root.Send(pid, SettingsChanged{Rules: rules})
	}
	s.deliverAwaiting()
	if s.config.Network != nil {
		s.router.toPeers(nodeStatus{SettingsVersion: rules.Version()})
	}
	s.log.Info("settings changed", "version", rules.Version(), "by", rules.Record.By, "why", rules.Record.Why)
}

func (s *System) reportProblem(what string, err error) {
	s.metrics.problems.Inc()
	s.log.Error("stored data could not be used", "what", what, "error", err)
}

// loadAllBlocks loads every block with placements for a feed that starts. It retries until the store answers.
func (s *System) loadAllBlocks() {
	for {
		ctx, cancel := context.WithTimeout(s.ctx, ReadTimeout)
		blocks, err := s.store.Blocks(ctx)
		cancel()
		if err == nil {
			for _, b := range blocks {
				s.router.toBlock(b, EnsureLoaded{Block: b})
			}
			return
		}
		s.storeIO.failed("list_blocks", "the board", err)
		select {
		case <-s.ctx.Done():
			return
		case <-time.After(LoadRetryMs * time.Millisecond):
		}
	}
}

func (s *System) blockReady(b board.BlockID) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	delete(s.state.blocks, b)
}

func (s *System) recordShardActive(e ShardActive) {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	s.state.shards[e.Shard], s.state.older[e.Shard] = e.Version, e.OpenOlder
}
