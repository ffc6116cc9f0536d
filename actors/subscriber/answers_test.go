package subscriber

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// A refusal can wait for the feed, or on a broken link, while a retry is accepted. The client must not hear the refusal
// afterwards (I3).
func TestADelayedRefusalDoesNotFollowTheAcceptance(t *testing.T) {
	accepted := board.PlaceOutcome{Verdict: board.VerdictAccepted, Turn: 5, Nonce: 9, NextTurn: 6}
	for _, c := range []struct {
		code       board.Code
		turn, next uint64
		want       board.Verdict
	}{
		{board.CodeCooldown, 5, 5, board.VerdictUnknown},
		{board.CodeCooldown, 6, 6, board.VerdictRefused},
		{board.CodeSuperseded, 5, 6, board.VerdictRefused},
		{board.CodeColour, 5, 0, board.VerdictRefused},
	} {
		f := newFixture(t)
		conn := f.openViewer(1)
		refusal := Answered{Session: 1, Outcome: board.PlaceOutcome{
			Verdict: board.VerdictRefused, Code: c.code, Turn: c.turn, Nonce: 9, Colour: 3, NextTurn: c.next,
		}}
		wantVerdict := func(way string) {
			t.Helper()
			got := onlyMessage[*wire.Placed](t, conn.take(t))
			if got.Verdict != c.want || !got.TrueColour && got.Colour != 3 {
				t.Errorf("%v for turn %d, delayed %s: got %+v, want %v", c.code, c.turn, way, got, c.want)
			}
		}
		lookUp := coretest.One[ToFeed](t, f.sub.Receive(f.nowMs, refusal)).Message
		f.toSubscriber(Answered{Session: 1, Outcome: accepted})
		conn.take(t)
		f.toFeed(lookUp)
		wantVerdict("by the feed")
		f.toSubscriber(refusal)
		wantVerdict("by a link")
	}
}
