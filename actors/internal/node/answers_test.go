package node

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/traffic"
	"github.com/placed-board/placed/wire"
)

// TestAnswers: operators see how long players waited, also if they retried or gave up.
func TestAnswers(t *testing.T) {
	var a Answers
	check := func(what string, want traffic.Counts) {
		t.Helper()
		if got := a.Take(); got != want {
			t.Errorf("%s: got %+v, want %+v", what, got, want)
		}
	}
	a.Expect(100, 1, 7)
	a.Expect(200, 1, 7)
	a.Count(250, 1, &board.PlaceOutcome{Verdict: board.VerdictRefused, Nonce: 6})
	check("the answer to an older placement", traffic.Counts{Refused: 1})

	a.Count(300, 1, &board.PlaceOutcome{Verdict: board.VerdictCharged, Nonce: 7})
	a.Count(400, 1, &board.PlaceOutcome{Verdict: board.VerdictAccepted, Nonce: 7})
	a.Forget(500, 1)
	check("a retry with two answers", traffic.Counts{Accepted: 1, Timed: 1, WaitedMs: 200})

	a.Expect(1000, 2, 8)
	a.Forget(6000, 2)
	check("a request that timed out", traffic.Counts{Timed: 1, WaitedMs: 5000})
}

// Excess placements must be refused where they enter, but lost answers must not block a node for good.
func TestRoomForPlacements(t *testing.T) {
	var a Answers
	const step = 64 // between sessions of the same stripe
	for i := range wire.SessionID(stripeWaitingMax) {
		if !a.HasRoom(0, (i+1)*step, 1) {
			t.Fatalf("no room for session %d", i)
		}
		a.Expect(0, (i+1)*step, 1)
		if got := a.HasRoom(0, step, 2); got != (i+1 < stripeQuietMax) {
			t.Errorf("while %d sessions wait, there is room for two placements at once: %v", i+1, got)
		}
	}
	if a.HasRoom(1000, 0, 1) || a.HasRoom(1000, step, 2) {
		t.Error("there is room for one more session, or for a session's second placement")
	}
	if !a.HasRoom(1000, step, 1) || !a.HasRoom(answerLostMs, 0, 1) || !a.HasRoom(answerLostMs, step, 2) {
		t.Error("there is no room for a retry, or after the answers were lost")
	}
}
