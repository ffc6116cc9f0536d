package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"
	"time"
)

// This file changes the files of a folder, so that each change is whole and survives a power cut.

const (
	// partialDir has the files that are still being written.
	partialDir = ".partial"
	// abandonedAfter is how long a partial file must be unchanged before it is removed.
	// Another server may be writing a younger one.
	abandonedAfter = 10 * time.Minute
	// syncBytes is how much is written between two syncs. With more, a slow share would look stalled.
	syncBytes = 1 << 20
	// timeStep is the coarsest step in which file systems store times, that of FAT.
	timeStep = 2 * time.Second
)

// write stores a file, and returns its tag.
func (f *folder) write(ctx context.Context, path string, r io.Reader, progress func()) (string, error) {
	if err := f.checkSameFolder(); err != nil {
		return "", err
	}
	file, err := f.createPartial()
	if err != nil {
		return "", err
	}
	err = errors.Join(copyAndSync(file, r, progress), file.Close())
	if err == nil {
		err = f.publish(ctx, file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name()) // a later Put tries again
		return "", err
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", err
	}
	return tagOf(info), nil
}

// checkSameFolder fails once if the folder has become another one. Otherwise it creates partialDir.
// That is a better landmark than the root, whose number the system may reuse when somebody deletes and creates it.
func (f *folder) checkSameFolder() error {
	dir := filepath.Join(f.root, partialDir)
	last := f.written.Load()
	if last.moved() && f.written.CompareAndSwap(last, nil) {
		return fmt.Errorf("%s is another folder than before: it was emptied or deleted, or %w", f, ErrOtherDisk)
	}
	if err := makeDir(dir); err != nil {
		return err
	}
	if last == nil || last.path != dir || f.written.Load() == nil {
		f.written.Store(findLandmark(dir))
	}
	return nil
}

// createPartial creates a temporary file, and removes those that a killed process has left behind.
func (f *folder) createPartial() (*os.File, error) {
	dir := filepath.Join(f.root, partialDir)
	file, err := os.CreateTemp(dir, "")
	if err != nil {
		return nil, err
	}
	fresh, err := file.Stat() // its time is that of the disk, whose clock may differ on a file server
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	entries, _ := os.ReadDir(dir) // leftovers only waste space, so they must not stop a backup
	for _, entry := range entries {
		info, err := entry.Info()
		if err == nil && fresh.ModTime().Sub(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
	return file, nil
}

// copyAndSync writes all of r to the disk.
func copyAndSync(file *os.File, r io.Reader, progress func()) error {
	for {
		_, err := io.CopyN(file, r, syncBytes)
		if err != nil && err != io.EOF {
			return err
		}
		progress()
		if err := file.Sync(); err != nil {
			return err
		}
		progress()
		if err == io.EOF {
			return nil
		}
	}
}

// publish gives a complete file its name, unless the caller has given up.
func (f *folder) publish(ctx context.Context, partial, path string) error {
	roundTime(partial, path)
	f.dirs.Lock()
	defer f.dirs.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// roundTime gives a new file a time that every file system stores exactly, so that its tag stays the same.
// The time lies a step in the past, and differs from that of the replaced file. So the next write changes the tag.
func roundTime(partial, replaced string) {
	info, err := os.Stat(partial)
	if err != nil {
		return
	}
	rounded := info.ModTime().Truncate(timeStep).Add(-timeStep)
	old, err := os.Stat(replaced)
	if err == nil && !old.ModTime().Before(rounded) {
		rounded = old.ModTime().Truncate(timeStep).Add(timeStep)
	}
	_ = os.Chtimes(partial, time.Time{}, rounded) // some shares forbid it, and the tag then has their own time
}

// remove deletes a file, and the folders that become empty. It syncs, so that a power cut cannot reorder deletions.
func (f *folder) remove(ctx context.Context, path string) error {
	f.dirs.Lock()
	defer f.dirs.Unlock()
	if err := ctx.Err(); err != nil {
		return err
	}
	err := os.Remove(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	dir := filepath.Dir(path)
	for dir != f.root && syscall.Rmdir(dir) == nil {
		dir = filepath.Dir(dir)
	}
	return syncDir(dir)
}

// makeDir is like os.MkdirAll, but the new folders survive a power cut.
func makeDir(dir string) error {
	parent := filepath.Dir(dir)
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) || parent == dir {
		return err
	}
	if err := makeDir(parent); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return syncDir(parent)
}

// syncDir makes the names in a folder durable, where that is possible. Windows and some shares cannot sync a folder.
func syncDir(path string) error {
	if runtime.GOOS == "windows" {
		return nil
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	err = dir.Sync()
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, syscall.ENOTTY) || errors.Is(err, errors.ErrUnsupported) {
		err = nil
	}
	return errors.Join(err, dir.Close())
}
