package pebble

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/internal/scratch"
	"github.com/placed-board/placed/store"
)

// checkpointSuffix is appended to the store's directory to name that of a checkpoint. On the same disk, tables can be
// hard-linked instead of copied. Where that fails, the guard pins them.
const checkpointSuffix = ".checkpoint"

// FilesForBackup implements store.BackupSource. The copy includes every commit acknowledged before the call. Commits continue
// meanwhile; tables that the engine replaces keep their space until release. It also works on a full disk, but more slowly.
// The copy has no value that a row of claims had before the call and has no more, such as the name of an erased player.
func (s *Store) FilesForBackup(ctx context.Context) (files []store.BackupFile, release func() error, err error) {
	if err := s.begin(ctx); err != nil {
		return nil, nil, err
	}
	defer s.calls.Done()
	if !s.checkpointMu.TryLock() {
		return nil, nil, fmt.Errorf("store/pebble: %w: another backup is running", store.ErrBusy)
	}
	var remove func() error
	if s.hasSpaceForCheckpoint() {
		files, remove, err = s.filesFromCheckpoint(ctx, checkpointSuffix, func() error { return nil })
	} else {
		files, remove, err = s.filesFromMemory(ctx)
	}
	if err != nil {
		s.checkpointMu.Unlock()
		return nil, nil, err
	}
	return files, func() error {
		defer s.checkpointMu.Unlock()
		return remove()
	}, nil
}

// filesFromCheckpoint copies the store into the sibling directory with this suffix. It calls prepare just before it copies.
func (s *Store) filesFromCheckpoint(ctx context.Context, suffix string, prepare func() error) ([]store.BackupFile, func() error, error) {
	if err := s.Damage(); err != nil {
		return nil, nil, fmt.Errorf("store/pebble: copy for a backup: %w", err)
	}
	f := s.config.FS
	private, err := s.checkpointDir(suffix).Fresh()
	if err != nil {
		return nil, nil, fmt.Errorf("store/pebble: copy for a backup: %w", err)
	}
	dir := f.PathJoin(private, "board")
	remove := func() error {
		s.warnOfLeftovers(errors.Join(s.checkpointDir(suffix).Clear(), s.guard.unpin(dir)))
		return nil
	}
	var files []store.BackupFile
	err = f.MkdirAll(private, 0o700) // the engine would create a world-readable directory
	if err == nil {
		err = s.makeCheckpoint(ctx, dir, prepare)
	}
	if err == nil {
		files, err = listFiles(f, dir, s.guard.pinned(dir)...)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("store/pebble: copy for a backup: %w", errors.Join(err, remove()))
	}
	return files, remove, nil
}

// checkpointDir returns the sibling directory with this suffix.
func (s *Store) checkpointDir(suffix string) scratch.Dir {
	return scratch.Dir{FS: s.config.FS, Path: s.config.Dir + suffix}
}

// warnOfLeftovers logs an error from deleting a checkpoint, if there is one. Leftovers only take up space.
func (s *Store) warnOfLeftovers(err error) {
	if err != nil {
		s.config.Logger.Warn("store: cannot delete a backup's temporary files, it will be tried again", "error", err)
	}
}

// makeCheckpoint fills dir with a whole store; the engine's panics become errors.
func (s *Store) makeCheckpoint(ctx context.Context, dir string, prepare func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("engine: %v", r)
		}
	}()
	if err := s.dropReplacedClaims(ctx); err != nil {
		return err
	}
	if err := prepare(); err != nil {
		return err
	}
	if err := s.db.Checkpoint(dir); err != nil {
		return err
	}
	if s.hasFailed() {
		return errFailed
	}
	f := s.config.FS
	_ = removeLogs(f, dir) // listFiles skips those that stay
	return vfs.Copy(f, f.PathJoin(s.config.Dir, formatFile), f.PathJoin(dir, formatFile))
}

// dropReplacedClaims writes all commits so far to tables, and compacts those that have rows of claims.
func (s *Store) dropReplacedClaims(ctx context.Context) error {
	if err := s.flush(ctx); err != nil {
		return err
	}
	return s.db.Compact(ctx, rowKey(store.Claims(0), ""), rowsEnd(store.Claims(math.MaxUint8)), false)
}

// flush writes all commits so far to tables.
func (s *Store) flush(ctx context.Context) error {
	flushed, err := s.db.AsyncFlush()
	if err != nil {
		return err
	}
	select {
	case <-flushed:
		return nil
	case <-s.exited:
		return errFailed
	case <-ctx.Done():
		return ctx.Err()
	}
}

// removeLogs removes the write-ahead logs from a copy. The engine reuses their files, so their ends may have old values.
// The tables alone hold whole commits without a gap, because the engine flushes its memtables in order.
func removeLogs(f vfs.FS, dir string) error {
	files, err := f.List(dir)
	for _, name := range files {
		if isLog(name) {
			err = errors.Join(err, f.Remove(f.PathJoin(dir, name)))
		}
	}
	return err
}

func isLog(name string) bool { return strings.HasSuffix(name, ".log") }

// Lock locks a directory until the result is closed, or returns store.ErrLocked.
func Lock(dir string) (*engine.Lock, error) { return lockDir(vfs.Default, dir) }
