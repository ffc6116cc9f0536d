package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/placed-board/placed/internal/safefile"
	"github.com/placed-board/placed/internal/scratch"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/pebble"
)

// DataDir is a data directory. It holds the embedded store's board, a pending replacement, and replaced boards.
//
//	board            the board
//	board.restoring  incomplete: the next Finish deletes it
//	board.restored   a draft: the next Finish completes it. A reset makes one, and so does a restore by 0.4.0 or older
//	board.ready      complete and on the disk: the next Finish puts it in the place of board
//	board.replaced-* boards that were replaced, for the operator to delete
//	board.copy       a temporary copy of a board that is kept in another store, during its backup or restore
//	LOCK             held by the process that uses the directory
//
// Renaming board.restoring commits a restore or a reset. A crash before the rename keeps the old board; after
// it, the new one is used.
type DataDir struct{ Dir string }

const lockName = "LOCK"

// Board returns the directory of the board's store.
func (d DataDir) Board() string { return filepath.Join(d.Dir, "board") }

// Cache returns the directory for derived data, which a node rebuilds if it is missing.
func (d DataDir) Cache() string { return filepath.Join(d.Dir, "cache") }

func (d DataDir) restoring() string { return d.Board() + ".restoring" }
func (d DataDir) draft() string     { return d.Board() + ".restored" }
func (d DataDir) ready() string     { return d.Board() + ".ready" }

// Lock creates the data directory if necessary and locks it until the result is closed. It returns store.ErrLocked if
// another process holds the lock.
func (d DataDir) Lock() (io.Closer, error) {
	if err := safefile.MkdirAll(d.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	return pebble.Lock(d.Dir)
}

// Replacement is the result of Finish.
type Replacement struct {
	Replaced  string // where the board that was replaced is kept; "" if none was
	Discarded bool   // a restore or a reset was interrupted, and has changed nothing
}

// Finish puts a staged board in the place of the current one, and deletes one that is incomplete. It needs the lock.
// If the staged board is a draft, Finish first calls complete with its directory. That call must bear being repeated.
func (d DataDir) Finish(ctx context.Context, log *slog.Logger, complete func(dir string) error) (r Replacement, _ error) {
	incomplete := scratch.At(d.restoring())
	found := incomplete.Exists()
	if err := incomplete.Clear(); err != nil {
		log.Warn("cannot delete the files of an interrupted restore or reset: the next start tries again", "error", err)
	} else {
		r.Discarded = found
	}
	if !d.hasStaged() {
		return r, nil
	}
	if err := d.checkUnused(); err != nil {
		return r, err
	}
	if exists(d.draft()) {
		if err := complete(d.draft()); err != nil {
			return r, fmt.Errorf("complete the new board in %s: %w", d.draft(), err)
		}
		if err := d.makeReady(ctx, d.draft(), log); err != nil {
			return r, err
		}
	}
	if exists(d.Board()) {
		replaced := d.Board() + ".replaced-" + time.Now().UTC().Format("20060102T150405.000")
		if err := os.Rename(d.Board(), replaced); err != nil {
			return r, fmt.Errorf("data directory: %w", err)
		}
		r.Replaced = replaced
	}
	return r, d.rename(d.ready(), d.Board())
}

// DiscardDraft marks the draft as incomplete, so that the next Finish deletes it. It needs the lock.
func (d DataDir) DiscardDraft() error {
	incomplete, err := scratch.At(d.restoring()).Fresh()
	if err != nil {
		return err
	}
	return d.rename(d.draft(), incomplete)
}

// HasStore reports whether the directory has a board's store, or one that Finish will put in place.
func (d DataDir) HasStore() bool { return exists(d.Board()) || d.hasStaged() }

func (d DataDir) hasStaged() bool { return exists(d.draft()) || exists(d.ready()) }

// makeReady lets the complete board in dir take the current board's place in the continuous backup, and renames it.
func (d DataDir) makeReady(ctx context.Context, dir string, log *slog.Logger) error {
	history, err := d.history(ctx, log)
	if err != nil { // damage may be the reason for the restore
		log.Warn("cannot read which copies belong to the replaced board, so its backup may show two boards",
			"error", err)
	}
	if len(history.Lineage) > 0 {
		err := WithBoard(dir, log, func(st *pebble.Store) error { return st.Inherit(ctx, history) })
		if err != nil {
			return err
		}
	}
	return d.rename(dir, d.ready())
}

// history returns the current board's history in the continuous backup.
func (d DataDir) history(ctx context.Context, log *slog.Logger) (history pebble.History, err error) {
	if !exists(d.Board()) {
		return history, nil
	}
	err = WithBoard(d.Board(), log, func(st *pebble.Store) (err error) {
		history, err = st.History(ctx)
		return err
	})
	return history, err
}

// rename is durable, and so is everything before it.
func (d DataDir) rename(from, to string) error {
	if err := d.sync(); err != nil {
		return err
	}
	if err := os.Rename(from, to); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	return d.sync()
}

// checkUnused returns store.ErrLocked if a process has the board open, even without the data directory's lock.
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
func (d DataDir) sync() error { return safefile.SyncDir(d.Dir) }

// Stage calls fill to build a complete board, which Finish then swaps in. It leaves the current board untouched.
// It needs the lock, and no process may use the current board.
func (d DataDir) Stage(ctx context.Context, log *slog.Logger, fill func(dir string) error) error {
	if err := d.checkUnused(); err != nil {
		return err
	}
	dir, err := d.build(log, fill)
	if err != nil {
		return err
	}
	return d.makeReady(ctx, dir, log)
}

// StageDraft is like Stage, but the caller may still be serving the current board. So Finish has to complete the new one.
func (d DataDir) StageDraft(log *slog.Logger, fill func(dir string) error) error {
	dir, err := d.build(log, fill)
	if err != nil {
		return err
	}
	return d.rename(dir, d.draft())
}

// build calls fill with an empty directory, usually board.restoring, and returns that directory.
func (d DataDir) build(log *slog.Logger, fill func(dir string) error) (string, error) {
	if d.hasStaged() {
		return "", fmt.Errorf("%w: another board waits to replace this one: start placed", store.ErrBusy)
	}
	dir, err := scratch.At(d.restoring()).Fresh()
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", err
	}
	d.KeepPrivate(log)
	if err := fill(dir); err != nil {
		return "", errors.Join(err, os.RemoveAll(dir))
	}
	return dir, nil
}

// OpenBoard opens the board in dir for reading, or for a few writes.
func OpenBoard(dir string, log *slog.Logger) (*pebble.Store, error) {
	config := pebble.DefaultConfig(dir)
	config.Logger, config.NoUpkeep = log, true
	return pebble.Open(config)
}

// WithBoard calls use with the board that OpenBoard opens, and closes it.
func WithBoard(dir string, log *slog.Logger, use func(*pebble.Store) error) error {
	st, err := OpenBoard(dir, log)
	if err != nil {
		return err
	}
	return errors.Join(use(st), st.Close())
}
