package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// sixTurns has a cooldown of 10 s.
var sixTurns = coretest.Rules(nil, func(s *board.Settings) { s.SavedTurns = 6 })

// A move to another node delays the next turn by MaxClockSkewMs, and a ban delays nothing. Neither touches the turns that a user holds.
func TestStatusCountsSavedTurns(t *testing.T) {
	for name, c := range map[string]struct {
		savedMs, bannedUntilMs int64
		node                   partition.Node
		want                   board.Turns
	}{
		"same node":            {savedMs: 24_000, node: coretest.NodeA, want: board.Turns{Count: 2, NextMs: 6000}},
		"other node":           {savedMs: 24_000, node: coretest.NodeB, want: board.Turns{Count: 2, NextMs: 6000 + MaxClockSkewMs}},
		"other node, no rest":  {savedMs: 10_000, node: coretest.NodeB, want: board.Turns{Count: 1, NextMs: 10_000 + MaxClockSkewMs}},
		"other node, no turns": {savedMs: 9_999, node: coretest.NodeB, want: board.Turns{NextMs: 1 + MaxClockSkewMs}},
		"banned":               {savedMs: 24_000, bannedUntilMs: board.BannedForever, node: coretest.NodeA, want: board.Turns{Count: 2, NextMs: 6000}},
	} {
		row := lastRow()
		row.SavedMs, row.BannedUntilMs = c.savedMs, c.bannedUntilMs
		if got := Status(row.AtMs, alice, &row, sixTurns, c.node); got.Turns != c.want || got.WaitMs != c.want.WaitMs() {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
	if got := Status(coretest.StartMs, alice, &store.UserRow{}, coretest.Rules(nil, nil), coretest.NodeA); got.Turns != (board.Turns{}) {
		t.Errorf("a board without saved turns reports %+v, want no turns", got.Turns)
	}
}

// The shard moves to the other node after each placement, while that is still in the outbox. No time passes.
func TestSavedTurnsSurviveMoves(t *testing.T) {
	f := newShardFixture(t)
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
	f := newShardFixture(t)
	f.rules = sixTurns
	f.restart(coretest.NodeA)
	place := func(user board.UserID) {
		f.request(user, inBlock(0))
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
