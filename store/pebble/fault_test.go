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
)

// isLogSync reports whether an operation syncs the engine's log.
func isLogSync(op errorfs.Op) bool {
	return strings.HasSuffix(op.Path, ".log") && (op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpFileSyncData)
}

// isWrite reports whether an operation changes the disk.
func isWrite(op errorfs.Op) bool {
	return op.Kind.ReadOrWrite() == errorfs.OpIsWrite && op.Kind != errorfs.OpFileClose
}

// exitRecorder replaces os.Exit, and adds up the exit codes.
type exitRecorder struct{ codes atomic.Int64 }

func (e *exitRecorder) exit(code int) { e.codes.Add(int64(code)) }

func TestFailedSyncEndsTheProcess(t *testing.T) {
	const writers = 16
	disk := vfs.NewCrashableMem()
	var broken atomic.Bool
	c := testConfig(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if broken.Load() && isLogSync(op) {
			return syscall.EIO
		}
		return nil
	})), "data/store")
	var exits exitRecorder
	var lines logBuffer
	c.Exit, c.Logger = exits.exit, lines.logger()
	s := mustOpen(t, c)
	for i := range writers {
		mustCommit(t, s, testCommit(store.Shard(i), 1, 1, 0))
	}
	broken.Store(true)
	var wg sync.WaitGroup
	errs := make([]error, writers)
	for i := range writers {
		wg.Go(func() { _, errs[i] = s.Commit(t.Context(), testCommit(store.Shard(i), 2, 2, 0)) })
	}
	wg.Wait()
	unknown := 0
	for i, err := range errs {
		if err == nil {
			t.Fatalf("writer %d got an acknowledgement after a failed sync", i)
		}
		if errors.Is(err, store.ErrUnknown) {
			unknown++
		}
	}
	if unknown == 0 {
		t.Fatal("no commit was under way")
	}
	if exits.codes.Load() != 1 {
		t.Fatalf("exit codes sum up to %d, want one exit with 1", exits.codes.Load())
	}
	got := lines.String()
	explained := strings.Contains(got, "the process ends") && strings.Contains(got, "data/store") && strings.Contains(got, syscall.EIO.Error())
	if strings.Count(got, "level=ERROR") != 1 || !explained {
		t.Fatalf("want one error with the directory and the cause, got log:\n%s", got)
	}
	broken.Store(false)
	if _, err := s.Commit(t.Context(), testCommit(store.Shard(40), 1, 1, 0)); err == nil {
		t.Fatal("a commit succeeded after a failed sync")
	}
	if h, err := s.Head(t.Context(), store.Shard(0)); err == nil {
		t.Fatalf("a read shows version %d after a failed sync", h.Version)
	}
	if h := s.Health(t.Context()); h.Err == nil {
		t.Fatalf("got health %+v, want an error", h)
	}
	mustClose(t, s)
	s = mustOpen(t, testConfig(t, disk.CrashClone(vfs.CrashCloneCfg{}), "data/store"))
	defer mustClose(t, s)
	for i := range writers {
		wantVersion(t, s, store.Shard(i), 1)
	}
}

// TestErrorAtEveryWrite fails one write per run, each in turn. It cuts the power once the store has exited or finished its work.
func TestErrorAtEveryWrite(t *testing.T) {
	const rounds = 6
	survived, exits := 0, 0
	for fail := int64(1); ; fail++ {
		l, disk := newLedger(), vfs.NewCrashableMem()
		var writes atomic.Int64
		var failed atomic.Value
		end := make(chan error, 2)
		c := crashConfig(t, errorfs.Wrap(disk, errorfs.InjectorFunc(func(op errorfs.Op) error {
			if isWrite(op) && writes.Add(1) == fail {
				failed.Store(fmt.Sprintf("%v of %s", op.Kind, op.Path))
				return syscall.EIO
			}
			return nil
		})))
		exited := errors.New("exit")
		c.Logger = slog.New(slog.DiscardHandler)
		c.Exit = func(code int) {
			if code == 1 {
				end <- exited
			}
			select {} // nothing runs after the end of a process
		}
		go func() {
			s, err := Open(c)
			if err == nil {
				l.flush = s.db.Flush
				err = errors.Join(l.work(s, rounds), s.Close())
			}
			end <- err
		}()
		err := <-end
		if failed.Load() == nil {
			if err != nil {
				t.Fatalf("a run without a fault: %v", err)
			}
			break
		}
		if err == exited {
			exits++
		} else {
			survived++
		}
		acked, created := l.acknowledged()
		for _, percent := range []int{0, 50} {
			crashed := disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: percent, RNG: seeded(fail)})
			if err := openAfterCrash(t, l, crashed, acked, created, false); err != nil {
				t.Errorf("write %d failed, %v: %v", fail, failed.Load(), err)
			}
		}
	}
	t.Logf("survived %d faults, ended the process at %d", survived, exits)
	if survived == 0 || exits == 0 {
		t.Fatalf("survived %d faults, ended the process at %d: want both outcomes", survived, exits)
	}
}

func TestFormat(t *testing.T) {
	for name, want := range map[string]struct {
		content  string
		err      error
		wantText string
	}{
		"newer format":   {`{"format":3,"pebble":13,"more":true}`, store.ErrFormat, "format 3, this placed knows up to 2"},
		"older format":   {`{"format":1,"pebble":13}`, store.ErrFormat, "format 1, from before the first release"},
		"newer engine":   {`{"format":2,"pebble":9000}`, store.ErrFormat, "engine format 9000"},
		"dropped engine": {fmt.Sprintf(`{"format":2,"pebble":%d}`, oldestFormat-1), store.ErrFormat, "an older version of placed"},
		"no format":      {`{}`, store.ErrCorrupt, "contains no format"},
		"not JSON":       {`hello`, store.ErrCorrupt, "contains no format"},
		"empty":          {``, store.ErrCorrupt, "contains no format"},
		"supported":      {`{"format":2,"pebble":20}`, nil, ""},
	} {
		t.Run(name, func(t *testing.T) {
			disk := vfs.NewMem()
			s := mustOpen(t, testConfig(t, disk, "data"))
			mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
			mustClose(t, s)
			if err := replaceFormatFile(disk, "data", want.content); err != nil {
				t.Fatal(err)
			}
			s, err := Open(testConfig(t, disk, "data"))
			if want.err == nil {
				if err != nil {
					t.Fatal(err)
				}
				mustClose(t, s)
				return
			}
			if !errors.Is(err, want.err) || !strings.Contains(err.Error(), want.wantText) || !strings.Contains(err.Error(), "data") {
				t.Fatalf("got %v, want %v that says %q", err, want.err, want.wantText)
			}
		})
	}
	t.Run("another program's store", func(t *testing.T) {
		disk := vfs.NewMem()
		s := mustOpen(t, testConfig(t, disk, "data"))
		mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
		mustClose(t, s)
		if err := disk.Remove("data/" + formatFile); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(testConfig(t, disk, "data")); !errors.Is(err, store.ErrCorrupt) || !strings.Contains(err.Error(), "not a store of placed") {
			t.Fatalf("got %v, want a refusal", err)
		}
	})
	t.Run("interrupted first start", func(t *testing.T) {
		disk := vfs.NewMem()
		mustClose(t, mustOpen(t, testConfig(t, disk, "data")))
		if err := disk.Rename("data/"+formatFile, "data/"+formatFileFirst); err != nil {
			t.Fatal(err)
		}
		s := mustOpen(t, testConfig(t, disk, "data"))
		mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0))
		mustClose(t, s)
		s = mustOpen(t, testConfig(t, disk, "data"))
		defer mustClose(t, s)
		wantVersion(t, s, store.Shard(0), 1)
	})
}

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
		if h := s.Health(t.Context()); h.Tight != step.lowSpace || h.FreeBytes != uint64(step.free) || h.Err != nil {
			t.Fatalf("%d bytes free: health %+v, want tight %t", step.free, h, step.lowSpace)
		}
		v := mustHead(t, s, store.Shard(0)).Version + 1
		mustCommit(t, s, testCommit(store.Shard(0), v, v, 0)) // low space does not block commits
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
	var lines logBuffer
	c.Logger = lines.logger()
	s := mustOpen(t, c)
	p := store.Shard(0)
	mustCommit(t, s, testCommit(p, 1, 1, 0))
	disk.isFull.Store(true)
	ctx, cancel := context.WithCancel(t.Context())
	done := startCommit(ctx, s, testCommit(p, 2, 2, 0))
	await(t, "the disk to be full", s.guard.blocked)
	cancel()
	wantUnknown(t, <-done)
	if h := s.Health(t.Context()); h.Err == nil || errors.Is(h.Err, store.ErrFull) != space || h.Tight != space ||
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
	if h := s.Health(t.Context()); h.Err != nil || h.Tight {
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
