package pebble

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprocess"
)

// Environment variables that make the test binary run as a child process, in a mode and a directory.
const (
	childMode = "PLACED_PEBBLE_CHILD"
	childDir  = "PLACED_PEBBLE_DIR"
)

// Exit codes of children.
const (
	childDone   = 0
	childFailed = 1
	childLocked = 9
)

func TestMain(m *testing.M) {
	mode := os.Getenv(childMode)
	if mode == "" {
		os.Exit(m.Run())
	}
	c := DefaultConfig(os.Getenv(childDir))
	c.MemTableBytes = 1 << 20
	c.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))
	var err error
	switch mode {
	case "open":
		var s *Store
		if s, err = Open(c); err == nil {
			err = s.Close()
		}
	case "write":
		err = childWrite(c)
	case "fail":
		err = childFail(c)
	default:
		err = fmt.Errorf("unknown mode %q", mode)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
	}
	switch {
	case errors.Is(err, store.ErrLocked):
		os.Exit(childLocked)
	case err != nil:
		os.Exit(5)
	}
	os.Exit(childDone)
}

// childTimeout only ends a test whose child hangs.
const childTimeout = 5 * time.Minute

// startChild runs this binary in a mode.
func startChild(t testing.TB, mode, dir string) *testprocess.Process {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childMode+"="+mode, childDir+"="+dir)
	return testprocess.Start(t, cmd, syscall.SIGKILL)
}

// runChild runs this binary in a mode until it exits, and checks its exit code.
func runChild(t testing.TB, mode, dir string, wantCode int) *testprocess.Process {
	t.Helper()
	child := startChild(t, mode, dir)
	code, err := child.AwaitExit(childTimeout)
	if err != nil {
		t.Fatal(err)
	}
	if code != wantCode {
		t.Fatalf("the child %q ended with exit code %d, want %d", mode, code, wantCode)
	}
	return child
}

// childWrite commits in several partitions forever, and prints what was acknowledged.
func childWrite(c Config) error {
	s, err := Open(c)
	if err != nil {
		return err
	}
	var wg sync.WaitGroup
	errs := make(chan error, len(childPartitions))
	for i, p := range childPartitions {
		h, err := s.Head(background, p)
		if err != nil {
			return err
		}
		wg.Go(func() {
			for v := h.Version + 1; ; v++ {
				r, err := s.Commit(background, ledgerCommit(p, v))
				if err != nil || !r.Applied {
					errs <- fmt.Errorf("commit %d of %s: %+v, %w", v, p, r, err)
					return
				}
				if _, err := os.Stdout.WriteString(fmt.Sprintf("%d %d\n", i, v)); err != nil {
					errs <- err
					return
				}
			}
		})
	}
	return <-errs
}

var childPartitions = []store.Partition{store.Shard(0), store.Shard(1), store.Shard(2), store.Block(0), store.Block(board.NewBlockID(5, 5)), store.Settings()}

// childFail commits until a sync fails. It does not end by itself.
func childFail(c Config) error {
	n := 0
	c.FS = errorfs.Wrap(c.FS, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if !isLogSync(op) {
			return nil
		}
		if n++; n > 20 {
			return syscall.EIO
		}
		return nil
	}))
	return childWrite(c)
}

// readAcks returns the last version of each partition that a child has acknowledged. The child must have exited.
func readAcks(t testing.TB, child *testprocess.Process) map[store.Partition]uint64 {
	t.Helper()
	acked := map[store.Partition]uint64{}
	for line := range strings.Lines(child.Stdout.String()) {
		if !strings.HasSuffix(line, "\n") {
			break // truncated by a kill
		}
		var index int
		var version uint64
		if _, err := fmt.Sscanf(line, "%d %d", &index, &version); err != nil {
			t.Fatalf("line %q: %v", line, err)
		}
		acked[childPartitions[index]] = version
	}
	return acked
}

func wantAcked(t testing.TB, s *Store, acked map[store.Partition]uint64) {
	t.Helper()
	for _, p := range childPartitions {
		h := mustHead(t, s, p)
		if h.Version < acked[p] || h.Version > acked[p]+1 {
			t.Fatalf("%s: version %d, acknowledged %d", p, h.Version, acked[p])
		}
		if err := checkPartition(s, p, h); err != nil {
			t.Fatalf("%s at version %d: %v", p, h.Version, err)
		}
	}
}

func TestKilledProcessLosesNothing(t *testing.T) {
	dir := t.TempDir()
	acked := map[store.Partition]uint64{} // kept across rounds, because a partition may get no commit in one
	for round := range 3 {
		child := startChild(t, "write", dir)
		enough := func(context.Context) bool { return child.Stdout.Count("\n") > 400 }
		if err := child.Await(t.Context(), childTimeout, "400 acknowledgements", enough); err != nil {
			t.Fatal(err)
		}
		if err := child.Kill(); err != nil {
			t.Fatal(err)
		}
		if child.State().Success() || child.Stderr.String() != "" {
			t.Fatalf("round %d: the child exited before the kill", round)
		}
		maps.Copy(acked, readAcks(t, child))
		s := mustOpen(t, testConfig(t, vfs.Default, dir))
		wantAcked(t, s, acked)
		for _, p := range childPartitions { // the next child starts from these versions
			acked[p] = mustHead(t, s, p).Version
		}
		mustClose(t, s)
	}
}

func TestFailedSyncEndsARealProcess(t *testing.T) {
	dir := t.TempDir()
	child := runChild(t, "fail", dir, childFailed)
	acked := readAcks(t, child)
	if got := child.Stderr.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, "the process ends") || !strings.Contains(got, dir) {
		t.Fatalf("want one line with the directory and the failure, got:\n%s", got)
	}
	if len(acked) == 0 {
		t.Fatal("nothing was acknowledged before the failure")
	}
	s := mustOpen(t, testConfig(t, vfs.Default, dir))
	defer mustClose(t, s)
	wantAcked(t, s, acked)
}

func TestSecondProcessIsRefused(t *testing.T) {
	dir := t.TempDir()
	s := mustOpen(t, testConfig(t, vfs.Default, dir))
	second := runChild(t, "open", dir, childLocked)
	if got := second.Stderr.String(); !strings.Contains(got, dir) || !strings.Contains(got, "in use by another process") {
		t.Fatalf("want an error that the directory is in use, got:\n%s", got)
	}
	if other, err := Open(testConfig(t, vfs.Default, dir)); !errors.Is(err, store.ErrLocked) || !strings.Contains(err.Error(), dir) {
		t.Fatalf("a second store in this process: got %v, %v, want ErrLocked", other, err)
	}
	mustCommit(t, s, testCommit(store.Shard(0), 1, 1, 0)) // the first store still works
	mustClose(t, s)
	runChild(t, "open", dir, childDone)
}

func TestUnusableDirectory(t *testing.T) {
	file := t.TempDir() + "/file"
	testfile.Write(t, file, "")
	if s, err := Open(testConfig(t, vfs.Default, file)); err == nil || errors.Is(err, store.ErrLocked) || !strings.Contains(err.Error(), file) {
		t.Fatalf("Open on a regular file: got %v, %v, want an error with its path", s, err)
	}
}

// TestCorruptTable damages the engine's own files: reads return ErrCorrupt and the process continues.
func TestCorruptTable(t *testing.T) {
	dir := t.TempDir()
	c := testConfig(t, vfs.Default, dir)
	c.Logger = slog.New(slog.DiscardHandler)
	s := mustOpen(t, c)
	p := store.Shard(0)
	mustCommit(t, s, testCommit(p, 1, 1, 100))
	if err := s.PutSnapshot(t.Context(), 0, store.Snapshot{Version: 1, Data: []byte("data")}); err != nil {
		t.Fatal(err)
	}
	mustClose(t, s)
	names, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	damaged := 0
	for _, name := range names {
		if !strings.HasSuffix(name.Name(), ".sst") {
			continue
		}
		data := testfile.Read(t, dir+"/"+name.Name())
		data[20] ^= 0x10 // in the first block of data
		testfile.Write(t, dir+"/"+name.Name(), data)
		damaged++
	}
	if damaged == 0 {
		t.Fatal("no table to damage")
	}
	s = mustOpen(t, c)
	defer mustClose(t, s)
	if h, err := s.Head(t.Context(), p); !errors.Is(err, store.ErrCorrupt) {
		t.Fatalf("head from a damaged table: got %+v, %v, want ErrCorrupt", h, err)
	}
	if _, err := s.Commit(t.Context(), testCommit(p, 2, 2, 0)); !errors.Is(err, store.ErrCorrupt) || errors.Is(err, store.ErrUnknown) {
		t.Fatalf("commit over a damaged head: got %v, want ErrCorrupt", err)
	}
	if snap, err := s.Snapshot(t.Context(), 0, 9); !errors.Is(err, store.ErrNotFound) {
		t.Fatalf("snapshot from a damaged table: got %+v, %v, want ErrNotFound", snap, err)
	}
}
