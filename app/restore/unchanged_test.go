package restore

import (
	"context"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// emptyKeyspace lets an embedded store stand for Cassandra.
type emptyKeyspace struct{ *pebble.Store }

func (emptyKeyspace) BeginRestore(context.Context, uint64, int64) error { return nil }

func (k emptyKeyspace) FinishRestore(ctx context.Context, _ uint64, m store.Meta) error {
	return k.Create(ctx, m)
}

// The jobs node must learn of a change on any node, or the restored cluster would have no backup.
func TestTheFirstChangeClearsTheMarkForAllNodes(t *testing.T) {
	ctx, keyspace := t.Context(), emptyKeyspace{opened(t, backup.DataDir{Dir: t.TempDir()})}
	find := func(st store.Store) *UnchangedMark {
		mark, err := FindUnchangedMark(ctx, st)
		must(t, err)
		return mark
	}
	if find(keyspace) != nil || find(opened(t, newDataDir(t, nothing))) != nil {
		t.Error("a store has the mark without a restore")
	}
	request := Request{
		Dir: backup.DataDir{Dir: t.TempDir()}, Log: quiet,
		From: archiveOf(t, nothing), NewestCopy: archiveOf(t, banning(t, "eve")),
	}
	_, err := IntoStore(ctx, request, keyspace, nil)
	must(t, err)
	jobsNode, other := find(keyspace), find(keyspace)
	if jobsNode == nil {
		t.Fatal("the restore has set no mark")
	}
	for _, isUpkeep := range []bool{true, false} {
		must(t, other.ClearBefore(ctx, &store.Commit{Partition: store.Settings(), Upkeep: isUpkeep}))
		isSet, err := jobsNode.IsSet(ctx)
		if err != nil || isSet != isUpkeep || (find(keyspace) != nil) != isUpkeep {
			t.Errorf("after a commit with Upkeep = %t: the mark is set: %t (%v)", isUpkeep, isSet, err)
		}
	}
	must(t, jobsNode.ClearBefore(ctx, &store.Commit{Partition: store.Settings()}))
}

// An operator repeats a trial restore in the same directory.
// Only a replaced board with changes makes the restore real.
func TestARestoreOverARehearsalIsARehearsal(t *testing.T) {
	for _, want := range []bool{true, false} {
		st, result := restoreOver(t,
			func(st *pebble.Store) { must(t, st.SetUnchanged(t.Context(), true)) },
			func(st *pebble.Store) { must(t, st.SetUnchanged(t.Context(), want)) })
		if st.Unchanged() != want || result.ReplacedWasUnchanged != want {
			t.Errorf("the board is unchanged: %t, want %t", st.Unchanged(), want)
		}
	}
}
