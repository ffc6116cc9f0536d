package ctl

import (
	"context"
	"fmt"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type clusterBalance struct {
	Yes bool   `env:"-" help:"Carry the plan out."`
	Why string `env:"-" help:"Note for the settings history."`
}

// Run shows the plan. It carries the plan out with --yes, or if somebody confirms it at a terminal.
func (c *clusterBalance) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	plan, err := send(ctx, root, func(ctx context.Context, a *client.Admin) (board.BalancePlan, error) {
		return a.PlanBalance(ctx)
	})
	if err != nil {
		return err
	}
	if err := root.print(s, plan, func(w *tabwriter.Writer) { printBalancePlan(w, &plan) }); err != nil || plan.Empty() {
		return err
	}
	if !c.Yes && !terminal.Interactive() {
		fmt.Fprintln(s.Err, "Nothing has changed. To carry the plan out, add --yes.")
		return nil
	}
	if !c.Yes {
		if err := terminal.Confirm(ctx, s, "People can keep painting while the plan is carried out."); err != nil {
			return err
		}
	}
	_, err = send(ctx, root, func(ctx context.Context, a *client.Admin) (struct{}, error) {
		return struct{}{}, a.Balance(ctx, plan, c.Why)
	})
	if err == nil {
		fmt.Fprintln(s.Err, "The regions are as planned. Surplus sessions reconnect over the next minute.")
	}
	return err
}

func printBalancePlan(w *tabwriter.Writer, plan *board.BalancePlan) {
	fmt.Fprintln(w, "node\tplacements a second\tafterwards\tsessions\tafterwards")
	for _, n := range plan.Nodes {
		fmt.Fprintf(w, "%s\t%.1f\t%.1f\t%d\t%d\n", n.Address, n.PerSecond, n.PerSecondAfter, n.Sessions, n.SessionsAfter)
	}
	fmt.Fprintln(w)
	for _, c := range plan.Changes {
		fmt.Fprintf(w, "%s %s%s\n", c.Action, board.FormatRect(c.Area), either(c.Node == "", "", " to "+c.Node))
	}
	for _, n := range plan.Nodes {
		if n.Surplus() > 0 {
			fmt.Fprintf(w, "ask %s of %s to reconnect\n", terminal.FormatCount(n.Surplus(), "session"), n.Address)
		}
	}
	if plan.Empty() {
		fmt.Fprintln(w, "Balancing would not help: the load is as even as regions and sessions allow.")
	}
}

// regionAdvice says what a plan would do for the busiest node.
func regionAdvice(root *Command, plan *board.BalancePlan) string {
	if len(plan.Changes) == 0 {
		return "Splitting or moving regions would not even out the load of the nodes."
	}
	var now, after float64
	for _, n := range plan.Nodes {
		now, after = max(now, n.PerSecond), max(after, n.PerSecondAfter)
	}
	return fmt.Sprintf("The busiest node runs %.1f placements a second. After %s, that would be %.1f.",
		now, root.CommandLine("cluster balance"), after)
}
