package pebble

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// guard wraps the file system that the engine uses. The engine ends the process if a write to its log or manifest finds
// no space, and a compaction may use up the last space that pending placements need. So:
//
//   - once the store is open, a write or a creation that lacks space, quota or a file descriptor waits and is tried again, until it
//     succeeds or the store closes. Commits wait with it. A sync that fails is never tried again: nothing is known then about what
//     the disk holds.
//   - a compaction starts no new file while less than minFree is free. While the store opens it fails instead.
//
// Deletions never wait, since they free space. While the store opens no write waits: Open fails with the reason
// instead. The copy for a backup is not guarded: it may lie on another disk, and its failure must not stop the board.
type guard struct {
	vfs.FS
	dir     string
	copyDir string // of the copy for a backup
	minFree uint64
	logger  *slog.Logger
	fail    func(cause string) // ends the process
	active  atomic.Bool        // set once the store is open
	waiting atomic.Int32       // writes that wait for a shortage to end
	current atomic.Pointer[shortage]
	delayed atomic.Int32  // compactions that wait for free space
	stopped chan struct{} // closed when the store closes
	pins    pins          // tables that stay for a backup
}

// shortage is a temporary lack of a resource. Writes wait for it to end.
type shortage struct {
	cause   error  // an errno, or store.ErrFull
	message string // what happened, and what to do
}

var shortages = []shortage{
	{syscall.EDQUOT, "disk quota used up: commits wait until there is space or a larger quota"},
	{syscall.EMFILE, "too many open files: commits wait until some are closed; restart placed with a higher limit if this lasts"},
	{syscall.ENFILE, "too many open files on this machine: commits wait until some are closed"},
}

var diskFull = shortage{store.ErrFull, "disk full: commits wait until there is space"}

// shortageOf returns what a failed write lacks, or nil if waiting would not help.
func shortageOf(err error) *shortage {
	if vfs.IsNoSpaceError(err) {
		return &diskFull
	}
	for i := range shortages {
		if errors.Is(err, shortages[i].cause) {
			return &shortages[i]
		}
	}
	return nil
}

// shortageRetry is the interval between retries of a write during a shortage.
const shortageRetry = 200 * time.Millisecond

// compactionCategory is how the engine marks the files that a compaction writes.
const compactionCategory vfs.DiskWriteCategory = "pebble-compaction"

// errCompactionDelayed fails a compaction that would have to wait for space while the store opens or closes; its inputs are untouched.
var errCompactionDelayed = errors.New("too little free space for a compaction")

func newGuard(c Config, fs vfs.FS, fail func(cause string)) *guard {
	return &guard{
		FS: fs, dir: c.Dir, copyDir: fs.PathJoin(c.Dir + checkpointSuffix), minFree: uint64(c.MinFreeBytes),
		logger: c.Logger, fail: fail, stopped: make(chan struct{}),
	}
}

// stop makes all waiting operations fail. It must be called only once.
func (g *guard) stop() { close(g.stopped) }

// blocked reports whether a write is waiting for a shortage to end.
func (g *guard) blocked() bool { return g.waiting.Load() > 0 }

// shortageError returns why nothing more may be written at the moment, or nil. It wraps store.ErrFull if space or quota is lacking.
func (g *guard) shortageError() error {
	if !g.blocked() {
		return nil
	}
	current := g.current.Load()
	if current.cause == syscall.EDQUOT {
		return fmt.Errorf("directory %s: %w: %w", g.dir, store.ErrFull, current.cause)
	}
	return fmt.Errorf("directory %s: %w", g.dir, current.cause)
}

// spaceError is like shortageError, but also refuses while space is low. It is for writes that the board can do without.
func (g *guard) spaceError() error {
	err := g.shortageError()
	if err == nil && g.lowSpace() {
		err = fmt.Errorf("directory %s: %w", g.dir, store.ErrFull)
	}
	return err
}

// free returns the bytes left; known is false where the file system does not report them.
func (g *guard) free() (bytes uint64, known bool) {
	usage, err := g.FS.GetDiskUsage(g.dir)
	return usage.AvailBytes, err == nil
}

func (g *guard) lowSpace() bool {
	free, known := g.free()
	return known && free < g.minFree
}

// retry repeats op while it fails because of a shortage.
func (g *guard) retry(name string, op func() error) error {
	err := op()
	current := shortageOf(err)
	if current == nil || !g.active.Load() {
		return err
	}
	g.current.Store(current)
	if g.waiting.Add(1) == 1 {
		g.logger.Error(current.message, "dir", g.dir, "file", name, "error", err)
	}
	defer func() {
		if g.waiting.Add(-1) == 0 && err == nil {
			g.logger.Info("the disk accepts writes again: commits continue", "dir", g.dir)
		}
	}()
	for current != nil && g.pause() {
		g.current.Store(current)
		err = op()
		current = shortageOf(err)
	}
	return err
}

// pause waits for shortageRetry. It returns false if the store closes first.
func (g *guard) pause() bool {
	select {
	case <-time.After(shortageRetry):
		return true
	case <-g.stopped:
		return false
	}
}

// delayCompaction blocks the creation of a compaction's file while space is low.
func (g *guard) delayCompaction(category vfs.DiskWriteCategory) error {
	if category != compactionCategory || !g.lowSpace() {
		return nil
	}
	if !g.active.Load() {
		return errCompactionDelayed // opening waits for the compactions that it starts; they are scheduled again
	}
	if g.delayed.Add(1) == 1 {
		g.logger.Warn("little disk space: compactions wait", "dir", g.dir)
	}
	defer g.delayed.Add(-1)
	for g.lowSpace() {
		if !g.pause() {
			return errCompactionDelayed
		}
	}
	return nil
}

// Create implements vfs.FS.
func (g *guard) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasPrefix(name, g.copyDir) {
		return g.FS.Create(name, category)
	}
	if err := g.delayCompaction(category); err != nil {
		return nil, fmt.Errorf("create %s: %w", name, err)
	}
	if !strings.HasPrefix(g.FS.PathBase(name), markerPrefix) {
		return g.openFile(name, func() (vfs.File, error) { return g.FS.Create(name, category) })
	}
	if err := g.syncParent(name); err != nil {
		return nil, err
	}
	f, err := g.openFile(name, func() (vfs.File, error) { return g.FS.Create(name, category) })
	if err != nil {
		return nil, err
	}
	if err := g.syncParent(name); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// markerPrefix begins the names of the engine's markers, empty files whose names identify the current manifest and
// format. The engine makes a manifest, then its marker, then removes the old marker, and syncs the directory once at
// the end. A power cut in between could keep any part of that, and the store would not open. So Create syncs the
// directory before and after each marker.
const markerPrefix = "marker."

// syncParent syncs the directory that contains a file.
func (g *guard) syncParent(name string) error {
	var dir vfs.File
	err := g.retry(name, func() (err error) {
		dir, err = g.FS.OpenDir(g.FS.PathDir(name))
		return err
	})
	if err == nil {
		err = errors.Join(dir.Sync(), dir.Close())
	}
	return g.exitOnError(name, err)
}

// OpenReadWrite implements vfs.FS.
func (g *guard) OpenReadWrite(name string, category vfs.DiskWriteCategory, opts ...vfs.OpenOption) (vfs.File, error) {
	return g.openFile(name, func() (vfs.File, error) { return g.FS.OpenReadWrite(name, category, opts...) })
}

// ReuseForWrite implements vfs.FS.
func (g *guard) ReuseForWrite(oldname, newname string, category vfs.DiskWriteCategory) (vfs.File, error) {
	return g.openFile(newname, func() (vfs.File, error) { return g.FS.ReuseForWrite(oldname, newname, category) })
}

// Rename implements vfs.FS.
func (g *guard) Rename(oldname, newname string) error {
	return g.exitOnError(newname, g.retry(newname, func() error { return g.FS.Rename(oldname, newname) }))
}

// Unwrap implements vfs.FS.
func (g *guard) Unwrap() vfs.FS { return g.FS }

// openFile calls create, with retries, and wraps the file.
func (g *guard) openFile(name string, create func() (vfs.File, error)) (f vfs.File, err error) {
	err = g.retry(name, func() error {
		f, err = create()
		return err
	})
	if err != nil {
		return nil, g.exitOnError(name, err)
	}
	return &guardedFile{File: f, guard: g, name: name}, nil
}

// OpenDir implements vfs.FS.
func (g *guard) OpenDir(name string) (vfs.File, error) {
	d, err := g.FS.OpenDir(name)
	if err != nil || strings.HasPrefix(name, g.copyDir) {
		return d, err
	}
	return &guardedDir{File: d, guard: g, name: name}, nil
}

// guardedDir is a directory open for syncing.
type guardedDir struct {
	vfs.File
	guard *guard
	name  string
}

// Sync implements vfs.File.
func (d *guardedDir) Sync() error { return d.guard.exitOnError(d.name, d.File.Sync()) }

// exitOnError ends the process if err concerns a file that the engine cannot lose: its log, its manifest, its markers and the directory
// itself. The engine would end it too, but by panics in its own goroutines that no operator can read. Tables are not vital: the engine writes
// them again from what it has.
func (g *guard) exitOnError(name string, err error) error {
	if err != nil && g.active.Load() && !strings.HasSuffix(name, ".sst") {
		g.fail(fmt.Sprintf("%s: %v", name, err))
	}
	return err
}

// guardedFile is a file open for writing.
type guardedFile struct {
	vfs.File
	guard *guard
	name  string

	written      int64 // bytes
	reserveBytes int64 // how much to preallocate at once; 0 unless the file is a log
	reservedTo   int64 // the offset at which the preallocated space ends
}

// logReserveBytes is the most space that is preallocated at once, after the end of a log. At least half of it is always
// left, so the commits in flight succeed even if another program fills the disk. Later commits wait for space.
const logReserveBytes = 4 << 20

// Preallocate implements vfs.File, and leaves the work to Write. The engine asks for 110% of its largest memtable for
// each of several logs, however small the board is. It has no option for that size.
func (f *guardedFile) Preallocate(_, length int64) error {
	f.reserveBytes = min(length, logReserveBytes)
	return nil
}

// Write implements vfs.File; what is left of a partial write is tried again.
func (f *guardedFile) Write(p []byte) (n int, err error) {
	end := f.written + int64(len(p))
	if f.reserveBytes > 0 && f.reservedTo-end < f.reserveBytes/2 {
		f.reservedTo = end + f.reserveBytes
		_ = f.File.Preallocate(end, f.reserveBytes) // optional: a lack of space shows in the write
	}
	err = f.guard.retry(f.name, func() error {
		m, err := f.File.Write(p[n:])
		n += m
		return err
	})
	f.written += int64(n)
	return n, f.guard.exitOnError(f.name, err)
}

// Sync implements vfs.File.
func (f *guardedFile) Sync() error { return f.guard.exitOnError(f.name, f.File.Sync()) }

// SyncData implements vfs.File.
func (f *guardedFile) SyncData() error { return f.guard.exitOnError(f.name, f.File.SyncData()) }

// SyncTo implements vfs.File.
func (f *guardedFile) SyncTo(length int64) (fullSync bool, err error) {
	fullSync, err = f.File.SyncTo(length)
	return fullSync, f.guard.exitOnError(f.name, err)
}
