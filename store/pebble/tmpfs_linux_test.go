//go:build integration

package pebble

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sys/unix"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/smalldisk"
)

// TestRealFullDisk fills a small tmpfs completely, and then frees space.
// Where mounting is not allowed TestLowSpaceIsReported and TestShortagesHeal cover this.
func TestRealFullDisk(t *testing.T) {
	const diskBytes, minFree = 24 << 20, 8 << 20
	mount, ok := smalldisk.Mount(t, diskBytes)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	c := testConfig(t, vfs.Default, filepath.Join(mount, "store"))
	c.MemTableBytes, c.MinFreeBytes = 1<<20, minFree
	c.Logger = slog.New(slog.DiscardHandler)
	s := mustOpen(t, c)
	p := store.Block(0)
	v := uint64(0)
	ctx, cancel := context.WithCancel(t.Context())
	commit := func() error {
		r, err := s.Commit(ctx, testCommit(p, v+1, v+1, 20_000))
		if err == nil && !r.Applied {
			err = fmt.Errorf("conflict with %+v", r.Head)
		}
		if err == nil {
			v++
		}
		return err
	}
	for !s.Health(t.Context()).LowSpace {
		if err := commit(); err != nil {
			t.Fatalf("with space left: %v", err)
		}
		if v > diskBytes/20_000 {
			t.Fatal("wrote more than the disk holds, but Health never reported low space")
		}
	}
	if h := s.Health(t.Context()); h.Err != nil || h.FreeBytes >= minFree || h.FreeBytes == 0 {
		t.Fatalf("got health %+v, want low space and no error", h)
	}
	for range 32 { // pending placements are still written
		if err := commit(); err != nil {
			t.Fatalf("with low space: %v", err)
		}
	}
	filler := fill(t, mount)
	done := make(chan error)
	go func() {
		for {
			if err := commit(); err != nil {
				done <- err
				return
			}
		}
	}()
	await(t, "the disk to be full", s.guard.blocked)
	if h := s.Health(t.Context()); !errors.Is(h.Err, store.ErrFull) || !h.LowSpace {
		t.Fatalf("got health %+v, want ErrFull", h)
	}
	if _, err := s.Commit(t.Context(), testCommit(store.Shard(0), 1, 1, 0)); !errors.Is(err, store.ErrFull) {
		t.Fatalf("commit on a full disk: got %v, want ErrFull", err)
	}
	cancel()
	if err := <-done; !errors.Is(err, store.ErrFull) && !errors.Is(err, context.Canceled) {
		t.Fatalf("the writer ended with %v", err)
	}
	if err := os.Remove(filler); err != nil {
		t.Fatal(err)
	}
	await(t, "the store to resume", func() bool { return !s.guard.blocked() })
	r, err := s.Commit(t.Context(), testCommit(p, v+1, v+1, 20_000)) // a retry
	if err != nil || (!r.Applied && r.Head.Attempt != v+1) {
		t.Fatalf("the commit of unknown outcome, sent again: %+v, %v", r, err)
	}
	mustCommit(t, s, testCommit(p, v+2, v+2, 20_000))
	mustClose(t, s)
	s = mustOpen(t, c)
	wantVersion(t, s, p, v+2)
	mustClose(t, s)
}

// fill makes a file that takes all space left.
func fill(t testing.TB, dir string) string {
	t.Helper()
	f, err := os.CreateTemp(dir, "filler")
	if err != nil {
		t.Fatal(err)
	}
	chunk := make([]byte, 4096)
	for err == nil {
		_, err = f.Write(chunk)
	}
	if !errors.Is(err, unix.ENOSPC) && !errors.Is(err, io.ErrShortWrite) {
		t.Fatalf("fill: %v", err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	return f.Name()
}
