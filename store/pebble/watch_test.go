package pebble

import (
	"path/filepath"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/store"
)

// After a signal, the backup takes the feed's changes, or ends the wait of a restored board. Both need the commit.
func TestWatchSignalsMatchingCommits(t *testing.T) {
	s := mustOpen(t, testConfig(t, vfs.Default, filepath.Join(t.TempDir(), "board")))
	defer mustClose(t, s)
	if err := s.SetUnchanged(t.Context(), true); err != nil {
		t.Fatal(err)
	}
	feed, err := s.Follow(t.Context(), 1<<20)
	if err != nil {
		t.Fatal(err)
	}
	watched := store.Shard(1)
	signals := s.Watch(func(c *store.Commit) bool { return c.Partition == watched })
	isReady := make(chan bool)
	go func() {
		<-signals
		isReady <- feed.Pending() && !s.Unchanged()
	}()
	mustCommit(t, s, testCommit(watched, 1, 1, 10))
	if !<-isReady {
		t.Error("the signal came before the commit had its effects")
	}

	mustCommit(t, s, testCommit(store.Shard(2), 1, 1, 10))
	result, err := s.Commit(t.Context(), testCommit(watched, 1, 2, 10))
	if err != nil || result.Applied || len(signals) > 0 {
		t.Errorf("got %+v (%v) and %d signals, want none for a conflict or another commit", result, err, len(signals))
	}
	mustCommit(t, s, testCommit(watched, 2, 1, 10))
	mustCommit(t, s, testCommit(watched, 3, 1, 10)) // nobody has taken the signal, and that must not block it
}
