package bans_test

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store/mem"
)

func TestWhatARemovalCovers(t *testing.T) {
	st, later := mem.New(), inHours(1)
	s := open(t, st)
	var changes uint64
	want := func(when string, older, inPeriod, afterwards bool) {
		t.Helper()
		got := [3]bool{s.Hiding.Removed("troll", 4), s.Hiding.Removed("troll", 5), s.Hiding.Removed("troll", later)}
		now := s.Hiding.Changes([]board.UserID{"troll"})
		if got != [3]bool{older, inPeriod, afterwards} || now <= changes || s.Hiding.Removed("ann", 5) {
			t.Errorf("%s: got %v, and %d changes after %d", when, got, now, changes)
		}
		changes = now
	}
	id := remove(t, s, removalOf("Ada", 0, "troll"))
	want("before the bans are written", false, true, true)
	must(t, s.Bulk.Finish(t.Context(), s.Bulk.Actions()[0].AtMs))
	want("when it is finished", false, true, false)
	must(t, s.Bulk.UndoRemoval(t.Context(), board.BulkAction{Removal: id, By: "Bo"}))
	want("after its undo", false, false, false)
	_, err := s.Bulk.UndoModerator(t.Context(), board.BulkAction{Moderator: "Bo", By: "Hal"}, nil, nil)
	must(t, err)
	s = openWith(t, people.Config{Store: st, Epoch: 2})
	want("after an undo of the undo, and a restore", false, true, false)
	if s.Hiding.Reversed("Bo", 5) {
		t.Error("an undo that counts no decisions about groups reverses one")
	}
}
