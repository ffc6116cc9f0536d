package transport

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

func startInvites(t *testing.T, known ...board.UserID) (*harness, *mem.Store) {
	t.Helper()
	st := mem.NewShared(mem.NewData())
	return startWith(t, func(cfg *Config) { cfg.Auth, cfg.PublicURL = auth.Invite, "https://board.example.org/" },
		func(deps *Deps) { deps.Names = openRegistry(t, st, auth.Invite, known...) }), st
}

// useLink signs in by a personal link and returns the token.
func (h *harness) useLink(link string) string {
	h.t.Helper()
	var in auth.SignedIn
	res := h.do("POST", "/api/v1/invite", `{"invite":"`+link+`"}`, contentJSON)
	decodeOK(h.t, res, &in)
	return in.Token
}

// withRole gives a new name a role and returns its token.
func (h *harness) withRole(name string, role board.Role) string {
	h.t.Helper()
	var made roster.EntryWithLink
	res := h.admin("POST", "/admin/v1/moderators", fmt.Sprintf(`{"name":%q,"role":%q}`, name, role))
	decodeOK(h.t, res, &made)
	return h.useLink(made.Link)
}

// invite creates an invite and returns its link.
func (h *harness) invite(body string) string {
	h.t.Helper()
	var made []roster.EntryWithLink
	res := h.admin("POST", "/admin/v1/invites", body)
	if err := json.Unmarshal(res.body, &made); err != nil || res.StatusCode != 201 || len(made) == 0 {
		h.t.Fatalf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	return made[0].Link
}

// TestInviteSignsIn uses a link, and revokes it during a session.
func TestInviteSignsIn(t *testing.T) {
	h, _ := startInvites(t)
	link := h.invite(`{"count":1,"by":"zoe","why":"evening"}`)
	if !strings.HasPrefix(link, "https://board.example.org/#invite=") {
		t.Errorf("link %s", link)
	}
	p := wantProblem(t, "no name yet", h.do("POST", "/api/v1/invite", `{"invite":"`+link+`"}`, contentJSON), 422, problem.InviteName)
	if p.Title == "" {
		t.Error("the problem has no title")
	}
	got, cookie := wantSignIn(t, h.do("POST", "/api/v1/invite", `{"invite":"`+link+`","name":"Ann"}`, contentJSON))
	if got.User != "Ann" || got.Anonymous || cookie.MaxAge < 86_400 {
		t.Errorf("got %+v %+v", got, cookie)
	}
	again, _ := wantSignIn(t, h.do("POST", "/api/v1/invite", `{"invite":"`+link[strings.Index(link, "=")+1:]+`"}`, contentJSON))
	if again.User != "Ann" {
		t.Errorf("got %+v", again)
	}
	ours := h.cookieOf(cookie.Value)
	ws, watcher := h.dial(ours, "Origin: "+h.url), h.dial()
	next(t, ws)
	next(t, watcher)
	if res := h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["Ann"],"why":"spam"}`); res.StatusCode != 200 || !strings.Contains(string(res.body), `"revoked"`) {
		t.Fatalf("unexpected response: %d %s", res.StatusCode, res.body)
	}
	if code := closeCode(t, ws); code != wire.CloseSignedOut {
		t.Errorf("closed with %d, want %v", code, wire.CloseSignedOut)
	}
	wantProblem(t, "the cookie", h.do("GET", "/api/v1/me", "", ours), 401, problem.Token)
	wantProblem(t, "the link", h.do("POST", "/api/v1/invite", `{"invite":"`+link+`"}`, contentJSON), 403, problem.Invite)
	wantProblem(t, "an unknown invite", h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["nobody"]}`), 404, problem.NotFound)
	h.wantCount(2, "placed_bad_tokens_total", "revoked")
	eventually(t, "the revoked session ends", func() bool { return h.sessions.Count() < 2 })
	h.wantCount(1, "placed_ws_closes_total", "4003")
	if h.sessions.Count() != 1 {
		t.Error("somebody else's session ended")
	}
	if strings.Contains(h.logs.String(), link[len(link)-20:]) {
		t.Error("a link is logged")
	}
}

// TestSignedOutSessionCannotPlace: once a name has an owner, the open sessions of others who used it place nothing more.
func TestSignedOutSessionCannotPlace(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) { deps.Names = openRegistry(t, mem.New(), auth.Open, "Ann") })
	in, _ := wantSignIn(t, h.do("POST", "/api/login/Ann", ""))
	ws := h.dial("Authorization: Bearer " + in.Token)
	next(t, ws)
	h.invite(`{"names":["Ann"]}`)
	send(t, ws, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
	if m, ok := next(t, ws).(*wire.Placed); !ok || m.Code != board.CodeSignIn {
		t.Errorf("got %+v", m)
	}
	h.wantNothingReceived()
}

// TestTokenNeedsValidInvite: a correctly signed token also needs a valid invite, however it is sent.
// If the invite cannot be checked, the cookie is kept.
func TestTokenNeedsValidInvite(t *testing.T) {
	h, st := startInvites(t, "Ann", "Bob")
	h.invite(`{"names":["Ann"]}`)
	place := []string{"Idempotency-Key: a", contentJSON}
	ways := func(user string) map[string][]string {
		token := h.token(user)
		return map[string][]string{
			"cookie": {h.cookieOf(token)}, "old cookie": {"Cookie: " + auth.CookieName + "=" + token}, "cookie of 2017": {"Cookie: reddit_session=" + token},
			"bearer token": {"Authorization: Bearer " + token},
		}
	}
	refused := func(why, user string, status int, code string) {
		t.Helper()
		for way, header := range ways(user) {
			what := why + ", by " + way
			res := h.do("GET", "/api/v1/me", "", header...)
			wantProblem(t, what, res, status, code)
			if dropped := len(res.Cookies()) > 0; dropped != (status == 401 && way != "bearer token") {
				t.Errorf("%s: cookies %v", what, res.Cookies())
			}
			wantProblem(t, what, h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, append(place, header...)...), status, code)
			if _, res, err := h.tryDial(header...); err == nil || res.StatusCode != status {
				t.Errorf("%s: a session: %v", what, err)
			}
			if res := h.do("GET", "/api/me.json", "", header...); strings.Contains(string(res.body), user) {
				t.Errorf("%s: the API of 2017 answers %s", what, res.body)
			}
		}
	}
	for way, header := range ways("Ann") {
		if m, status := h.me(header...); status != 200 || m.User != "Ann" {
			t.Errorf("a guest by %s: %d %+v", way, status, m)
		}
		if res := h.do("GET", "/api/me.json", "", header...); !strings.Contains(string(res.body), "Ann") {
			t.Errorf("a guest by %s: the API of 2017 answers %s", way, res.body)
		}
	}
	refused("no invite", "Eve", 401, problem.Token)
	if _, err := h.deps.Names.Invites.Create(t.Context(), board.InviteRequest{Count: 1, Names: []board.UserID{"Bob"}, ExpiresMs: 1}); err != nil {
		t.Fatal(err)
	}
	refused("expired", "Bob", 401, problem.Token)
	h.admin("POST", "/admin/v1/invites/revoke", `{"invites":["Ann"]}`)
	refused("revoked", "Ann", 401, problem.Token)
	st.Close()
	refused("the store is down", "Eve", 503, "store")
	h.wantNothingReceived()
}

// TestBadInvites sends forged codes and invalid requests.
func TestBadInvites(t *testing.T) {
	h, st := startInvites(t)
	link := h.invite(`{"names":["Ada","Bob"],"expires_ms":` + fmt.Sprint(time.Now().Add(time.Hour).UnixMilli()) + `}`)
	code := link[strings.Index(link, "=")+1:]
	other := auth.NewSigner([]byte(strings.Repeat("another key ", 4)), auth.Invite).LinkCode("0000000000000001")
	for name, c := range map[string]struct {
		body   string
		status int
		code   string
	}{
		"no code":         {`{"invite":""}`, 403, problem.Invite},
		"another key's":   {`{"invite":"` + other + `"}`, 403, problem.Invite},
		"cut":             {`{"invite":"` + code[:31] + `"}`, 403, problem.Invite},
		"with a tail":     {`{"invite":"` + code + `A"}`, 403, problem.Invite},
		"line ends in it": {`{"invite":"` + code[:8] + strings.Repeat(`\n`, len(code)-8) + `"}`, 403, problem.Invite},
		"the id":          {`{"invite":"0000000000000001"}`, 403, problem.Invite},
		"an unknown id":   {`{"invite":"` + h.auth.Signer().LinkCode("00000000000000ff") + `"}`, 403, problem.Invite},
		"a huge one":      {`{"invite":"` + strings.Repeat("A", 1024) + `"}`, 413, problem.TooLarge},
		"a bad name":      {`{"invite":"` + code + `","name":" x"}`, 422, problem.UserName},
		"a reserved name": {`{"invite":"` + code + `","name":"anon-x"}`, 422, problem.Reserved},
		"no JSON":         {`invite`, 400, problem.BadRequest},
		"another field":   {`{"code":"x"}`, 400, problem.BadRequest},
	} {
		wantProblem(t, name, h.do("POST", "/api/v1/invite", c.body, contentJSON), c.status, c.code)
	}
	for body, c := range map[string]struct {
		status int
		code   string
	}{
		`{}`:                                   {400, problem.BadRequest},
		`{"count":-1}`:                         {400, problem.BadRequest},
		`{"count":251}`:                        {400, problem.BadRequest},
		`{"count":2,"names":["x"]}`:            {400, problem.BadRequest},
		`{"names":["anon-x"]}`:                 {422, problem.UserName},
		`{"names":[""]}`:                       {422, problem.UserName},
		`{"count":1,"expires_ms":1}`:           {400, problem.BadRequest},
		`{"count":1,"why":"\u0007"}`:           {400, problem.BadRequest},
		`{"count":1,"for":"x"}`:                {400, problem.BadRequest},
		`{"count":1,"names":["x"],"by":" zo"}`: {400, problem.BadRequest},
	} {
		wantProblem(t, body, h.admin("POST", "/admin/v1/invites", body), c.status, c.code)
	}
	wantProblem(t, "revoke nothing", h.admin("POST", "/admin/v1/invites/revoke", `{"invites":[]}`), 400, problem.BadRequest)
	wantProblem(t, "a taken name", h.admin("POST", "/admin/v1/invites", `{"names":["ada"]}`), 409, problem.NameTaken)
	st.Close()
	wantProblem(t, "no store", h.admin("POST", "/admin/v1/invites", `{"count":1}`), 503, "store")
	wantProblem(t, "claims without a store", h.admin("GET", "/admin/v1/invites", ""), 503, "store")
	if res := h.admin("GET", "/admin/v1/invites?claims=false", ""); res.StatusCode != 200 || strings.Count(string(res.body), `"id"`) != 2 {
		t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
	}
}

// TestLinksTellTheirRole fails if the page cannot tell a host or a moderator what their link has made them.
func TestLinksTellTheirRole(t *testing.T) {
	h, _ := startInvites(t)
	for link, want := range map[string]board.Role{h.auth.Links.HostCode(): board.RoleHost, h.invite(`{"count":1}`): board.RoleNone} {
		if p := wantProblem(t, "no name yet", h.useLinkAs(link, ""), 422, problem.InviteName); p.Role != want {
			t.Errorf("before the name: got the role %q, want %q", p.Role, want)
		}
		if got, _ := wantSignIn(t, h.useLinkAs(link, "Ann"+string(want))); got.Role != want {
			t.Errorf("with a name: got the role %q, want %q", got.Role, want)
		}
	}
}
