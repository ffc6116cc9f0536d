package transfer

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/cassandra"
)

// RestoreCommand is placed restore.
type RestoreCommand struct {
	sourceFlags `embed:""`

	DataDir string `default:"./placed-data" type:"path" help:"Data directory of the stopped node; created if missing. For Cassandra, it holds a temporary copy."`
	List    bool   `env:"-" help:"Only list the copies in a continuous backup."`
	Yes     bool   `env:"-" help:"Replace an existing board without asking."`
	By      string `env:"-" help:"Name to record in the audit log (default: your user name)."`
	Why     string `env:"-" help:"Note for the settings history."`

	storeFlags `embed:""`
}

// restoredWhy begins the note of the version of the settings that a restore adds.
const restoredWhy = "restored"

// RestoredMs returns when a board was last restored, or 0. history has all versions of its settings, oldest first.
func RestoredMs(history []board.SettingsRecord) int64 {
	for _, r := range slices.Backward(history) {
		if first, _, _ := strings.Cut(r.Why, ":"); first == restoredWhy {
			return r.AtMs
		}
	}
	return 0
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
	audit := backup.Audit{By: string(by), Why: restoredWhy}
	if c.Why != "" {
		audit.Why += ": " + c.Why
	}
	if len(audit.Why) > board.WhyBytesMax {
		return terminal.Usagef("--why: at most %d bytes", board.WhyBytesMax-len(restoredWhy+": "))
	}
	from, err := c.open(ctx, s)
	if err != nil {
		return err
	}
	defer from.close()
	if c.inCassandra() {
		return c.fillKeyspace(ctx, s, from, audit)
	}
	return c.replaceBoard(ctx, s, from, audit)
}

// fillKeyspace restores into a keyspace that has no board.
func (c *RestoreCommand) fillKeyspace(ctx context.Context, s *terminal.Streams, from *source, audit backup.Audit) error {
	st, err := c.openCassandra(ctx, s.Err)
	if err != nil {
		return err
	}
	defer st.Close()
	m, err := backup.DataDir{Dir: c.DataDir}.RestoreInto(ctx, keyspace{st}, from.unpack, audit, datadir.QuietLog(s.Err), from.bar.showCopy)
	from.bar.clear()
	if errors.Is(err, store.ErrExists) {
		return c.boardExistsError()
	}
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "Keyspace %s now holds the backup from %s. Start placed with %s, then run: placed ctl verify\n",
		c.CassandraKeyspace, terminal.FormatTime(m.AtMs), c.serveFlags())
	return c.restoreKeys(ctx, s, st, from.copied.Keys, "")
}

// keyspace is Cassandra as a backup.Target.
type keyspace struct{ *cassandra.Store }

// FinishRestore keeps 0.2.0 out if the restored board's level is too high for it.
func (k keyspace) FinishRestore(ctx context.Context, id uint64, m store.Meta) error {
	level, err := people.StoredLevel(ctx, k.Store)
	if err != nil {
		return err
	}
	return k.Store.FinishRestore(ctx, id, m, level > 0)
}

// replaceBoard restores into the data directory. The old board is kept beside the new one.
func (c *RestoreCommand) replaceBoard(ctx context.Context, s *terminal.Streams, from *source, audit backup.Audit) error {
	dir := backup.DataDir{Dir: c.DataDir}
	log := datadir.QuietLog(s.Err)
	lock, err := datadir.Lock(dir, log)
	if err != nil {
		return err
	}
	defer lock.Close()
	if _, err := dir.FinishRestoreOrReset(app.CarryOver, log); err != nil {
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
	m, err := dir.Restore(ctx, from.unpack, audit, log, confirmReplace)
	if err != nil {
		return err
	}
	result, err := dir.FinishRestoreOrReset(app.CarryOver, log)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "%s now holds the backup from %s. Start placed, then run: placed ctl verify\n", c.DataDir, terminal.FormatTime(m.AtMs))
	printCarried(s.Out, &result.Carried)
	if result.Replaced != "" {
		fmt.Fprintf(s.Out, "The previous board is kept in %s. Delete it when you no longer need it.\n", result.Replaced)
	}
	if c.At != "" && result.Replaced == "" {
		fmt.Fprintln(s.Out, "The backup keeps its newer copy until somebody changes this board. "+
			"Until then, another restore needs --at too.")
	}
	return c.restoreEmbeddedKeys(ctx, s, from.copied.Keys, result.Replaced)
}

// printCarried says what a restore has taken from the replaced board.
func printCarried(w io.Writer, c *backup.Carried) {
	if c.Bans+c.People > 0 {
		fmt.Fprintf(w, "These changes are newer than the backup, and still apply: the bans or unbans of %s, and %s to names and invites.\n",
			terminal.FormatCount(c.Bans, "user"), terminal.FormatCount(c.People, "change"))
	}
	var applied []string
	add := func(count int, noun, rest string) {
		if count > 0 {
			applied = append(applied, terminal.FormatCount(count, noun)+rest)
		}
	}
	add(c.Removals, "removal", "")
	add(c.Rollbacks, "rollback", "")
	add(c.Undos, "undo", "")
	add(c.Groups, "decision", " about groups")
	add(c.Reports, "decision", " about reports")
	add(c.Corrections, "correction", " of finished events")
	if len(applied) > 0 {
		fmt.Fprintf(w, "This moderation is newer than the backup, and was applied to it: %s.\n", strings.Join(applied, ", "))
	}
	if c.LostJobs > 0 {
		fmt.Fprintf(w, "Newer clears, stamps and ends of events are not repeated. That leaves out %s.\n", terminal.FormatCount(c.LostJobs, "job"))
	}
	if c.SignIn != "" {
		fmt.Fprintf(w, "The backup's sign-in mode was not restored, because it could let other people in. The board keeps --auth=%s.\n", c.SignIn)
	}
	if c.Private {
		fmt.Fprintln(w, "The backup is from a time when everybody could see the board. The board stays private.")
	}
	if c.OldestRelease != "" {
		fmt.Fprintf(w, "The backup needs %s or later. Older releases can no longer open the board, even if it was held for one.\n", c.OldestRelease)
	}
}
