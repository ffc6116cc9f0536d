package pebble

import (
	"errors"
	"path/filepath"
	"sync"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// Writers return in any order. A gap in the feed would lose an acknowledged commit from the backup.
func TestFeedReplaysConcurrentCommits(t *testing.T) {
	const shards, versions = 8, 30
	from := mustOpen(t, testConfig(t, vfs.Default, filepath.Join(t.TempDir(), "from")))
	defer mustClose(t, from)
	to := mustOpen(t, testConfig(t, vfs.Default, filepath.Join(t.TempDir(), "to")))
	defer mustClose(t, to)
	feed, err := from.Follow(t.Context(), 64<<20)
	if err != nil {
		t.Fatal(err)
	}
	if err := from.ExcludeOldReleases(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := from.PutSnapshot(t.Context(), 0, store.Snapshot{Version: 1, Data: []byte{1}}); err != nil {
		t.Fatal(err)
	}
	var writers sync.WaitGroup
	var reader sync.Mutex
	for shard := range shards {
		writers.Go(func() {
			for version := uint64(1); version <= versions; version++ {
				mustCommit(t, from, testCommit(store.Shard(shard), version, 1, 10))
				reader.Lock()
				changes, err := feed.Take(t.Context())
				if err == nil && changes.Data != nil {
					err = to.Replay(t.Context(), changes.Data)
				}
				reader.Unlock()
				if head, _ := to.readHead(store.Shard(shard)); err != nil || head.Version != version {
					t.Errorf("shard %d has version %d (%v), want %d", shard, head.Version, err, version)
				}
			}
		})
	}
	writers.Wait()
	if _, err := to.Snapshot(t.Context(), 0, 1); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("got %v, want no snapshot: they would multiply the backup's traffic", err)
	}
	if found, err := readFormat(vfs.Default, to.config.Dir); err != nil || found.Format != store.FormatUpgraded {
		t.Errorf("got format %+v (%v), want one that keeps old releases out", found, err)
	}
}
