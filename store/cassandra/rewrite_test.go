//go:build integration

package cassandra

import (
	"errors"
	"math"
	"testing"

	"github.com/placed-board/placed/store"
)

// Derived data that survived would show lost tiles in past boards. Nodes must be able to write it again afterwards.
func TestDeleteDerived(t *testing.T) {
	s := mustOpen(t, freshSchema(t))
	s.bucketCommits = 2
	write := func(p store.Partition, versions uint64) {
		for version := uint64(1); version <= versions; version++ {
			head := store.Head{Version: version, Attempt: version}
			mustApply(t, s, &store.Commit{Partition: p, Head: head, Rows: []store.Row{{Value: []byte{1}}}})
		}
	}
	wantVersion := func(p store.Partition, want uint64) {
		t.Helper()
		if head, err := s.Head(t.Context(), p); err != nil || head.Version != want {
			t.Errorf("%v: got version %d, %v, want %d", p, head.Version, err, want)
		}
	}
	derived := []store.Partition{store.Checkpoints(0), store.Events()}
	for _, p := range append(derived, store.Block(0)) {
		write(p, 5)
	}
	const withoutJournal = 1
	err := s.PutSnapshot(t.Context(), withoutJournal, store.Snapshot{Version: 9, Data: []byte{1}})
	if err := errors.Join(err, s.DeleteDerived(t.Context())); err != nil {
		t.Fatal(err)
	}

	wantVersion(store.Block(0), 5)
	if _, err := s.Snapshot(t.Context(), withoutJournal, math.MaxUint64); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("the snapshot: got %v, want it gone", err)
	}
	for _, p := range derived {
		wantVersion(p, 0)
		write(p, 3)
		wantVersion(p, 3)
	}
}
