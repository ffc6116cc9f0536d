package sequencer

import (
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// The desk's first overview after a pause must not read yesterday's rush hour, nor miss a placement of today.
func TestRecentSkipsOldRows(t *testing.T) {
	const oldRows, newRows = 2000, 200
	st := &storetest.CountingStore{Store: mem.New()}
	nowMs := 48 * time.Hour.Milliseconds()
	for version := uint64(1); version <= oldRows+newRows; version++ {
		atMs := int64(version)
		if version > oldRows {
			atMs += nowMs - time.Minute.Milliseconds()
		}
		row := store.EventRow{Placements: []board.Placement{{Kind: board.KindUser, User: "ann", AtMs: atMs}}}
		must(store.Append(t.Context(), st, store.Events(), version, row.AppendTo(nil)))
	}
	recent := must(NewRecent(st, history.NewRuleCache(st)).Read(t.Context(), nowMs))
	if len(recent.Changes) != newRows || st.Reads > newRows+2*searchedRowsMin {
		t.Errorf("got %d placements from %d rows, want %d", len(recent.Changes), st.Reads, newRows)
	}
}
