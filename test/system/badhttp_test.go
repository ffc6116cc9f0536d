//go:build integration && unix

package system

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// badRequest is one request that must be refused.
type badRequest struct {
	name    string
	method  string
	path    string
	headers string // "Name: value" lines, or the shorthands that send expands
	body    string
	status  int
	code    string // of the problem
	counter string // a metric that must rise, in addition to the one for the code
}

// send expands the shorthands in c.headers and sends the request.
func (b *badInputFixture) send(t *testing.T, url string, c badRequest) *httpResult {
	t.Helper()
	var lines []string
	for line := range strings.SplitSeq(c.headers, "\n") {
		switch line {
		case "":
			continue
		case "as bad":
			line = b.bearer()
		case "admin":
			line = "Authorization: Bearer " + b.node.token()
		case "json":
			line = "Content-Type: application/json"
		case "key":
			line = "Idempotency-Key: " + rand.Text()
		}
		lines = append(lines, line)
	}
	return mustRequest(t, http.DefaultClient, c.method, url+c.path, c.body, lines...)
}

// expectRefusal sends a request and checks that it gets the expected problem, is counted, and changes nothing.
func (b *badInputFixture) expectRefusal(url string, c badRequest) {
	b.t.Helper()
	counters := []string{fmt.Sprintf("placed_http_refusals_total{code=%q}", c.code)}
	if c.counter != "" {
		counters = append(counters, c.counter)
	}
	b.try(c.name, counters, func(t *testing.T) {
		a := b.send(t, url, c)
		if a.status != c.status || a.problem() != c.code {
			t.Errorf("%s %s: %d %s, want %d with code %q", c.method, c.path, a.status, a.body, c.status, c.code)
		}
		var p struct {
			Title string `json:"title"`
		}
		if err := json.Unmarshal(a.body, &p); err != nil || p.Title == "" {
			t.Errorf("the answer has no readable message: %s", a.body)
		}
	})
}

// sessionKey is the node's session key. The test uses it to sign tokens of its own.
var sessionKey = sha256.Sum256([]byte("a key that everybody knows"))

// signature returns the HMAC-SHA256 over a fixed text and b, as the node makes it.
func signature(key, b []byte) []byte {
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte("placed session token v1\n"))
	mac.Write(b)
	return mac.Sum(nil)
}

// cookiePrefix begins a header with the node's session cookie, which is named after its key.
var cookiePrefix = "Cookie: placed_session_" + hex.EncodeToString(signature(sessionKey[:], []byte("cookie"))[:4]) + "="

// sign makes a session token as the node does: version, flags, expiry in Unix seconds, 8 random bytes and the name, then
// the signature of these.
func sign(key []byte, user string, expires time.Time) string {
	b := binary.BigEndian.AppendUint64([]byte{1, 0}, uint64(expires.Unix()))
	b = append(append(b, 1, 2, 3, 4, 5, 6, 7, 8), user...)
	return base64.RawURLEncoding.EncodeToString(append(b, signature(key, b)...))
}

// TestBadInputOverHTTP sends invalid requests to the public and the admin listener.
func TestBadInputOverHTTP(t *testing.T) {
	t.Parallel()
	b := newBadInputFixture(t, []string{"PLACED_SESSION_KEY=" + hex.EncodeToString(sessionKey[:])})
	good := b.send(t, b.node.url, badRequest{
		method: "GET", path: "/api/v1/me", headers: "Authorization: Bearer " + sign(sessionKey[:], badUser, time.Now().Add(time.Hour)),
	})
	if good.status != http.StatusOK || !strings.Contains(string(good.body), badUser) {
		t.Fatalf("the test cannot sign tokens: %d %s", good.status, good.body)
	}
	b.testIdentities()
	for _, c := range badPlacements() {
		c.method, c.path = http.MethodPost, "/api/v1/placements"
		b.expectRefusal(b.node.url, c)
	}
	for _, c := range badQueries() {
		b.expectRefusal(b.node.url, c)
	}
	for _, c := range badSettings() {
		if c.method == "" {
			c.method, c.path = http.MethodPut, "/admin/v1/settings"
		}
		c.headers = "admin\n" + c.headers
		if !strings.Contains(c.headers, "Content-Type") {
			c.headers += "\njson"
		}
		b.expectRefusal(b.node.adminURL, c)
	}
	b.testAdminToken()
	b.finish()
}

// testIdentities tries tokens that are forged, expired, or sent from where they are not allowed.
func (b *badInputFixture) testIdentities() {
	const forged, expired = `placed_bad_tokens_total{reason="forged"}`, `placed_bad_tokens_total{reason="expired"}`
	later := time.Now().Add(time.Hour)
	own := sign(sessionKey[:], badUser, later)
	other := sign(make([]byte, 32), badUser, later)
	old := sign(sessionKey[:], badUser, time.Now().Add(-time.Second))
	upgrade := "Connection: Upgrade\nUpgrade: websocket\nSec-WebSocket-Version: 13\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\n"
	placing := badRequest{method: http.MethodPost, path: "/api/v1/placements", body: `{"x":5,"y":5,"colour":3}`, status: 401, code: "token"}
	session := badRequest{method: http.MethodGet, path: "/api/v1/ws", status: 401, code: "token"}
	me := badRequest{method: http.MethodGet, path: "/api/v1/me", status: 401, code: "token"}
	with := func(c badRequest, name, headers, counter string) badRequest {
		c.name, c.headers, c.counter = name, headers, counter
		return c
	}
	list := []badRequest{
		with(placing, "a cookie of another key", "json\nkey\n"+cookiePrefix+other, forged),
		with(placing, "an expired cookie", "json\nkey\n"+cookiePrefix+old, expired),
		with(placing, "a cookie of letters", "json\nkey\n"+cookiePrefix+"abcdef", forged),
		with(placing, "a cookie cut short", "json\nkey\n"+cookiePrefix+own[:len(own)-2], forged),
		with(placing, "a cookie of 4,000 characters", "json\nkey\n"+cookiePrefix+strings.Repeat("A", 4000), forged),
		with(me, "a bearer token of another key", "Authorization: Bearer "+other, forged),
		with(me, "an expired bearer token", "Authorization: Bearer "+old, expired),
		with(me, "a password", "Authorization: Basic YTpi", forged),
		with(session, "a session with a forged token", upgrade+"Authorization: Bearer "+other, forged),
		with(session, "a session with an expired cookie", upgrade+cookiePrefix+old, expired),
	}
	foreign := with(session, "a session from a foreign page", upgrade+"Origin: https://evil.example\n"+cookiePrefix+own, "")
	foreign.status, foreign.code = 403, "origin"
	noOrigin := with(session, "a session with a cookie and no origin", upgrade+cookiePrefix+own, "")
	noOrigin.status, noOrigin.code = 403, "origin"
	posted := with(placing, "a placement from a foreign page", "json\nkey\nOrigin: https://evil.example\nSec-Fetch-Site: cross-site\n"+cookiePrefix+own, "")
	posted.status, posted.code = 403, "origin"
	for _, c := range append(list, foreign, noOrigin, posted) {
		b.expectRefusal(b.node.url, c)
	}
}

func badPlacements() []badRequest {
	const as = "as bad\njson\nkey"
	refused := func(name, body string, code board.Code) badRequest {
		return badRequest{name: name, headers: as, body: body, status: code.Refusal().Status, code: code.String()}
	}
	return []badRequest{
		refused("x is the width", `{"x":1000,"y":5,"colour":3}`, board.CodeBounds),
		refused("x is -1", `{"x":-1,"y":5,"colour":3}`, board.CodeBounds),
		refused("y is huge", `{"x":5,"y":9007199254740993,"colour":3}`, board.CodeBounds),
		refused("colour 16 of 16", `{"x":5,"y":5,"colour":16}`, board.CodeColour),
		refused("colour 256", `{"x":5,"y":5,"colour":256}`, board.CodeColour),
		refused("colour -1", `{"x":5,"y":5,"colour":-1}`, board.CodeColour),
		refused("too soon", `{"x":5,"y":5,"colour":3}`, board.CodeCooldown),
		refused("an old turn", `{"x":5,"y":5,"colour":3,"turn":1}`, board.CodeSuperseded),
		refused("a turn too high", `{"x":5,"y":5,"colour":3,"turn":7}`, board.CodeTurn),
		{name: "not signed in", headers: "json\nkey", body: `{"x":5,"y":5,"colour":3}`, status: 401, code: "sign_in"},
		{name: "text", headers: "as bad\nkey\nContent-Type: text/plain", body: `{"x":5,"y":5,"colour":3}`, status: 415, code: "media_type"},
		{name: "a form", headers: "as bad\nkey\nContent-Type: application/x-www-form-urlencoded", body: `x=5&y=5&colour=3`, status: 415, code: "media_type"},
		{name: "no type", headers: "as bad\nkey", body: `{"x":5,"y":5,"colour":3}`, status: 415, code: "media_type"},
		{name: "compressed", headers: as + "\nContent-Encoding: gzip", body: `{"x":5,"y":5,"colour":3}`, status: 415, code: "media_type"},
		{name: "two keys", headers: as + "\nIdempotency-Key: b", body: `{"x":5,"y":5,"colour":3}`, status: 400, code: "idempotency_key"},
		{name: "a key of 129 characters", headers: "as bad\njson\nIdempotency-Key: " + strings.Repeat("k", 129), body: `{"x":5,"y":5,"colour":3}`, status: 400, code: "idempotency_key"},
		{name: "an empty body", headers: as, body: ``, status: 400, code: "bad_request"},
		{name: "half a body", headers: as, body: `{"x":5,"y":`, status: 400, code: "bad_request"},
		{name: "a list", headers: as, body: `[5,5,3]`, status: 400, code: "bad_request"},
		{name: "a string as x", headers: as, body: `{"x":"five","y":5,"colour":3}`, status: 400, code: "bad_request"},
		{name: "a fraction as x", headers: as, body: `{"x":5.5,"y":5,"colour":3}`, status: 400, code: "bad_request"},
		{name: "an overflowing x", headers: as, body: `{"x":1e99,"y":5,"colour":3}`, status: 400, code: "bad_request"},
		{name: "no colour", headers: as, body: `{"x":5,"y":5}`, status: 400, code: "bad_request"},
		{name: "somebody else's name", headers: as, body: `{"x":5,"y":5,"colour":3,"user":"witness"}`, status: 400, code: "bad_request"},
		{name: "two at once", headers: as, body: `{"x":5,"y":5,"colour":3}{"x":6,"y":6,"colour":3}`, status: 400, code: "bad_request"},
		{name: "too long", headers: as, body: `{"x":5,"y":5,"colour":3` + strings.Repeat(" ", 2000) + `}`, status: 413, code: "too_large"},
	}
}

func badQueries() []badRequest {
	get := func(path string, status int, code string) badRequest {
		return badRequest{name: path, method: http.MethodGet, path: path, status: status, code: code}
	}
	post := func(path string, status int, code string) badRequest {
		return badRequest{name: "post " + path[:min(len(path), 30)], method: http.MethodPost, path: path, status: status, code: code}
	}
	subprotocol := get("/api/v1/ws", 400, "subprotocol")
	subprotocol.name = "another subprotocol"
	subprotocol.headers = "Connection: Upgrade\nUpgrade: websocket\nSec-WebSocket-Version: 13\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\nSec-WebSocket-Protocol: chat"
	return []badRequest{
		get("/api/v1/tiles/1000/0", 422, "bounds"),
		get("/api/v1/tiles/0/-1", 422, "bounds"),
		get("/api/v1/tiles/99999999999999999999/0", 400, "bad_request"),
		get("/api/v1/tiles/a/b", 400, "bad_request"),
		get("/api/v1/tiles/01/1", 400, "bad_request"),
		get("/api/v1/chunks/20/0", 422, "bounds"),
		get("/api/v1/chunks/-1/0", 422, "bounds"),
		get("/api/v1/chunks/x/0", 400, "bad_request"),
		get("/api/v1/nothing", 404, "not_found"),
		get("/admin/v1/settings", 404, "not_found"),
		get("/api/v1/ws", 426, "upgrade"),
		subprotocol,
		post("/api/v1/board", 405, "method"),
		get("/api/v1/placements", 405, "method"),
		post("/api/login/"+strings.Repeat("n", 49), 422, "user_name"),
		post("/api/login/%07bell", 422, "user_name"),
		post("/api/login/%ff", 422, "user_name"),
		post("/api/login/anon-me", 422, "user_reserved"),
	}
}

func badSettings() []badRequest {
	invalid := func(patch string) badRequest {
		return badRequest{name: patch[:min(len(patch), 40)], body: `{"base":1,"patch":` + patch + `,"why":"test"}`, status: 422, code: "settings"}
	}
	colours := func(n int) string {
		return `{"palette":[` + strings.TrimSuffix(strings.Repeat(`{"name":"c","rgb":1},`, n), ",") + `]}`
	}
	areas := `{"protected":[` + strings.TrimSuffix(strings.Repeat(`{"x":1,"y":1,"width":1,"height":1},`, board.ProtectedMax+1), ",") + `]}`
	other := func(name, method, path, body string, status int, code string) badRequest {
		return badRequest{name: name, method: method, path: path, body: body, status: status, code: code}
	}
	put := func(name, body string, status int, code string) badRequest {
		return badRequest{name: name, body: body, status: status, code: code}
	}
	text := put("settings as text", `{"base":1,"patch":{"width":5}}`, 415, "media_type")
	text.headers = "Content-Type: text/plain"
	list := []badRequest{
		text,
		put("no base", `{"patch":{"width":500}}`, 400, "bad_request"),
		put("an old base", `{"base":0,"patch":{"width":500}}`, 409, "conflict"),
		put("a future base", `{"base":2,"patch":{"width":500}}`, 409, "conflict"),
		put("no change", `{"base":1}`, 400, "bad_request"),
		put("an unknown setting", `{"base":1,"patch":{"depth":500}}`, 400, "bad_request"),
		put("the state", `{"base":1,"patch":{"state":"loading"}}`, 400, "bad_request"),
		put("null", `{"base":1,"patch":{"width":null}}`, 400, "bad_request"),
		put("a string as width", `{"base":1,"patch":{"width":"wide"}}`, 400, "bad_request"),
		put("an unprintable reason", `{"base":1,"patch":{"width":500},"why":"\u0000"}`, 400, "bad_request"),
		put("an overlong reason", `{"base":1,"patch":{"width":500},"why":"`+strings.Repeat("n", board.WhyBytesMax+1)+`"}`, 400, "bad_request"),
		put("a megabyte", `{"base":1,"patch":{"width":500},"why":"`+strings.Repeat("n", 1<<20)+`"}`, 413, "too_large"),
		other("a ban in the past", "POST", "/admin/v1/bans", `{"user":"bad","until_ms":1,"why":"test"}`, 400, "bad_request"),
		other("a ban without a user", "POST", "/admin/v1/bans", `{"user":"","why":"test"}`, 422, "user_name"),
		other("clear without a rectangle", "POST", "/admin/v1/clear", `{"why":"test"}`, 400, "bad_request"),
		other("clear without width", "POST", "/admin/v1/clear", `{"rect":{"x":1,"y":1,"width":0,"height":5}}`, 400, "bad_request"),
		other("clear left of the board", "POST", "/admin/v1/clear", `{"rect":{"x":-1,"y":1,"width":5,"height":5}}`, 400, "bad_request"),
		other("clear with an overflowing width", "POST", "/admin/v1/clear", `{"rect":{"x":0,"y":0,"width":9223372036854775807,"height":5}}`, 400, "bad_request"),
		other("no such route", "POST", "/admin/v1/reboot", `{}`, 404, "not_found"),
		other("another method", "PATCH", "/admin/v1/settings", `{}`, 405, "method"),
	}
	for _, patch := range []string{
		`{"width":0}`, `{"width":-1}`, `{"width":10001}`, `{"height":0}`, `{"height":10001}`,
		`{"cooldown_ms":-1}`, `{"cooldown_ms":31536000000}`, `{"cooldown_ms":86400001}`,
		`{"region_size":0}`, `{"region_size":50}`, `{"region_size":150}`, `{"region_size":-100}`, `{"region_size":10100}`,
		colours(0), colours(1), colours(15), colours(300),
		`{"protected":[{"x":1,"y":1,"width":0,"height":1}]}`, `{"protected":[{"x":9999,"y":1,"width":2,"height":1}]}`, areas,
		`{"announcement":"` + strings.Repeat("a", board.AnnouncementBytesMax+1) + `"}`,
	} {
		list = append(list, invalid(patch))
	}
	return list
}

// testAdminToken checks that the admin API refuses requests without the token, and rate limits them.
func (b *badInputFixture) testAdminToken() {
	const denied = `placed_admin_requests_total{result="denied"}`
	for name, headers := range map[string]string{
		"no token": "", "a wrong token": "Authorization: Bearer " + strings.Repeat("0", 64), "a user's token": "as bad",
		"the token as a password": "Authorization: Basic " + b.node.token(),
	} {
		for _, path := range []string{"/admin/v1/settings", "/metrics"} {
			b.expectRefusal(b.node.adminURL, badRequest{
				name: name + " for " + path, method: http.MethodGet, path: path, headers: headers, status: 401, code: "admin_token", counter: denied,
			})
		}
	}
	b.try("guessing tokens", []string{denied, `placed_http_refusals_total{code="rate"}`}, func(t *testing.T) {
		eventually(t, rawTimeout, "guesses to be slowed down", func() bool {
			a := b.send(t, b.node.adminURL, badRequest{method: http.MethodGet, path: "/admin/v1/settings"})
			return a.status == http.StatusTooManyRequests
		})
	})
}
