package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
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
