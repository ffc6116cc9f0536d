package transport

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

const (
	friend       = "https://friend.example"
	fromFriend   = "Origin: " + friend
	fromStranger = "Origin: https://stranger.example"
	withCookies  = friend + " true"
)

func allowing(origins ...string) func(*Config) {
	return func(cfg *Config) { cfg.AllowedOrigins = origins }
}

// grant returns the origin that may read an answer, followed by " true" if it may do so with cookies.
func grant(h http.Header) string {
	return strings.TrimSpace(h.Get("Access-Control-Allow-Origin") + " " + h.Get("Access-Control-Allow-Credentials"))
}

// TestCORS checks who may read which answer. The request and its preflight must agree.
func TestCORS(t *testing.T) {
	closed, listed, both := start(t, nil), start(t, allowing(friend)), start(t, allowing(friend, origin.Any))
	for _, c := range []struct {
		h                     *harness
		request, origin, want string
	}{
		{closed, "GET /api/v1/config", fromFriend, ""},
		{listed, "GET /api/v1/config", fromFriend, withCookies},
		{listed, "HEAD /api/v1/board", fromFriend, withCookies},
		{listed, "GET /api/v1/nothing", fromFriend, withCookies},
		{listed, "POST /api/v1/placements", fromFriend, withCookies},
		{listed, "POST /api/login/ann", fromFriend, friend},
		{listed, "POST /api/v1/anonymous", fromFriend, friend},
		{listed, "POST /api/v1/link", fromFriend, friend},
		{listed, "GET /api/v1/config", fromStranger, ""},
		{listed, "GET /api/v1/config", fromFriend + ".stranger.example", ""},
		{listed, "GET /api/v1/config", "Origin: null", ""},
		{both, "GET /api/v1/me", fromFriend, withCookies},
		{both, "GET /api/v1/me", fromStranger, "*"},
		{both, "GET /api/v1/me", "Origin: *", "*"},
		{both, "POST /api/v1/placements", fromStranger, ""},
		{both, "POST /api/login/ann", fromStranger, ""},
		{both, "GET /api/v1/desk/log", fromFriend, ""},
		{both, "GET /api/v1/%64esk/log", fromStranger, ""},
		{both, "GET /api/me.json", fromFriend, ""},
		{both, "POST /api/place/draw.json", fromFriend, ""},
	} {
		method, path, _ := strings.Cut(c.request, " ")
		if got := grant(c.h.do(method, path, "", c.origin).Header); got != c.want {
			t.Errorf("%v: %s, %s: granted %q, want %q", c.h.cfg.AllowedOrigins, c.request, c.origin, got, c.want)
		}
		res := c.h.do("OPTIONS", path, "", c.origin, "Access-Control-Request-Method: "+method)
		if got := grant(res.Header); got != c.want || (res.StatusCode == http.StatusNoContent) != (c.want != "") {
			t.Errorf("%v: preflight of %s, %s: status %d, granted %q, want %q", c.h.cfg.AllowedOrigins, c.request, c.origin, res.StatusCode, got, c.want)
		}
		headers := res.Header.Get("Access-Control-Allow-Headers")
		if strings.Contains(headers, "Last-Event-ID") != (c.want != "") || strings.Contains(headers, "Authorization") != strings.HasPrefix(c.want, friend) {
			t.Errorf("%v: preflight of %s, %s: allowed the headers %q", c.h.cfg.AllowedOrigins, c.request, c.origin, headers)
		}
	}
}

// A cache that is not told about Origin gives one page the headers of another. One that is told without need keeps many copies.
func TestCORSVary(t *testing.T) {
	for origins, want := range map[string]string{"": "Accept-Encoding", "*": "Accept-Encoding", friend: "Origin, Accept-Encoding", "* " + friend: "Origin, Accept-Encoding"} {
		h := start(t, allowing(strings.Fields(origins)...))
		h.fake.publish(7)
		res := h.do("GET", boardPath, "")
		if got := strings.Join(res.Header.Values("Vary"), "|"); got != want || (grant(res.Header) == "*") != strings.Contains(origins, "*") {
			t.Errorf("origins %q, a request without Origin: Vary %q, want %q; granted %q", origins, got, want, grant(res.Header))
		}
	}
}

// A page must be able to read when to try again, even if the request never reached a route.
func TestCORSOnEarlyRefusals(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) {
		cfg.AllowedOrigins, cfg.Unlimited, cfg.RequestsPerSecond = []string{friend}, nil, 1
	}, func(t *testing.T, h *harness) {
		h.do("GET", "/api/v1/config", "")
		res := h.do("GET", "/api/v1/config", "", fromFriend)
		wantProblem(t, "over the limit", res, http.StatusTooManyRequests, "rate")
		if grant(res.Header) != withCookies || !strings.Contains(res.Header.Get("Access-Control-Expose-Headers"), "Retry-After") {
			t.Errorf("over the limit: %v", res.Header)
		}
	})

	cfg := &Config{AllowedOrigins: []string{origin.Any}, BasePath: "/board"}
	standby := standbyHandler(cfg, slog.New(slog.DiscardHandler), "no board yet")
	w := httptest.NewRecorder()
	standby(w, httptest.NewRequest("GET", "/board"+boardPath, nil))
	if w.Code != http.StatusServiceUnavailable || grant(w.Header()) != "*" {
		t.Errorf("on standby: status %d, %v", w.Code, w.Header())
	}
}

// With "*", every site may watch, but none may act as its visitor.
func TestAnyOriginOnlyWatches(t *testing.T) {
	h := start(t, allowing(origin.Any))
	cookie := h.cookieOf(h.token("ann"))
	for _, credentials := range []string{cookie, h.bearer("ann"), "Cookie: proxy=secret"} {
		for _, origin := range []string{fromStranger, "Origin: *"} {
			if ws, res, err := h.tryDial(origin, credentials); err == nil {
				ws.Close()
				t.Errorf("%s opened a session with %.20s", origin, credentials)
			} else if res == nil || res.StatusCode != http.StatusForbidden {
				t.Errorf("%s with %.20s: %v, want status 403", origin, credentials, err)
			}
		}
		res := h.do("POST", placementsPath, `{"x":1,"y":1,"colour":1}`, fromStranger, credentials, contentJSON)
		wantProblem(t, "a placement", res, http.StatusForbidden, problem.Origin)
	}
	h.wantNothingReceived()

	ws, _, err := h.tryDial(fromStranger)
	if err != nil {
		t.Fatalf("a viewer: %v", err)
	}
	defer ws.Close()
	if hello, ok := next(t, ws).(*wire.Hello); !ok || hello.User != "" {
		t.Errorf("a viewer got %+v, want a Hello without a user", hello)
	}
}
