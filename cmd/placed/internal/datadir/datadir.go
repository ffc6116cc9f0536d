// Package datadir opens what a data directory holds: the embedded store and the secrets. Begin reading at Open.
package datadir

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"

	"github.com/placed-board/placed/app/restore"
	"github.com/placed-board/placed/internal/diskspace"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// Store is the embedded store in a data directory that this process has locked.
type Store struct {
	*pebble.Store
	lock   io.Closer
	Shared bool // edges use the store, too
}

// Capabilities implements store.Store.
func (s *Store) Capabilities() store.Capabilities {
	c := s.Store.Capabilities()
	c.Shared = s.Shared
	return c
}

// Close implements store.Store.
func (s *Store) Close() error { return errors.Join(s.Store.Close(), s.lock.Close()) }

// lockedError says that another placed uses a data directory; it wraps store.ErrLocked.
type lockedError struct {
	error
	dir string
}

func (e lockedError) Error() string {
	return fmt.Sprintf("another placed uses the data in %s: stop it first, or name another --data-dir", e.dir)
}

func (e lockedError) Unwrap() error { return e.error }

// Lock keeps other processes out of a data directory until the returned lock is closed. If this process runs as root, closing the lock
// first gives the files to the directory's owner.
func Lock(dataDir backup.DataDir, log *slog.Logger) (io.Closer, error) {
	lock, err := dataDir.Lock()
	if errors.Is(err, store.ErrLocked) {
		err = lockedError{err, dataDir.Dir}
	}
	if err != nil {
		return nil, err
	}
	return dirLock{lock, dataDir.Dir, log}, nil
}

// dirLock is the result of Lock.
type dirLock struct {
	file io.Closer
	dir  string
	log  *slog.Logger
}

// Close implements io.Closer.
func (l dirLock) Close() error {
	if err := returnToOwner(l.dir); err != nil {
		l.log.Warn("cannot give root's files to the owner of the data directory: run chown -R on it", "dir", l.dir, "error", err)
	}
	return l.file.Close()
}

// Open opens the board of a data directory, after finishing an interrupted restore or reset. It sizes the caches to memory.
// The store may open spareFiles more files than it does by default.
func Open(dir string, memory memlimit.Limit, spareFiles int, log *slog.Logger) (*Store, error) {
	return open(dir, memory, spareFiles, log, false)
}

func open(dir string, memory memlimit.Limit, spareFiles int, log *slog.Logger, readOnly bool) (_ *Store, err error) {
	dataDir := backup.DataDir{Dir: dir}
	lock, err := Lock(dataDir, log)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, lock.Close())
		}
	}()
	result, err := restore.Finish(context.Background(), dataDir, log)
	if err != nil {
		return nil, err
	}
	logFinish(&result, log)
	config := pebble.DefaultConfig(dataDir.Board())
	config.Logger, config.CacheBytes, config.MemTableBytes = log, memory.StoreCacheBytes(), memory.MemTableBytes()
	config.OpenFiles += spareFiles
	config.ReadOnly = readOnly
	st, err := pebble.Open(config)
	if err != nil {
		return nil, ExplainDamage(dir, err)
	}
	dataDir.KeepPrivate(log)
	return &Store{Store: st, lock: lock}, nil
}

// logFinish says how a restore or a reset has ended that this process did not begin.
func logFinish(r *restore.Result, log *slog.Logger) {
	if r.Discarded {
		log.Warn("a restore or a reset was interrupted, and has changed nothing: run it again if you still want it")
	}
	if r.Replaced != "" {
		log.Info("the board was replaced: delete the old one when you no longer need it", "old", r.Replaced, "kept", r.Kept())
	}
	for _, reason := range r.Lost {
		log.Warn("the new board may lack protections of the old one: check placed ctl ban list", "reason", reason)
	}
	for _, note := range r.Notes {
		log.Info("the new board differs from the old one", "note", note)
	}
}

// OpenQuietly is Open for commands other than serve. It logs only warnings and errors, to stderr.
func OpenQuietly(dataDir string, stderr io.Writer) (*Store, error) {
	return Open(dataDir, memlimit.FromCgroup(os.DirFS("/")), 0, QuietLog(stderr))
}

// OpenForBackup is like OpenQuietly, but opens the board read-only if its disk is nearly full.
func OpenForBackup(dataDir string, stderr io.Writer) (*Store, error) {
	free, err := diskspace.Free(dataDir)
	nearlyFull := err == nil && free < uint64(pebble.DefaultConfig(dataDir).MinFreeBytes)
	return open(dataDir, memlimit.FromCgroup(os.DirFS("/")), 0, QuietLog(stderr), nearlyFull)
}

// QuietLog returns a logger for warnings and errors.
func QuietLog(stderr io.Writer) *slog.Logger {
	return slog.New(slog.NewTextHandler(stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
}
