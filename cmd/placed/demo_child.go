package main

import (
	"context"
	"io"

	"github.com/placed-board/placed/cmd/placed/internal/democluster"
	"github.com/placed-board/placed/cmd/placed/internal/node"
	"github.com/placed-board/placed/cmd/placed/internal/serve"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

// runDemoChild runs one node of a demo's cluster, until it is drained or killed.
// It is an ordinary node on Cassandra, except that the demo's temporary store may stand in for Cassandra.
func runDemoChild(ctx context.Context, s *terminal.Streams) error {
	link, err := democluster.ConnectToDemo(ctx)
	if err != nil {
		return err
	}
	const anyPort = "127.0.0.1:0"
	quiet := &terminal.Streams{Out: io.Discard, Err: s.Err}
	flags, err := parseServe(ctx, quiet,
		"--store=cassandra", "--data-dir="+link.Setup.Dir, "--backup-to="+serve.NoBackup, "--log-level=warn",
		"--listen="+anyPort, "--admin-listen="+anyPort, "--gossip-listen="+anyPort, "--remote-listen="+anyPort,
		"--trusted-proxies=127.0.0.1", "--drain-notice=1s", "--cassandra-accept-loss",
	)
	if err != nil {
		return err
	}
	flags.Join = link.Setup.Join
	if link.Setup.Cassandra != nil {
		flags.Flags = *link.Setup.Cassandra
	} else {
		flags.CassandraStandIn = link.Store
	}
	return flags.Serve(ctx, quiet, func(n *node.Node) {
		_ = link.ReportListening(ctx, democluster.Addresses{ // it fails only if this process is about to end
			Players: n.Server().Addr().String(), Operators: n.Server().AdminAddr().String(),
			Gossip: n.Member().GossipAddress(), Remote: n.Member().Address(),
		})
	})
}
