package shard

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/board"
)

var sixTurns = coretest.Rules(nil, func(s *board.Settings) { s.SavedTurns = 6 })

// The shard moves to the other node after each placement, while that is still in the outbox. No time passes.
func TestSavedTurnsSurviveMoves(t *testing.T) {
	f := newFixture(t)
	f.rules = sixTurns
	nodes := []partition.Node{coretest.NodeA, coretest.NodeB}
	f.restart(nodes[0])
	for i := range 1 + 6 {
		f.request(alice, inBlock(0))
		f.commit()
		if i == 0 {
			f.nowMs += board.CooldownMsMax
		}
		f.restart(nodes[(i+1)%2])
		if row := f.row(alice); row.Turn != uint64(i+1) {
			t.Fatalf("placement %d was refused: %+v", i+1, row)
		}
		f.confirm(f.outbox()...)
	}
	f.request(alice, inBlock(0))
	f.commit()
	if row := f.row(alice); row.Turn != 7 || row.SavedMs != 0 {
		t.Errorf("after one turn and six saved ones, the row is %+v", row)
	}
}

// A node with a faster clock has moved the shard's clock ahead. That must not complete a turn that the user could use at once.
func TestShardClockAddsNoSavedTurn(t *testing.T) {
	f := newFixture(t)
	f.rules = sixTurns
	f.restart(coretest.NodeA)
	place := func(userID board.UserID) {
		f.request(userID, inBlock(0))
		f.commit()
		f.confirm(f.outbox()...)
		f.commitRemovals()
	}
	place(alice)
	f.nowMs = coretest.StartMs + 20_000
	f.restart(coretest.NodeB)
	place(bob)
	f.nowMs = coretest.StartMs + 19_900
	f.restart(coretest.NodeA)
	place(alice)
	if row := f.row(alice); row.Turn != 2 || row.SavedMs != 9900 {
		t.Errorf("got %+v, want turn 2 with 9900 ms saved", row)
	}
}
