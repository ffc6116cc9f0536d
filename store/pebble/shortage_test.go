package pebble

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testlog"
)

// fullDisk is a file system that can be made full, and that reports how much is free.
type fullDisk struct {
	vfs.FS
	mem    *vfs.MemFS
	isFull atomic.Bool
	cause  syscall.Errno // of failed writes while it is full
}

func newFullDisk() *fullDisk {
	d := &fullDisk{mem: vfs.NewCrashableMem(), cause: syscall.ENOSPC}
	d.FS = errorfs.Wrap(d.mem, errorfs.InjectorFunc(func(op errorfs.Op) error {
		switch op.Kind {
		case errorfs.OpFileWrite, errorfs.OpCreate:
			if d.isFull.Load() {
				return d.cause
			}
		}
		return nil
	}))
	d.setFree(1 << 40)
	return d
}

func (d *fullDisk) setFree(bytes uint64) {
	d.mem.TestingSetDiskUsage(vfs.DiskUsage{AvailBytes: bytes, TotalBytes: 1 << 41})
}

func TestLowSpaceIsReported(t *testing.T) {
	disk := newFullDisk()
	c := testConfig(t, disk, "data")
	s := mustOpen(t, c)
	defer mustClose(t, s)
	for _, step := range []struct {
		free     int64
		lowSpace bool
	}{{1 << 40, false}, {c.MinFreeBytes, false}, {c.MinFreeBytes - 1, true}, {1, true}, {c.MinFreeBytes + 1, false}} {
		disk.setFree(uint64(step.free))
		if h := s.Health(t.Context()); h.LowSpace != step.lowSpace || h.FreeBytes != uint64(step.free) || h.Err != nil {
			t.Fatalf("%d bytes free: health %+v, want LowSpace %t", step.free, h, step.lowSpace)
		}
		v := mustHead(t, s, store.Shard(0)).Version + 1
		mustCommit(t, s, testCommit(store.Shard(0), v, v, 0)) // low space does not block commits
	}
}

// The copy for a backup may lie on another disk than the board. If that disk is full or broken, only the backup fails.
func TestFailedBackupStopsNoCommits(t *testing.T) {
	for _, cause := range []error{syscall.ENOSPC, syscall.EIO} {
		disk := errorfs.Wrap(newFullDisk(), errorfs.InjectorFunc(func(op errorfs.Op) error {
			if op.Kind == errorfs.OpFileWrite && strings.Contains(op.Path, checkpointSuffix) {
				return cause
			}
			return nil
		}))
		s := mustOpen(t, testConfig(t, disk, "data"))
		mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
		ended := make(chan error, 1)
		go func() {
			_, _, err := s.FilesForBackup(t.Context())
			ended <- err
		}()
		await(t, "the backup to end or to wait", func() bool { return len(ended) > 0 || s.guard.blocked() })
		mustCommit(t, s, testCommit(store.Shard(0), 2, 2, 0))
		if err := <-ended; !errors.Is(err, cause) {
			t.Errorf("the backup ended with %v, want %v", err, cause)
		}
		mustClose(t, s)
	}
}

// TestShortagesHeal: commits wait during a temporary shortage, and continue without a restart.
func TestShortagesHeal(t *testing.T) {
	for _, c := range []struct {
		cause             syscall.Errno
		space             bool // the shortage is one of disk space
		wantText, wantLog string
	}{
		{syscall.ENOSPC, true, "no space left", "disk full"},
		{syscall.EDQUOT, true, "quota", "disk quota used up"},
		{syscall.EMFILE, false, "too many open files", "too many open files"},
		{syscall.ENFILE, false, "too many open files", "too many open files on this machine"},
	} {
		t.Run(c.cause.Error(), func(t *testing.T) { testShortage(t, c.cause, c.space, c.wantText, c.wantLog) })
	}
}

func testShortage(t *testing.T, cause syscall.Errno, space bool, wantText, wantLog string) {
	disk := newFullDisk()
	disk.cause = cause
	c := testConfig(t, disk, "data")
	var lines testlog.Buffer
	c.Logger = lines.Logger()
	s := mustOpen(t, c)
	p := store.Shard(0)
	mustCommit(t, s, testCommit(p, 1, 1, 0))
	disk.isFull.Store(true)
	ctx, cancel := context.WithCancel(t.Context())
	done := startCommit(ctx, s, testCommit(p, 2, 2, 0))
	await(t, "the disk to be full", s.guard.blocked)
	cancel()
	wantUnknown(t, <-done)
	if h := s.Health(t.Context()); h.Err == nil || errors.Is(h.Err, store.ErrFull) != space || h.LowSpace != space ||
		!strings.Contains(h.Err.Error(), "data") || !strings.Contains(h.Err.Error(), wantText) {
		t.Fatalf("got health %+v, want an error with %q", h, wantText)
	}
	if r, err := s.Commit(t.Context(), testCommit(store.Shard(1), 1, 1, 0)); err == nil || errors.Is(err, store.ErrFull) != space || errors.Is(err, store.ErrUnknown) {
		t.Fatalf("commit while others wait: got %+v, %v, want a refusal", r, err)
	}
	if err := s.PutSnapshot(t.Context(), 0, store.Snapshot{Version: 1}); err == nil || errors.Is(err, store.ErrFull) != space {
		t.Fatalf("snapshot while commits wait: got %v, want a refusal", err)
	}
	disk.isFull.Store(false)
	await(t, "the store to resume", func() bool { return !s.guard.blocked() })
	if h := mustHead(t, s, p); h.Version != 2 || h.Attempt != 2 { // the one whose outcome was unknown was applied
		t.Fatalf("got head %+v, want version 2, attempt 2", h)
	}
	mustCommit(t, s, testCommit(p, 3, 3, 0))
	mustCommit(t, s, testCommit(store.Shard(1), 1, 1, 0))
	if h := s.Health(t.Context()); h.Err != nil || h.LowSpace {
		t.Fatalf("got health %+v, want a healthy store", h)
	}
	if got := lines.String(); strings.Count(got, `msg="`+wantLog+":") != 1 || strings.Count(got, "accepts writes again") != 1 {
		t.Fatalf("want one line for the shortage and one for its end, got log:\n%s", got)
	}
	mustClose(t, s)
	s = mustOpen(t, testConfig(t, disk.mem.CrashClone(vfs.CrashCloneCfg{}), "data"))
	defer mustClose(t, s)
	wantVersion(t, s, p, 3)
}

// TestShortageAtEveryFile fails the creation of each file and its first write once, while the store commits, flushes and compacts.
// A brief shortage must never end the process.
func TestShortageAtEveryFile(t *testing.T) {
	for _, cause := range []syscall.Errno{syscall.EDQUOT, syscall.EMFILE} {
		t.Run(cause.Error(), func(t *testing.T) {
			var on atomic.Bool
			var failedOnce sync.Map
			var faults atomic.Int64
			var exits exitRecorder
			kinds := []errorfs.OpKind{errorfs.OpCreate, errorfs.OpReuseForWrite, errorfs.OpFileWrite}
			if cause == syscall.EMFILE {
				kinds = []errorfs.OpKind{errorfs.OpCreate, errorfs.OpReuseForWrite, errorfs.OpOpen, errorfs.OpOpenDir}
			}
			c := crashConfig(t, errorfs.Wrap(vfs.NewMem(), errorfs.InjectorFunc(func(op errorfs.Op) error {
				if !on.Load() || !slices.Contains(kinds, op.Kind) {
					return nil
				}
				if _, again := failedOnce.LoadOrStore(fmt.Sprint(op.Kind, op.Path), true); again {
					return nil
				}
				faults.Add(1)
				return cause
			})))
			c.Exit, c.Logger = exits.exit, slog.New(slog.DiscardHandler)
			s := mustOpen(t, c)
			on.Store(true)
			p := store.Shard(0)
			for v := uint64(1); v <= 12; v++ {
				await(t, "a commit to be applied", func() bool {
					r, err := s.Commit(t.Context(), testCommit(p, v, v, 5000))
					return err == nil && (r.Applied || r.Head.Attempt == v)
				})
				if err := s.db.Flush(); err != nil {
					t.Fatal(err)
				}
			}
			await(t, "a compaction", func() bool { return s.db.Metrics().Compact.Count > 0 })
			if exits.codes.Load() != 0 || faults.Load() < 10 {
				t.Fatalf("got %d exits and %d faults, want no exit and at least 10 faults", exits.codes.Load(), faults.Load())
			}
			on.Store(false)
			mustClose(t, s)
			s = mustOpen(t, c)
			defer mustClose(t, s)
			wantVersion(t, s, p, 12)
		})
	}
}

// TestFullDiskAtClose closes a store whose disk stays full: it must neither hang nor acknowledge.
func TestFullDiskAtClose(t *testing.T) {
	disk := newFullDisk()
	c := testConfig(t, disk, "data")
	var exits exitRecorder
	c.Exit, c.Logger = exits.exit, slog.New(slog.DiscardHandler)
	s := mustOpen(t, c)
	mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
	disk.isFull.Store(true)
	done := startCommit(background, s, testCommit(store.Shard(0), 2, 2, 0))
	await(t, "the disk to be full", s.guard.blocked)
	closed := make(chan error)
	go func() { closed <- s.Close() }()
	wantUnknown(t, <-done)
	if err := <-closed; err != nil {
		t.Fatal(err)
	}
	if exits.codes.Load() != 1 {
		t.Fatalf("exit codes sum up to %d, want one exit with 1", exits.codes.Load())
	}
	disk.isFull.Store(false)
	s = mustOpen(t, testConfig(t, disk.mem.CrashClone(vfs.CrashCloneCfg{}), "data"))
	defer mustClose(t, s)
	wantVersion(t, s, store.Shard(0), 1)
}

// TestCompactionsLeaveSpace checks that a compaction waits while little space is left, that commits do not, and that Close
// does not wait for it.
func TestCompactionsLeaveSpace(t *testing.T) {
	disk := newFullDisk()
	c := crashConfig(t, disk)
	c.Logger = slog.New(slog.DiscardHandler)
	s := mustOpen(t, c)
	disk.setFree(uint64(c.MinFreeBytes) - 1)
	p := store.Shard(0)
	v := uint64(0)
	commit := func() {
		v++
		mustCommit(t, s, testCommit(p, v, v, 5000))
		if err := s.db.Flush(); err != nil {
			t.Fatal(err)
		}
	}
	for s.guard.delayed.Load() == 0 {
		if commit(); v > 100 {
			t.Fatal("no compaction waited")
		}
	}
	commit()
	if n := s.db.Metrics().Compact.Count; n != 0 {
		t.Fatalf("%d compactions ran with little space", n)
	}
	disk.setFree(1 << 40)
	await(t, "the compaction to resume", func() bool { return s.db.Metrics().Compact.Count > 0 && s.guard.delayed.Load() == 0 })
	disk.setFree(1)
	for s.guard.delayed.Load() == 0 {
		if commit(); v > 200 {
			t.Fatal("no compaction waited")
		}
	}
	mustClose(t, s)
	s = mustOpen(t, c)
	defer mustClose(t, s)
	wantVersion(t, s, p, v)
}
