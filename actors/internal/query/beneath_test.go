package query

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// A contested tile is searched once for all visitors, but a later rollback must still hide the name that was found.
func TestASearchIsRememberedUntilTheNextJob(t *testing.T) {
	reads := 0
	pages := func(board.HistoryCursor, int) ([]board.Placement, board.HistoryCursor, error) {
		reads++
		return []board.Placement{{User: "ann", AtMs: 5}}, board.HistoryCursor{}, nil
	}
	cache := newBeneathCache()
	from := board.NewestIn(board.CommitRef{Version: 1})
	for range 2 {
		public, err := cache.find(history.NewRule(nil), board.Point{}, pages, from)
		if err != nil || public == nil || reads != 1 {
			t.Fatalf("got %v after %d reads, want ann's placement after one (%v)", public, reads, err)
		}
	}
	rollback := store.Job{Number: 1, Rect: board.Everywhere(), AtMs: 10}
	if public, err := cache.find(history.NewRule([]store.Job{rollback}), board.Point{}, pages, from); public != nil {
		t.Errorf("after a rollback: got %v, want nothing (%v)", public, err)
	}
}
