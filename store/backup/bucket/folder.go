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
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

const (
	// partialDir has the files that are still being written.
	partialDir = ".partial"
	// abandonedAfter is how long a partial file must be unchanged before it is removed. Another server may be writing a younger one.
	abandonedAfter = 10 * time.Minute
)

// folder is a Bucket with one file for each object. Only the owner can read what it creates.
type folder struct {
	root string     // absolute; the first Put creates it
	dirs sync.Mutex // keeps Delete from removing an empty folder that Put is about to fill
}

// String implements Bucket.
func (f *folder) String() string { return f.root }

func (f *folder) path(name string) (string, error) {
	local, err := filepath.Localize(name)
	if err != nil {
		return "", fmt.Errorf("%q is not the name of an object", name)
	}
	return filepath.Join(f.root, local), nil
}

// Put implements Bucket. The object is on the disk when it returns.
func (f *folder) Put(ctx context.Context, name string, r io.Reader, size int64) (string, error) {
	path, err := f.path(name)
	if err != nil {
		return "", err
	}
	file, err := f.createPartial()
	if err != nil {
		return "", f.explain(err)
	}
	if _, err = io.Copy(file, &sizedReader{ctx, r, size}); err == nil {
		err = file.Sync()
	}
	if err = errors.Join(err, file.Close()); err == nil {
		err = f.publish(file.Name(), path)
	}
	if err != nil {
		_ = os.Remove(file.Name()) // a later Put tries again
		return "", f.explain(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		return "", f.explain(err)
	}
	return tagOf(info), nil
}

func tagOf(info fs.FileInfo) string {
	return fmt.Sprintf("%d-%d", info.Size(), info.ModTime().UnixNano())
}

// createPartial creates a temporary file, and removes those that a killed process has left behind.
func (f *folder) createPartial() (*os.File, error) {
	dir := filepath.Join(f.root, partialDir)
	if err := makeDir(dir); err != nil {
		return nil, err
	}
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
		if info, err := entry.Info(); err == nil && fresh.ModTime().Sub(info.ModTime()) > abandonedAfter {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
	return file, nil
}

// publish gives a complete file its name.
func (f *folder) publish(partial, path string) error {
	f.dirs.Lock()
	defer f.dirs.Unlock()
	if err := makeDir(filepath.Dir(path)); err != nil {
		return err
	}
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	return syncDir(filepath.Dir(path))
}

// Get implements Bucket.
func (f *folder) Get(_ context.Context, name string) (io.ReadCloser, error) {
	path, err := f.path(name)
	if err != nil {
		return nil, err
	}
	file, err := os.Open(path)
	if err != nil {
		return nil, f.explain(err)
	}
	return file, nil
}

// List implements Bucket.
func (f *folder) List(_ context.Context, prefix string) ([]Object, error) {
	var objects []Object
	err := fs.WalkDir(os.DirFS(f.root), ".", func(name string, entry fs.DirEntry, err error) error {
		if failed, ok := errors.AsType[*fs.PathError](err); ok {
			failed.Path = filepath.Join(f.root, name) // DirFS names it relative to the root
		}
		switch {
		case err != nil || name == ".":
		case entry.IsDir():
			// The root of a disk has lost+found, which only the superuser can read.
			matches := strings.HasPrefix(name, prefix) || strings.HasPrefix(prefix, name+"/")
			if !matches || name == partialDir || name == "lost+found" {
				return fs.SkipDir
			}
		case strings.HasPrefix(name, prefix):
			var info fs.FileInfo
			if info, err = entry.Info(); err == nil {
				objects = append(objects, Object{name, info.Size(), tagOf(info)})
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // not created yet, or deleted meanwhile
			return nil
		}
		return err
	})
	slices.SortFunc(objects, byName)
	return objects, f.explain(err)
}

func byName(a, b Object) int { return strings.Compare(a.Name, b.Name) }

// Delete implements Bucket. It syncs, so that a power cut cannot reorder deletions, and removes folders that become empty.
func (f *folder) Delete(_ context.Context, name string) error {
	path, err := f.path(name)
	if err != nil {
		return err
	}
	f.dirs.Lock()
	defer f.dirs.Unlock()
	if err := os.Remove(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return f.explain(err)
	}
	dir := filepath.Dir(path)
	for dir != f.root && syscall.Rmdir(dir) == nil {
		dir = filepath.Dir(dir)
	}
	return f.explain(syncDir(dir))
}

// explain adds the cause and the remedy to the errors that an operator can fix. Callers explain missing permissions.
func (f *folder) explain(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("the disk of %s is full. Free some space, or choose a larger disk (%w)", f, err)
	case errors.Is(err, syscall.EROFS):
		return fmt.Errorf("%s is read-only. Mount it for writing; under systemd, add it to ReadWritePaths (%w)", f, err)
	case errors.Is(err, syscall.ENOTDIR):
		return fmt.Errorf("%s is not a folder. Name a folder, or s3://BUCKET/PREFIX (%w)", f, err)
	}
	return fmt.Errorf("folder %s: %w", f, err)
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

func syncDir(path string) error {
	if runtime.GOOS == "windows" { // cannot sync a folder
		return nil
	}
	dir, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
