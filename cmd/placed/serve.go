package main

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/alecthomas/kong"
	"github.com/cespare/xxhash/v2"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"

	"github.com/placed-board/placed/actors"
	"github.com/placed-board/placed/archive/site"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/join"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/internal/gctune"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/webhook"
)

// Timeouts for shutting down and for opening the store.
const (
	drainTimeout     = 10 * time.Second // starts after --drain-notice
	stopTimeout      = 10 * time.Second // to write snapshots
	shortStopTimeout = time.Second      // replaces stopTimeout if the drain timed out: a stuck store is unlikely to recover
	openTimeout      = 60 * time.Second // to open the store; then the start fails. Edges wait without a limit
)

type serveCommand struct {
	Listen      string `default:"localhost:8080" help:"Address for players; :8080 admits other machines."`
	AdminListen string `default:"localhost:8081" help:"Address of the operators' listener, for placed ctl and /metrics. Empty turns it off."`
	DataDir     string `default:"./placed-data" type:"path" help:"Directory of the board and its secrets. With --store cassandra, the board is not in it."`

	Store string `default:"pebble" enum:"pebble,cassandra,mem" help:"Where the board is stored: pebble (the embedded store), cassandra, or mem (lost on exit)."`

	domainFlags          `embed:"" group:"HTTPS under your own name:"`
	cassandraflags.Flags `embed:"" group:"The board in Cassandra, with --store cassandra:"`
	clusterFlags         `embed:"" group:"Edges, and several nodes on Cassandra:"`
	accessFlags          `embed:"" group:"Signing in, TLS and proxies:"`
	backupFlags          `embed:"" group:"Scheduled backups:"`
	webhookFlags         `embed:""`

	Title      string        `placeholder:"TEXT" group:"For a new board only:" help:"The event's name, up to 60 characters."`
	Width      int           `default:"1000" group:"For a new board only:" help:"Width in tiles, 1 to 10000."`
	Height     int           `default:"1000" group:"For a new board only:" help:"Height in tiles, 1 to 10000."`
	Cooldown   time.Duration `default:"5m" group:"For a new board only:" help:"Wait between a player's tiles, 0 to 24h."`
	SavedTurns int           `default:"1" group:"For a new board only:" help:"How many unused turns a player can collect, 1 to 100."`
	RegionSize int           `default:"100" group:"For a new board only:" help:"Side length of a region in tiles, a multiple of 100. Nodes divide the board by regions."`

	PaletteFile string `type:"path" placeholder:"FILE" group:"For a new board only:" help:"2 to 256 colours: JSON, CSV, a palette of GIMP, JASC or Paint.NET, or a list such as #FF0000 red. The first is the background."`

	Unlimited             []ipPrefix `default:"127.0.0.0/8,::1/128" group:"Limits:" help:"Addresses and networks (CIDR) that are exempt from rate and connection limits."`
	ConnectionsPerAddress int        `default:"2000" group:"Limits:" help:"Maximum connections per address (IPv6: per /64). placed ctl settings set can override it."`
	RequestsPerSecond     int        `default:"1000" group:"Limits:" help:"Maximum HTTP requests a second per address. placed ctl settings set can override it."`
	SignInsPerHour        int        `default:"500" group:"Limits:" help:"Maximum new guests an hour per IPv4 /24 or IPv6 /48. placed ctl settings set can override it."`
	MessagesPerSecond     int        `default:"20" group:"Limits:" help:"Maximum messages a second on one websocket."`
	SessionsMax           int        `default:"100000" group:"Limits:" help:"Maximum websockets on this node. The node lowers it to fit its limit of open files."`

	DirectWatchersMax      int `default:"2000" group:"Limits:" help:"Maximum pages that poll the live feed of this node without a cache in between."`
	EventStreamsMax        int `default:"500" group:"Limits:" help:"Maximum open streams of /api/v1/events on this node."`
	EventStreamsPerAddress int `default:"50" group:"Limits:" help:"Maximum open streams of /api/v1/events per address."`

	AllowedOrigins []string `help:"Other origins whose pages may read and place, such as https://example.org. * lets every site read."`
	BasePath       string   `help:"Prefix of all public paths, such as /board. A proxy must not strip it."`
	EmbedOrigins   []string `help:"Origins whose pages may show the board in a frame, such as https://example.org."`
	SecureCookies  bool     `help:"Mark cookies Secure. Set this behind a TLS proxy."`
	PublicMetrics  bool     `help:"Serve /metrics on the public listener too."`

	logFlags `embed:""`

	onListening func(*transport.Server) // if not nil, called each time that the listeners are open
}

// AfterApply is kong's hook after parsing. It applies the flags that change the defaults of others.
func (c *serveCommand) AfterApply(parsed *kong.Context) error {
	given := givenFlags(parsed)
	c.shared = newSharedSetup(parsed, given)
	return errors.Join(c.applyDomain(given), c.applyClusterHost(given))
}

// Run serves until SIGTERM or an interrupt, then shuts down gracefully.
func (c *serveCommand) Run(ctx context.Context, s *terminal.Streams) error {
	go gctune.Pace(ctx, gctune.DefaultConfig())
	for {
		restart, err := c.runOnce(ctx, s)
		if errors.Is(err, join.ErrOwnerUnreachable) {
			restart, err = join.AwaitNextPoll(ctx), nil
		}
		if err != nil || !restart || ctx.Err() != nil {
			return err
		}
	}
}

// runOnce opens the store, serves until shutdown, and closes the store. restart reports whether the node must start again, because the board
// was reset, the sign-in mode changed, or this is an edge and the node with the store has another board now.
func (c *serveCommand) runOnce(ctx context.Context, s *terminal.Streams) (restart bool, err error) {
	log, started := c.logger(s), time.Now()
	initial, err := c.initialSettings()
	if err != nil {
		return false, err
	}
	if err := c.checkFlags(); err != nil {
		return false, err // before anything is written
	}
	config, err := c.transportConfig(log)
	if err != nil {
		return false, err
	}
	stopStandby, err := c.standBy(config, log)
	if err != nil {
		return false, err
	}
	defer stopStandby()
	registry := prometheus.NewRegistry()
	st, err := c.openStore(ctx, log, registry, &config.SessionKey)
	if err != nil {
		return false, err
	}
	if err := people.CheckLevel(ctx, st); err != nil {
		return false, errors.Join(err, st.Close())
	}
	registry.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}), buildInfo())
	actorsConfig := c.actorsConfig(st, initial, log, registry)
	member, err := c.joinCluster(ctx, &actorsConfig, config.SessionKey)
	if err != nil {
		return false, errors.Join(err, st.Close())
	}
	defer member.Close()
	system, err := actors.Start(ctx, actorsConfig)
	if err != nil {
		return false, errors.Join(err, st.Close())
	}
	member.Attach(system)
	served := &servedBoard{dir: c.DataDir, store: st, system: system, member: member, log: log, workers: worker.NewGroup(log, registry), restart: make(chan struct{}, 1)}
	ctx, drain := context.WithCancel(ctx)
	defer drain()
	past := history.NewPast(st, system.Operator.SettingsHistory)
	if c.role() != actors.RoleEdge { // only the node with the store writes checkpoints and events
		served.workers.Start(past.Worker())
		served.workers.Start(history.NewFollower(st).Worker(system.Reader))
	}
	webhooks := webhook.New(c.webhookSource(), registry)
	certificates := c.watchCertificates(member, registry)
	served.workers.Start(certificates.logWarnings(log))
	warnings := func() []string {
		return slices.Concat(certificates.warnings(), webhooks.Warnings())
	}
	deps := transport.Deps{
		Sessions: system.Sessions, Placer: system.Sessions, Board: system.Reader, Admin: system.Operator, ClusterInfo: system.Operator, Drain: drain, History: system.Reader,
		Events: system.Reader, Past: past, Maintenance: served, Workers: served.workers, Log: log, Metrics: registry, Warnings: warnings,
		Archive:   site.NewLibrary(ctx, filepath.Join(c.DataDir, "archive"), system.Reader.Epoch(), st),
		LegacyAPI: legacyAPI(config, system, registry), ParsePalette: parse.Palette,
	}
	closeRegistry, err := c.setUpPeople(ctx, served, actorsConfig.Node, &config, &deps)
	defer closeRegistry()
	var server *transport.Server
	if err == nil {
		c.saveTurnsOnNewBoard(ctx, served, deps.Names, started)
		err = c.scheduleBackups(served, registry)
	}
	if err == nil {
		stopStandby()
		server, err = c.listen(config, deps)
	}
	if err == nil {
		err = c.startWebhooks(webhooks, served, server, config.PublicURL, deps.Names)
	}
	if err != nil {
		served.workers.Stop()
		system.Stop(context.Background())
		return false, errors.Join(err, st.Close())
	}
	c.announce(s, server, system, config.Auth)
	member.Announce(s.Out)
	c.announceJoin(s, member, server.Addr())
	served.workers.Start(c.restartOnAuthChange(served, config))
	if remote, isEdge := st.(*join.EdgeStore); isEdge {
		served.workers.Start(remote.FollowOwner(member, registry, served.requestRestart))
	}
	err = c.serve(ctx, server, served)
	c.keepPorts(server)
	return len(served.restart) > 0, err
}

// checkFlags returns all mistakes in the flags at once.
func (c *serveCommand) checkFlags() error {
	return errors.Join(c.checkAddresses(), c.checkDomain(), c.checkEdge(), c.checkCluster(c.Store), c.CheckCassandra(c.Store), c.checkWebhooks(), c.checkBackups())
}

// actorsConfig returns the configuration of a single node's actors. joinCluster adapts it to a cluster.
func (c *serveCommand) actorsConfig(st store.Store, initial board.Settings, log *slog.Logger, registry *prometheus.Registry) actors.Config {
	config := actors.DefaultConfig()
	config.Node = actors.Node{ID: xxhash.Sum64String(c.Listen), Address: c.Listen, Incarnation: rand.Uint64()}
	if c.Store != "cassandra" {
		config.Node.ID, config.Node.Address = 1, "alone" // an embedded store has one node, wherever it listens
	}
	config.Store, config.Logger, config.Metrics = st, log, registry
	config.Board, config.Version, config.CrashPoint = initial, version(), crashPoint()
	if clock := testClock(); clock != nil {
		config.Clock = clock
	}
	return config
}

// serve runs until ctx ends or a restart is requested. Then it drains the node, stops the actors and closes the store.
func (c *serveCommand) serve(ctx context.Context, server *transport.Server, b *servedBoard) (err error) {
	failed := make(chan error, 1)
	go func() { failed <- server.Run(context.Background()) }()
	if c.onListening != nil {
		c.onListening(server)
	}
	timedOut := false
	select {
	case err = <-failed:
	case <-ctx.Done():
		timedOut = c.drain(server, b.system, b.log)
	case <-b.restart:
		b.requestRestart() // put the request back for runOnce
		timedOut = c.drain(server, b.system, b.log)
	}
	err = errors.Join(err, server.Close())
	b.workers.Stop()
	timeout := stopTimeout
	if timedOut {
		timeout = shortStopTimeout
	}
	stopCtx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	b.system.Stop(stopCtx)
	return errors.Join(err, b.store.Close())
}

// drain moves the sessions away and lets the actors finish their pending placements.
func (c *serveCommand) drain(server *transport.Server, system *actors.System, log *slog.Logger) (timedOut bool) {
	timeout := c.DrainNotice + drainTimeout
	log.Info("stopping", "timeout", timeout)
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var wg sync.WaitGroup
	wg.Go(func() { system.Drain(ctx) })
	if err := server.Drain(ctx); err != nil {
		log.Warn("drain was cut short", "error", err)
	}
	wg.Wait()
	return ctx.Err() != nil
}

// initialSettings returns the initial settings for a new board.
func (c *serveCommand) initialSettings() (board.Settings, error) {
	b := board.DefaultSettings()
	b.Title, b.Width, b.Height, b.RegionSize = c.Title, c.Width, c.Height, c.RegionSize
	b.KeepNames = true
	b.SignIn = cmp.Or(c.Auth, string(auth.Open))
	var err error
	if b.CooldownMs, err = parse.WholeMs("cooldown", c.Cooldown); err != nil {
		return b, err
	}
	if c.PaletteFile != "" {
		if b.Palette, err = parse.PaletteFile(c.PaletteFile); err != nil {
			return b, err
		}
	}
	if c.SavedTurns < 1 || c.SavedTurns > board.SavedTurnsMax { // saveTurnsOnNewBoard stores it
		return b, terminal.Usagef("%d saved turns are not possible: use 1 to %d", c.SavedTurns, board.SavedTurnsMax)
	}
	if err := b.Validate(); err != nil {
		return b, terminal.UsageError(err)
	}
	return b, nil
}

// openStore opens the chosen store. An edge with a join secret also gets the session key from its owner.
func (c *serveCommand) openStore(ctx context.Context, log *slog.Logger, metrics prometheus.Registerer, sessionKey *[]byte) (store.Store, error) {
	if c.EdgeOf != "" {
		st, err := join.OpenEdgeStore(ctx, c.joinConfig(*sessionKey), log)
		if err != nil {
			return nil, err
		}
		*sessionKey = st.SessionKey
		return st, nil
	}
	shared := c.role() == actors.RoleOwnerWithEdges // its edges also write invites to this store
	ctx, cancel := context.WithTimeout(ctx, openTimeout)
	defer cancel()
	switch c.Store {
	case "mem":
		if shared {
			return mem.NewShared(mem.NewData()), nil
		}
		return mem.New(), nil
	case "cassandra":
		return c.OpenCassandra(ctx, log, metrics)
	default:
		st, err := datadir.Open(c.DataDir, log)
		if err != nil {
			return nil, err
		}
		st.Shared = shared
		return st, nil
	}
}

func buildInfo() prometheus.Collector {
	g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: "placed_build_info", Help: "Always 1."}, []string{"version"})
	g.WithLabelValues(version()).Set(1)
	return g
}
