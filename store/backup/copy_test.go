package backup

import (
	"context"
	"fmt"
	"math"
	"reflect"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/pebble"
)

// emptyLoader returns an embedded store in memory.
func emptyLoader(t *testing.T) *pebble.Store {
	t.Helper()
	config := pebble.DefaultConfig("board")
	config.FS, config.Logger, config.MemTableBytes = vfs.NewMem(), discardLog, 1<<20
	st, err := pebble.Open(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = st.Close() })
	return st
}

// stored returns the entries of a journal, or the keys and values of other rows.
func stored(t *testing.T, st store.Store, p store.Partition) (all []string) {
	t.Helper()
	if p.IsJournal() {
		for entry, err := range st.Journal(t.Context(), p, 1) {
			if all = append(all, string(entry.Value)); err != nil {
				t.Fatal(err)
			}
		}
		return all
	}
	for row, err := range st.Rows(t.Context(), p, "") {
		if all = append(all, row.Key, string(row.Value)); err != nil {
			t.Fatal(err)
		}
	}
	return all
}

// partitionOfEachClass returns a valid partition of every class that package store has.
func partitionOfEachClass() (all []store.Partition) {
	for class := range math.MaxUint8 + 1 {
		for index := range 1024 {
			if p := (store.Partition{Class: store.Class(class), Index: uint16(index)}); p.Valid() {
				all = append(all, p)
				break
			}
		}
	}
	return all
}

// fillEachClass writes more than one part into a partition of every class.
func fillEachClass(data *mem.Data) {
	prefixes := []string{"", store.AccountPrefix, store.BlobPrefix, "name/", store.UserPrefix, "z"}
	for _, p := range partitionOfEachClass() {
		for n := range uint64(store.PartRowsMax + 10) {
			c := &store.Commit{Partition: p, Head: store.Head{Version: n + 1, Attempt: 1}, Rows: []store.Row{{Value: fmt.Append(nil, n)}}}
			switch p.Class {
			case store.ClassBlock:
				c.Rows[0].Value = (&store.BlockCommit{LowWaters: []store.LowWater{{Commit: n}}}).AppendTo(nil)
			case store.ClassBanIndex:
				c.Rows[0].Value = []byte{store.FormatVersion} // an entry without users
			case store.ClassClaims:
				c.Head = store.Head{}
			}
			if !p.IsJournal() {
				c.Rows[0].Key = fmt.Sprint(prefixes[n%uint64(len(prefixes))], n)
			}
			data.Commit(c)
		}
	}
}

// A new class of partitions fails this test until copyBoard copies it. Otherwise a move to another store would lose its data.
func TestCopyHasEveryClass(t *testing.T) {
	from, to := mem.New(), emptyLoader(t)
	fillEachClass(from.Data())
	snapshot := store.Snapshot{Version: 3, Data: []byte("state")}
	from.Data().PutSnapshot(0, snapshot)
	if err := copyBoard(t.Context(), from, to, nil); err != nil {
		t.Fatal(err)
	}
	for _, p := range partitionOfEachClass() {
		want := stored(t, from, p)
		if p.Class == store.ClassEvents || p.Class == store.ClassNamedUsers { // nodes start these anew
			want = nil
		}
		if got := stored(t, to, p); !reflect.DeepEqual(got, want) {
			t.Errorf("%v: the copy differs: it has %d values, want %d", p, len(got), len(want))
		}
	}
	if got, err := to.Snapshot(t.Context(), 0, math.MaxUint64); err != nil || !reflect.DeepEqual(got, snapshot) {
		t.Errorf("got snapshot %+v, %v; want %+v", got, err, snapshot)
	}
}

// One timeout does not end a long copy, but a store that stays down does.
func TestCopyRetries(t *testing.T) {
	for _, failures := range []int64{copyTries - 1, math.MaxInt64} {
		from := mem.New()
		var calls atomic.Int64
		from.SetScript(func(c mem.Call) mem.Outcome {
			if c.Op == mem.OpHead && c.Partition == store.Shard(board.OpsShard) && calls.Add(1) <= failures {
				return mem.Fail(context.DeadlineExceeded)
			}
			return mem.Normal()
		})
		synctest.Test(t, func(t *testing.T) {
			err := copyBoard(t.Context(), from, discardLoader{mem.New()}, nil)
			if (err == nil) != (failures < copyTries) {
				t.Errorf("with %d failures: got %v", failures, err)
			}
		})
	}
}

type discardLoader struct{ store.Store }

func (discardLoader) Load(context.Context, *store.Part) error { return nil }
