package router

import (
	"testing"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// TestRefusalAfterAResendIsUnknown: refusals reach the client unchanged, unless the node has resent the placement by itself (I3).
func TestRefusalAfterAResendIsUnknown(t *testing.T) {
	var remote remotePlacements
	add := func() {
		remote.add(user.PlaceTile{Request: board.PlaceRequest{User: "user", Turn: 3, Nonce: 7}, ReplyTo: user.SessionRef{Session: 1}}, "b:1")
	}
	answer := func(verdict board.Verdict, code board.Code, nonce uint64) board.PlaceOutcome {
		return remote.recordAnswer(1, board.PlaceOutcome{Verdict: verdict, Code: code, Turn: 3, Nonce: nonce, WaitMs: 9000})
	}
	add()
	if o := answer(board.VerdictRefused, board.CodeCooldown, 7); o.Verdict != board.VerdictRefused || o.WaitMs != 9000 {
		t.Errorf("without a resend: got %+v, want the refusal unchanged", o)
	}
	if n := len(remote.reassignOrphans(singleNode{"a:1"}, false)); n != 0 {
		t.Errorf("got %d orphans after a final answer, want 0", n)
	}
	for code, want := range map[board.Code]board.Verdict{
		board.CodeCooldown: board.VerdictUnknown, board.CodeBusy: board.VerdictUnknown, board.CodeSuperseded: board.VerdictRefused,
	} {
		remote.forget(1)
		add()
		if n := len(remote.reassignOrphans(singleNode{"b:1"}, false)); n != 0 {
			t.Errorf("got %d orphans while their node is alive, want 0", n)
		}
		if n := len(remote.reassignOrphans(singleNode{"a:1"}, false)); n != 1 {
			t.Errorf("got %d orphans after their node left, want 1", n)
		}
		answer(board.VerdictRefused, board.CodeBusy, 8) // another placement
		answer(board.VerdictCharged, board.CodeOK, 7)   // not final
		if n := len(remote.reassignOrphans(singleNode{"a:1"}, true)); n != 1 {
			t.Errorf("got %d orphans for the second resend, want 1", n)
		}
		if o := answer(board.VerdictRefused, code, 7); o.Verdict != want || want == board.VerdictUnknown && (o.WaitMs > user.BusyRetryMs || o.Code != board.CodeOK) {
			t.Errorf("%v after a resend: got %+v, want %v", code, o, want)
		}
		if o := answer(board.VerdictRefused, code, 7); o.Verdict != want {
			t.Errorf("%v for the second of three copies: got %+v, want %v", code, o, want)
		}
		if n := len(remote.reassignOrphans(singleNode{"c:1"}, true)); n != 0 {
			t.Errorf("got %d orphans after an answer, want 0", n)
		}
		if o := answer(board.VerdictRefused, code, 7); o.Code != code {
			t.Errorf("%v for the client's own retry: got %+v, want the refusal", code, o)
		}
	}
	add()
	remote.forget(1)
	if n := len(remote.reassignOrphans(singleNode{"a:1"}, true)); n != 0 {
		t.Errorf("got %d orphans of a closed session, want 0", n)
	}
}

// A client may retry, or send its next placement, while the node's copies are under way. It must not get a refusal for
// each copy that it has sent itself, because the last copy may be accepted (I8).
func TestRefusalsOfTheNodesOwnCopiesAreUnknown(t *testing.T) {
	var remote remotePlacements
	send := func(nonce uint64) {
		remote.add(user.PlaceTile{Request: board.PlaceRequest{Nonce: nonce}, ReplyTo: user.SessionRef{Session: 1}}, "b:1")
	}
	refuse := func(what string, nonce uint64, want board.Verdict) {
		busy := board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeBusy, Nonce: nonce}
		if got := remote.recordAnswer(1, busy).Verdict; got != want {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}
	send(7)
	remote.reassignOrphans(singleNode{"a:1"}, false)
	remote.reassignOrphans(singleNode{"a:1"}, true)
	send(7) // the client's retry is the fourth copy
	refuse("the first copy", 7, board.VerdictUnknown)
	send(8)
	refuse("the next placement", 8, board.VerdictRefused)
	refuse("the second copy", 7, board.VerdictUnknown)
	refuse("the third copy, for the client's first", 7, board.VerdictRefused)
}
