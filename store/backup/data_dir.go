package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// DataDir is a data directory. It holds the embedded store's board, a pending replacement, and replaced boards.
//
//	board            the board
//	board.restoring  incomplete: the next FinishRestoreOrReset deletes it
//	board.restored   complete and on the disk: the next FinishRestoreOrReset puts it in the place of board
//	board.replaced-* boards that were replaced, for the operator to delete
//	board.copy       a temporary copy of a board that is kept in another store, during its backup or restore
//	LOCK             held by the process that uses the directory
//
// Renaming board.restoring to board.restored commits a restore. A crash before the rename keeps the old board; after
// it, the new one is used.
type DataDir struct{ Dir string }

const lockName = "LOCK"

// Board returns the directory of the board's store.
func (d DataDir) Board() string { return filepath.Join(d.Dir, "board") }

// Cache returns the directory for derived data, which a node rebuilds if it is missing.
func (d DataDir) Cache() string { return filepath.Join(d.Dir, "cache") }

func (d DataDir) restoring() string { return d.Board() + ".restoring" }
func (d DataDir) restored() string  { return d.Board() + ".restored" }

// Lock creates the data directory if necessary and locks it until the result is closed. It returns store.ErrLocked if
// another process holds the lock.
func (d DataDir) Lock() (io.Closer, error) {
	if err := os.MkdirAll(d.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	return pebble.Lock(d.Dir)
}

// Replacement is the result of FinishRestoreOrReset.
type Replacement struct {
	Replaced string // where the board that was replaced is kept; "" if none was
	Carried
}

// FinishRestoreOrReset finishes or discards an interrupted restore or reset. It needs the lock. A complete board (board.restored)
// replaces the current one; an incomplete one is deleted. The new board first gets the names and the newer moderation of the
// current one. So no node ever serves it without them.
func (d DataDir) FinishRestoreOrReset(carryRest CarryRest, log *slog.Logger) (s Replacement, err error) {
	if err := os.RemoveAll(d.restoring()); err != nil {
		return s, fmt.Errorf("data directory: %w", err)
	}
	if !exists(d.restored()) {
		return s, nil
	}
	if exists(d.Board()) {
		if err := d.checkUnused(); err != nil {
			return s, err
		}
		if s.Carried, err = d.carryOver(context.Background(), carryRest, log); err != nil {
			return s, fmt.Errorf("copy names and moderation from the old board: %w", err)
		}
		replaced := d.Board() + ".replaced-" + time.Now().UTC().Format("20060102T150405.000")
		if err := os.Rename(d.Board(), replaced); err != nil {
			return s, fmt.Errorf("data directory: %w", err)
		}
		s.Replaced = replaced
	}
	if err := os.Rename(d.restored(), d.Board()); err != nil {
		return s, fmt.Errorf("data directory: %w", err)
	}
	return s, d.sync()
}

// checkUnused returns store.ErrLocked if a process has the board open. Older versions of placed lock only the board,
// not the data directory.
func (d DataDir) checkUnused() error {
	if !exists(d.Board()) {
		return nil
	}
	lock, err := pebble.Lock(d.Board())
	if err != nil {
		return err
	}
	return lock.Close()
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return !errors.Is(err, fs.ErrNotExist)
}

// sync makes the names in the data directory durable.
func (d DataDir) sync() error { return pebble.SyncDir(d.Dir) }

// stage calls fill to build a store in board.restoring, then renames it to board.restored for FinishRestoreOrReset. It leaves the current
// board untouched.
func (d DataDir) stage(log *slog.Logger, fill func(dir string) error) error {
	dir := d.restoring()
	if exists(d.restored()) {
		return fmt.Errorf("%w: another board waits to replace this one: start placed", store.ErrBusy)
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return err
	}
	d.KeepPrivate(log)
	if err := fill(dir); err != nil {
		return errors.Join(err, os.RemoveAll(dir))
	}
	if err := d.sync(); err != nil {
		return err
	}
	if err := os.Rename(dir, d.restored()); err != nil {
		return err
	}
	return d.sync()
}

// Audit says who replaces a board and why; it becomes a version of the settings.
type Audit struct{ By, Why string }

// Unpacker writes the board of a backup into an empty directory. It calls confirm first, which can abort with an error.
type Unpacker func(dir string, confirm func(*Manifest) error) (Manifest, error)

// Archive returns the Unpacker of an archive.
func Archive(r io.Reader) Unpacker {
	return func(dir string, confirm func(*Manifest) error) (Manifest, error) { return extract(r, dir, confirm) }
}

// Restore checks a backup and stages its board under a new epoch; FinishRestoreOrReset then swaps it in. The caller must hold the
// lock. If confirm is not nil, it gets the manifest before any file is extracted, and can abort with an error. Restore
// leaves the current board untouched.
func (d DataDir) Restore(ctx context.Context, from Unpacker, audit Audit, log *slog.Logger, confirm func(*Manifest) error) (Manifest, error) {
	var m Manifest
	if err := d.checkUnused(); err != nil {
		return m, fmt.Errorf("restore: %w", err)
	}
	err := d.stage(log, func(dir string) (err error) {
		m, err = d.unpack(ctx, from, dir, audit, log, confirm)
		return err
	})
	if err != nil {
		return m, fmt.Errorf("restore: %w", err)
	}
	return m, nil
}

// unpack checks a backup, and writes its board to dir under a new epoch. confirm is as for Restore.
func (d DataDir) unpack(ctx context.Context, from Unpacker, dir string, audit Audit, log *slog.Logger, confirm func(*Manifest) error) (Manifest, error) {
	m, err := from(dir, func(m *Manifest) error {
		if confirm != nil {
			if err := confirm(m); err != nil {
				return err
			}
		}
		return d.checkSpace(m.Bytes())
	})
	if err != nil {
		return m, err
	}
	return m, renewEpoch(ctx, dir, audit, log)
}

// checkSpace returns store.ErrFull if the disk has no space for an archive.
func (d DataDir) checkSpace(bytes int64) error {
	free, err := pebble.Free(d.Dir)
	if err == nil && free < uint64(bytes) {
		return fmt.Errorf("%w: %d MiB are needed, %d MiB are free", store.ErrFull, bytes>>20, free>>20)
	}
	return nil // if free space is unknown, a full disk shows up as a write error
}

func openBoard(dir string, log *slog.Logger) (*pebble.Store, error) {
	config := pebble.DefaultConfig(dir)
	config.Logger = log
	return pebble.Open(config)
}

// renewEpoch gives the board in dir a new epoch, so that clients discard their copies, and records the reason in the settings' history.
func renewEpoch(ctx context.Context, dir string, audit Audit, log *slog.Logger) (err error) {
	config := pebble.DefaultConfig(dir)
	config.Logger, config.NoUpkeep = log, true
	st, err := pebble.Open(config)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, st.Close()) }()
	if err := st.EndRuns(ctx); err != nil {
		return err
	}
	if err := st.Renew(ctx, rand.Uint64()); err != nil {
		return err
	}
	r, err := newestSettings(ctx, st)
	if err != nil || r.Version == 0 {
		return err
	}
	r.Version, r.By, r.Why, r.AtMs = r.Version+1, audit.By, audit.Why, max(r.AtMs, time.Now().UnixMilli())
	unchanged := st.Unchanged()
	if err := commitSettings(ctx, st, r); err != nil {
		return err
	}
	return st.SetUnchanged(ctx, unchanged) // the note belongs to the restore
}

// newestSettings returns the board's settings, with version 0 if it has none.
func newestSettings(ctx context.Context, st store.Store) (r board.SettingsRecord, err error) {
	head, err := st.Head(ctx, store.Settings())
	if err != nil {
		return r, err
	}
	for entry, err := range st.Journal(ctx, store.Settings(), max(head.Version, 1)) {
		if err != nil {
			return r, err
		}
		return store.DecodeSettings(entry.Value)
	}
	return r, nil
}

func commitSettings(ctx context.Context, st store.Store, r board.SettingsRecord) error {
	value, err := store.EncodeSettings(r)
	if err != nil {
		return err
	}
	owner := store.Owner{Address: "restore", Incarnation: rand.Uint64(), SettingsVersion: r.Version}
	return commit(ctx, st, store.Settings(), store.Head{Version: r.Version, Owner: owner}, []store.Row{{Value: value}})
}

// commit writes to a board that has no other writer, so a conflict is store.ErrCorrupt.
func commit(ctx context.Context, st store.Store, p store.Partition, head store.Head, rows []store.Row) error {
	head.Attempt = rand.Uint64() | 1
	result, err := st.Commit(ctx, &store.Commit{Partition: p, Head: head, Rows: rows})
	if err == nil && !result.Applied {
		err = fmt.Errorf("version %d is there already: %w", head.Version, store.ErrCorrupt)
	}
	if err != nil {
		return fmt.Errorf("%v: %w", p, err)
	}
	return nil
}

// Reset stages an empty board with a new epoch and these settings. The caller must hold the lock, and may still be
// serving the current board. Once that is closed, FinishRestoreOrReset swaps the boards and copies bans and names.
func (d DataDir) Reset(ctx context.Context, settings board.SettingsRecord, audit Audit, log *slog.Logger) error {
	err := d.stage(log, func(dir string) (err error) {
		st, err := openBoard(dir, log)
		if err != nil {
			return err
		}
		defer func() { err = errors.Join(err, st.Close()) }()
		now := time.Now().UnixMilli()
		meta := store.Meta{Format: store.FormatVersion, Epoch: rand.Uint64(), Shards: board.UserShards, CreatedAtMs: now}
		if err := st.Create(ctx, meta); err != nil {
			return err
		}
		settings.Version, settings.By, settings.Why, settings.AtMs = 1, audit.By, audit.Why, now
		return commitSettings(ctx, st, settings)
	})
	if err != nil {
		return fmt.Errorf("reset: %w", err)
	}
	return nil
}
