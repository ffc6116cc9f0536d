package transport

import (
	"context"
	"encoding/json"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// TestBannedHearWhy: a banned user reads until when and why, and never the moderators' note.
func TestBannedHearWhy(t *testing.T) {
	h := start(t, nil)
	h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome {
		return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeBanned, WaitMs: 60_000}
	}
	as := "Authorization: Bearer " + h.token("troll")
	if m, status := h.me(as); status != 200 || m.BannedUntilMs != 9_000_000_000_000 || m.Reason != "Be kind." {
		t.Errorf("me is %d %+v", status, m)
	}
	res := h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, as, "Content-Type: application/json", "Idempotency-Key: k")
	var refused problem.Problem
	if err := json.Unmarshal(res.body, &refused); err != nil || res.StatusCode != 403 || refused.Code != board.CodeBanned.String() ||
		refused.BannedUntilMs != 9_000_000_000_000 || refused.Reason != "Be kind." {
		t.Errorf("a placement is answered by %d %s", res.StatusCode, res.body)
	}
	if m := h.do("GET", "/api/v1/me", "", "Authorization: Bearer "+h.token("ann")); strings.Contains(string(m.body), "reason") {
		t.Errorf("who is not banned reads %s", m.body)
	}
}
