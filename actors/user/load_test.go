package user

import (
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A slow handover leaves accepted placements in the outbox. Their users must not be refused when they place again.
func TestNextPlacementWaitsForAnInheritedOne(t *testing.T) {
	const hourMs = 3_600_000
	placeNext := func(agoMs int64) (*userFixture, []Effect) {
		f := newUserFixture(t)
		f.place(1, 2, 12)
		row := store.UserRow{Turn: 1, Nonce: 11, AtMs: f.nowMs - agoMs, SettingsVersion: 1, Node: 1}
		return f, f.send(RowLoaded{Generation: 7, Row: row, AwaitsBlock: true, Rules: f.rules})
	}
	f, effects := placeNext(hourMs)
	coretest.None[Answer](t, effects)
	coretest.None[RequestPlacement](t, effects)
	request := coretest.One[RequestPlacement](t, f.send(PlacementApplied{Turn: 1, Sequence: 4, Rules: f.rules}))
	if request.Turn != 2 || request.RowBefore.Sequence != 4 {
		t.Errorf("got %+v, want turn 2 after the confirmed placement", request)
	}

	f, _ = placeNext(hourMs)
	wantAnswer(t, f.send(ApplyingIsSlow{Turn: 1, Rules: f.rules}), 1, board.VerdictRefused, board.CodeBusy)

	f, effects = placeNext(0) // the cooldown runs
	coretest.None[Answer](t, effects)
	wantAnswer(t, f.send(PlacementApplied{Turn: 1, Sequence: 4, Rules: f.rules}), 1, board.VerdictRefused, board.CodeCooldown)
}

// Another owner may have accepted the placement that the cached row would refuse (I3).
func TestCachedRowAcceptsButDoesNotRefuse(t *testing.T) {
	placeAfter := func(waitMs int64) []Effect {
		f := newUserFixture(t)
		sharedNode := coretest.NodeA
		sharedNode.Shared = true
		f.user = New(alice, sharedNode, 7, 0)
		f.nowMs += waitMs
		if coretest.One[RequestRow](t, f.place(1, 4, 44)).Fresh {
			t.Error("the first request bypasses the cache")
		}
		return f.send(RowLoaded{Generation: 7, Row: lastRow(), Cached: true, Rules: f.rules})
	}
	coretest.One[RequestPlacement](t, placeAfter(60_000))
	effects := placeAfter(0)
	coretest.None[Answer](t, effects)
	if !coretest.One[RequestRow](t, effects).Fresh {
		t.Error("the request before a refusal may use the cache")
	}
}
