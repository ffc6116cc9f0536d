package ctl

import (
	"context"
	"errors"
	"fmt"
	"text/tabwriter"
	"time"

	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/internal/worker"
)

type boardCommand struct {
	Reset boardReset `cmd:"" help:"Back the board up, then replace it by an empty one with the same settings and bans."`
}

type boardReset struct {
	Backup string `env:"-" help:"Archive to write first (default: a name with the board's epoch and the time)."`
	Yes    bool   `env:"-" help:"Skip the confirmation."`
	Why    string `env:"-" help:"Note for the new board's settings history."`
}

// Timing of a reset.
const (
	resetTimeout   = time.Minute // for the node to come back
	resetPollEvery = 100 * time.Millisecond
)

// Run backs up, resets, and waits for the new board.
func (c *boardReset) Run(ctx context.Context, root *Command, s *terminal.Streams) error {
	admin, err := root.admin()
	if err != nil {
		return err
	}
	status, err := admin.Status(ctx)
	if err != nil {
		return terminal.UsageIfInvalid(err)
	}
	if status.Store == "cassandra" || status.Store == "mem" { // the node would refuse too, but only after a long backup
		return fmt.Errorf("the board was not reset, because it is kept in %s: start placed on an empty store, such as another keyspace", status.Store)
	}
	if !c.Yes {
		what := fmt.Sprintf("The board %s will be backed up, then replaced by an empty one. People online: %d.", status.Epoch, status.Online)
		if err := terminal.Confirm(ctx, s, what); err != nil {
			return err
		}
	}
	path, _, err := SaveBackup(c.Backup, DownloadBackup(ctx, admin))
	if err != nil {
		return terminal.UsageIfInvalid(fmt.Errorf("the board was not reset, because the backup failed: %w", err))
	}
	fmt.Fprintf(s.Err, "backed up to %s\n", path)
	if err := admin.Reset(ctx, status.Epoch, c.Why); err != nil {
		return terminal.UsageIfInvalid(err)
	}
	epoch, err := awaitBoard(ctx, admin, status.Epoch)
	if err != nil {
		return err
	}
	return root.print(s, map[string]string{"epoch": epoch, "replaced": status.Epoch, "backup": path}, func(w *tabwriter.Writer) {
		fmt.Fprintf(w, "epoch\t%s\nreplaced\t%s\nbackup\t%s\n", epoch, status.Epoch, path)
	})
}

// awaitBoard waits until the node is ready with a new epoch, and returns that epoch.
func awaitBoard(ctx context.Context, a *client.Admin, before string) (epoch string, err error) {
	ctx, cancel := context.WithTimeout(ctx, resetTimeout)
	defer cancel()
	for {
		status, err := a.Status(ctx)
		if err == nil && status.Epoch != before && status.Readiness.Ready {
			return status.Epoch, nil
		}
		if !worker.Sleep(ctx, resetPollEvery) {
			return "", errors.Join(errors.New("the board was reset, but the node is not serving it yet: check its log"), err)
		}
	}
}
