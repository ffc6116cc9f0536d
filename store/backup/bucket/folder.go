package bucket

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
)

// readBytes is how much of a file is read at a time.
const readBytes = 64 << 10

// folder is a Bucket with one file for each object. Only the owner can read what it creates.
type folder struct {
	root  string     // absolute; the first Put creates it
	calls *watchdog  // runs everything that touches the disk
	dirs  sync.Mutex // keeps Delete from removing an empty folder that Put is about to fill

	written atomic.Pointer[landmark] // where the last Put went, or else what the first List saw
	listed  atomic.Pointer[landmark] // what the last List saw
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
	lent := &lentReader{source: r}
	defer lent.takeBack()
	return watch(ctx, f.calls, func(ctx context.Context, progress func()) (string, error) {
		tag, err := f.write(ctx, path, &sizedReader{ctx, lent, size}, progress)
		return tag, f.explain(err)
	})
}

// Get implements Bucket.
func (f *folder) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	path, err := f.path(name)
	if err != nil {
		return nil, err
	}
	body, err := f.calls.stream(ctx, func(w io.Writer) error { return f.read(path, w) })
	if err != nil {
		return nil, err
	}
	buffered := bufio.NewReaderSize(body, readBytes)
	if _, err := buffered.Peek(1); err != nil && err != io.EOF {
		body.Close()
		return nil, err
	}
	return struct {
		io.Reader
		io.Closer
	}{buffered, body}, nil
}

// read copies a file to w.
func (f *folder) read(path string, w io.Writer) error {
	file, err := os.Open(path)
	switch {
	case err == nil:
	case !errors.Is(err, fs.ErrNotExist):
		return f.explain(err)
	case f.listed.Load().moved():
		return fmt.Errorf("%s is gone, or is another folder now. Check that its disk is mounted", f)
	default:
		return fmt.Errorf("folder %s: %w", f, err)
	}
	defer file.Close()
	_, err = io.Copy(w, file)
	return f.explain(err)
}

// List implements Bucket.
func (f *folder) List(ctx context.Context, prefix string) ([]Object, error) {
	return watch(ctx, f.calls, func(ctx context.Context, progress func()) ([]Object, error) {
		seen := findLandmark(f.root)
		objects, err := f.walk(ctx, prefix, progress)
		if err != nil {
			return nil, f.explain(err)
		}
		f.listed.Store(seen)
		f.written.CompareAndSwap(nil, seen)
		slices.SortFunc(objects, byName)
		return objects, nil
	})
}

// walk returns the objects whose names begin with prefix.
func (f *folder) walk(ctx context.Context, prefix string, progress func()) ([]Object, error) {
	var objects []Object
	err := fs.WalkDir(os.DirFS(f.root), ".", func(name string, entry fs.DirEntry, err error) error {
		progress()
		if failed, ok := errors.AsType[*fs.PathError](err); ok {
			failed.Path = filepath.Join(f.root, name) // DirFS names it relative to the root
		}
		switch {
		case ctx.Err() != nil:
			return ctx.Err()
		case err != nil || name == ".":
		case entry.IsDir():
			// The root of a disk has lost+found, which only the superuser can read.
			matches := strings.HasPrefix(name, prefix) || strings.HasPrefix(prefix, name+"/")
			if !matches || name == partialDir || name == "lost+found" {
				return fs.SkipDir
			}
		case strings.HasPrefix(name, prefix):
			var info fs.FileInfo
			info, err = entry.Info()
			if err == nil {
				objects = append(objects, Object{name, info.Size(), tagOf(info)})
			}
		}
		if errors.Is(err, fs.ErrNotExist) { // not created yet, or deleted meanwhile
			return nil
		}
		return err
	})
	return objects, err
}

func tagOf(info fs.FileInfo) string {
	return fmt.Sprintf("%d-%d", info.Size(), info.ModTime().UnixNano())
}

func byName(a, b Object) int { return strings.Compare(a.Name, b.Name) }

// Delete implements Bucket.
func (f *folder) Delete(ctx context.Context, name string) error {
	path, err := f.path(name)
	if err != nil {
		return err
	}
	_, err = watch(ctx, f.calls, func(ctx context.Context, _ func()) (struct{}, error) {
		return struct{}{}, f.explain(f.remove(ctx, path))
	})
	return err
}

// explain adds the cause and the remedy to the errors that an operator can fix. Callers explain missing permissions.
func (f *folder) explain(err error) error {
	switch {
	case err == nil, errors.Is(err, ErrOtherDisk):
		return err
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		return fmt.Errorf("the disk of %s is full. Free some space, or choose a larger disk (%w)", f, err)
	case errors.Is(err, syscall.EROFS):
		return misconfigured(fmt.Errorf(
			"%s is read-only. Mount it for writing; under systemd, add it to ReadWritePaths (%w)", f, err))
	case errors.Is(err, syscall.ENOTDIR):
		return misconfigured(fmt.Errorf(
			"%s is not a folder. Name a folder, or s3://BUCKET/PREFIX (%w)", f, notDamage(err)))
	case errors.Is(err, fs.ErrPermission):
		return misconfigured(fmt.Errorf("folder %s: %w", f, err))
	}
	return fmt.Errorf("folder %s: %w", f, notDamage(err))
}
