package transport

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// roomCode returns the header with the board's current room code.
func (h *harness) roomCode() string {
	h.t.Helper()
	h.settings()
	return "Placed-Room: " + h.stringField(h.admin("GET", "/admin/v1/room", ""), "code")
}

// noRoomCode is the result of roomCode on a board without one.
const noRoomCode = "Placed-Room: "

// Being private would mean nothing if opening the page were enough to get in.
func TestPrivateBoardLocksItself(t *testing.T) {
	h := startRealNamed(t, "")
	ann := h.join("Ann")
	if code := h.roomCode(); code != noRoomCode {
		t.Errorf("a public board has %s", code)
	}
	h.setPrivate(true)
	if page := h.do("GET", "/", "", "Accept: text/html"); len(page.Cookies()) > 0 {
		t.Errorf("the page signs a stranger in: %v", page.Cookies())
	}
	wantProblem(t, "a visitor", h.newGuest(), 403, problem.Room)
	for _, name := range []string{"Ann", "Zoe"} { // the answer must not tell which name exists
		wantProblem(t, name, h.login(name), 403, problem.Room)
	}
	wantStatus(t, "a member", h.login("Ann", ann), 200)
	wantStatus(t, "a visitor with the code", h.do("GET", boardPath, "", h.authHeader(h.newGuest(h.roomCode()))), 200)
	wantProblem(t, "turning the code off", h.admin("POST", "/admin/v1/room", `{"on":false}`), 409, problem.Refused)

	h.patchSettings(`"invites_only":true`)
	if code := h.roomCode(); code != noRoomCode {
		t.Errorf("a board with a guest list has %s", code)
	}
	wantStatus(t, "turning the code off beside a list", h.admin("POST", "/admin/v1/room", `{"on":false}`), 200)
	h.patchSettings(`"invites_only":false,"private":false`)
	h.settings()
	wantStatus(t, "a visitor of the public board", h.newGuest(), 200)
}

// A host replaces a code because strangers know it.
func TestWithdrawnRoomCodeNeverReturns(t *testing.T) {
	h := startRealNamed(t, "")
	h.setPrivate(true)
	leaked := h.roomCode()
	wantStatus(t, "a new code", h.admin("POST", "/admin/v1/room", `{"on":true}`), 200)
	h.setPrivate(false)
	wantStatus(t, "no code", h.admin("POST", "/admin/v1/room", `{"on":false}`), 200)
	h.setPrivate(true)
	wantProblem(t, "the first code", h.newGuest(leaked), 403, problem.Room)
	wantStatus(t, "the current code", h.newGuest(h.roomCode()), 200)
}

func TestEarlierVisitorsEnterTheCodeAndKeepTheirIdentity(t *testing.T) {
	h := startRealNamed(t, "")
	visitor, other := h.authHeader(h.newGuest()), h.authHeader(h.newGuest())
	h.paintAs(visitor, 3, 3)
	before, _ := h.me(visitor)
	otherBefore, _ := h.me(other)
	socket, awaitEnd := h.dial(visitor), h.listen(t, visitor)
	h.setPrivate(true)
	h.paint("pupil", 1, 2)
	if code, events := closeCode(t, socket), awaitEnd(); code != wire.CloseSignedOut || strings.Contains(events, "pupil") {
		t.Errorf("the visitor's session ends with %d, and their stream has %q", code, events)
	}
	wantProblem(t, "the board", h.do("GET", boardPath, "", visitor), 401, problem.Private)
	wantProblem(t, "a renewal", h.newGuest(visitor), 403, problem.Room)
	wantProblem(t, "a wrong code", h.newGuest(visitor, "Placed-Room: AAAA-AAAA"), 403, problem.Room)
	wantProblem(t, "a name without the code", h.login("Zoe", visitor), 403, problem.Room)

	back := h.authHeader(h.newGuest(visitor, h.roomCode()))
	renewed := h.authHeader(h.newGuest(back))
	if after, _ := h.me(renewed); after.Identity != before.Identity || after.Turn != before.Turn {
		t.Errorf("with the code, %+v becomes %+v", before, after)
	}
	if after, _ := h.me(h.authHeader(h.login("Zoe", other, h.roomCode()))); after.Identity != otherBefore.Identity {
		t.Errorf("with the code and a name, %+v becomes %+v", otherBefore, after)
	}
	wantStatus(t, "a new code", h.admin("POST", "/admin/v1/room", `{"on":true}`), 200)
	wantStatus(t, "a visitor who has given the earlier code", h.do("GET", boardPath, "", renewed), 200)
}

// Anybody can get an account at a public service. The members of a club need no second lock.
func TestWhichAccountsLockAPrivateBoard(t *testing.T) {
	const (
		secrets = `"client_id":"a","client_secret":"b"`
		club    = `{"provider":"discord","server_id":"123456789012345678",` + secrets + `}`
	)
	for providers, want := range map[string]board.Audience{
		club: board.AudienceAccounts,
		`{"provider":"oidc","issuer":"https://id.example.org",` + secrets + `}`: board.AudienceAccounts,
		`{"provider":"discord",` + secrets + `}`:                                board.AudienceAccountsWithCode,
		club + `,{"provider":"github",` + secrets + `}`:                         board.AudienceAccountsWithCode,
	} {
		h := startReal(t, func(cfg *Config) {
			cfg.Auth, cfg.Accounts.Text, cfg.PublicURL = auth.Accounts, "["+providers+"]", "https://board.example.org"
		}, func(cfg *app.Config) { cfg.SignIn = string(auth.Accounts) })
		if code := h.roomCode(); code != noRoomCode {
			t.Errorf("%s: the public board has %s", providers, code)
		}
		h.setPrivate(true)
		got := adminGet[board.Status](h, "/admin/v1/status").Access.Players
		if hasCode := h.roomCode() != noRoomCode; got != want || hasCode != (want == board.AudienceAccountsWithCode) {
			t.Errorf("%s: got %s and a code: %t, want %s", providers, got, hasCode, want)
		}
	}
}

// changeAs sends a change of the settings to the desk.
func (h *harness) changeAs(who, change string) response {
	h.t.Helper()
	body := fmt.Sprintf(`{"base":%d,%s}`, h.settings().Version, change)
	return h.do("PUT", "/api/v1/desk/settings", body, who, contentJSON)
}

func TestWhoMakesABoardPrivateOrPublic(t *testing.T) {
	h := startRealNamed(t, "")
	host := bearerHeader(h.withRole("Tess", board.RoleHost))
	moderator := bearerHeader(h.withRole("Mo", board.RoleModerator))
	const operator = ""
	for i, step := range []struct {
		who, patch string
		status     int
		private    bool
	}{
		{operator, `"invites_only":true`, 200, false},
		{host, `"title":"4b"`, 200, false},
		{host, `"invites_only":false`, 200, false},
		{host, `"invites_only":true,"private":false`, 200, false},
		{moderator, `"private":true`, 403, false},
		{host, `"invites_only":false`, 200, false},
		{host, `"invites_only":true`, 200, true},
		{moderator, `"private":false`, 403, true},
		{moderator, `"curtain":true`, 200, true},
		{operator, `"title":"4c"`, 200, true},
		{host, `"invites_only":false`, 200, true},
		{host, `"private":false`, 200, false},
		{host, `"private":true`, 200, true},
		{operator, `"private":true`, 200, true},
		{host, `"private":false`, 403, true},
		{host, `"private":true,"invites_only":true`, 200, true},
		{host, `"private":false`, 403, true},
		{operator, `"private":false`, 200, false},
		{host, `"private":true`, 200, true},
		{operator, `"private":false`, 200, false},
	} {
		what := fmt.Sprintf("step %d, %s", i, step.patch)
		if step.who == operator {
			h.patchSettings(step.patch)
		} else {
			wantStatus(t, what, h.changeAs(step.who, `"patch":{`+step.patch+`}`), step.status)
		}
		h.settings()
		if private := h.do("GET", boardPath, "").StatusCode == http.StatusUnauthorized; private != step.private {
			t.Fatalf("%s: private is %t", what, private)
		}
	}
	plan := func(patch string) string {
		return fmt.Sprintf(`"plan_add":[{"at_ms":%d,"patch":{%s}}]`, h.settings().AtMs+3_600_000, patch)
	}
	wantProblem(t, "a host's plan", h.changeAs(host, plan(`"private":false`)), 403, problem.Forbidden)
	wantStatus(t, "another plan", h.changeAs(host, plan(`"title":"5b"`)), 200)
}

// A projector has nobody who could type a card's code, and its link must not paint or open the desk.
func TestProjectorWatchesWithAPass(t *testing.T) {
	h := startRealNamed(t, "")
	hostToken := h.withRole("Tess", board.RoleHost)
	host := bearerHeader(hostToken)
	h.withRole("Hal", board.RoleHost)
	pass := h.stringField(h.do("GET", "/api/v1/desk/room", "", host), "projector_pass")
	redeem := func(pass string) response {
		return h.do("POST", "/api/v1/projector", fmt.Sprintf(`{"pass":%q}`, pass), contentJSON)
	}
	cookie := redeem(pass).Cookies()[0]
	projector := "Cookie: " + cookie.Name + "=" + cookie.Value
	origin := "Origin: " + h.url
	socket, awaitEnd := h.dial(projector, origin), h.listen(t, projector)
	wantStatus(t, "a guest list", h.changeAs(host, `"patch":{"invites_only":true}`), 200)
	send(t, socket, &wire.Subscribe{Whole: true})
	h.awaitSessions(2)
	h.paint("pupil", 1, 2)
	for isFrame := false; !isFrame; { // a node makes no frame before it has disconnected the strangers
		_, isFrame = next(t, socket).(*wire.Frame)
	}

	wantStatus(t, "the board", h.do("GET", boardPath, "", projector), 200)
	next(t, h.dial(projector, origin))
	wantStatus(t, "a stranger", h.do("GET", boardPath, ""), 401)
	wantStatus(t, "a placement", h.do("POST", placementsPath, `{"x":1,"y":1,"colour":1}`, projector, origin, contentJSON), 401)
	wantStatus(t, "the desk", h.do("GET", "/api/v1/desk/room", "", projector), 401)
	wantProblem(t, "the pass as a link", h.useLinkAs(pass, ""), 403, problem.Invite)
	hostLink := h.stringField(h.do("POST", "/api/v1/link", "", host), "link")
	_, linkCode, _ := strings.Cut(hostLink, auth.LinkMark)
	wantProblem(t, "the link as a pass", redeem(linkCode), 403, problem.Invite)
	if link := h.stringField(h.do("POST", "/api/v1/link", "", projector, origin), "link"); link != "" {
		t.Errorf("the projector gets the link %s", link)
	}
	signedOut := h.do("POST", "/api/logout", "", projector, origin).Header.Values("Set-Cookie")
	wantContain(t, fmt.Sprint(signedOut), cookie.Name+"=;")

	wantStatus(t, "the host's new link", h.newLink("Tess"), 200)
	if code := closeCode(t, socket); code != wire.CloseSignedOut {
		t.Errorf("the projector's session ends with %d", code)
	}
	awaitEnd()
	wantStatus(t, "the board with the old pass", h.do("GET", boardPath, "", projector), 401)
	wantProblem(t, "the old pass", redeem(pass), 403, problem.Invite)
}
