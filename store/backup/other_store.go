package backup

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/internal/scratch"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// This file backs up and restores a board that is not in the embedded store.

// copyMemTableBytes is the memtable of a temporary store. It is small, so that all memtables fit into the space that Load leaves free.
const copyMemTableBytes = 16 << 20

// copyCacheBytes is the block cache of a temporary store, which is hardly read.
const copyCacheBytes = 8 << 20

// ReserveTempDir returns an empty directory for a temporary store, and removes what a crash has left there. release removes the directory.
func (d DataDir) ReserveTempDir() (dir string, release func() error, err error) {
	parent := d.Board() + ".copy"
	if err := safefile.MkdirAll(parent, 0o700); err != nil {
		return "", nil, err
	}
	lock, err := pebble.Lock(parent)
	if errors.Is(err, store.ErrLocked) {
		err = fmt.Errorf("%w: another backup or restore is running in %s", store.ErrBusy, d.Dir)
	}
	if err != nil {
		return "", nil, err
	}
	copies := scratch.At(filepath.Join(parent, "board"))
	release = func() error {
		_ = copies.Clear()       // the next copy tries again
		_ = os.RemoveAll(parent) // Windows cannot remove the lock's file while it is open
		return lock.Close()
	}
	dir, err = copies.Fresh()
	if err == nil {
		err = os.Mkdir(dir, 0o700)
	}
	if err != nil {
		return "", nil, errors.Join(err, release())
	}
	return dir, release, nil
}

// Files returns the board as the files of an embedded store. release removes them.
func (s Source) Files(ctx context.Context, meta store.Meta) (_ []store.BackupFile, release func() error, err error) {
	if embedded, ok := s.Store.(store.BackupSource); ok {
		return embedded.FilesForBackup(ctx)
	}
	dir, removeDir, err := s.DataDir.ReserveTempDir()
	if err != nil {
		return nil, nil, err
	}
	config := pebble.DefaultConfig(dir)
	config.MemTableBytes, config.Logger = copyMemTableBytes, slog.New(slog.DiscardHandler)
	config.CacheBytes = copyCacheBytes
	config.Exit = func(int) {} // a failed disk ends the backup, but not the node
	// Load checks the space too, but Create would wait for it, and so keep the node from stopping.
	if free, err := diskspace.Free(dir); err == nil && free < uint64(config.MinFreeBytes) {
		full := fmt.Errorf("%w: the disk of %s has only %d MiB free for a temporary copy of the board",
			store.ErrFull, s.DataDir.Dir, free>>20)
		return nil, nil, errors.Join(full, removeDir())
	}
	to, err := pebble.Open(config)
	if err != nil {
		return nil, nil, errors.Join(err, removeDir())
	}
	removeCopy := func() error { return errors.Join(to.Close(), removeDir()) }
	meta.DataCentre = ""
	if err = to.Create(ctx, meta); err == nil {
		err = copyBoard(ctx, s.Store, to, s.Progress)
	}
	var files []store.BackupFile
	var removeCheckpoint func() error
	if err == nil {
		files, removeCheckpoint, err = to.FilesForBackup(ctx)
	}
	if err != nil {
		return nil, nil, errors.Join(err, removeCopy())
	}
	return files, func() error { return errors.Join(removeCheckpoint(), removeCopy()) }, nil
}

// Target is an empty store, other than the embedded one, that a backup can be restored into.
type Target interface {
	store.Loader
	// BeginRestore keeps nodes from serving the store. It refuses a store that has a board, or a part of a backup with another ID.
	BeginRestore(ctx context.Context, id uint64, atMs int64) error
	// FinishRestore writes the board's description, and so lets nodes serve it.
	FinishRestore(ctx context.Context, id uint64, m store.Meta) error
}

// Load copies an unpacked board into a target.
type Load struct {
	To       Target
	Manifest Manifest
	Progress Progress                // may be nil
	Complete func(store.Store) error // changes the loaded board, before nodes can serve it
	Variant  string                  // names what Complete does; "" by default
}

// Run loads a board. If it is interrupted, only a load with the same Manifest and Variant can continue.
// The error wraps store.ErrExists if the target has a board.
func (l *Load) Run(ctx context.Context, from store.Store) error {
	meta, err := from.Meta(ctx)
	if err != nil {
		return err
	}
	m := &l.Manifest
	sum := sha256.Sum256(fmt.Append(nil, m.Epoch, m.AtMs, m.Files, l.Variant))
	id := binary.BigEndian.Uint64(sum[:])
	if err := l.To.BeginRestore(ctx, id, m.AtMs); err != nil {
		return err
	}
	err = copyBoard(ctx, from, l.To, l.Progress)
	if err == nil {
		err = l.Complete(loadedBoard{l.To, meta})
	}
	if err == nil {
		err = ctx.Err() // Complete may have skipped what it could no longer read
	}
	if err == nil {
		err = l.To.FinishRestore(ctx, id, meta)
	}
	if err != nil && !errors.Is(err, store.ErrExists) && !errors.Is(err, store.ErrFormat) {
		return fmt.Errorf("%w. The restore has not finished: run the same command again", err)
	}
	return err
}

// loadedBoard is a target that has all of its board but the description.
type loadedBoard struct {
	store.Store
	meta store.Meta
}

// Meta implements store.Store.
func (b loadedBoard) Meta(context.Context) (store.Meta, error) { return b.meta, nil }

// Health implements store.Store. It always reports a healthy store, so that the restore's own actors can work.
// The target itself reports a failure until the restore has finished, to keep nodes from serving the board.
func (loadedBoard) Health(context.Context) store.Health { return store.Health{} }
