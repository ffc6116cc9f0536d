package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/cli"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// backupCommand is placed backup.
type backupCommand struct {
	File  string `arg:"" optional:"" help:"Archive to write; - for standard output (default: a name with the board's epoch and the time)."`
	Admin string `help:"URL of a running node's listener for operators (default: read --data-dir if it holds a stopped board, else http://localhost:8081)."`
	adminTrust
	DataDir string `default:"./placed-data" type:"path" help:"Directory with the board, or with the admin token of the node that serves it."`
	By      string `env:"-" help:"Name to record in the log (default: your user name)."`
}

// Run writes a backup. It reads the data directory if no node uses it, and otherwise downloads the backup from the node.
func (c *backupCommand) Run(ctx context.Context, s *cli.Streams) error {
	write, err := c.source(ctx, s)
	if err != nil {
		return err
	}
	if c.File == "-" {
		return cli.UsageIfInvalid(write(s.Data()))
	}
	path, m, err := saveArchive(c.File, write)
	if err != nil {
		return cli.UsageIfInvalid(err)
	}
	_, err = fmt.Fprintf(s.Out, "%s: %d MiB, the board %s as of %s\n", path, m.Bytes()>>20, m.Epoch, cli.FormatTime(m.AtMs))
	return err
}

// source returns a function that writes the archive.
func (c *backupCommand) source(ctx context.Context, s *cli.Streams) (func(io.Writer) error, error) {
	dir := backup.DataDir{Dir: c.DataDir}
	_, statErr := os.Stat(dir.Board())
	if c.Admin == "" && statErr == nil {
		st, err := openEmbedded(c.DataDir, s)
		if err == nil {
			return func(w io.Writer) error { return errors.Join(backup.Write(ctx, w, st, version()), st.Close()) }, nil
		}
		if !errors.Is(err, store.ErrLocked) {
			return nil, err
		}
	}
	admin, err := adminOf(cmp.Or(c.Admin, defaultAdminURL), c.DataDir, c.By, c.adminTrust)
	if err != nil {
		return nil, err
	}
	return archiveOf(ctx, admin), nil
}

// archiveOf returns a function that writes a running node's backup.
func archiveOf(ctx context.Context, a *client.Admin) func(io.Writer) error {
	return func(w io.Writer) error {
		body, err := a.Backup(ctx)
		if err != nil {
			return err
		}
		_, err = io.Copy(w, body)
		return errors.Join(err, body.Close())
	}
}

// saveArchive writes an archive to a temporary file, verifies and syncs it, and renames it to path. An empty path gets a generated name.
// It fails if the given path exists.
func saveArchive(path string, write func(io.Writer) error) (string, backup.Manifest, error) {
	dir := "."
	if path != "" {
		dir = filepath.Dir(path)
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return path, backup.Manifest{}, errors.Join(err, fmt.Errorf("%s exists: choose another name", path))
		}
	}
	f, err := os.CreateTemp(dir, ".placed-backup-*") // readable by its owner alone
	if err != nil {
		return path, backup.Manifest{}, err
	}
	m, err := copyVerified(f, write)
	if err = errors.Join(err, f.Sync(), f.Close()); err == nil {
		if path == "" {
			path = fmt.Sprintf("placed-%s-%s.tar", m.Epoch, m.At().Format("20060102T150405Z"))
		}
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		return path, m, errors.Join(err, os.Remove(f.Name()))
	}
	return path, m, nil
}

// copyVerified copies an archive to w and verifies it while copying.
func copyVerified(w io.Writer, write func(io.Writer) error) (backup.Manifest, error) {
	reader, writer := io.Pipe()
	written := make(chan error, 1)
	go func() {
		err := write(writer)
		written <- err
		_ = writer.CloseWithError(err)
	}()
	tee := io.TeeReader(reader, w)
	m, err := backup.Check(tee)
	if err == nil {
		_, err = io.Copy(io.Discard, tee)
	}
	_ = reader.CloseWithError(err)
	writeErr := <-written
	stoppedByCheck := err != nil && (errors.Is(writeErr, io.ErrClosedPipe) || errors.Is(writeErr, err))
	if writeErr != nil && !stoppedByCheck {
		return m, writeErr // report the write error, not the damage that it caused
	}
	return m, err
}

// restoreCommand is placed restore.
type restoreCommand struct {
	File    string `arg:"" help:"Archive written by placed backup; - for standard input."`
	DataDir string `default:"./placed-data" type:"path" help:"Data directory of the stopped node; created if missing."`
	Yes     bool   `env:"-" help:"Replace an existing board without asking."`
	By      string `env:"-" help:"Name to record in the audit log (default: your user name)."`
	Why     string `env:"-" help:"Note for the settings history."`
}

// Run replaces the board by the one in an archive. The old board is kept beside it.
func (c *restoreCommand) Run(ctx context.Context, s *cli.Streams) error {
	by, err := board.ParseUserID(operator(c.By))
	if err != nil {
		return cli.Usagef("--by: %w", err)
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
	lock, err := lockData(dir)
	if err != nil {
		return err
	}
	defer lock.Close()
	log := slog.New(slog.NewTextHandler(s.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))
	if _, err := dir.Settle(log); err != nil {
		return err
	}
	confirmReplace := func(m *backup.Manifest) error {
		_, statErr := os.Stat(dir.Board())
		if c.Yes || statErr != nil {
			return nil
		}
		return cli.Confirm(s, fmt.Sprintf("The board in %s will be replaced by the backup of board %s from %s (%d MiB).", c.DataDir, m.Epoch, cli.FormatTime(m.AtMs), m.Bytes()>>20))
	}
	audit := backup.Audit{By: string(by), Why: "restored"}
	if c.Why != "" {
		audit.Why += ": " + c.Why
	}
	if len(audit.Why) > board.WhyBytesMax {
		return cli.Usagef("--why: at most %d bytes", board.WhyBytesMax-len("restored: "))
	}
	m, err := dir.Restore(ctx, in, audit, log, confirmReplace)
	if err != nil {
		return err
	}
	settled, err := dir.Settle(log)
	if err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "%s now holds the backup from %s. Start placed, then run: placed ctl verify\n", c.DataDir, cli.FormatTime(m.AtMs))
	if settled.Bans+settled.Invites > 0 {
		fmt.Fprintf(s.Out, "These changes are newer than the backup, and still apply: bans or unbans of %d users, %d changes of invites.\n", settled.Bans, settled.Invites)
	}
	if settled.Replaced != "" {
		fmt.Fprintf(s.Out, "The previous board is kept in %s. Delete it when you no longer need it.\n", settled.Replaced)
	}
	return nil
}
