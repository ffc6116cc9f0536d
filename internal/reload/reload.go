// Package reload caches a value that was loaded from files, and reloads it when one of them changes. It needs no signal
// and no watcher: Get checks the files at most once a second. If a file is half written or invalid, the old value stays
// and later checks retry.
package reload

import (
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Every is the minimum time between two checks of the files.
const Every = time.Second

// Value caches a value that was loaded from files. Its methods may be called from many goroutines.
type Value[T any] struct {
	value atomic.Pointer[T]
	next  atomic.Int64 // Unix ns of the next check

	mu       sync.Mutex // guards the fields below
	paths    []string
	load     func() (T, error)
	onReload func(error)
	seen     []fs.FileInfo // the files when value was loaded
	failed   []fs.FileInfo // the files at the last failed load; nil after a success
}

// Open loads the first value, or returns the error. onReload is called with nil after each reload. After a failed one
// it is called with the error, once for each state of the files.
func Open[T any](load func() (T, error), onReload func(error), paths ...string) (*Value[T], error) {
	k := &Value[T]{paths: paths, load: load, onReload: onReload}
	seen, err := k.stat()
	if err != nil {
		return nil, err
	}
	value, err := load()
	if err != nil {
		return nil, err
	}
	k.seen = seen
	k.value.Store(&value)
	k.next.Store(time.Now().Add(Every).UnixNano())
	return k, nil
}

// Get returns the latest good value. It first checks the files if a check is due.
func (k *Value[T]) Get() T {
	if time.Now().UnixNano() >= k.next.Load() && k.mu.TryLock() {
		k.check()
		k.next.Store(time.Now().Add(Every).UnixNano())
		k.mu.Unlock()
	}
	return *k.value.Load()
}

// check reloads the value if the files have changed. The caller holds k.mu.
func (k *Value[T]) check() {
	now, err := k.stat() // before loading, so that the next check notices concurrent changes
	if err == nil && sameFiles(now, k.seen) {
		k.failed = nil
		return
	}
	var value T
	if err == nil {
		value, err = k.load()
	}
	if err != nil {
		if k.failed == nil || !sameFiles(now, k.failed) {
			k.onReload(err)
		}
		k.failed = append([]fs.FileInfo{}, now...)
		return
	}
	k.value.Store(&value)
	k.seen, k.failed = now, nil
	k.onReload(nil)
}

func (k *Value[T]) stat() ([]fs.FileInfo, error) {
	var all []fs.FileInfo
	for _, path := range k.paths {
		info, err := os.Stat(path)
		if err != nil {
			return all, fmt.Errorf("reload: %w", err)
		}
		all = append(all, info)
	}
	return all, nil
}

func sameFiles(a, b []fs.FileInfo) bool {
	return slices.EqualFunc(a, b, func(a, b fs.FileInfo) bool {
		return os.SameFile(a, b) && a.ModTime().Equal(b.ModTime()) && a.Size() == b.Size()
	})
}
