// Package transfer implements the commands that copy a board to and from files: placed backup, restore, import and export.
// Packages archive and store/backup do the work; this one has the flags and messages. Begin reading at the Run method of a command.
package transfer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/cmd/placed/internal/ctl"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/cmd/placed/internal/terminal"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// Version is the program's version, which a backup records. The parser passes it to BackupCommand.Run.
type Version string

// BackupCommand is placed backup.
type BackupCommand struct {
	File  string `arg:"" optional:"" help:"Archive to write; - for standard output (default: a name with the board's epoch and the time)."`
	Admin string `help:"URL of a running node's listener for operators (default: read --data-dir if it holds a stopped board, else http://localhost:8081)."`
	ctl.AdminTrust
	DataDir string `default:"./placed-data" type:"path" help:"Directory with the board, or with the admin token of the node that serves it. For Cassandra, it holds a temporary copy."`
	By      string `env:"-" help:"Name to record in the log (default: your user name)."`
	Quiet   bool   `help:"Do not show progress."`

	storeFlags `embed:""`
}

// Run writes a backup. Without --admin, it reads Cassandra, or a data directory that no node uses. Otherwise it downloads the backup from the node.
func (c *BackupCommand) Run(ctx context.Context, s *terminal.Streams, version Version) error {
	dir := backup.DataDir{Dir: c.DataDir}
	saveFrom := func(st store.Store) error {
		bar := &progressBar{out: s.Err, quiet: c.Quiet}
		source := backup.Source{Store: st, Version: string(version), DataDir: dir, Progress: bar.showCopy}
		source.SessionKey = c.boardsKey(ctx, st)
		err := c.save(s, func(w io.Writer) error {
			defer bar.clear()
			return source.Write(ctx, w)
		})
		if err == nil && source.SessionKey == nil {
			fmt.Fprintf(s.Err, "The archive lacks the board's session key, which is neither in %s nor in "+
				"PLACED_SESSION_KEY. To include it, name a running node with --admin.\n", c.DataDir)
		}
		if errors.Is(err, store.ErrNotFound) && c.inCassandra() {
			err = fmt.Errorf("keyspace %s has no board: check --cassandra-keyspace", c.CassandraKeyspace)
		}
		return errors.Join(err, st.Close())
	}
	if c.Admin == "" && c.inCassandra() {
		c.CreateSchema = false // a node's environment may set it
		st, err := c.openCassandra(ctx, s.Err)
		if err != nil {
			return err
		}
		return saveFrom(st)
	}
	if _, err := os.Stat(dir.Board()); c.Admin == "" && err == nil {
		st, err := datadir.OpenForBackup(c.DataDir, s.Err)
		if err == nil {
			const flags = "--admin " + ctl.DefaultAdminURL + ", or --store cassandra with its flags"
			if err := datadir.CheckCurrent(c.DataDir, flags, s.Err); err != nil {
				return errors.Join(err, st.Close())
			}
			return saveFrom(st)
		}
		if !errors.Is(err, store.ErrLocked) {
			return err
		}
	}
	admin, err := ctl.NewAdmin(cmp.Or(c.Admin, ctl.DefaultAdminURL), c.DataDir, c.By, c.AdminTrust)
	if err != nil {
		return err
	}
	return c.save(s, ctl.DownloadBackup(ctx, admin))
}

// boardsKey returns the session key that this machine has, or nil if it has none or that of another board.
func (c *BackupCommand) boardsKey(ctx context.Context, st store.Store) []byte {
	key := sessionKeyOf(c.DataDir)
	hash, err := app.ReadKeyHash(ctx, st)
	if err == nil && hash != nil && hash.Rejects(key) {
		return nil
	}
	return key
}

// save stores the archive that write produces.
func (c *BackupCommand) save(s *terminal.Streams, write func(io.Writer) error) error {
	if c.File == "-" {
		_ = terminal.PrepareLinkOutput(s) // the archive is as secret as links, but a disk without modes must take it
		return terminal.UsageIfInvalid(writeStdout(s, write))
	}
	path, m, err := ctl.SaveBackup(c.File, write)
	if err != nil {
		return terminal.UsageIfInvalid(err)
	}
	_, err = fmt.Fprintf(s.Out, "%s: %s, the board %s as of %s\n", path, terminal.FormatBytes(m.Bytes()), m.Epoch, terminal.FormatTime(m.AtMs))
	return err
}
