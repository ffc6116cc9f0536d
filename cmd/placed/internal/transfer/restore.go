package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// RestoreCommand is placed restore.
type RestoreCommand struct {
	sourceFlags `embed:""`

	DataDir string `default:"./placed-data" type:"path" help:"Data directory of the stopped node; created if missing. For Cassandra, it holds a temporary copy."`
	List    bool   `env:"-" help:"Only list the copies in a continuous backup."`
	Exact   bool   `env:"-" help:"Restore exactly what the backup has. This undoes newer erasures, bans and other protections."`
	Yes     bool   `env:"-" help:"Replace an existing board without asking."`
	By      string `env:"-" help:"Name to record in the audit log (default: your user name)."`
	Why     string `env:"-" help:"Note for the settings history."`

	storeFlags `embed:""`
}

// Run restores a backup.
func (c *RestoreCommand) Run(ctx context.Context, s *terminal.Streams) error {
	if err := c.cleanFile(); err != nil {
		return err
	}
	if c.List {
		return c.listCopies(ctx, s)
	}
	by, err := board.ParseUserID(ctl.Operator(c.By))
	if err != nil {
		return terminal.Usagef("--by: %w", err)
	}
	if len(c.Why) > restore.WhyBytesMax {
		return terminal.Usagef("--why: at most %d bytes", restore.WhyBytesMax)
	}
	from, err := c.open(ctx, s)
	if err != nil {
		return err
	}
	defer from.close()
	request := restore.Request{
		Dir: backup.DataDir{Dir: c.DataDir}, From: from.unpack, NewestCopy: from.unpackNewest, Exact: c.Exact,
		By: string(by), Why: c.Why, Log: datadir.QuietLog(s.Err),
	}
	if c.inCassandra() {
		err = c.fillKeyspace(ctx, s, from, request)
	} else {
		err = c.replaceBoard(ctx, s, from, request)
	}
	if errors.Is(err, restore.ErrNewestCopyUnreadable) {
		return fmt.Errorf("%w. This run has changed nothing. To restore without newer protections, add --exact", err)
	}
	return err
}

// fillKeyspace restores into a keyspace that has no board.
func (c *RestoreCommand) fillKeyspace(ctx context.Context, s *terminal.Streams, from *source, request restore.Request) error {
	st, err := c.openCassandra(ctx, s.Err)
	if err != nil {
		return err
	}
	defer st.Close()
	ctx, abort := context.WithCancelCause(ctx)
	defer abort(nil)
	old := oldKeyspace{flags: c.storeFlags, target: st, from: from, stderr: s.Err, abort: abort}
	request.Replaced = old.open
	result, err := restore.IntoStore(ctx, request, st, from.bar.showCopy)
	from.bar.clear()
	if cause := context.Cause(ctx); errors.Is(cause, errOldKeyspaceAway) {
		return cause
	}
	if errors.Is(err, store.ErrExists) {
		return c.boardExistsError()
	}
	if err != nil {
		return err
	}
	datadir.Move{Dir: c.DataDir, Flags: c.serveFlags(), Log: request.Log}.Begin()
	fmt.Fprintf(s.Out, "Keyspace %s now holds the backup from %s. Start placed with %s, then run: placed ctl verify\n",
		c.CassandraKeyspace, terminal.FormatTime(result.Manifest.AtMs), c.serveFlags())
	if !c.Exact {
		fmt.Fprintln(s.Out, old.describe(&result.Report))
	}
	c.printReport(s.Out, &result, from)
	fmt.Fprintln(s.Out, "The nodes continue an existing backup only after the board's first change. "+
		"Unless this is a trial restore, place a tile or change a setting once they run. "+
		"An existing backup then has two boards, until you delete the old one with placed delete-backup.")
	return c.restoreKeys(ctx, s, st, from.keys, "")
}

// replaceBoard restores into the data directory. The old board is kept beside the new one.
func (c *RestoreCommand) replaceBoard(ctx context.Context, s *terminal.Streams, from *source, request restore.Request) error {
	lock, err := datadir.Lock(request.Dir, request.Log)
	if err != nil {
		return err
	}
	defer lock.Close()
	request.Confirm = func(m *backup.Manifest) error {
		_, statErr := os.Stat(request.Dir.Board())
		if c.Yes || statErr != nil {
			return nil
		}
		return terminal.Confirm(ctx, s, fmt.Sprintf("The board in %s will be replaced by the backup of board %s from %s (%s).",
			c.DataDir, m.Epoch, terminal.FormatTime(m.AtMs), terminal.FormatBytes(m.Bytes())))
	}
	movedTo, hasMoved := datadir.MovedTo(c.DataDir)
	result, err := restore.IntoDataDir(ctx, request)
	if err != nil {
		return err
	}
	if hasMoved {
		result.ReplacedWasUpToDate = false
		result.Notes = append(result.Notes,
			"The replaced board had moved to Cassandra ("+movedTo+"). The restore has not read that keyspace.")
	}
	fmt.Fprintf(s.Out, "%s now holds the backup from %s. Start placed, then run: placed ctl verify\n",
		c.DataDir, terminal.FormatTime(result.Manifest.AtMs))
	c.printReport(s.Out, &result, from)
	if result.Replaced != "" {
		fmt.Fprintf(s.Out, "The previous board is kept in %s. Delete it when you no longer need it.\n", result.Replaced)
	}
	if c.At != "" && (result.Replaced == "" || result.ReplacedWasUnchanged) {
		fmt.Fprintln(s.Out, "Until somebody changes this board, a restore without --at still brings back the newer state.")
	}
	return c.restoreEmbeddedKeys(ctx, s, from.keys, result.Replaced)
}

// printReport says who can see the board, which newer protections it has got, and which it may lack.
func (c *RestoreCommand) printReport(w io.Writer, r *restore.Result, from *source) {
	printAccess(w, &r.Report)
	if c.Exact {
		fmt.Fprintln(w, "Because of --exact, all newer erasures, bans and other protections are undone.")
		return
	}
	printList(w, "These changes are newer than the backup, and were kept:", r.Kept())
	for _, note := range r.Notes {
		fmt.Fprintln(w, note)
	}
	lost := slices.Concat(from.unread, r.Lost)
	if from.others != "" && !r.ReplacedWasUpToDate {
		lost = append(lost, from.others)
	}
	printList(w, "WARNING: the board may lack newer protections. Repeat those that are missing.", lost)
	if !r.ReplacedWasUpToDate {
		knownMs := max(r.Manifest.AtMs, r.NewestCopyMs, from.copied.CurrentAt.UnixMilli())
		fmt.Fprintf(w, "The restore cannot know what happened after %s. Repeat any later erasure, ban or other protection.\n",
			terminal.FormatTime(knownMs))
	}
}

// printAccess says who can see the restored board, and what could show it to more people.
func printAccess(w io.Writer, r *restore.Report) {
	fmt.Fprintln(w, r.Access)
	if !r.Access.Private {
		return
	}
	fmt.Fprintln(w, "  That can include people who came after the backup. To list the names, run: placed ctl people list")
	if r.Access.NeedsRoomCode() {
		fmt.Fprintln(w, "  To see the room code, run: placed ctl room show")
	}
	fmt.Fprintln(w, "  A start with --private=false, or with another --auth, changes who can see the board.")
	if r.PlanWidensAccess {
		fmt.Fprintln(w, "  A planned change will show all restored tiles to more people. "+
			"To check that, run: placed ctl settings plan list")
	}
}

func printList(w io.Writer, heading string, lines []string) {
	if len(lines) > 0 {
		fmt.Fprintln(w, heading)
	}
	for _, line := range lines {
		fmt.Fprintln(w, "  "+line)
	}
}
