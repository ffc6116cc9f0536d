package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/measure"
)

// targetFlags say which server a command measures.
type targetFlags struct {
	URL     string `help:"URL of a running node. By default, bench starts its own." placeholder:"URL"`
	Admin   string `help:"Admin URL of that node, to verify its journals at the end. The token is read from PLACED_ADMIN_TOKEN." placeholder:"URL"`
	Shared  bool   `help:"Other people use the board too, so do not count unexpected placements as errors."`
	Placed  string `help:"The placed binary to run. By default, bench builds it from this module." placeholder:"FILE" env:"BENCH_PLACED"`
	DataDir string `help:"Data folder of the node that bench starts. The default is a temporary one." placeholder:"DIR"`
	cassandraFlags
	Cooldown time.Duration `help:"Cooldown of the node that bench starts." default:"50ms"`
	Width    int           `help:"Width of its board, in tiles." default:"1000"`
	Height   int           `help:"Height of its board, in tiles." default:"1000"`

	edges int // to start with the node
}

// cassandraFlags choose the store of the nodes that bench starts.
type cassandraFlags struct {
	Store          string   `help:"Store of the node that bench starts." enum:"pebble,cassandra,mem" default:"pebble"`
	CassandraHosts []string `help:"With --store=cassandra: its nodes, as host or host:port." default:"127.0.0.1"`
	Keyspace       string   `help:"With --store=cassandra: the keyspace, which must not hold a board yet." default:"placed_bench"`
	Nodes          int      `help:"With --store=cassandra: how many placed nodes to start." default:"1"`
}

const storeCassandra = "cassandra"

// stage is the server under test: one or more nodes that share a board.
type stage struct {
	url      string
	api      *client.API
	settings board.Settings
	node     *target.Node   // nil with --url
	front    []*target.Node // the started nodes that accept sessions
	admin    *client.Admin  // nil with --url, unless --admin is set
	sole     bool           // nobody else places
}

// open starts the server, or connects to --url.
func (f *targetFlags) open(ctx context.Context) (*stage, error) {
	if f.Nodes > 1 && (f.Store != storeCassandra || f.URL != "") {
		return nil, usageError(errors.New("--nodes needs --store cassandra, and cannot be combined with --url"))
	}
	st := &stage{url: f.URL, sole: !f.Shared}
	if f.URL == "" {
		node, err := target.Start(ctx, target.Options{
			Binary: f.Placed, DataDir: f.DataDir, Store: f.Store, CassandraHosts: f.CassandraHosts, Keyspace: f.Keyspace,
			Nodes: f.Nodes, Edges: f.edges, Cooldown: f.Cooldown, Width: f.Width, Height: f.Height,
		})
		if err != nil {
			return nil, err
		}
		st.node, st.url, st.front = node, node.URL, node.Nodes()
		if f.edges > 0 {
			st.front = st.front[1:]
		}
		if st.admin, err = node.Admin(); err != nil {
			return nil, errors.Join(err, st.close())
		}
	} else if f.Admin != "" {
		st.admin = &client.Admin{URL: f.Admin, Token: os.Getenv("PLACED_ADMIN_TOKEN"), By: "bench"}
	}
	st.api = &client.API{URL: st.url}
	config, err := st.api.Config(ctx)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("read the settings of %s: %w", st.url, err), st.close())
	}
	st.settings = config.Settings
	return st, nil
}

func (st *stage) close() error {
	if st.node == nil {
		return nil
	}
	return st.node.Close()
}

// note says what is measured, for the report's header.
func (st *stage) note() string {
	whose := "at " + st.url
	if st.node != nil {
		whose = "started by bench at " + st.url
	}
	return fmt.Sprintf("node %s, board %dx%d, cooldown %v", whose, st.settings.Width, st.settings.Height, st.cooldown())
}

func (st *stage) cooldown() time.Duration {
	return time.Duration(st.settings.CooldownMs) * time.Millisecond
}

// urls returns the URLs of the nodes that take sessions.
func (st *stage) urls() []string {
	if st.node == nil {
		return []string{st.url}
	}
	var urls []string
	for _, n := range st.front {
		urls = append(urls, n.URL)
	}
	return urls
}

// addresses returns host:port of the started nodes that accept sessions.
func (st *stage) addresses() []string {
	var addresses []string
	for _, n := range st.front {
		addresses = append(addresses, strings.TrimPrefix(n.URL, "http://"))
	}
	return addresses
}

// cpu returns the CPU time that all nodes have used so far, or 0 with --url.
func (st *stage) cpu() time.Duration {
	if st.node == nil {
		return 0
	}
	total := time.Duration(0)
	for _, n := range st.node.Nodes() {
		used, _ := measure.ProcessCPU(n.PID())
		total += used
	}
	return total
}

const verifyWait = 10 * time.Minute

// verify has the server verify its journals. It returns one check, or none without access to the admin API.
func (st *stage) verify(ctx context.Context) []measure.Check {
	if st.admin == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, verifyWait)
	defer cancel()
	const name = "violations found by the server's own replay of its journals"
	report, err := st.admin.Verify(ctx, nil)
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
