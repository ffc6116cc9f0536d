package transport

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// TestPlacement places over HTTP and checks what reaches the board and what comes back.
func TestPlacement(t *testing.T) {
	h := start(t, nil)
	post := func(body, key string) response {
		return h.do("POST", "/api/v1/placements", body, "Content-Type: application/json; charset=utf-8", "Idempotency-Key: "+key,
			h.bearer("ann"))
	}
	res := post(`{"x":999,"y":-1,"colour":15,"turn":4}`, "00000000000000fF")
	want := `{"verdict":"accepted","x":999,"y":-1,"colour":15,"turn":4,"nonce":"00000000000000ff","col":19,"row":0,"sequence":7,"wait_ms":300000,"next_turn":5}`
	if res.StatusCode != 200 || strings.TrimSpace(string(res.body)) != want || res.Header.Get("Cache-Control") != httpjson.CacheNone {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	if got := h.fake.placed[0]; got != (board.PlaceRequest{User: "ann", Turn: 4, Nonce: 255, At: board.Point{X: 999, Y: -1}, Colour: 15}) {
		t.Errorf("unexpected request %+v", got)
	}
	post(`{"x":1,"y":1,"colour":1}`, "my-key")
	post(`{"x":1,"y":1,"colour":1}`, "my-key")
	post(`{"x":1,"y":1,"colour":1}`, "my-keyz")
	a, b, c := h.fake.placed[1], h.fake.placed[2], h.fake.placed[3]
	if a.Nonce != b.Nonce || a.Nonce == c.Nonce || a.Turn != 0 {
		t.Errorf("nonces %x, %x, %x", a.Nonce, b.Nonce, c.Nonce)
	}

	setOutcome := func(o board.PlaceOutcome) {
		h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome { return o }
	}
	setOutcome(board.PlaceOutcome{Verdict: board.VerdictCharged, Turn: 4, WaitMs: 9, NextTurn: 5})
	if res := post(`{"x":1,"y":1,"colour":1}`, "k"); res.StatusCode != 202 || !strings.Contains(string(res.body), `"charged"`) {
		t.Errorf("charged: %d %s", res.StatusCode, res.body)
	}
	setOutcome(board.PlaceOutcome{Verdict: board.VerdictUnknown})
	if p := wantProblem(t, "unknown", post(`{"x":1,"y":1,"colour":1}`, "k"), 503, problem.PlacementUnknown); p.RetryAfterMs == 0 {
		t.Error("unknown without a time to try again")
	}
	for _, r := range board.Refusals[1:] {
		setOutcome(board.PlaceOutcome{Verdict: board.VerdictRefused, Code: r.Code, WaitMs: 1500, NextTurn: 8, Colour: 3, TrueColour: true})
		p := wantProblem(t, r.Label, post(`{"x":1,"y":1,"colour":1}`, "k"), r.Status, r.Label)
		if p.Title != r.Sentence || p.RetryAfterMs != 1500 || p.NextTurn != 8 || p.TrueColour == nil || *p.TrueColour != 3 {
			t.Errorf("%s: %+v", r.Label, p)
		}
		h.wantCount(1, "placed_http_refusals_total", r.Label)
	}
}

// TestPlacementTimesOut: if the board does not reply in time, the outcome is reported as unknown.
func TestPlacementTimesOut(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.PlaceTimeout = 50 * time.Millisecond })
	h.fake.outcome = func(ctx context.Context, r board.PlaceRequest) board.PlaceOutcome {
		<-ctx.Done()
		return board.PlaceOutcome{Verdict: board.VerdictUnknown, Nonce: r.Nonce}
	}
	wantProblem(t, "timed out", h.do("POST", "/api/v1/placements", `{"x":1,"y":1,"colour":1}`, contentJSON,
		"Idempotency-Key: k", h.bearer("ann")), 503, problem.PlacementUnknown)
}

// Without a key, an equal request is a new placement. An unknown outcome names the key with which to retry.
func TestPlacementWithoutKey(t *testing.T) {
	h := start(t, nil)
	h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome {
		return board.PlaceOutcome{Verdict: board.VerdictUnknown}
	}
	post := func(header ...string) problem.Problem {
		res := h.do("POST", "/api/v1/placements", `{"x":1,"y":1,"colour":1}`, append(header, contentJSON, h.bearer("ann"))...)
		return wantProblem(t, "unknown", res, 503, problem.PlacementUnknown)
	}
	_, key, _ := strings.Cut(post().Detail, "Idempotency-Key: ")
	post("Idempotency-Key: " + key)
	post()
	if first, retry, next := h.fake.placed[0], h.fake.placed[1], h.fake.placed[2]; retry != first || next == first {
		t.Errorf("the first placement is %+v, its retry %+v, and the next one %+v", first, retry, next)
	}
}

// TestBadPlacements sends invalid placements. None reaches the board.
func TestBadPlacements(t *testing.T) {
	h := start(t, nil)
	const good = `{"x":1,"y":1,"colour":1}`
	type c struct {
		name, body, kind, key, auth string
		status                      int
		code                        string
	}
	bearer, js := "Bearer "+h.token("ann"), "application/json"
	for _, c := range []c{
		{"no content type", good, "", "k", bearer, 415, problem.MediaType},
		{"a form", "x=1&y=1&colour=1", "application/x-www-form-urlencoded", "k", bearer, 415, problem.MediaType},
		{"text", good, "text/plain", "k", bearer, 415, problem.MediaType},
		{"a broken content type", good, "application/json; charset", "k", bearer, 415, problem.MediaType},
		{"a long key", good, js, strings.Repeat("k", 129), bearer, 400, problem.Key},
		{"a key that is not ASCII", good, js, "schlüssel", bearer, 400, problem.Key},
		{"nobody", good, js, "k", "", 401, "sign_in"},
		{"a forged token", good, js, "k", "Bearer " + strings.Repeat("A", 100), 401, problem.Token},
		{"another scheme", good, js, "k", "Basic YW5uOmFubg==", 401, problem.Token},
		{"no JSON", "x", js, "k", bearer, 400, problem.BadRequest},
		{"no body", "", js, "k", bearer, 400, problem.BadRequest},
		{"null", "null", js, "k", bearer, 400, problem.BadRequest},
		{"a list", "[]", js, "k", bearer, 400, problem.BadRequest},
		{"half of it", `{"x":1,"y":1,"col`, js, "k", bearer, 400, problem.BadRequest},
		{"two of it", good + good, js, "k", bearer, 400, problem.BadRequest},
		{"an unknown field", `{"x":1,"y":1,"colour":1,"user":"bob"}`, js, "k", bearer, 400, problem.BadRequest},
		{"a field twice", `{"x":1,"x":2,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"a field in another case", `{"X":1,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"a field in two cases", `{"x":1,"X":2,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"no x", `{"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"no colour", `{"x":1,"y":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"x null", `{"x":null,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"x a text", `{"x":"1","y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"x a fraction", `{"x":1.5,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"x NaN", `{"x":NaN,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"x beyond 64 bits", `{"x":18446744073709551616,"y":1,"colour":1}`, js, "k", bearer, 400, problem.BadRequest},
		{"a turn below 0", `{"x":1,"y":1,"colour":1,"turn":-1}`, js, "k", bearer, 400, problem.BadRequest},
		{"colour 256", `{"x":1,"y":1,"colour":256}`, js, "k", bearer, 422, "colour"},
		{"colour -1", `{"x":1,"y":1,"colour":-1}`, js, "k", bearer, 422, "colour"},
		{"too large", `{"x":1,"y":1,"colour":1` + strings.Repeat(" ", 1024) + "}", js, "k", bearer, 413, problem.TooLarge},
	} {
		var header []string
		for name, value := range map[string]string{"Content-Type": c.kind, "Idempotency-Key": c.key, "Authorization": c.auth} {
			if value != "" {
				header = append(header, name+": "+value)
			}
		}
		before := h.count("placed_http_refusals_total", c.code)
		wantProblem(t, c.name, h.do("POST", "/api/v1/placements", c.body, header...), c.status, c.code)
		if h.count("placed_http_refusals_total", c.code) != before+1 {
			t.Errorf("%s: not counted", c.name)
		}
	}
	wantProblem(t, "two keys", h.do("POST", "/api/v1/placements", good, "Content-Type: "+js, "Authorization: "+bearer,
		"Idempotency-Key: a", "Idempotency-Key: b"), 400, problem.Key)
	wantProblem(t, "an empty key", h.do("POST", "/api/v1/placements", good, "Content-Type: "+js, "Authorization: "+bearer, "Idempotency-Key: "), 400, problem.Key)
	h.wantNothingReceived()
}

// TestBannedUserSeesReason: a banned user reads until when and why, and never the moderators' note.
func TestBannedUserSeesReason(t *testing.T) {
	h := start(t, nil)
	h.fake.outcome = func(context.Context, board.PlaceRequest) board.PlaceOutcome {
		return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeBanned, WaitMs: 60_000}
	}
	asTroll := h.bearer("troll")
	if m, status := h.me(asTroll); status != 200 || m.BannedUntilMs != 9_000_000_000_000 || m.Reason != "Be kind." {
		t.Errorf("me is %d %+v", status, m)
	}
	res := h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, asTroll, contentJSON, "Idempotency-Key: k")
	var refused problem.Problem
	if err := json.Unmarshal(res.body, &refused); err != nil || res.StatusCode != 403 || refused.Code != board.CodeBanned.String() ||
		refused.BannedUntilMs != 9_000_000_000_000 || refused.Reason != "Be kind." {
		t.Errorf("a placement is answered by %d %s", res.StatusCode, res.body)
	}
	if m := h.do("GET", "/api/v1/me", "", h.bearer("ann")); strings.Contains(string(m.body), "reason") {
		t.Errorf("got a ban reason for a user who is not banned: %s", m.body)
	}
}
