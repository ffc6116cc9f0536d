package serve

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"runtime"
	"time"

	"github.com/alecthomas/kong"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/cassandraflags"
	"github.com/placed-board/placed/cmd/placed/internal/cmdline"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/parse"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/gctune"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/timerslack"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/transport/auth"
)

// Command has the flags of placed serve. Nothing changes them after AfterApply.
type Command struct {
	Listen      string `default:"localhost:8080" help:"Address for players; :8080 admits other machines."`
	AdminListen string `default:"localhost:8081" help:"Address of the operators' listener, for placed ctl and /metrics. Empty turns it off."`
	DataDir     string `default:"./placed-data" type:"path" help:"Directory of the board and its secrets. With --store cassandra, the board is not in it."`

	Store string `default:"pebble" enum:"pebble,cassandra,mem" help:"Where the board is stored: pebble (the embedded store), cassandra, or mem (lost on exit)."`

	domainFlags          `embed:"" group:"HTTPS under your own name:"`
	cassandraflags.Flags `embed:"" group:"The board in Cassandra, with --store cassandra:"`
	CassandraAcceptLoss  bool `group:"The board in Cassandra, with --store cassandra:" help:"Serve even if Cassandra's settings can lose accepted tiles in a crash, or cannot be read."`
	clusterFlags         `embed:"" group:"Edges, and several nodes on Cassandra:"`
	accessFlags          `embed:"" group:"Signing in, TLS and proxies:"`
	continuousFlags      `embed:"" group:"Continuous backup:"`
	backupFlags          `embed:"" group:"Scheduled backups:"`
	webhookFlags         `embed:""`

	Title      string        `placeholder:"TEXT" group:"For a new board only:" help:"The event's name, up to 60 characters."`
	Width      int           `default:"1000" group:"For a new board only:" help:"Width in tiles, 1 to 10000."`
	Height     int           `default:"1000" group:"For a new board only:" help:"Height in tiles, 1 to 10000."`
	Cooldown   time.Duration `default:"5m" group:"For a new board only:" help:"Wait between a player's tiles, 0 to 24h."`
	SavedTurns int           `default:"1" group:"For a new board only:" help:"How many unused turns a player can collect, 1 to 100."`
	RegionSize int           `default:"100" group:"For a new board only:" help:"Side length of a region in tiles, a multiple of 100. Nodes divide the board by regions."`

	PaletteFile string `type:"path" placeholder:"FILE" group:"For a new board only:" help:"2 to 256 colours: JSON, CSV, a palette of GIMP, JASC or Paint.NET, or a list such as #FF0000 red. The first is the background."`

	Unlimited             []ipPrefix `default:"127.0.0.0/8,::1/128" group:"Limits:" help:"Addresses and networks (CIDR) that are exempt from the limits per address, and on messages."`
	ConnectionsPerAddress int        `default:"2000" group:"Limits:" help:"Maximum connections per address (IPv6: per /64). placed ctl settings set can override it."`
	RequestsPerSecond     int        `default:"1000" group:"Limits:" help:"Maximum HTTP requests a second per address. placed ctl settings set can override it."`
	SignInsPerHour        int        `default:"500" group:"Limits:" help:"Maximum new players an hour per address, and twice as many per network. placed ctl settings set can override it."`
	MessagesPerSecond     int        `default:"20" group:"Limits:" help:"Maximum messages a second on one websocket."`
	SessionsMax           int        `default:"100000" group:"Limits:" help:"Maximum websockets on this node. The node lowers it to fit its limit of open files."`

	MemoryLimit memlimit.Limit `placeholder:"SIZE" group:"Limits:" help:"Memory that the node may use, such as 2GiB. The default is the limit of its container or service, if there is one."`

	DirectWatchersMax      int `default:"2000" group:"Limits:" help:"Maximum pages that poll the live feed of this node without a cache in between."`
	EventStreamsMax        int `default:"500" group:"Limits:" help:"Maximum open streams of /api/v1/events on this node."`
	EventStreamsPerAddress int `default:"50" group:"Limits:" help:"Maximum open streams of /api/v1/events per address."`

	AllowedOrigins []string `help:"Other origins whose pages may read and place, such as https://example.org. * lets every site read."`
	BasePath       string   `help:"Prefix of all public paths, such as /board. A proxy must not strip it."`
	EmbedOrigins   []string `help:"Origins whose pages may show the board in a frame, such as https://example.org."`
	SecureCookies  bool     `help:"Mark cookies Secure. Set this behind a TLS proxy, unless --public-url begins with https://."`
	PublicMetrics  bool     `help:"Serve /metrics on the public listener too."`

	HoldLevel string `hidden:""` // only refused; see checkNoHold

	ForgetSessionKey string `placeholder:"ID" help:"Make this node's session key the board's, which ends the warning about it. The warning gives the ID."`

	logFlags `embed:""`

	// The caller sets these fields. They have no flags.
	Build            Build              `kong:"-"`
	IsParty          bool               `kong:"-"`
	CassandraStandIn func() store.Store `kong:"-"` // the demo's temporary store, which replaces Cassandra

	memorySource  string // where MemoryLimit comes from, for messages
	memoryWarning string // set if the flag is above the real limit
}

// Build describes the program that runs a node.
type Build struct {
	Version string // such as v1.2.3
	Commit  string // "" if unknown
	// ContainerListen replaces the default of --listen in a container, and is empty elsewhere. With --domain, the node
	// then also listens on httpsListen, so operators can publish either port.
	ContainerListen string
}

// AfterApply is kong's hook after parsing. It fills in the defaults that depend on other flags or on the machine.
func (c *Command) AfterApply(parsed *kong.Context) error {
	given := cmdline.GivenFlags(parsed)
	c.shared = newSharedSetup(parsed, given, c.Store)
	if c.Store == "cassandra" && !given["backup-to-every"] {
		c.BackupToEvery = fullCopyEvery
	}
	c.resolveMemoryLimit(memlimit.FromCgroup(os.DirFS("/")), memlimit.FromGoLimit(memlimit.GoLimit))
	return errors.Join(c.applyDomain(given), c.applyClusterHost(given, systemResolver()), c.cleanBackupTo())
}

// Go runs one thread for each core, and looks for input promptly only while a thread is idle. So a node needs more
// threads on a small machine.
const (
	// With two threads, placements wait whenever both have long work, such as drawing past boards (ADR 0051).
	threadsMin = 4
	// If a crowd keeps all threads busy, the messages of peers and of Cassandra wait for seconds, and the node seems
	// dead. Half of the threads may write to the crowd.
	cassandraThreadsMin = 6
)

// useEnoughThreads raises the number of threads that run Go code, unless the operator has set GOMAXPROCS.
func (c *Command) useEnoughThreads() {
	threads := threadsMin
	if c.Store == "cassandra" {
		threads = cassandraThreadsMin
	}
	if runtime.GOMAXPROCS(0) < threads && os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(threads)
	}
}

// Run serves until SIGTERM or an interrupt, then shuts down gracefully.
func (c *Command) Run(ctx context.Context, s *terminal.Streams) error {
	return c.Serve(ctx, s, func(*node.Node) {})
}

// Serve is RunNode, and also prints what the node serves.
func (c *Command) Serve(ctx context.Context, s *terminal.Streams, onListening func(*node.Node)) error {
	log := c.Logger(s)
	return c.RunNode(ctx, log, func(n *node.Node) {
		c.announce(s, n)
		n.Member().Announce(s.Out)
		c.announceJoin(s, n)
		reportStarted(log)
		onListening(n)
	})
}

// RunNode runs the node until ctx ends. It calls onListening each time that the listeners are open.
func (c *Command) RunNode(ctx context.Context, log *slog.Logger, onListening func(*node.Node)) error {
	if err := c.checkMemoryLimit(); err != nil {
		return err
	}
	defer c.MemoryLimit.Apply()()
	c.useEnoughThreads()
	timerslack.Raise()
	pacing := gctune.DefaultConfig()
	pacing.HeadroomMax = c.MemoryLimit.GarbageBytes()
	go gctune.Pace(ctx, pacing)

	deps := faultDeps()
	deps.Log = log
	configure := func() (node.Config, error) { return c.configure(log) }
	return node.Run(ctx, configure, deps, onListening)
}

// checkFlags returns all mistakes in the flags at once.
func (c *Command) checkFlags() error {
	return errors.Join(
		c.checkNoHold(), c.checkAddresses(), c.checkDomain(), c.checkEdge(), c.checkCluster(c.Store),
		c.CheckCassandra(c.Store), c.checkWebhooks(), c.checkBackups(),
	)
}

// checkNoHold refuses --hold-level. Ignoring it would migrate a board that the operator wants to keep as it is.
func (c *Command) checkNoHold() error {
	if c.HoldLevel == "" {
		return nil
	}
	return terminal.Usagef("--hold-level (PLACED_HOLD_LEVEL) no longer exists, and the board is unchanged. " +
		"This release migrates the board when it starts. To keep a way back, make an archive with placed backup " +
		"of your old release. Then remove the flag")
}

// initialSettings returns the initial settings for a new board.
func (c *Command) initialSettings() (board.Settings, error) {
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
	if c.SavedTurns < 1 || c.SavedTurns > board.SavedTurnsMax {
		return b, terminal.Usagef("%d saved turns are not possible: use 1 to %d", c.SavedTurns, board.SavedTurnsMax)
	}
	if c.SavedTurns > 1 { // the settings leave the default out
		b.SavedTurns = c.SavedTurns
	}
	if err := b.Validate(); err != nil {
		return b, terminal.UsageError(err)
	}
	return b, nil
}
