package transport

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// openToStrangers lists all that a private board offers without a sign-in. Add a route only if people need it to sign in.
var openToStrangers = []string{
	"GET /{$}", "GET /livez", "GET /readyz", "GET /api/v1/sign-in", "GET /api/v1/me", "POST /api/v1/link", "POST /api/logout",
	"POST /api/v1/anonymous", "POST /api/login/{name}", "POST /api/login", "POST /post/login", "POST /api/v1/invite", "POST /api/v1/session",
	"GET /api/v1/accounts/{provider}", "GET /api/v1/accounts/{provider}/back", "POST /api/v1/accounts/name",
	"POST /api/v1/projector",
	"POST /api/place/drawrect.json", // it needs the admin token
}

// setPrivate changes the setting, and waits until the node has applied it.
func (h *harness) setPrivate(private bool) {
	h.t.Helper()
	h.patchSettings(fmt.Sprintf(`"private":%v`, private))
	h.settings()
}

// Strangers must learn nothing from any route, and no shared cache may keep what a member gets.
func TestEveryRouteOfAPrivateBoard(t *testing.T) {
	h := startReal(t, func(cfg *Config) {
		cfg.PublicMetrics, cfg.Web = true, fstest.MapFS{"index.html": {Data: []byte("<head><title>placed</title></head>")}}
	}, nil)
	h.paint("bob", 1, 2)
	member := bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`)))
	if _, err := h.deps.Groups.Found(t.Context(), "bob", "Red"); err != nil {
		t.Fatal(err)
	}
	h.patchSettings(`"title":"Class 4b","polling":true`)
	h.setPrivate(true)
	for _, r := range h.publicMux.Routes {
		s := scenario{request: r.Method + " " + strings.TrimSuffix(r.Path, "{$}")} // the routes of 2017 have no row
		if i := slices.IndexFunc(scenarios, func(s scenario) bool { return h.routeOf(h.publicMux, s.publicRequest()) == r.Pattern() }); i >= 0 {
			s = scenarios[i]
			s.request = s.publicRequest()
		}
		method, path, _ := strings.Cut(h.fill(s.request), " ")
		var answers []response
		for _, credentials := range []string{"X-Nothing: none", h.cookieOf("forged")} {
			res := h.do(method, path, s.body, credentials, contentJSON)
			if res.StatusCode != 401 && !slices.Contains(openToStrangers, r.Pattern()) || strings.Contains(string(res.body), "Class 4b") {
				t.Errorf("%s: a stranger gets %d %.300s", r.Pattern(), res.StatusCode, res.body)
			}
			answers = append(answers, res)
		}
		if method == http.MethodGet && s.role <= anyone {
			res := h.do(method, path, "", member)
			if res.StatusCode == 401 || s.status == 200 && res.StatusCode != 200 {
				t.Errorf("%s: a member gets %d %.300s", r.Pattern(), res.StatusCode, res.body)
			}
			answers = append(answers, res)
		}
		for _, res := range answers {
			if cache := res.Header.Get("Cache-Control"); !strings.HasPrefix(cache, "private, no-") {
				t.Errorf("%s: status %d with Cache-Control %q", r.Pattern(), res.StatusCode, cache)
			}
		}
	}
	const browser = "Accept: text/html"
	if res := h.do("GET", "/?at=1,2", "", browser); len(res.Cookies()) > 0 || !strings.Contains(string(res.body), pollTag) {
		t.Errorf("got %v %s, want the gate without an identity", res.Header, res.body)
	}
	wantContain(t, string(h.do("GET", "/", "", member).body), "<title>Class 4b")
	wantStatus(t, "a stranger opens another page", h.do("GET", "/place", "", browser), 303)
	wantStatus(t, "HEAD", h.do("HEAD", boardPath, ""), 401)
	wantStatus(t, "the operator's metrics", h.admin("GET", metricsPath, ""), 200)
	h.setPrivate(false)
	wantStatus(t, "a public board", h.do("GET", boardPath, ""), 200)
}

// listen opens an event stream and a websocket of 2017. The returned function waits until both have ended, and returns the stream.
func (h *harness) listen(t *testing.T, credentials string) (awaitEnd func() string) {
	t.Helper()
	name, value, _ := strings.Cut(credentials, ": ")
	request, _ := http.NewRequest("GET", h.url+"/api/v1/events", nil)
	request.Header.Set(name, value)
	stream, err := h.client.Do(request)
	if err != nil || stream.StatusCode != 200 {
		t.Fatal(stream, err)
	}
	t.Cleanup(func() { stream.Body.Close() })
	socket, _, err := websocket.DefaultDialer.Dial(h.address2017(), request.Header)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { socket.Close() })
	return func() string {
		t.Helper()
		if code := closeCode(t, socket); code != wire.CloseSignedOut {
			t.Errorf("the websocket of 2017 ends with %d", code)
		}
		events, err := io.ReadAll(stream.Body)
		if err != nil {
			t.Errorf("the stream does not end: %v", err)
		}
		return string(events)
	}
}

// Whoever was watching must stop seeing the board when it turns private, or when their link is revoked.
func TestPrivateBoardEndsTheConnectionsOfStrangers(t *testing.T) {
	h := startReal(t, nil, nil)
	ann := bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`)))
	visitorSocket, annSocket := h.dial(), h.dial(ann)
	visitorEnds, annEnds := h.listen(t, "X-Nothing: none"), h.listen(t, ann)
	h.setPrivate(true)
	h.paint("pupil", 1, 2)
	if code, events := closeCode(t, visitorSocket), visitorEnds(); code != wire.CloseSignedOut || strings.Contains(events, "pupil") {
		t.Errorf("the visitor's session ends with %d, and their stream has %q", code, events)
	}
	h.awaitSessions(2) // those of ann
	next(t, h.dial(ann))
	wantStatus(t, "the revocation", h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["ann"]}`), 200)
	h.paint("latecomer", 3, 4)
	if code, events := closeCode(t, annSocket), annEnds(); code != wire.CloseSignedOut || strings.Contains(events, "latecomer") {
		t.Errorf("ann's session ends with %d, and her stream has %q", code, events)
	}
}

// No list has a visitor who only opened the page, so the host could not sign them out.
func TestPrivateGuestListShutsOutAnonymousVisitors(t *testing.T) {
	h := startRealNamed(t, "")
	invited, named := h.authHeader(h.newGuest()), h.join("Early")
	wantStatus(t, "a room code", h.admin("POST", "/admin/v1/room", `{"on":true}`), 200)
	visitor := h.authHeader(h.newGuest(h.roomCode()))
	h.paintAs(invited, 3, 3)
	before, _ := h.me(invited)
	socket, awaitEnd := h.dial(visitor), h.listen(t, visitor)
	h.dial(named)
	h.setPrivate(true)
	wantStatus(t, "without a guest list", h.do("GET", boardPath, "", visitor), 200)

	h.patchSettings(`"invites_only":true`)
	h.settings()
	h.paint("pupil", 1, 2)
	if code, events := closeCode(t, socket), awaitEnd(); code != wire.CloseSignedOut || strings.Contains(events, "pupil") {
		t.Errorf("the visitor's session ends with %d, and their stream has %q", code, events)
	}
	h.awaitSessions(1)
	wantStatus(t, "a named player", h.do("GET", boardPath, "", named), 200)
	wantProblem(t, "the board", h.do("GET", boardPath, "", visitor), 401, problem.Private)
	wantProblem(t, "a renewal", h.do("POST", "/api/v1/anonymous", "", visitor, h.roomCode()), 403, problem.Auth)
	for _, name := range []string{"Early", "Zoe"} {
		wantProblem(t, "the name "+name, h.login(name, visitor), 403, problem.Auth)
	}

	useInvite := fmt.Sprintf(`{"invite":%q,"name":"Ann"}`, h.invite(`{"count":1}`))
	after, _ := h.me(h.authHeader(h.do("POST", "/api/v1/invite", useInvite, contentJSON, invited)))
	if after.User != "Ann" || after.Turn != before.Turn {
		t.Errorf("with an invite, %+v becomes %+v", before, after)
	}
	h.setPrivate(false)
	h.paintAs(visitor, 2, 2)
}

// In every sign-in mode, members can read a private board, and nobody else can. A ban stops only what a member does.
func TestPrivateBoardInEverySignInMode(t *testing.T) {
	for _, name := range []string{"jwt", "a proxy", "an account"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, join := waysIn[name].start(t)
			h.setPrivate(true)
			ann := join("Ann", board.RoleNone) // so signing in works on a private board
			strangers := []string{"X-Nothing: none", h.cookieOf("forged"), bearerHeader(newJWT(t, "Ann", -time.Hour))}
			for _, path := range []string{boardPath, "/api/v1/tiles/1/2", "/api/v1/config", "/api/v1/rankings", "/api/place/board-bitmap"} {
				wantStatus(t, "a member reads "+path, h.do("GET", path, "", ann), 200)
				for _, stranger := range strangers {
					wantStatus(t, stranger+" reads "+path, h.do("GET", path, "", stranger), 401)
				}
			}
			for _, path := range []string{"/api/v1/ws", "/api/v1/events", "/archive/1/"} {
				wantStatus(t, "a stranger opens "+path, h.do("GET", path, ""), 401)
			}
			for _, path := range []string{"/api/v1/anonymous", "/api/login/Eve"} {
				if res := h.do("POST", path, ""); res.StatusCode < 400 {
					t.Errorf("%s lets a stranger in: %d %s", path, res.StatusCode, res.body)
				}
			}
			next(t, h.dial(ann))
			decodeOK(t, h.admin("POST", "/admin/v1/bans", `{"user":"Ann"}`), new(any))
			wantStatus(t, "a banned member", h.do("GET", boardPath, "", ann), 200)
		})
	}
}
