package transfer

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/store/backup"
)

// RestoreCommand is placed restore.
type RestoreCommand struct {
	File    string `arg:"" help:"Archive written by placed backup; - for standard input."`
	DataDir string `default:"./placed-data" type:"path" help:"Data directory of the stopped node; created if missing."`
	Yes     bool   `env:"-" help:"Replace an existing board without asking."`
	By      string `env:"-" help:"Name to record in the audit log (default: your user name)."`
	Why     string `env:"-" help:"Note for the settings history."`
}

// Run replaces the board by the one in an archive. The old board is kept beside it.
func (c *RestoreCommand) Run(ctx context.Context, s *terminal.Streams) error {
	by, err := board.ParseUserID(ctl.Operator(c.By))
	if err != nil {
		return terminal.Usagef("--by: %w", err)
	}
	in := io.Reader(os.Stdin)
	if c.File != "-" {
		f, err := os.Open(c.File)
		if err != nil {
			return err
		}
		defer f.Close()
		in = f
	}
	dir := backup.DataDir{Dir: c.DataDir}
	log := slog.New(slog.NewTextHandler(s.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	lock, err := datadir.Lock(dir, log)
	if err != nil {
		return err
	}
	defer lock.Close()
	if _, err := dir.FinishRestoreOrReset(people.CarryClaims, log); err != nil {
		return err
	}
	confirmReplace := func(m *backup.Manifest) error {
		_, statErr := os.Stat(dir.Board())
		if c.Yes || statErr != nil {
			return nil
		}
		return terminal.Confirm(ctx, s, fmt.Sprintf("The board in %s will be replaced by the backup of board %s from %s (%s).",
			c.DataDir, m.Epoch, terminal.FormatTime(m.AtMs), terminal.FormatBytes(m.Bytes())))
	}
	audit := backup.Audit{By: string(by), Why: "restored"}
	if c.Why != "" {
		audit.Why += ": " + c.Why
	}
	if len(audit.Why) > board.WhyBytesMax {
		return terminal.Usagef("--why: at most %d bytes", board.WhyBytesMax-len("restored: "))
	}
	m, err := dir.Restore(ctx, in, audit, log, confirmReplace)
	if err != nil {
		return err
	}
	result, err := dir.FinishRestoreOrReset(people.CarryClaims, log)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "%s now holds the backup from %s. Start placed, then run: placed ctl verify\n", c.DataDir, terminal.FormatTime(m.AtMs))
	if result.Bans+result.People > 0 {
		fmt.Fprintf(s.Out, "These changes are newer than the backup, and still apply: the bans or unbans of %s, and %s to names and invites.\n",
			terminal.FormatCount(result.Bans, "user"), terminal.FormatCount(result.People, "change"))
	}
	if result.SignIn != "" {
		fmt.Fprintf(s.Out, "The backup's sign-in mode was not restored, because it could let other people in. The board keeps --auth=%s.\n", result.SignIn)
	}
	if result.Replaced != "" {
		fmt.Fprintf(s.Out, "The previous board is kept in %s. Delete it when you no longer need it.\n", result.Replaced)
	}
	return nil
}
