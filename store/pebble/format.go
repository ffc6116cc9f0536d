package pebble

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"
	"syscall"

	engine "github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// formatFile is the name of the file that records the format of everything in the directory.
const formatFile = "FORMAT"

// formatFileFirst is its name until the first start has made the engine's files.
const formatFileFirst = "FORMAT.first"

// formatFileNext is its name while it is rewritten.
const formatFileNext = "FORMAT.next"

// engineFormat is the engine's format of fresh stores. Open raises older stores to it, since a later engine will drop the oldest formats.
//
// Raise it one release after the engine gains a new format, so that a downgrade by one release can still open the
// board.
const engineFormat = engine.FormatValueSeparation

// format is the content of the format file.
type format struct {
	Format int    `json:"format"` // store.FormatVersion or store.FormatUpgraded
	Pebble uint64 `json:"pebble"` // the engine's format, so that an older version of placed can say that it does not know it
}

// makeDir makes the directory with its parents and syncs every directory that got an entry.
func makeDir(f vfs.FS, dir string) error {
	if _, err := f.Stat(dir); err == nil {
		return nil
	}
	parent := f.PathDir(dir)
	if parent != dir {
		if err := makeDir(f, parent); err != nil {
			return err
		}
	}
	if err := f.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return syncDir(f, parent)
}

func syncDir(f vfs.FS, dir string) error {
	d, err := f.OpenDir(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// lockDir locks the directory, or returns store.ErrLocked.
func lockDir(f vfs.FS, dir string) (*engine.Lock, error) {
	lock, err := engine.LockDirectory(dir, f)
	if err == nil {
		return lock, nil
	}
	if heldElsewhere(err) {
		return nil, fmt.Errorf("directory %s: %w: is another placed running on it? (%w)", dir, store.ErrLocked, err)
	}
	return nil, fmt.Errorf("lock directory %s: %w", dir, err)
}

// windowsSharing is ERROR_SHARING_VIOLATION: another process has the file open. Locking never returns this number on
// other systems.
const windowsSharing = syscall.Errno(32)

// heldElsewhere reports whether locking failed because the lock is already held.
func heldElsewhere(err error) bool {
	if _, ok := errors.AsType[*fs.PathError](err); ok {
		return false
	}
	return errors.Is(err, syscall.EAGAIN) || errors.Is(err, syscall.EACCES) || errors.Is(err, windowsSharing) ||
		strings.Contains(err.Error(), "held by current process")
}

// checkFormat reads the format file and returns the engine's format to open with. If the store needs an upgrade, it
// updates the file first. In a directory without a store it writes formatFileFirst and sets fresh. The caller must then
// call finishFormat after the engine has created its files.
func checkFormat(f vfs.FS, dir string) (version engine.FormatMajorVersion, fresh bool, err error) {
	found, err := readFormat(f, dir)
	if errors.Is(err, fs.ErrNotExist) {
		return engineFormat, true, initFormat(f, dir)
	}
	if err != nil {
		return 0, false, err
	}
	if err := found.checkSupported(); err != nil {
		return 0, false, fmt.Errorf("directory %s: %w: %w", dir, store.ErrFormat, err)
	}
	if found.Pebble < uint64(engineFormat) {
		// The file changes before the engine upgrades its files. After a crash in between, the next start finishes the upgrade.
		return engineFormat, false, replaceFormat(f, dir, format{Format: found.Format, Pebble: uint64(engineFormat)})
	}
	return engine.FormatMajorVersion(found.Pebble), false, nil
}

func readFormat(f vfs.FS, dir string) (found format, _ error) {
	path := f.PathJoin(dir, formatFile)
	file, err := f.Open(path)
	if err != nil {
		return found, err
	}
	data, err := io.ReadAll(file)
	if err = errors.Join(err, file.Close()); err != nil {
		return found, fmt.Errorf("read %s: %w", path, err)
	}
	if err := json.Unmarshal(data, &found); err != nil || found.Format < 1 {
		return found, fmt.Errorf("%s contains no format (%q): %w", path, data, store.ErrCorrupt)
	}
	return found, nil
}

// ExcludeOldReleases changes the directory's layout number, so that 0.2.0 refuses it. After any error it can be called again.
func (s *Store) ExcludeOldReleases(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	s.metaMu.Lock()
	defer s.metaMu.Unlock()
	found, err := readFormat(s.config.FS, s.config.Dir)
	if err == nil && found.Format != store.FormatUpgraded {
		found.Format = store.FormatUpgraded
		err = replaceFormat(s.config.FS, s.config.Dir, found)
	}
	if err != nil {
		return fmt.Errorf("store/pebble: change the board's format number: %w", err)
	}
	return nil
}

// checkSupported returns an error with advice if this version of placed cannot open the format.
func (f format) checkSupported() error {
	switch {
	case f.Format > store.FormatVersion && f.Format != store.FormatUpgraded:
		return fmt.Errorf("format %d, this placed knows up to %d; start the newer placed", f.Format, store.FormatVersion)
	case f.Format < store.FormatVersion:
		return fmt.Errorf("format %d, from before 0.1.0, this placed knows %d; start with an empty directory", f.Format, store.FormatVersion)
	case f.Pebble > uint64(engine.FormatNewest):
		return fmt.Errorf("engine format %d, this placed knows up to %d; start the newer placed", f.Pebble, engine.FormatNewest)
	case f.Pebble < uint64(engine.FormatMinSupported):
		return fmt.Errorf("engine format %d, this placed knows %d and later; "+
			"start it once with an older version of placed that upgrades the format, then with this one", f.Pebble, engine.FormatMinSupported)
	}
	return nil
}

// replaceFormat replaces the format file atomically.
func replaceFormat(f vfs.FS, dir string, content format) error {
	next := f.PathJoin(dir, formatFileNext)
	if err := writeFormat(f, next, content); err != nil {
		return err
	}
	if err := f.Rename(next, f.PathJoin(dir, formatFile)); err != nil {
		return err
	}
	return syncDir(f, dir)
}

func writeFormat(f vfs.FS, path string, content format) error {
	data, err := json.Marshal(content)
	if err != nil {
		return err
	}
	file, err := f.Create(path, vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	_, err = file.Write(append(data, '\n'))
	if err = errors.Join(err, file.Sync(), file.Close()); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

// initFormat writes formatFileFirst before the engine writes anything. If that file exists, an earlier first start was
// interrupted and acknowledged nothing. Its engine files may be incomplete, so they are deleted.
func initFormat(f vfs.FS, dir string) error {
	names, err := f.List(dir)
	if err != nil {
		return err
	}
	interrupted := slices.Contains(names, formatFileFirst)
	for _, name := range names {
		if !isEngineFile(name) {
			continue
		}
		if !interrupted {
			return fmt.Errorf("directory %s holds %s but no %s: it is not a store of placed: %w", dir, name, formatFile, store.ErrCorrupt)
		}
		if err := f.Remove(f.PathJoin(dir, name)); err != nil {
			return err
		}
	}
	if err := writeFormat(f, f.PathJoin(dir, formatFileFirst), format{Format: store.FormatUpgraded, Pebble: uint64(engineFormat)}); err != nil {
		return err
	}
	return syncDir(f, dir)
}

// finishFormat renames formatFileFirst to formatFile. After that, initFormat can no longer wipe the store.
func finishFormat(f vfs.FS, dir string) error {
	if err := f.Rename(f.PathJoin(dir, formatFileFirst), f.PathJoin(dir, formatFile)); err != nil {
		return err
	}
	return syncDir(f, dir)
}

// isEngineFile reports whether the name is that of a file of the engine, except for its lock.
func isEngineFile(name string) bool {
	for _, prefix := range []string{"MANIFEST-", "marker.", "OPTIONS-", "CURRENT", "temporary."} {
		if strings.HasPrefix(name, prefix) {
			return true
		}
	}
	return strings.HasSuffix(name, ".log") || strings.HasSuffix(name, ".sst") || strings.HasSuffix(name, ".dbtmp")
}
