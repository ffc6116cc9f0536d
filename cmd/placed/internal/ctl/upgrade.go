package ctl

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
)

type upgradeCommand struct {
	Finish upgradeFinish `cmd:"" help:"End the hold of --hold-level, so that all features work. The earlier release can then no longer open the board."`
}

type upgradeFinish struct {
	Why string `help:"Reason for the log."`
	Yes bool   `help:"Do not ask for confirmation."`
}

// Run ends the hold, after asking.
func (c *upgradeFinish) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	status, err := send(ctx, root, func(ctx context.Context, a *client.Admin) (board.Status, error) { return a.Status(ctx) })
	if err != nil {
		return err
	}
	before := status.Upgrade
	if before.OldestRelease == "" {
		return errors.New("this node runs 0.4.0 or an older release, which cannot end a hold: upgrade it first")
	}
	if before.HeldFor == "" {
		return root.print(s, before, func(w *tabwriter.Writer) {
			fmt.Fprintln(w, "The board is not held, so nothing has changed.")
			printUpgrade(w, before)
		})
	}
	if !c.Yes {
		what := fmt.Sprintf("Release %s will no longer be able to open this board. This cannot be undone.", before.HeldFor)
		if err := terminal.Confirm(ctx, s, what); err != nil {
			return err
		}
	}
	finish := func(ctx context.Context, a *client.Admin) (board.UpgradeReport, error) {
		return a.FinishUpgrade(ctx, c.Why)
	}
	return call(ctx, root, s, finish, func(w *tabwriter.Writer, after board.UpgradeReport) {
		fmt.Fprintln(w, "The upgrade is finished, and all features work. You can remove --hold-level.")
		printUpgrade(w, after)
	})
}

// printUpgrade writes the rows of the status that say how far back the board can go, and what waits.
func printUpgrade(w *tabwriter.Writer, u board.UpgradeReport) {
	if u.OldestRelease == "" { // a node of 0.4.0 or older has answered
		return
	}
	fmt.Fprintf(w, "going back\t%s is the oldest release that can open this board\n", u.OldestRelease)
	if len(u.Waiting) > 0 {
		fmt.Fprintf(w, "features that wait\t%s\n", strings.Join(u.Waiting, ", "))
		fmt.Fprintf(w, "\t%s\n", u.Reason)
	}
}
