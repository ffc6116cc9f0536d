package router

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// A player must not escape the record of their network by leaving before the owner's report arrives.
func TestOnTurnIsCalledUnlessThePlacementIsRefused(t *testing.T) {
	const session, nonce = 1, 7
	answer := func(verdict board.Verdict) func(*remotePlacements) {
		return func(r *remotePlacements) { r.recordAnswer(session, board.PlaceOutcome{Verdict: verdict, Nonce: nonce}) }
	}
	report := func(nonce uint64) func(*remotePlacements) {
		return func(r *remotePlacements) { r.turnBegun(envelope.TurnBegun{To: session, Nonce: nonce, Turn: 9}) }
	}
	next := user.PlaceTile{ReplyTo: user.SessionRef{Session: session}}
	for name, c := range map[string]struct {
		then      func(*remotePlacements)
		wantTurns []uint64
	}{
		"reported":                   {report(nonce), []uint64{9}},
		"another placement reported": {report(nonce + 1), []uint64{0}},
		"accepted without a report":  {answer(board.VerdictAccepted), []uint64{0}},
		"refused":                    {answer(board.VerdictRefused), nil},
		"followed by another":        {func(r *remotePlacements) { r.add(next, "b:1") }, []uint64{0}},
	} {
		var remote remotePlacements
		var turns []uint64
		remote.add(user.PlaceTile{
			Request: board.PlaceRequest{Nonce: nonce}, ReplyTo: user.SessionRef{Session: session},
			OnTurn: func(turn uint64, _ int64) { turns = append(turns, turn) },
		}, "b:1")
		c.then(&remote)
		remote.forget(session)
		if !slices.Equal(turns, c.wantTurns) {
			t.Errorf("%s: OnTurn got the turns %v, want %v", name, turns, c.wantTurns)
		}
	}
}
