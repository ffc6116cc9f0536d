package ctl

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type clusterCommand struct {
	Status  clusterStatus  `cmd:"" help:"Show the cluster as this node sees it."`
	Balance clusterBalance `cmd:"" help:"Spread the busy regions and the sessions evenly over the nodes. Shows its plan first."`
	Drain   clusterDrain   `cmd:"" help:"Drain this node: hand over its partitions, move its sessions to other nodes, and stop it."`

	JoinCommand clusterJoinCommand `cmd:"" help:"Print the command that adds a machine. It is secret. Run this on the node's own machine."`
}

type clusterStatus struct{}

// Run shows the nodes.
func (clusterStatus) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (board.ClusterReport, error) { return a.Cluster(ctx) }, printCluster)
}

func printCluster(w *tabwriter.Writer, r board.ClusterReport) {
	fmt.Fprintf(w, "node\tstate\tshards\tregions\tblocks\tsessions\tpeople\tusers\tsettings\tclock\tversion\n")
	for _, m := range r.Members {
		name := m.Address
		if name == r.Node {
			name += " *"
		}
		if !m.Heard {
			fmt.Fprintf(w, "%s\t%s, no status yet\t%d\t\t\t\t\t\t\t\t%s\n", name, nodeState(&m, r.Faults), m.Shards, m.Version)
			continue
		}
		fmt.Fprintf(w, "%s\t%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%+d ms\t%s\n",
			name, nodeState(&m, r.Faults), m.Shards, m.Regions, m.Blocks, m.Sessions, m.Online, m.Users, m.SettingsVersion, m.SkewMs, m.Version)
	}
	fmt.Fprintf(w, "* the node that answered; this is its view\n")
	if r.JobsNode != "" {
		fmt.Fprintf(w, "jobs node: %s\n", r.JobsNode)
	}
	if len(r.Stopped) > 0 {
		fmt.Fprintf(w, "stopped within the last hour: %s\n", strings.Join(r.Stopped, ", "))
	}
	for _, fault := range r.Faults {
		fmt.Fprintf(w, "fault (%s): %v\n", fault.Kind, fault)
	}
	for _, resource := range r.Overloaded {
		const advice = "If this lasts, add capacity or raise the cooldown"
		fmt.Fprintf(w, "overloaded: most nodes wait for the %s. %s\n", resource, advice)
	}
	if r.Upgrade.Reason != "" {
		fmt.Fprintf(w, "upgrade: %s\n", r.Upgrade.Reason)
	}
}

func nodeState(m *board.NodeReport, faults []board.Fault) string {
	i := slices.IndexFunc(faults, func(f board.Fault) bool { return f.Machine == m.Address })
	switch {
	case i >= 0 && m.Edge:
		return fmt.Sprintf("edge, faulty (%s)", faults[i].Kind)
	case i >= 0 && m.Serving:
		return fmt.Sprintf("serves, faulty (%s)", faults[i].Kind)
	case i >= 0:
		return fmt.Sprintf("faulty (%s)", faults[i].Kind)
	case m.Edge && m.Heard && !m.Ready:
		return "edge, not ready"
	case m.Edge:
		return "edge"
	case !m.Serving:
		return "draining or joining"
	case m.Heard && !m.Ready:
		return "serves, not ready"
	}
	return "serves"
}

type clusterDrain struct{}

// Run starts the drain.
func (clusterDrain) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	type result struct {
		Draining string `json:"draining"`
	}
	return call(ctx, root, s, func(ctx context.Context, a *client.Admin) (result, error) { return result{a.URL}, a.DrainNode(ctx) },
		func(w *tabwriter.Writer, d result) {
			fmt.Fprintf(w, "%s is draining: it hands its work and sessions to other nodes, then exits\n", d.Draining)
		})
}
