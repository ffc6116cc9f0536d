package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// targetFlags say which server a command measures.
type targetFlags struct {
	URL     string `help:"URL of a running node. By default, bench starts its own." placeholder:"URL"`
	Admin   string `help:"Admin URL of that node. bench then verifies its journals, reports each node's share, and makes invites if the board needs them. The token is read from PLACED_ADMIN_TOKEN." placeholder:"URL"`
	Shared  bool   `help:"Other people use the board too, so do not count unexpected placements as errors."`
	Placed  string `help:"The placed binary to run. By default, bench builds it from this module." placeholder:"FILE" env:"BENCH_PLACED"`
	DataDir string `help:"Data folder of the node that bench starts. The default is a temporary one." placeholder:"DIR"`
	storeFlags
	Cooldown time.Duration `help:"Cooldown of the node that bench starts." default:"50ms"`
	Width    int           `help:"Width of its board, in tiles." default:"1000"`
	Height   int           `help:"Height of its board, in tiles." default:"1000"`

	edges int      // to start with the node
	flags []string // further flags of every node
}

// storeFlags choose the store of the nodes that bench starts.
type storeFlags struct {
	Store          string   `help:"Store of the node that bench starts." enum:"pebble,cassandra,mem" default:"pebble"`
	CassandraHosts []string `help:"With --store=cassandra: its nodes, as host or host:port." default:"127.0.0.1"`
	Keyspace       string   `help:"With --store=cassandra: the keyspace, which must not hold a board yet." default:"placed_bench"`
	Nodes          int      `help:"With --store=cassandra: how many placed nodes to start." default:"1"`
}

const storeCassandra = "cassandra"

// server is the server under test: one or more nodes that share a board.
type server struct {
	url       string
	api       *client.API
	settings  board.Settings
	node      *target.Node   // nil with --url
	frontends []*target.Node // the started nodes that accept sessions
	admin     *client.Admin  // nil with --url, unless --admin is set
	exclusive bool           // nobody else places

	needsInvites bool // the board does not let programs choose a name
}

// open starts the server, or connects to --url.
func (f *targetFlags) open(ctx context.Context) (*server, error) {
	if f.Nodes > 1 && (f.Store != storeCassandra || f.URL != "") {
		return nil, usageError(errors.New("--nodes needs --store cassandra, and cannot be combined with --url"))
	}
	srv := &server{url: f.URL, exclusive: !f.Shared}
	if f.URL == "" {
		node, err := target.Start(ctx, target.Options{
			Binary: f.Placed, DataDir: f.DataDir, Store: f.Store, CassandraHosts: f.CassandraHosts, Keyspace: f.Keyspace,
			Nodes: f.Nodes, Edges: f.edges, Cooldown: f.Cooldown, Width: f.Width, Height: f.Height, Flags: f.flags,
			KeepLog: f.Nodes > 1,
		})
		if err != nil {
			return nil, err
		}
		srv.node, srv.url, srv.frontends = node, node.URL, node.Nodes()
		if f.edges > 0 {
			srv.frontends = srv.frontends[1:]
		}
		if srv.admin, err = node.Admin(); err != nil {
			return nil, errors.Join(err, srv.close())
		}
	} else if f.Admin != "" {
		srv.admin = &client.Admin{URL: f.Admin, Token: os.Getenv("PLACED_ADMIN_TOKEN"), By: "bench"}
	}
	srv.api = &client.API{URL: srv.url}
	if err := srv.readSettings(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("read the settings of %s: %w", srv.url, err), srv.close())
	}
	return srv, nil
}

// readSettings sets settings and needsInvites. With --admin, it can read those of a private board too.
func (srv *server) readSettings(ctx context.Context) error {
	if srv.admin == nil || srv.node != nil {
		config, err := srv.api.Config(ctx)
		srv.settings = config.Settings
		return srv.adviseOnSignIn(err)
	}
	record, err := srv.admin.Settings(ctx)
	if err != nil {
		return err
	}
	status, err := srv.admin.Status(ctx)
	if err != nil {
		return err
	}
	srv.settings = record.Settings
	srv.needsInvites = record.Captcha || status.Access.Players != board.AudienceAnybody
	return nil
}

func (srv *server) close() error {
	if srv.node == nil {
		return nil
	}
	return srv.node.Close()
}

// describe says what is measured, for the report's header.
func (srv *server) describe() string {
	where := "at " + srv.url
	if srv.node != nil {
		where = "started by bench at " + srv.url
	}
	return fmt.Sprintf("node %s, board %dx%d, cooldown %v", where, srv.settings.Width, srv.settings.Height, srv.cooldown())
}

func (srv *server) cooldown() time.Duration {
	return time.Duration(srv.settings.CooldownMs) * time.Millisecond
}

// urls returns the URLs of the nodes that take sessions.
func (srv *server) urls() []string {
	if srv.node == nil {
		return []string{srv.url}
	}
	var urls []string
	for _, n := range srv.frontends {
		urls = append(urls, n.URL)
	}
	return urls
}

// addresses returns host:port of the started nodes that accept sessions.
func (srv *server) addresses() []string {
	var addresses []string
	for _, n := range srv.frontends {
		addresses = append(addresses, strings.TrimPrefix(n.URL, "http://"))
	}
	return addresses
}

// cpu returns the CPU time that all nodes have used so far, or 0 with --url.
func (srv *server) cpu() time.Duration {
	if srv.node == nil {
		return 0
	}
	total := time.Duration(0)
	for _, n := range srv.node.Nodes() {
		used, _ := measure.ProcessCPU(n.PID())
		total += used
	}
	return total
}

const verifyTimeout = 10 * time.Minute

// verify has the server verify its journals. It returns one check, or none without access to the admin API.
func (srv *server) verify(ctx context.Context) []measure.Check {
	if srv.admin == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	const name = "violations found by the server's own replay of its journals"
	report, err := srv.admin.Verify(ctx, nil)
	if err != nil {
		check := measure.NotMeasured(name, "0", err.Error())
		check.Invariant = true
		return []measure.Check{check}
	}
	detail := ""
	if len(report.Violations) > 0 {
		detail = report.Violations[0].Invariant + ": " + report.Violations[0].What
	}
	check := measure.Zero(name, report.Count, detail)
	check.Value += fmt.Sprintf(" in %d placements of %d users", report.Placements, report.Users)
	return []measure.Check{check}
}

// boardSide is the side of the board of 2017, in tiles.
const boardSide = 1000

// binaryFlag is part of commands that start their own node.
type binaryFlag struct {
	Placed string `help:"The placed binary to run. By default, bench builds it from this module." placeholder:"FILE" env:"BENCH_PLACED"`
}
