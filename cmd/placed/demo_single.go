package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/demo"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/transport"
	"github.com/placed-board/placed/transport/auth"
)

// runSingle runs the demo of a single node, with groups and a troll, until ctx ends.
func (c *demoCommand) runSingle(ctx context.Context, s *terminal.Streams) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var players sync.WaitGroup
	var playersErr error
	var once sync.Once // the node listens again after a reset
	err := c.serve(ctx, s, func(n *node.Node) {
		once.Do(func() {
			players.Go(func() {
				if err := c.play(ctx, s, n.Server()); err != nil && ctx.Err() == nil {
					playersErr = fmt.Errorf("the simulated players: %w", err)
					cancel()
				}
			})
		})
	})
	cancel()
	players.Wait()
	return errors.Join(err, playersErr)
}

// serve runs placed serve in this process until ctx ends. It shows only the node's warnings and errors.
func (c *demoCommand) serve(ctx context.Context, s *terminal.Streams, onListening func(*node.Node)) error {
	// The simulated players pose as a proxy. They connect from loopback, or from the listener's own address.
	proxies := "127.0.0.1,::1"
	if own, err := net.ResolveTCPAddr("tcp", c.Listen); err == nil && own.IP != nil && !own.IP.IsUnspecified() {
		proxies += "," + own.IP.String()
	}
	quiet := &terminal.Streams{Out: io.Discard, Err: s.Err}
	flags, err := parseServe(ctx, quiet,
		"--data-dir="+c.dir, "--listen="+c.Listen, "--admin-listen="+c.AdminListen,
		fmt.Sprint("--width=", demo.Width), fmt.Sprint("--height=", demo.Height), "--cooldown=0s",
		"--trusted-proxies="+proxies, "--log-level=error", "--backup-to="+serve.NoBackup,
	)
	if err != nil {
		return err
	}
	return flags.Serve(ctx, quiet, onListening)
}

// play starts the simulated players, prints the links, and lets the players paint until ctx ends.
func (c *demoCommand) play(ctx context.Context, s *terminal.Streams, server *transport.Server) error {
	admin, err := ctl.NewAdmin(localURL(server.AdminAddr()), c.dir, "demo", ctl.AdminTrust{})
	if err != nil {
		return err
	}
	hostPage, playerPage := localURL(server.Addr()), playerURL(server.Addr())
	simulation, err := demo.Start(ctx, hostPage, admin)
	if err != nil {
		return err
	}
	host, err := admin.SetRole(ctx, board.RoleRequest{Name: "Demo Host", Role: board.RoleHost})
	if err != nil {
		return err
	}
	_, code, _ := strings.Cut(host.Link, auth.LinkMark)

	fmt.Fprintf(s.Out, "The demo is ready. Simulated players are painting, and a troll arrives in %.0f seconds.\n",
		c.TrollAfter.Seconds())
	fmt.Fprintf(s.Out, "  player  %s\n", playerPage)
	fmt.Fprintf(s.Out, "  host    %s/%s%s\n", hostPage, auth.LinkMark, code)
	if hostPage == playerPage {
		fmt.Fprintln(s.Out, "          Open it in a private window, or the player becomes the host too.")
	}
	fmt.Fprintf(s.Out, "  check   %s\n", c.ctlCommandLine(admin.URL, "verify"))
	fmt.Fprintln(s.Out, "Ctrl-C stops the demo and deletes its board.")
	return simulation.Run(ctx, c.TrollAfter, func(news string) { fmt.Fprintln(s.Out, news) })
}
