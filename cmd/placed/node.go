package main

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/cmd/placed/internal/transfer"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/webhook"
)

// Timeouts for shutting down and for opening the store.
const (
	drainTimeout     = 10 * time.Second // starts after --drain-notice
	stopTimeout      = 10 * time.Second // to write snapshots
	shortStopTimeout = time.Second      // replaces stopTimeout if the drain timed out: a stuck store is unlikely to recover
	openTimeout      = 60 * time.Second // to open the store; then the start fails. Edges wait without a limit
)

// errRestart ends a run after which the node must start again. That happens when the board was reset, when the sign-in mode
// has changed, and on an edge whose owner now serves a different board.
var errRestart = errors.New("the node restarts")

// runOnce starts a node, serves until ctx ends or the node asks to stop, and closes everything in reverse order.
func (c *serveCommand) runOnce(ctx context.Context, s *terminal.Streams) error {
	n := c.newNode(ctx, c.logger(s))
	err := n.start(ctx,
		n.configure,
		n.standBy,
		n.openBackupKey,
		n.openStore,
		n.prepareContinuousBackup,
		n.startActors,
		n.storeHold,
		n.checkPrivate,
		n.checkSessionKey,
		n.resolveAuth,
		n.openServices,
		n.logHold,
		n.saveTurnsOnNewBoard,
		n.applyPrivate,
		n.scheduleBackups,
		n.listen,
		n.startContinuousBackup,
		n.startWorkers,
	)
	if err == nil {
		c.announce(s, n.server, n.system, n.config.Auth)
		n.member.Announce(s.Out)
		c.announceJoin(s, n.member, n.server.Addr())
		n.reportStarted()
		if c.onListening != nil {
			c.onListening(n.server)
		}
		err = n.serve()
		c.keepPorts(n.server)
	}
	if err := errors.Join(err, n.close()); err != nil {
		return err
	}
	if errors.Is(context.Cause(n.running), errRestart) {
		return errRestart
	}
	return nil
}

// node is one run of a node. The steps of runOnce fill it in, from top to bottom.
type node struct {
	*serveCommand // the flags, which outlive a restart

	log       *slog.Logger
	metrics   *prometheus.Registry
	startedAt time.Time
	running   context.Context         // ends when the node is to stop
	stop      context.CancelCauseFunc // ends running
	closers   []func() error          // in the order of starting

	initial      board.Settings // for a new board
	config       transport.Config
	keyMadeMs    int64 // when this run has made the session key, or 0
	keyWarnings  []string
	stopStandby  func()
	store        store.Store
	owner        store.Owner // identifies this node in its commits
	member       *join.Node  // nil for a single node
	system       *actors.System
	services     *app.Services
	server       *transport.Server
	webhooks     *webhook.Notifier
	certificates certificateFiles
	backup       continuousBackup
	stopTimeout  time.Duration // for the actors
}

func (c *serveCommand) newNode(ctx context.Context, log *slog.Logger) *node {
	n := &node{serveCommand: c, log: log, metrics: prometheus.NewRegistry(), startedAt: time.Now(), stopTimeout: stopTimeout}
	n.metrics.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), buildInfo())
	n.running, n.stop = context.WithCancelCause(ctx)
	return n
}

// start runs steps until one fails. Call close afterwards in either case.
func (n *node) start(ctx context.Context, steps ...func(context.Context) error) error {
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

// onClose adds something that close must stop, and that cannot fail.
func (n *node) onClose(stop func()) {
	n.closers = append(n.closers, func() error { stop(); return nil })
}

// close stops what has started: the server, the services, the actors, the membership and the store, in that order.
func (n *node) close() (err error) {
	n.stop(nil)
	for _, closer := range slices.Backward(n.closers) {
		err = errors.Join(err, closer())
	}
	return err
}

// requestRestart restarts the node within this process.
func (n *node) requestRestart() { n.stop(errRestart) }

// readFlags checks the flags before anything is written. Then it reads or creates the secrets.
func (n *node) readFlags(context.Context) (err error) {
	if n.initial, err = n.initialSettings(); err != nil {
		return err
	}
	if err := n.checkFlags(); err != nil {
		return err
	}
	if n.backup.bucket, err = n.openBackupBucket(); err != nil {
		return err
	}
	hadKey := datadir.HasSessionKeyFile(n.DataDir)
	n.config, err = n.transportConfig(n.log)
	if !hadKey && datadir.HasSessionKeyFile(n.DataDir) {
		n.keyMadeMs = time.Now().UnixMilli()
	}
	return err
}

// openStore opens the store, and checks that this release can read it.
func (n *node) openStore(ctx context.Context) (err error) {
	if n.store, err = n.connectStore(ctx); err != nil {
		return err
	}
	n.closers = append(n.closers, n.store.Close)
	return people.CheckLevel(ctx, n.store)
}

// connectStore opens the store that the flags choose. An edge with a join secret also gets the session key from its owner.
func (n *node) connectStore(ctx context.Context) (store.Store, error) {
	if n.EdgeOf != "" {
		st, err := join.OpenEdgeStore(ctx, n.joinConfig(n.config.SessionKey), n.log)
		if err != nil {
			return nil, err
		}
		n.config.SessionKey = st.SessionKey
		return st, nil
	}
	shared := n.role() == actors.RoleOwnerWithEdges // its edges also write invites to this store
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	switch n.Store {
	case "mem":
		if shared {
			return mem.NewShared(mem.NewData()), nil
		}
		return mem.New(), nil
	case "cassandra":
		return n.OpenCassandra(ctx, n.log, n.metrics)
	default:
		st, err := datadir.Open(n.DataDir, n.MemoryLimit, spareStoreFiles(n.SessionsMax, openFileLimit()), n.log)
		if err != nil {
			return nil, err
		}
		st.Shared = shared
		return st, nil
	}
}

// startActors joins the cluster, if there is one, and starts the actors.
func (n *node) startActors(ctx context.Context) (err error) {
	config := n.actorsConfig()
	if n.member, err = n.joinCluster(ctx, &config, n.config.SessionKey); err != nil {
		return err
	}
	n.onClose(n.member.Close)
	if n.system, err = actors.Start(ctx, config); err != nil {
		return err
	}
	n.onClose(func() {
		ctx, cancel := context.WithTimeout(context.Background(), n.stopTimeout)
		defer cancel()
		n.system.Stop(ctx)
	})
	n.member.Attach(n.system)
	n.owner = store.Owner{Address: config.Node.Address, Incarnation: config.Node.Incarnation}
	return nil
}

// actorsConfig returns the configuration of a single node's actors. joinCluster adapts it to a cluster.
func (n *node) actorsConfig() actors.Config {
	config := actors.DefaultConfig()
	config.Node = actors.Node{ID: xxhash.Sum64String(n.Listen), Address: n.Listen, Incarnation: rand.Uint64()}
	if n.Store != "cassandra" {
		config.Node.ID, config.Node.Address = 1, "alone" // an embedded store has one node, wherever it listens
	}
	config.Store, config.Logger, config.Metrics = n.store, n.log, n.metrics
	config.Board, config.Version, config.CrashPoint = n.initial, version(), crashPoint()
	config.Commit = commit()
	if clock := testClock(); clock != nil {
		config.Clock = clock
	}
	return config
}

// openServices starts names, groups, moderation and the other services.
func (n *node) openServices(ctx context.Context) (err error) {
	config := app.Config{
		Store: n.store, PeopleStore: withPeopleCrashPoint(n.store), Owner: n.owner, Edge: n.role() == actors.RoleEdge,
		Reader: n.system.Reader, Operator: n.system.Operator, Memory: n.MemoryLimit, Log: n.log, Metrics: n.metrics,
		SignIn: string(n.config.Auth), SessionKey: n.config.SessionKey,
		ArchiveDir: filepath.Join(n.DataDir, "archive"), CacheDir: backup.DataDir{Dir: n.DataDir}.Cache(),
		Outdated: n.requestRestart, // the restart then fails, and says why
	}
	if n.member != nil {
		config.Cluster, config.Gate = n.member.Cluster, n.member.Gate()
	}
	if n.services, err = app.Open(ctx, config); err != nil {
		return err
	}
	n.onClose(n.services.Close)
	n.member.SetBoardLevel(func() int { return n.services.People.Upgrade().Level })
	return nil
}

// serverDeps connects the HTTP server to the actors and the services.
func (n *node) serverDeps() transport.Deps {
	system, services := n.system, n.services
	return transport.Deps{
		Sessions: system.Sessions, Placer: system.Sessions,
		Board: system.Reader, History: system.Reader, Events: system.Reader,
		Admin: system.Operator, ClusterInfo: system.Operator, AddDelays: services.Delays.AddTo,

		Names: services.People, Networks: services.Networks, Groups: services.Groups, Moderation: services.Moderation,
		Past: services.Past, Rankings: services.Rankings, Archive: services.Archive, Workers: services.Workers,

		Maintenance: n, Exporter: transfer.NewExporter(n.store, services.Past, services.People, n.MemoryLimit), ParsePalette: parse.Palette,
		LegacyAPI: legacyAPI(n.config, system, n.metrics), Log: n.log, Metrics: n.metrics,
		Drain: func() { n.stop(nil) },
		Warnings: func() []string {
			return slices.Concat(n.keyWarnings, n.certificates.warnings(), n.webhooks.Warnings(), n.backupWarnings())
		},

		OtherWarnings: services.Warnings.OfOthers, Backup: n.backupStatus,
	}
}

// startWorkers starts the background work that depends on flags.
func (n *node) startWorkers(ctx context.Context) error {
	workers := n.services.Workers
	n.certificates = n.watchCertificates(n.member, n.metrics)
	workers.Start(n.certificates.logWarnings(n.log))
	workers.Start(n.restartOnAuthChange())
	if remote, isEdge := n.store.(*join.EdgeStore); isEdge {
		workers.Start(remote.FollowOwner(n.member, n.metrics, n.requestRestart))
	}
	if err := n.startWebhooks(ctx); err != nil {
		return err
	}
	if n.member != nil { // last, because it reads the warnings of the others
		workers.Start(n.services.Warnings.Worker(n.server.Warnings, n.ownBackupStatus))
	}
	return nil
}

// serve answers requests until the node is to stop, and then drains it.
func (n *node) serve() error {
	ended := make(chan error, 1)
	go func() { ended <- n.server.Run(context.Background()) }()
	select {
	case err := <-ended:
		return err
	case <-n.running.Done():
		n.drain()
		<-ended // the drain has closed the listeners
		return nil
	}
}

// drain moves the sessions away and lets the actors finish their pending placements.
func (n *node) drain() {
	timeout := n.DrainNotice + drainTimeout
	n.log.Info("stopping", "timeout", timeout)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { n.system.Drain(ctx) })
	if err := n.server.Drain(ctx); err != nil {
		n.log.Warn("drain was cut short", "error", err)
	}
	wg.Wait()
	if ctx.Err() != nil {
		n.stopTimeout = shortStopTimeout
	}
}
