package blockcache

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const roomy = 1 << 30

// counted counts the requests to a store.
type counted struct {
	*mem.Store
	requests int
}

func newCounted() *counted {
	st := &counted{Store: mem.New()}
	st.SetScript(func(mem.Call) mem.Outcome {
		st.requests++
		return mem.Normal()
	})
	return st
}

func entryOf(p store.Partition, version uint64) []byte { return fmt.Append(nil, p, " ", version) }

func commitOf(block board.BlockID, version uint64) store.BlockEntry {
	ref := board.CommitRef{Block: block, Version: version}
	return store.BlockEntry{CommitRef: ref, Value: entryOf(store.Block(block), version)}
}

func appendEntries(t *testing.T, st store.Store, p store.Partition, first, last uint64) {
	for version := first; version <= last; version++ {
		historytest.Must(store.Append(t.Context(), st, p, version, entryOf(p, version)))
	}
}

func collect(entries iter.Seq2[store.JournalEntry, error]) (all []store.JournalEntry) {
	for entry, err := range entries {
		all = append(all, historytest.Must(entry, err))
	}
	return all
}

func sameEntry(a, b store.JournalEntry) bool {
	return a.Version == b.Version && bytes.Equal(a.Value, b.Value)
}

// A wrong or missing entry would falsify the board after a takeover, the event stream, the rankings and the past.
func TestViewAgreesWithTheStore(t *testing.T) {
	const commits = readCommitsMax + pageCommits
	st := mem.New()
	partitions := []store.Partition{store.Block(0), store.Block(1), store.Checkpoints(0)}
	for _, p := range partitions {
		appendEntries(t, st, p, 1, commits)
	}
	rapid.Check(t, func(t *rapid.T) {
		cache := New(rapid.SampledFrom([]int{0, 3 * pageOverheadBytes, roomy}).Draw(t, "size"))
		version := rapid.Uint64Range(1, commits)
		bound := rapid.OneOf(rapid.Uint64Range(0, commits+1), rapid.Just[uint64](math.MaxUint64))
		for _, added := range rapid.SliceOf(version).Draw(t, "added") {
			cache.Add(commitOf(0, added))
		}
		cache.See(1, version.Draw(t, "seen"))
		p := rapid.SampledFrom(partitions).Draw(t, "partition")
		for range 3 { // the later reads find what the earlier ones have added
			from, last := bound.Draw(t, "from"), bound.Draw(t, "last")
			var cached, stored store.Journals = cache.View(st), st
			if rapid.Bool().Draw(t, "bounded") {
				cached, stored = store.UpTo(cached, last), store.UpTo(stored, last)
			}
			got, want := collect(cached.Journal(t.Context(), p, from)), collect(stored.Journal(t.Context(), p, from))
			if !slices.EqualFunc(got, want, sameEntry) {
				t.Fatalf("got %d entries that differ from the store's %d", len(got), len(want))
			}
		}
	})
}

func TestEachCommitIsReadOnce(t *testing.T) {
	const commits = 2 * readCommitsMax
	st := newCounted()
	appendEntries(t, st, store.Block(7), 1, commits)
	view := store.UpTo(New(roomy).View(st), commits)
	collect(view.Journal(t.Context(), store.Block(7), 1))
	st.requests = 0
	if again := collect(view.Journal(t.Context(), store.Block(7), 1)); len(again) != commits || st.requests != 0 {
		t.Errorf("the second reading has %d commits, and made %d requests", len(again), st.requests)
	}
}

// A failed read must not look like the end of a journal.
func TestErrorsReachTheReader(t *testing.T) {
	st, cache, broken := mem.New(), New(roomy), errors.New("no answer")
	appendEntries(t, st, store.Block(0), 1, 3)
	cache.Add(commitOf(0, 1), commitOf(0, 3))
	st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(broken) })
	for _, from := range []uint64{1, 3} { // a missing commit, and the search for the end
		var last error
		for _, last = range cache.View(st).Journal(t.Context(), store.Block(0), from) {
		}
		if !errors.Is(last, broken) {
			t.Errorf("from version %d: the reading ended with %v", from, last)
		}
	}
}

// I7: a long event must not fill the node's memory. What people keep asking for must stay.
func TestLeastRecentlyUsedPagesAreEvicted(t *testing.T) {
	const bytesMax, commits = 64 << 10, 200 * pageCommits
	cache := New(bytesMax)
	for version := uint64(1); version <= commits; version++ {
		cache.Add(commitOf(0, version))
		cache.setSnapshot(0, store.Snapshot{Version: version, Data: make([]byte, 1000)})
		cache.commit(0, 1)
	}
	held := 0
	for _, p := range cache.pages.Values() {
		held += p.bytes()
	}
	if held != cache.bytes || held > bytesMax || held < bytesMax/2 {
		t.Errorf("the cache holds %d bytes and has counted %d, want up to %d", held, cache.bytes, bytesMax)
	}
	for version, want := range map[uint64]bool{1: true, commits / 2: false, commits: true} {
		if kept := cache.commit(0, version) != nil; kept != want {
			t.Errorf("commit %d: kept is %v", version, kept)
		}
	}
}

func TestSeenViewEndsWhereTheNodeDoes(t *testing.T) {
	ctx, st, cache := t.Context(), newCounted(), New(roomy)
	appendEntries(t, st, store.Block(0), 1, 3)
	seen := cache.View(st).(store.Follower).Seen()
	check := func(when string, wantBlocks []board.BlockID, wantCommits int, mayAsk bool) {
		t.Helper()
		st.requests = 0
		blocks, commits := historytest.Must(seen.Blocks(ctx)), collect(seen.Journal(ctx, store.Block(0), 1))
		if !slices.Equal(blocks, wantBlocks) || len(commits) != wantCommits || st.requests > 0 && !mayAsk {
			t.Errorf("%s: blocks %v, %d commits, %d requests", when, blocks, len(commits), st.requests)
		}
	}
	check("at the start", []board.BlockID{0}, 3, true)
	appendEntries(t, st, store.Block(0), 4, 5)
	appendEntries(t, st, store.Block(9), 1, 1)
	check("before the node hears of new commits", []board.BlockID{0}, 3, false)
	cache.Add(commitOf(0, 4), commitOf(9, 1))
	check("after it has received some", []board.BlockID{0, 9}, 4, false)
	cache.See(0, 5)
	check("after only its feed has", []board.BlockID{0, 9}, 5, true)
}

// replayed returns the encoded state of block 0, as a region loads it.
func replayed(ctx context.Context, st store.Store) []byte {
	head := historytest.Must(st.Head(ctx, store.Block(0)))
	state, _, err := store.ReplayBlockTo(ctx, st, 0, head.Version)
	return historytest.Must(state, err).AppendTo(nil)
}

// After a takeover or a resize, hundreds of blocks load at once.
func TestReplayAsksOnlyForTheHead(t *testing.T) {
	ctx, st := t.Context(), newCounted()
	event := historytest.NewEvent(t, st)
	view := New(roomy).View(st)
	for _, step := range []struct {
		commits     int
		newSnapshot bool // the cached one is too old
	}{{10, false}, {replayCommitsMax, true}, {10, false}} {
		for i := range step.commits {
			event.Paint("ann", board.Point{X: i % board.BlockSize}, board.Colour(i%7))
		}
		want := replayed(ctx, st)
		version := historytest.Must(st.Head(ctx, store.Block(0))).Version
		collect(view.Journal(ctx, store.Block(0), 1)) // stands for the commits that the block's owner sends
		if err := st.PutSnapshot(ctx, 0, store.Snapshot{Version: version, Data: want}); err != nil {
			t.Fatal(err)
		}
		st.requests = 0
		if got := replayed(ctx, view); !bytes.Equal(got, want) || (st.requests > 1) != step.newSnapshot {
			t.Errorf("at version %d: right state %v, %d requests", version, bytes.Equal(got, want), st.requests)
		}
	}
}

// An operator may put back an older copy of Cassandra's files. A region must then not continue the lost history.
func TestCacheForgetsWhatTheStoreHasLost(t *testing.T) {
	ctx, cache := t.Context(), New(roomy)
	lost, older := historytest.NewEvent(t, mem.New()), historytest.NewEvent(t, mem.New())
	lost.Paint("ann", board.Point{}, 1)
	lost.Paint("ann", board.Point{}, 2)
	older.Paint("bob", board.Point{}, 3)
	replayed(ctx, cache.View(lost.Store))
	if !bytes.Equal(replayed(ctx, cache.View(older.Store)), replayed(ctx, older.Store)) {
		t.Error("the block has the lost commits")
	}
}
