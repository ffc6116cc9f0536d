package shard

import (
	"testing"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/store"
)

// A placement can replace the row of a removal in the same commit. If that made the commit too large, the store would refuse all of it.
func TestReplacedRowMustFitTheCommit(t *testing.T) {
	b := &commitBuilder{rowIndex: map[string]int{}}
	const room = store.CommitRowBytesMax - len("alice")
	for _, c := range []struct {
		size int
		fits bool
	}{{room - 1, true}, {room, true}, {store.CommitRowBytesMax + 1, false}} {
		if got := b.addRow("alice", make([]byte, c.size)); got != c.fits {
			t.Errorf("adding a row of %d bytes: got %t, want %t", c.size, got, c.fits)
		}
	}
	if len(b.rows) != 1 || len(b.rows[0].Value) != room {
		t.Errorf("got %d rows, the first of %d bytes; want one of %d", len(b.rows), len(b.rows[0].Value), room)
	}
}

// A restored board begins its own backup at its first change. Finishing the placements that the copy had is none.
func TestOnlyPlacementsAndBansChangeTheBoard(t *testing.T) {
	f := newFixture(t)
	wantChange := func(what string, want bool) {
		t.Helper()
		if len(f.sealed.Rows) != 1 || f.sealed.ChangesBoard() != want {
			t.Errorf("%s: got %+v, want one row, and a change: %t", what, f.sealed, want)
		}
	}
	f.request(alice, inBlock(0))
	f.commit()
	wantChange("a placement", true)
	f.confirm(f.outbox()...)
	f.commitRemovals()
	wantChange("its removal from the outbox", false)
	f.fromUser(user.RequestBan{User: alice, Generation: f.shard.Generation(), UntilMs: f.nowMs + 1000})
	f.commit()
	wantChange("a ban", true)
}

func TestOnlyTheStartOfAJobChangesTheBoard(t *testing.T) {
	f := newOpsFixture(t)
	f.paint(clearRect)
	f.start(clearRect)
	f.wait()
	if f.changes != 1 || f.commits < 3 {
		t.Errorf("%d of %d commits change the board, want one of several", f.changes, f.commits)
	}
}
