package node

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/traffic"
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
