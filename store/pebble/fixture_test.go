package pebble

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// awaitMax bounds every wait of the tests.
const awaitMax = 30 * time.Second

// await waits until the condition holds; it fails the test after awaitMax.
func await(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for start := time.Now(); !holds(); runtime.Gosched() {
		if time.Since(start) > awaitMax {
			t.Fatalf("timed out after %s waiting for %s", awaitMax, what)
		}
	}
}

func wantUnknown(t testing.TB, err error) {
	t.Helper()
	if !errors.Is(err, store.ErrUnknown) {
		t.Fatalf("got %v, want ErrUnknown", err)
	}
}

// syncGate is a file system that counts the syncs of the engine's log, and blocks them while the gate is shut.
type syncGate struct {
	vfs.FS
	mu      sync.Mutex
	changed sync.Cond
	closed  bool
	begun   int
}

func newSyncGate(fs vfs.FS) *syncGate {
	g := &syncGate{FS: fs}
	g.changed.L = &g.mu
	return g
}

func (g *syncGate) shut() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed, g.begun = true, 0
}

func (g *syncGate) open() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed = false
	g.changed.Broadcast()
}

// syncs returns the syncs begun since the gate was shut.
func (g *syncGate) syncs() int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.begun
}

func (g *syncGate) waitForSyncs(t testing.TB, n int) {
	t.Helper()
	await(t, "a sync to begin", func() bool { return g.syncs() >= n })
}

func (g *syncGate) pass() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.begun++
	for g.closed {
		g.changed.Wait()
	}
}

func (g *syncGate) Create(name string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return g.wrap(name)(g.FS.Create(name, c))
}

func (g *syncGate) ReuseForWrite(oldname, newname string, c vfs.DiskWriteCategory) (vfs.File, error) {
	return g.wrap(newname)(g.FS.ReuseForWrite(oldname, newname, c))
}

func (g *syncGate) wrap(name string) func(vfs.File, error) (vfs.File, error) {
	return func(f vfs.File, err error) (vfs.File, error) {
		if err != nil || !strings.HasSuffix(name, ".log") {
			return f, err
		}
		return gatedFile{f, g}, nil
	}
}

type gatedFile struct {
	vfs.File
	gate *syncGate
}

func (f gatedFile) Sync() error {
	f.gate.pass()
	return f.File.Sync()
}

func (f gatedFile) SyncData() error {
	f.gate.pass()
	return f.File.SyncData()
}

// background is the context of calls that are never cancelled.
var background = context.Background()

// testConfig is a small store that fails the test when it wants to end the process.
func testConfig(t testing.TB, fs vfs.FS, dir string) Config {
	c := DefaultConfig(dir)
	c.FS, c.CacheBytes, c.MemTableBytes, c.MinFreeBytes = fs, 1<<20, 4<<20, 1<<20
	c.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	c.Exit = func(code int) { t.Errorf("the store ends the process with code %d", code) }
	return c
}

func mustOpen(t testing.TB, c Config) *Store {
	t.Helper()
	s, err := Open(c)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func mustClose(t testing.TB, s *Store) {
	t.Helper()
	if err := s.Close(); err != nil {
		t.Fatalf("close: %v", err)
	}
}

// testCommit is a commit whose rows and head contain its version and attempt.
func testCommit(p store.Partition, version, attempt uint64, padding int) *store.Commit {
	value := fmt.Appendf(nil, "%d of %d", version, attempt)
	for x := version; padding > 0; padding-- { // does not compress
		x = x*6364136223846793005 + 1442695040888963407
		value = append(value, byte(x>>56))
	}
	c := &store.Commit{Partition: p, Head: store.Head{Version: version, Attempt: attempt, Owner: store.Owner{Address: "n1", Incarnation: attempt}}}
	if p.IsJournal() {
		c.Rows = []store.Row{{Value: value}}
		return c
	}
	c.Head.State = bytes.Clone(value)
	c.Rows = []store.Row{{Key: "last", Value: value}, {Key: fmt.Sprintf("user %d", version), Value: value}}
	return c
}

func mustCommit(t testing.TB, s store.Store, c *store.Commit) {
	t.Helper()
	if r, err := s.Commit(t.Context(), c); err != nil || !r.Applied {
		t.Fatalf("commit %d of %s: %+v, %v", c.Head.Version, c.Partition, r, err)
	}
}

func mustHead(t testing.TB, s store.Store, p store.Partition) store.Head {
	t.Helper()
	h, err := s.Head(t.Context(), p)
	if err != nil {
		t.Fatalf("head of %s: %v", p, err)
	}
	return h
}

func wantVersion(t testing.TB, s store.Store, p store.Partition, want uint64) {
	t.Helper()
	if got := mustHead(t, s, p).Version; got != want {
		t.Fatalf("%s: got version %d, want %d", p, got, want)
	}
}

// startCommit commits in the background. The channel receives the error.
func startCommit(ctx context.Context, s *Store, c *store.Commit) <-chan error {
	done := make(chan error, 1)
	go func() {
		_, err := s.Commit(ctx, c)
		done <- err
	}()
	return done
}
