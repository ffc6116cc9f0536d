package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
	"github.com/placed-board/placed/cmd/placed/internal/democluster"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/transport"
)

// This file runs placed demo --nodes. Each of its child processes runs demo_child.go.

// demoHeaderTimeout is how long the demo's listeners wait for a request's headers. Then they close the connection.
const demoHeaderTimeout = 10 * time.Second

// clusterDemo is one run of the demo of a cluster.
type clusterDemo struct {
	*demoCommand
	streams            *terminal.Streams
	players, operators net.Listener
	store              *demoStore
	adminToken         string
}

// runCluster opens the listeners and the store, and runs the demo on them until ctx ends.
func (c *demoCommand) runCluster(ctx context.Context, s *terminal.Streams) (err error) {
	d := &clusterDemo{demoCommand: c, streams: s}
	d.players, err = listenForDemo("--listen", c.Listen)
	if err != nil {
		return err
	}
	defer d.players.Close()
	d.operators, err = listenForDemo("--admin-listen", c.AdminListen)
	if err != nil {
		return err
	}
	defer d.operators.Close()
	d.adminToken, err = datadir.AdminToken(c.dir)
	if err != nil {
		return err
	}
	d.store, err = c.openStore(ctx, s)
	if err != nil {
		return err
	}
	err = d.run(ctx)
	if ctx.Err() != nil {
		err = nil // Ctrl-C during the start is no failure
	}
	return errors.Join(err, d.store.remove())
}

func listenForDemo(flag, address string) (net.Listener, error) {
	if err := serve.CheckAddress(flag, address); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, node.ListenError(flag, address, err)
	}
	return listener, nil
}

// run creates the board, starts the nodes and the players, and prints the links. The players paint until ctx ends.
func (d *clusterDemo) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fmt.Fprintln(d.streams.Out, "Painting the board and starting the nodes ...")
	mural := demo.NewMural()
	if err := mural.Import(ctx, d.store, d.dir); err != nil {
		return fmt.Errorf("paint the demo's board: %w", err)
	}
	nodes, err := d.newCluster()
	if err != nil {
		return err
	}
	defer nodes.Close()
	context.AfterFunc(ctx, nodes.Close) // this also ends a start that is under way
	for range *d.Nodes {
		started, err := nodes.Add()
		if err != nil {
			return err
		}
		if !<-started {
			return errors.New("a node of the demo did not start")
		}
	}

	audit := demo.NewAudit(d.store)
	operators := nodes.Operators(democluster.OperatorsConfig{
		AdminToken: d.adminToken, PlayerURL: d.playerLink(), Tally: audit.Tally,
	})
	serveUntilDone(ctx, d.players, nodes.Players())
	serveUntilDone(ctx, d.operators, operators)
	admin, err := ctl.NewAdmin(localURL(d.operators.Addr()), d.dir, "demo", ctl.AdminTrust{})
	if err != nil {
		return err
	}
	crowd, err := demo.StartCrowd(ctx, localURL(d.players.Addr()), admin, d.store.perSecond, audit)
	if err != nil {
		return fmt.Errorf("the simulated players: %w", err)
	}
	if err := demo.LayOut(ctx, admin, *d.Nodes); err != nil {
		return fmt.Errorf("lay out the demo's regions: %w", err)
	}
	d.announce(admin, operators.LinkPath())

	var running sync.WaitGroup
	running.Go(func() { crowd.Run(ctx, mural) })
	running.Go(func() { audit.Run(ctx) })
	running.Wait()
	return nil
}

// newCluster returns a cluster whose nodes will run this program, with the same secrets.
func (d *clusterDemo) newCluster() (*democluster.Cluster, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program, to start the nodes: %w", err)
	}
	secret := make(cluster.Secret, transport.SessionKeyBytes)
	rand.Read(secret)
	return democluster.New(democluster.Config{
		Command:   []string{program, "demo", "--child"},
		Env:       []string{"PLACED_ADMIN_TOKEN=" + d.adminToken, serve.JoinSecretVariable + "=" + secret.Text()},
		Dir:       d.dir,
		Store:     d.store,
		Cassandra: d.store.cassandra,
		Tell:      func(news string) { fmt.Fprintln(d.streams.Err, news) },
	}), nil
}

// serveUntilDone serves a listener in the background until ctx ends.
func serveUntilDone(ctx context.Context, listener net.Listener, handler http.Handler) {
	server := &http.Server{Handler: handler, ReadHeaderTimeout: demoHeaderTimeout}
	go server.Serve(listener)
	context.AfterFunc(ctx, func() { _ = server.Close() })
}

// playerLink returns the link to the players' page. Its compact view leaves a single bar below the board.
func (d *clusterDemo) playerLink() string { return playerURL(d.players.Addr()) + "/?view=compact" }

// announce says what runs, and prints the links.
func (d *clusterDemo) announce(admin *client.Admin, linkPath string) {
	out := d.streams.Out
	fmt.Fprintf(out, "The demo is ready, with %s. Simulated players place %d tiles a second.\n",
		terminal.FormatCount(*d.Nodes, "node"), d.store.perSecond)
	fmt.Fprintln(out, d.store.description)
	fmt.Fprintf(out, "  operator  %s%s\n", admin.URL, linkPath)
	fmt.Fprintln(out, "            Open this link first. Split the hot spot there, or kill a node.")
	fmt.Fprintf(out, "  player    %s\n", d.playerLink())
	fmt.Fprintf(out, "  status    %s\n", d.ctlCommandLine(admin.URL, "cluster status"))
	fmt.Fprintln(out, "Ctrl-C stops the demo and deletes its board.")
}
