package actors

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/ops"
	"github.com/placed-board/placed/actors/internal/query"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/internal/storeio"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/blockcache"
)

// The parts of a System. Their packages document their methods.
type (
	// Reader answers what anybody may ask about the board.
	Reader = query.Reader
	// Operator carries out the requests of operators and moderators.
	Operator = ops.Operator
	// Member takes messages and membership changes from the cluster.
	Member = membership.Member
)

// ShardCountTimeout is how long Operator.Status and Drain wait for the shards to count their placements.
const ShardCountTimeout = ops.ShardCountTimeout

// drainPollMs is how often a draining node counts its unfinished placements.
const drainPollMs = 20

// System starts and stops the actors of one node. Its four exported parts are the ways to reach them.
type System struct {
	Sessions *Sessions // for players: a placement enters here
	Reader   *Reader
	Operator *Operator
	Member   *Member

	*shells
	process *node.Process      // runs the actors; nil in the simulation
	stop    context.CancelFunc // ends the node's context, and so its timers and store calls
	timers  sync.WaitGroup
}

// Start opens the board in the store, creates it if there is none, and starts the actors. The caller closes the store
// after Stop.
func Start(ctx context.Context, config Config) (*System, error) {
	if config.Clock == nil {
		config.Clock = node.NewSystemClock()
	}
	if config.CrashPoint == nil {
		config.CrashPoint = func(string) {}
	}
	if err := config.Validate(); err != nil {
		return nil, fmt.Errorf("actors: %w", err)
	}
	running, stop := context.WithCancel(context.Background())
	panics := node.NewPanics(config.Logger)
	process := node.NewProcess(panics, running.Done())
	s := newSystem(running, config, process, node.NewMetrics(config.Metrics), panics)
	s.process, s.stop = process, stop
	if err := loadBoard(ctx, s.node, config.Board); err != nil {
		stop()
		process.Shutdown(nil)
		return nil, err
	}
	// No actor may run until the router knows all permanent actors.
	process.Hold(func() { s.spawnPermanent(runtime.GOMAXPROCS(0)) })
	s.registerGauges(config.Metrics)
	s.startTimers()
	return s, nil
}

// newSystem connects the parts of a node that runs until ctx ends. It starts no actor, and fills in no defaults of
// config.
func newSystem(
	ctx context.Context, config Config, env node.Environment, metrics *node.Metrics, panics *node.Panics,
) *System {
	n := &node.State{
		Self:        config.Node,
		Role:        config.Role,
		Version:     config.Version,
		Commit:      config.Commit,
		OtherKey:    config.OtherKey,
		Store:       config.Store,
		Roster:      config.Roster,
		Format:      config.Format,
		Network:     config.Network,
		Env:         env,
		Clock:       node.NewGuardedClock(config.Clock),
		Log:         config.Logger,
		Metrics:     metrics,
		Panics:      panics,
		Ctx:         ctx,
		Subscribers: make(node.SubscriberCounters, config.SubscriberActors),
	}
	if n.Self.Shared && n.Role == RolePeer { // only a cluster of equal nodes shares its store, which is Cassandra
		n.BlockCache = blockcache.New(config.BlockCacheBytes)
	}
	calls := storeio.New(n, config.CrashPoint)
	r := router.New(n)
	peers := membership.NewPeers(n)
	health := membership.NewHealth(n, r, peers)
	reader := query.NewReader(n, r, peers, health)
	member := membership.NewMember(n, r, calls, peers, health)
	return &System{
		Sessions: &Sessions{node: n, router: r, reader: reader},
		Reader:   reader,
		Operator: ops.NewOperator(n, r, peers, health, reader),
		Member:   member,
		shells: &shells{
			node:             n,
			router:           r,
			store:            calls,
			peers:            peers,
			health:           health,
			member:           member,
			crash:            config.CrashPoint,
			paceAboveViewers: config.PaceAboveViewers,
			shardRowsMax:     max(config.CachedRows/board.UserShards, 1),
			active:           newActivities(),
		},
	}
}

// Drain prepares the node for stopping. In a cluster, the node hands its shards and regions to the other nodes. A
// single node refuses new placements. Drain returns when all placements are finished, or when ctx ends. It leaves the
// sessions open: package transport asks their clients to reconnect.
func (s *System) Drain(ctx context.Context) {
	s.health.StartDraining()
	for ctx.Err() == nil && s.Operator.Unfinished() > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(drainPollMs * time.Millisecond):
		}
	}
}

// Stop writes snapshots and stops the actors. Clients retry placements that have no answer yet.
func (s *System) Stop(ctx context.Context) {
	regions := s.router.AllRegions()
	done := make(chan struct{}, len(regions))
	for _, pid := range regions {
		s.node.Env.Send(pid, region.SnapshotBlocks{Reply: func() { done <- struct{}{} }})
	}
	for range regions {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	s.router.PublishToPeers() // no timer will send the last placements
	s.stop()
	s.timers.Wait()
	s.Member.AwaitJoin() // s.stop has cancelled the background work of Member.Join; wait until that work has ended
	local := &s.router.Local
	runningRegions := slices.Collect(maps.Values(s.router.AllRegions()))
	all := slices.Concat(runningRegions, local.Shards, local.Subscribers, []*actor.PID{local.Feed, local.Settings})
	s.process.Shutdown(all)
}
