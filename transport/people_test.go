package transport

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/admin/roster"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// startRealNamed starts real actors on a board that keeps names.
func startRealNamed(t *testing.T, settings string) *harness {
	t.Helper()
	h := startReal(t, nil, nil)
	h.patchSettings(`"keep_names":true` + settings)
	h.settings()
	return h
}

// join opens the page, chooses a name, and returns the player's header.
func (h *harness) join(name string) string {
	h.t.Helper()
	return h.authHeader(h.login(url.PathEscape(name), h.authHeader(h.do("POST", "/api/v1/anonymous", ""))))
}

// paintAs places a tile over HTTP, and waits until the tile's details show it.
func (h *harness) paintAs(who string, x, y int) {
	h.t.Helper()
	res := h.do("POST", "/api/v1/placements", fmt.Sprintf(`{"x":%d,"y":%d,"colour":3}`, x, y), who, contentJSON, fmt.Sprint("Idempotency-Key: ", x, y))
	if res.StatusCode/100 != 2 {
		h.t.Fatalf("cannot place: %d %s", res.StatusCode, res.body)
	}
	eventually(h.t, "the tile to show", func() bool { return h.tile(x, y).Placed })
}

func (h *harness) tile(x, y int) (details board.TileDetails) {
	h.t.Helper()
	decodeOK(h.t, h.do("GET", fmt.Sprintf("/api/v1/tiles/%d/%d", x, y), ""), &details)
	return details
}

func (h *harness) helloName(who string) board.UserID {
	h.t.Helper()
	return next(h.t, h.dial(who)).(*wire.Hello).User
}

func (h *harness) awaitHistory(name string, count int) {
	h.t.Helper()
	eventually(h.t, "the history of "+name, func() bool {
		return len(getHistory(h.t, h, "/api/v1/users/"+url.PathEscape(name)+"/history", "public, max-age=1").Items) == count
	})
}

func TestChoosingANameKeepsEverything(t *testing.T) {
	h := startRealNamed(t, `,"cooldown_ms":3600000`)
	for x, choose := range []func(visitor string) response{
		func(visitor string) response { return h.login("Name0", visitor) },
		func(visitor string) response {
			return h.do("POST", "/api/v1/invite", `{"name":"Name1","invite":"`+h.invite(`{"count":1}`)+`"}`, contentJSON, visitor)
		},
		func(visitor string) response {
			return h.do("POST", "/api/v1/invite", `{"name":"Name2","invite":"`+h.auth.Links.HostCode()+`"}`, contentJSON, visitor)
		},
	} {
		name, visitor := fmt.Sprint("Name", x), h.authHeader(h.do("POST", "/api/v1/anonymous", ""))
		h.paintAs(visitor, x, 0)
		id := h.tile(x, 0).User
		h.ban(id, "")
		wantProblem(t, "a name during the ban", choose(visitor), 403, "banned")
		h.wantMe(visitor, string(id)+"/")
		wantStatus(t, "the unban", h.admin("DELETE", "/admin/v1/bans/"+string(id), ""), 200)
		named := h.authHeader(choose(visitor))
		h.ban(id, "")
		if me, _ := h.me(named); string(me.User) != name || me.Anonymous || me.Turn != 2 || me.WaitMs == 0 || me.BannedUntilMs != board.BannedForever {
			t.Errorf("%s is %+v, want turn 2 with a cooldown and a ban", name, me)
		}
		if tile, hello, ban := h.tile(x, 0).User, h.helloName(named), h.bans()[0].User; string(tile) != name || tile != hello || tile != ban {
			t.Errorf("%s shows as %q on the tile, %q in the Hello and %q among the bans", name, tile, hello, ban)
		}
		h.awaitHistory(name, 1)
		h.wantMe(visitor, "401")
	}
}

func TestThaiNameFits(t *testing.T) {
	const thai = board.Name("สมชาย รักเรียนเก่งมาก")
	h := startRealNamed(t, "")
	who := h.join(string(thai))
	h.paintAs(who, 1, 2)
	me, _ := h.me(who)
	if tile := h.tile(1, 2); me.DisplayName != thai || tile.DisplayName != thai || me.User != thai.Short() || tile.User != me.User || h.helloName(who) != me.User {
		t.Errorf("got %+v and %+v", me, tile)
	}
	for _, name := range []string{string(thai), string(thai.Short())} {
		h.awaitHistory(name, 1)
		wantStatus(t, "a ban of "+name, h.admin("POST", "/admin/v1/bans", fmt.Sprintf(`{"user":%q}`, name)), 200)
	}
}

// requests2017 are the routes of the 2017 API that answer with more than a status.
var requests2017 = []string{
	"GET /api/place/board-bitmap", "GET /api/place/time.json", "GET /api/place/pixel.json?x=1&y=2", "POST /api/place/draw.json?x=9&y=9&color=1",
	"POST /api/place/drawrect.json", "GET /api/me.json", "GET /place", "GET /place/", "GET /place/embed", "GET /r/place", "GET /r/place/",
	"POST /api/login?user=SLURWORD", "POST /post/login?user=SLURWORD",
}

// publicAnswers sends a request to every public route, and returns all that came back.
func (h *harness) publicAnswers(who string) string {
	h.t.Helper()
	requests := []scenario{{request: "GET /api/v1/users/Slurword/history"}, {request: "POST /api/login/Slurword"}}
	for _, request := range requests2017 {
		requests = append(requests, scenario{request: request})
	}
	for _, s := range scenarios {
		if s.role == anyone && !strings.HasSuffix(s.request, "/replace") { // that would sign the player out, and answers as /api/v1/anonymous does
			requests = append(requests, s)
		}
	}
	var all strings.Builder
	for _, r := range h.routes2017() {
		if !slices.ContainsFunc(requests2017, func(request string) bool { return h.routeOf(h.publicMux, request) == r.Pattern() }) {
			h.t.Errorf("add %s to requests2017", r.Pattern())
		}
	}
	for _, s := range requests {
		method, path, _ := strings.Cut(h.fill(s.request), " ")
		res := h.do(method, path, s.body, who, contentJSON, "Idempotency-Key: k", "Origin: "+h.url)
		fmt.Fprintf(&all, "%s: %v %s\n", method, res.Header, res.body)
	}
	return all.String()
}

func TestNoPublicAnswerHasAFormerName(t *testing.T) {
	joins := map[string]func(*harness) string{
		"a browser": func(h *harness) string { return h.join("Slurword") },
		"a guest":   func(h *harness) string { return bearerHeader(h.useLink(h.invite(`{"names":["Slurword"]}`))) }, // the name is the ID
	}
	for kind, join := range joins {
		t.Run(kind, func(t *testing.T) {
			h := startRealNamed(t, "")
			who := join(h)
			h.paintAs(who, 1, 2)
			h.awaitHistory("Slurword", 1)
			if count := strings.Count(h.publicAnswers(who), "Slurword"); count < 10 {
				t.Fatalf("before the rename, the name shows only %d times", count)
			}
			session := h.dial(who)
			next(t, session)
			check := func(what, want string) {
				t.Helper()
				for _, header := range []string{who, "X-Nothing: none"} {
					if all := h.publicAnswers(header); strings.Contains(all, "Slurword") || !strings.Contains(all, want) {
						t.Errorf("after %s, the old name shows or %q does not: %s", what, want, all[max(strings.Index(all, "Slurword")-200, 0):][:400])
					}
				}
				h.awaitHistory("Slurword", 0)
			}
			wantStatus(t, "the rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"Slurword","name":"Robin"}`), 200)
			check("the rename", "Robin")
			for moved := false; !moved; {
				_, moved = next(t, session).(*wire.Move)
			}
			if hello, author := h.helloName(who), h.author2017(func() { h.paintAs(who, 30, 40) }); hello != "Robin" || author != "Robin" {
				t.Errorf("the Hello has %q, and the 2017 websocket %q", hello, author)
			}
			wantStatus(t, "the erasure", h.do("POST", "/api/v1/me/erase", `{"name":"Robin"}`, contentJSON, who), 204)
			check("the erasure", "former player ")
			if all := h.publicAnswers(who); strings.Contains(all, "Robin") || closeCode(t, session) != wire.CloseSignedOut {
				t.Error("the erased player's last name shows, or their session stays open")
			}
		})
	}
}

// author2017 returns who the 2017 websocket names for the tile that paint places at x = 30.
func (h *harness) author2017(paint func()) string {
	h.t.Helper()
	ws, _, err := websocket.DefaultDialer.Dial(h.address2017(), nil)
	if err != nil {
		h.t.Fatal(err)
	}
	defer ws.Close()
	paint()
	for {
		var m struct {
			Payload struct {
				X      int
				Author string
			}
		}
		if err := ws.ReadJSON(&m); err != nil || m.Payload.X == 30 {
			return m.Payload.Author
		}
	}
}

// The board stores IDs. The staff must see none of them, and must find a player by a former name.
func TestStaffSeesCurrentNames(t *testing.T) {
	h := startRealNamed(t, "")
	troll, reporter, mod := h.join("Troll"), h.join("Rita"), h.join("Mo")
	h.admin("POST", "/admin/v1/moderators", `{"name":"Mo","role":"host","existing":true}`)
	h.admin("POST", "/admin/v1/moderators", `{"name":"Rita","role":"moderator","existing":true}`)
	h.paintAs(troll, 1, 2)
	h.do("POST", "/api/v1/reports", `{"x":1,"y":2,"reason":"bot"}`, contentJSON, reporter)
	var all strings.Builder
	for _, r := range [][2]string{
		{"POST /people/rename", `{"user":"Troll","name":"Robin"}`},
		{"GET /painters?rect=0,0,5,5"},
		{"POST /bans", `{"user":"Troll"}`},
		{"POST /reports/{report}", `{"state":"settled"}`}, // before a rollback settles it
		{"POST /rollback", `{"user":"Robin","since_ms":1,"dry_run":true}`},
		{"POST /rollback", `{"users":["Troll"],"since_ms":1,"dry_run":false}`},
		{"POST /removals", `{"users":["Troll","Mo"],"since_ms":1,"dry_run":true}`},
		{"POST /removals", `{"users":["Troll"],"since_ms":1,"dry_run":false}`},
		{"POST /removals/{removal}/undo", `{"dry_run":false}`},
		{"POST /moderators/undo", `{"user":"Rita","since_ms":1,"dry_run":true}`},
		{"POST /people/link", `{"user":"Rita"}`},
		{"POST /invites", `{"count":1}`},
		{"PUT /settings", fmt.Sprintf(`{"base":{version},"patch":{"frozen":true},"plan_add":[{"at_ms":%d,"patch":{"frozen":false}}]}`, time.Now().Add(time.Hour).UnixMilli())},
		{"GET /"},
		{"GET /log"},
		{"GET /settings"},
		{"GET /jobs"},
		{"GET /bans"},
		{"GET /reports"},
		{"GET /people"},
		{"GET /invites"},
		{"GET /moderators"},
	} {
		h.settings()
		method, path, _ := strings.Cut(h.fill(r[0]), " ")
		res := h.do(method, "/api/v1/desk"+path, h.fill(r[1]), mod, contentJSON)
		body := strings.ReplaceAll(string(res.body), `"id":"anon-`, "") // a painter has their ID beside their name
		if res.StatusCode/100 != 2 || strings.Contains(body, "anon-") || strings.Contains(body, "Troll") {
			t.Errorf("%s: %d %s", r[0], res.StatusCode, body)
		}
		all.Write(res.body)
	}
	wantContain(t, all.String(), `"what":"rename","target":"Robin"`, `"what":"new_link","target":"Rita"`, `"reporter":"Rita"`, `"frozen_by":"Mo"`)
	wantContain(t, string(h.do("POST", "/api/v1/desk"+h.fill("/reports/{report}"), `{"state":"settled"}`, mod, contentJSON).body), "Mo has already")
	wantContain(t, string(h.admin("POST", "/admin/v1/bans", `{"user":"Rota"}`).body), `did you mean \"Rita\"`)
}

func wantContain(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s is missing in %s", part, text)
		}
	}
}

func TestWhoMayChangeWhom(t *testing.T) {
	h := startRealNamed(t, "")
	host, mod := bearerHeader(h.withRole("Hal", board.RoleHost)), bearerHeader(h.withRole("Mo", board.RoleModerator))
	h.join("Ann")
	h.paint("unowned", 1, 2)
	desk := func(who, path, body string) response {
		return h.do("POST", "/api/v1/desk/people/"+path, body, who, contentJSON)
	}
	wantProblem(t, "a host by a moderator", desk(mod, "rename", `{"user":"Hal","name":"x"}`), 403, problem.Forbidden)
	wantProblem(t, "to an owned name", desk(mod, "rename", `{"user":"Ann","name":"Hal"}`), 409, problem.NameTaken)
	wantProblem(t, "to a painter's name", desk(mod, "rename", `{"user":"Ann","name":"unowned"}`), 409, problem.NameTaken)
	wantProblem(t, "to a reserved name", desk(mod, "rename", `{"user":"Ann","name":"former player 7"}`), 422, problem.UserName)
	wantProblem(t, "the own link", desk(host, "link", `{"user":"Hal"}`), 403, problem.Forbidden)
	wantProblem(t, "a name without an owner", h.do("POST", "/api/v1/me/erase", `{"name":"unowned"}`, contentJSON, h.bearer("unowned")), 403, problem.Forbidden)
	for _, res := range []response{desk(host, "erase", `{"user":"Hal"}`), h.do("POST", "/api/v1/me/erase", `{"name":"Hal"}`, contentJSON, host)} {
		wantContain(t, wantProblem(t, "the only host", res, 409, problem.Refused).Detail, "Make somebody else a host")
	}
	for who, links := range map[string]bool{host: true, mod: false} {
		var page roster.PeoplePage
		if decodeOK(t, h.do("GET", "/api/v1/desk/people?search=aN", "", who), &page); len(page.People) != 1 || (page.People[0].Link != "") != links {
			t.Errorf("got %+v, want Ann; with her link: %v", page, links)
		}
	}
}

// A host who could read or replace another host's link could act under that name.
func TestHostsLeaveOtherHostsAlone(t *testing.T) {
	h := startRealNamed(t, "")
	hal, hanna := bearerHeader(h.withRole("Hal", board.RoleHost)), bearerHeader(h.withRole("Hanna", board.RoleHost))
	desk := func(method, path, body string) response {
		return h.do(method, "/api/v1/desk"+path, body, hal, contentJSON)
	}
	refused := map[string]string{
		"/people/erase":   `{"user":"Hanna"}`,
		"/people/link":    `{"user":"Hanna"}`,
		"/invites/revoke": `{"invites":["hanna"]}`,
		"/moderators":     `{"name":"Hanna","role":"moderator","new_link":true}`,
	}
	for _, role := range []string{"moderator", "", "host"} { // taking her role first must not help
		for path, body := range refused {
			wantContain(t, wantProblem(t, path, desk("POST", path, body), 403, problem.Forbidden).Detail, "Hanna is a host")
		}
		wantStatus(t, "another role", desk("POST", "/moderators", `{"name":"Hanna","existing":true,"role":"`+role+`"}`), 200)
	}
	h.wantMe(hanna, "Hanna/host")
	wantStatus(t, "an unused link", h.admin("POST", "/admin/v1/moderators", `{"name":"Hugo","role":"host"}`), 200)
	for _, path := range []string{"/moderators", "/invites", "/people"} {
		if body := string(desk("GET", path, "").body); !strings.Contains(body, "Hugo") || strings.Contains(body, auth.LinkMark) {
			t.Errorf("%s: got %s, want Hugo without a link", path, body)
		}
	}
	wantContain(t, string(desk("POST", "/moderators", `{"name":"Hilde","role":"host"}`).body), auth.LinkMark)
	wantStatus(t, "an operator erases a host", h.admin("POST", "/admin/v1/people/erase", `{"user":"Hanna"}`), 200)
}

func TestPlayersReplaceTheirLink(t *testing.T) {
	h := startRealNamed(t, "")
	old := h.join("Ann")
	h.paintAs(old, 1, 2)
	oldLink, session := h.stringField(h.do("POST", "/api/v1/link", "", old), "link"), h.dial(old)
	next(t, session)
	res := h.do("POST", "/api/v1/link/replace", "", old)
	if code := closeCode(t, session); code != wire.CloseSignedOut {
		t.Errorf("the old device's session ends with %d", code)
	}
	h.wantMe(old, "401")
	wantProblem(t, "the old link", h.useLinkAs(oldLink, ""), 403, problem.Invite)
	for _, who := range []string{h.authHeader(res), bearerHeader(h.useLink(h.stringField(res, "link")))} {
		if me, _ := h.me(who); me.User != "Ann" || me.Turn != 2 {
			t.Errorf("got %+v, want Ann with her tile", me)
		}
	}
}

func TestProgramsOfVersion010SignInAgain(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, func(cfg *Config) { cfg.TrustedProxies, cfg.Unlimited = cfg.Unlimited, nil })
	from := func(address, name string) response {
		return h.do("POST", "/api/login/"+name, "", "X-Forwarded-For: "+address)
	}
	for _, name := range []string{"gardener", "gardener", "n1", "nl", "n1", "nl"} {
		h.wantMe(h.authHeader(from("192.0.2.1", name)), name+"/")
	}
	if p := wantProblem(t, "a stranger", from("192.0.2.2", "gardener"), 409, problem.NameTaken); p.Similar {
		t.Errorf("the same name counts as similar: %+v", p)
	}
	wantProblem(t, "a browser at that address", h.login("gardener", "X-Forwarded-For: 192.0.2.1"), 409, problem.NameTaken)
	p := wantProblem(t, "a similar name", from("192.0.2.2", "Gardener"), 409, problem.NameTaken)
	if !p.Similar || !strings.Contains(p.Title, "looks") || !strings.Contains(p.Detail, `looks like "gardener"`) {
		t.Errorf("the refusal does not say that the name is similar: %+v", p)
	}
}

func TestNamesWhileTheStoreIsDown(t *testing.T) {
	core := mem.NewData()
	ann, st := startNamed(t, core, auth.Open, nil).join("Ann"), mem.NewShared(core)
	h := startWith(t, nil, func(deps *Deps) { deps.Names = openRegistry(t, st, auth.Open) })
	h.fake.known = []board.UserID{}
	h.patchSettings(`"keep_names":true`)
	visitor := h.authHeader(h.do("POST", "/api/v1/anonymous", ""))
	st.SetScript(func(mem.Call) mem.Outcome { return mem.Fail(store.ErrBusy) })
	if me, status := h.me(ann); status != 200 || me.Anonymous {
		t.Errorf("a player is signed out: %d %+v", status, me)
	}
	res := h.login("Bob", visitor)
	if p := wantProblem(t, "a claim", res, 503, "store"); !strings.Contains(p.Title, "Try again") || len(res.Cookies()) > 0 {
		t.Errorf("got %+v with the cookies %v", p, res.Cookies())
	}
	st.SetScript(nil)
	h.wantMe(h.authHeader(h.login("Bob", visitor)), "Bob/")
	h.wantMe(ann, "Ann/")
}

// Somebody who used a name before it had an owner must not go on painting under it.
func TestClaimEndsTheSessionsOfEarlierUsers(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, limited)
	h.patchSettings(`"keep_names":false`)
	session := h.dial(h.authHeader(h.login("Ann")))
	next(t, session)
	h.patchSettings(`"keep_names":true`)
	h.join("Ann")
	send(t, session, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})
	if m, ok := next(t, session).(*wire.Placed); !ok || m.Code != board.CodeSignIn {
		t.Errorf("got %+v, want a refusal", m)
	}
}

// The answer to a claim is lost, so the browser still has its anonymous cookie. Whatever it does next must not cost the name.
func TestLostAnswerKeepsTheName(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil)
	cookie := h.cookieOf(h.stringField(h.do("POST", "/api/v1/anonymous", ""), "token"))
	h.login("Ann", cookie)
	for _, res := range []response{h.do("GET", "/", "", cookie, "Accept: text/html"), h.do("POST", "/api/v1/anonymous", "", cookie), h.do("GET", "/api/v1/me", "", cookie)} {
		h.wantMe(h.cookieOf(res.Cookies()[0].Value), "Ann/")
	}
}

// A node remembers for some seconds that a name is free, or that a visitor has no name.
// The visitor repeats a claim on such a node, because the answer from another node was lost.
func TestRepeatedClaimOnANodeThatLagsBehind(t *testing.T) {
	for what, fillCache := range map[string]func(other *harness, visitor string){
		"the name was free": func(other *harness, _ string) {
			if _, err := other.deps.Names.Directory.Owner(t.Context(), "Ann"); !errors.Is(err, board.ErrEntryUnknown) {
				other.t.Fatalf("got %v, want a free name", err)
			}
		},
		"the visitor had no name": func(other *harness, visitor string) { other.me(visitor) },
	} {
		t.Run(what, func(t *testing.T) {
			core := mem.NewData()
			h, other := startNamed(t, core, auth.Open, nil), startNamed(t, core, auth.Open, nil)
			visitor, rival := h.authHeader(h.anonymous()), h.authHeader(h.anonymous())
			fillCache(other, visitor)
			h.login("Ann", visitor)
			h.wantMe(other.authHeader(other.login("Ann", visitor)), "Ann/")

			h.login("Bob", rival)
			wantProblem(t, "somebody who has claimed another name", other.login("Ann", rival), 409, problem.NameTaken)
		})
	}
}

func TestRenamedPlayerRenewsANameWithoutAnOwner(t *testing.T) {
	h := start(t, nil)
	h.fake.known = []board.UserID{"bob"}
	bob := h.authHeader(h.login("bob"))
	wantStatus(t, "the rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"bob","name":"Robert"}`), 200)
	h.wantMe(h.authHeader(h.login("Robert", bob)), "Robert/")
	wantProblem(t, "a stranger", h.login("Robert"), 409, problem.NameTaken)
}

// A page that polls keeps its queued tiles after a rename, and must drop them when somebody else signs in.
func TestIdentityOutlastsARename(t *testing.T) {
	h := start(t, nil)
	h.fake.known = []board.UserID{"bob"}
	type me struct{ User, Identity string }
	ask := func(who string) (answer me) {
		decodeOK(t, h.do("GET", "/api/v1/me", "", who), &answer)
		return answer
	}
	bob := h.authHeader(h.login("bob"))
	before := ask(bob)
	wantStatus(t, "the rename", h.admin("POST", "/admin/v1/people/rename", `{"user":"bob","name":"Robert"}`), 200)
	if after := ask(bob); after != (me{"Robert", before.Identity}) {
		t.Errorf("%+v became %+v", before, after)
	}
	if ann := ask(h.authHeader(h.login("ann"))); ann.Identity == before.Identity {
		t.Errorf("ann and bob share the identity %q", ann.Identity)
	}
}
