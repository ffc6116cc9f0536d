package pebble

import (
	"log/slog"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/store"
)

// TestRealFileLimit takes all file descriptors away from a store on a real disk, until it needs a new log, and gives them back.
func TestRealFileLimit(t *testing.T) {
	c := testConfig(t, vfs.Default, t.TempDir())
	c.MemTableBytes = memTableBytesMin
	var exits exitRecorder
	c.Exit, c.Logger = exits.exit, slog.New(slog.DiscardHandler)
	s := mustOpen(t, c)
	defer mustClose(t, s)
	var limit unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
		t.Fatal(err)
	}
	restore := func() {
		if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &limit); err != nil {
			t.Error(err)
		}
	}
	defer restore()
	if err := unix.Setrlimit(unix.RLIMIT_NOFILE, &unix.Rlimit{Cur: 3, Max: limit.Max}); err != nil { // open files stay open
		t.Fatal(err)
	}
	p, lastAcked := store.Shard(0), make(chan uint64)
	go func() { // until a commit was refused, because another write waits
		v := uint64(0)
		for {
			if _, err := s.Commit(background, testCommit(p, v+1, v+1, 10_000)); err != nil {
				lastAcked <- v
				return
			}
			v++
		}
	}()
	await(t, "a write to lack a descriptor", s.guard.blocked)
	if h := s.Health(t.Context()); h.Err == nil || h.LowSpace {
		t.Fatalf("health %+v, want an error that is not about space", h)
	}
	_, err := s.Commit(t.Context(), testCommit(store.Shard(1), 1, 1, 0))
	if err == nil {
		t.Fatal("a commit was accepted while others wait")
	}
	restore()
	await(t, "the store to resume", func() bool { return !s.guard.blocked() })
	mustCommit(t, s, testCommit(store.Shard(1), 1, 1, 0))
	if exits.codes.Load() != 0 {
		t.Fatal("the process ended")
	}
	s.guard.waiting.Add(1) // fakes a shortage, which stops the writer
	v := <-lastAcked
	s.guard.waiting.Add(-1)
	wantVersion(t, s, p, v)
}
