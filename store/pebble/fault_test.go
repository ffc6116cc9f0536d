package pebble

import (
	"errors"
	"fmt"
	"log/slog"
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
	var lines testlog.Buffer
	c.Exit, c.Logger = exits.exit, lines.Logger()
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
