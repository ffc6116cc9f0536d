package transport

import (
	"cmp"
	"context"
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/apptest"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/placing"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// scenario is a valid request to one route, the lowest role that may send it, and the status that it then gets.
// A path of the staff is relative: the test tries it under /admin/v1 and under /api/v1/desk.
type scenario struct {
	role          route.Role
	request, body string // {epoch}, {second}, {version}, {report}, {removal} and {group} stand for values of the board
	status        int
}

const (
	stranger  = route.Stranger
	anyone    = route.Anyone
	signedIn  = route.SignedIn
	aPlayer   = route.Player
	named     = route.Named
	moderator = route.Moderator
	host      = route.Host
	operator  = route.Operator
)

// scenarios has a row for every route. The rows run in order, on a board where bob has painted the tile (1, 2) and somebody has reported it.
// The caller has founded a group.
// Routes that belong to another sign-in mode get 403 here.
var scenarios = []scenario{
	{stranger, "GET /", "", 200},
	{stranger, "GET /livez", "", 200},
	{stranger, "GET /readyz", "", 200},
	{anyone, "GET /metrics", "", 200},
	{anyone, "GET /api/v1/config", "", 200},
	{stranger, "GET /api/v1/sign-in", "", 200},
	{anyone, "GET /api/v1/board", "", 200},
	{anyone, "GET /api/v1/board.png", "", 200},
	{anyone, "GET /api/v1/overview.png", "", 200},
	{anyone, "GET /api/v1/previews/1/2/24", "", 200},
	{anyone, "GET /api/v1/preview.png", "", 200},
	{anyone, "GET /api/v1/attachments/logo/x", "", 404}, // the board has no logo
	{anyone, "GET /api/v1/manifest.webmanifest", "", 200},
	{anyone, "GET /api/v1/openapi.yaml", "", 200},
	{operator, "GET /openapi.yaml", "", 200},
	{anyone, "GET /api/v1/chunks/1/0", "", 200},
	{anyone, "GET /api/v1/live/{epoch}/{second}", "", 200},
	{anyone, "POST /api/v1/watchers?report=1", "", 204},
	{anyone, "GET /api/v1/tiles/1/2", "", 200},
	{anyone, "GET /api/v1/tiles/1/2/history?limit=2", "", 200},
	{anyone, "GET /api/v1/users/bob/history", "", 200},
	{anyone, "GET /api/v1/past/{epoch}", "", 200},
	{anyone, "GET /api/v1/past/{epoch}/film", "", 200},
	{anyone, "GET /api/v1/past/{epoch}/board?at_ms=5000", "", 200},
	{anyone, "GET /api/v1/past/{epoch}/board.png?at_ms=5000", "", 200},
	{anyone, "GET /api/v1/heat.png?minutes=5", "", 200},
	{anyone, "GET /api/v1/rankings", "", 200},
	{signedIn, "GET /api/v1/rankings/me?tiles=1", "", 200},
	{anyone, "GET /archive/", "", 200},
	{anyone, "GET /archive/1/", "", 404}, // no event has finished
	{anyone, "GET /archive/1/board.png", "", 404},
	{anyone, "GET /api/v1/ws", "", 426},                                // this is no websocket request
	{anyone, "GET /api/v1/events?after=0000000000000000-5-0", "", 410}, // a stream would never end
	{stranger, "GET /api/v1/me", "", 200},
	{stranger, "POST /api/v1/anonymous", "", 200},
	{stranger, "POST /api/login/zoe", "", 200},
	{stranger, "POST /api/v1/invite", `{"invite":"x"}`, 403}, // this is no link of the board
	{stranger, "POST /api/v1/link", "", 200},
	{stranger, "POST /api/v1/projector", `{"pass":"x"}`, 403},
	{signedIn, "POST /api/v1/me/erase", `{"name":"somebody else"}`, 409},
	{stranger, "POST /api/v1/session", "", 403},
	{stranger, "GET /api/v1/accounts/x", "", 403},
	{stranger, "GET /api/v1/accounts/x/back", "", 403},
	{stranger, "POST /api/v1/accounts/name", "", 403},
	{stranger, "POST /api/logout", "", 204},
	{signedIn, "POST /api/v1/placements", `{"x":7,"y":8,"colour":3}`, 200},
	{aPlayer, "POST /api/v1/reports", `{"x":1,"y":2,"reason":"bot"}`, 202},
	{anyone, "POST /api/v1/qr", `{"text":"x"}`, 200},

	{named, "POST /api/v1/groups", `{"name":""}`, 422},
	{named, "DELETE /api/v1/groups/aaaaaaaa", "", 404},
	{anyone, "GET /api/v1/groups/{group}?version=1", "", 200},
	{anyone, "GET /api/v1/groups/{group}/activity", "", 200},
	{anyone, "GET /api/v1/groups/{group}/pictures/x", "", 404},
	{anyone, "GET /api/v1/groups/{group}/previews/x", "", 404},
	{named, "PUT /api/v1/groups/{group}/name", `{"name":"Blue"}`, 200},
	{named, "POST /api/v1/groups/{group}/founder", "", 200},
	{named, "POST /api/v1/groups/{group}/editors", `{"name":"bob"}`, 409}, // he does not follow it
	{named, "DELETE /api/v1/groups/{group}/editors?name=bob", "", 200},
	{named, "PUT /api/v1/groups/{group}/templates/t", `{"version":0,"title":"","x":1,"y":2,"picture":{"width":1,"height":1,"tiles":"AA==","palette":[16777215]}}`, 200},
	{named, "PUT /api/v1/groups/{group}/listed", `{"listed":true}`, 200},
	{anyone, "GET /api/v1/directory?search=e&page=1", "", 200},
	{named, "DELETE /api/v1/groups/{group}/templates/t?version=3", "", 200},
	{aPlayer, "POST /api/v1/groups/{group}/reservations", `{"tiles":[{"x":1,"y":2}]}`, 200},
	{aPlayer, "POST /api/v1/groups/{group}/reports", `{"reason":"text"}`, 202},
	{aPlayer, "PUT /api/v1/me/group", `{"group":"{group}"}`, 200},
	{signedIn, "GET /api/v1/me/group", "", 200},
	{moderator, "GET /groups?search=e", "", 200},
	{moderator, "GET /groups/{group}", "", 200},
	{moderator, "PUT /groups/{group}/name", `{"name":"Green"}`, 204},
	{host, "PUT /groups/{group}/founder", `{"user":"bob"}`, 409}, // he does not follow it
	{moderator, "DELETE /groups/{group}/templates/none", "", 404},
	{moderator, "POST /groups/{group}/restore", `{}`, 204},
	{moderator, "DELETE /groups/{group}?why=spam", "", 204},

	{moderator, "GET /", "", 200},
	{moderator, "GET /tiles/1/2/history", "", 200},
	{moderator, "GET /users/bob/history", "", 200},
	{moderator, "GET /past/board?at_ms=5001", "", 200},
	{moderator, "GET /past/board.png?at_ms=5001&rect=0,0,5,5", "", 200},
	{moderator, "GET /log", "", 200},
	{moderator, "GET /settings", "", 200},
	{moderator, "PUT /settings", `{"base":{version},"patch":{"protected":[{"x":50,"y":50,"width":1,"height":1}]}}`, 200},
	{moderator, "GET /painters?rect=0,0,5,5", "", 200},
	{moderator, "GET /parties?report=none", "", 409},
	{moderator, "POST /pictures", `{"users":["bob"],"since_ms":7}`, 200},
	{moderator, "GET /raid?placement=1,2,3", "", 409},
	{moderator, "GET /activity", "", 200},
	{moderator, "GET /timing", "", 200},
	{moderator, "POST /rollback", `{"user":"bob","since_ms":7,"dry_run":true}`, 200},
	{moderator, "POST /removals", `{"users":["bob"],"rect":{"x":9,"y":9,"width":1,"height":1},"since_ms":7,"dry_run":false}`, 202},
	{moderator, "GET /removals/{removal}", "", 200},
	{moderator, "POST /removals/{removal}/undo", `{"dry_run":true}`, 200},
	{moderator, "GET /jobs", "", 200},
	{moderator, "GET /finished-events", "", 200},
	{moderator, "GET /finished-events/1/board.png", "", 404},
	{host, "POST /finished-events/1", `{"hidden":true}`, 404},
	{host, "POST /next-event", `{"ends":2}`, 409},
	{moderator, "POST /bans", `{"user":"bob","why":"spam"}`, 200},
	{moderator, "GET /bans", "", 200},
	{moderator, "DELETE /bans/bob?why=sorry", "", 200},
	{moderator, "GET /reports", "", 200},
	{moderator, "POST /reports/{report}", `{"state":"settled"}`, 200},
	{moderator, "GET /people?search=bo", "", 200},
	{moderator, "POST /people/rename", `{"user":"bob","name":"Robert"}`, 200},

	{host, "POST /attachments/rules", "Be kind.", 200},
	{host, "POST /palette/parse", "#FFFFFF #000000", 200},
	{host, "POST /stamp", `{"picture":"R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs=","x":30,"y":30,"dry_run":false}`, 202}, // a black GIF of one pixel
	{host, "POST /invites", `{"names":["Gus"]}`, 201},
	{host, "GET /invites", "", 200},
	{host, "POST /invites/parse", `{"text":"Gus"}`, 200},
	{host, "POST /invites/preview", `{"text":"Name;Age\nGus;9"}`, 200},
	{host, "GET /blocked-words", "", 200},
	{host, "GET /blocked-words/names", "", 200},
	{host, "POST /blocked-words/preview", `{"text":"word,rating\nrat,1\nf***,2","name":"Rat"}`, 200},
	{host, "POST /people/link", `{"user":"Gus"}`, 200},
	{host, "POST /people/erase", `{"user":"bob"}`, 200},
	{host, "POST /invites/revoke", `{"invites":["Gus"]}`, 200},
	{host, "POST /moderators", `{"name":"Mo","role":"moderator"}`, 200},
	{host, "POST /moderators/undo", `{"user":"Mo","since_ms":7,"dry_run":false}`, 202},
	{host, "GET /moderators", "", 200},
	{host, "POST /room", `{"on":true}`, 200},
	{host, "GET /room", "", 200},
	{host, "GET /export?from=5&to=9&rect=0,0,10,10&names=1", "", 200},
	{host, "POST /backup", "", 200},

	{operator, "GET /settings/history", "", 200},
	{operator, "GET /attachments/logo/x", "", 404},
	{operator, "POST /clear", `{"rect":{"x":0,"y":0,"width":2,"height":2}}`, 202},
	{operator, "GET /status", "", 200},
	{operator, "GET /cluster", "", 200},
	{operator, "GET /regions", "", 200},
	{operator, "POST /regions", `{"action":"move","area":{"x":0,"y":0,"width":1,"height":1}}`, 200},
	{operator, "GET /cluster/balance", "", 200},
	{operator, "POST /cluster/balance", `{"plan":{"settings_version":0,"changes":[],"nodes":[]}}`, 409},
	{operator, "GET /regions/map", "", 200},
	{operator, "GET /regions/map/state", "", 200},
	{operator, "GET /regions/map/board.png", "", 200},
	{operator, "POST /regions/map/actions", `{"action":"resize","size":200}`, 403}, // it lacks the page's header
	{operator, "POST /verify", "", 200},
	{operator, "POST /refresh", "", 204},
	{operator, "POST /reset", `{"epoch":"{epoch}"}`, 202},
	{operator, "POST /cluster/drain", "", 202},
	{operator, "GET /debug/pprof/", "", 200},
	{operator, "GET /debug/pprof/cmdline", "", 200},
	{operator, "GET /debug/pprof/profile?seconds=1", "", 200},
	{operator, "GET /debug/pprof/symbol", "", 200},
	{operator, "POST /debug/pprof/symbol", "", 200},
	{operator, "GET /debug/pprof/trace?seconds=0.01", "", 200},
	{operator, "POST /debug/free-memory", "", 204},

	{signedIn, "POST /api/v1/link/replace", "", 200}, // last, because it ends the caller's token
}

var deskOnly = []string{"GET /", "GET /log"}

// publicRequest returns the scenario's request to the public listener.
func (s scenario) publicRequest() string {
	if s.role < moderator {
		return s.request
	}
	return strings.Replace(s.request, " ", " /api/v1/desk", 1)
}

// adminRequest returns the scenario's request to the operators' listener.
func (s scenario) adminRequest() string {
	if s.role < moderator || strings.Contains(s.request, " /debug/") {
		return s.request
	}
	return strings.Replace(s.request, " ", " /admin/v1", 1)
}

// TestScenarios sends every scenario as every kind of caller to both listeners of a node with real actors.
// harness.do also checks each response against docs/openapi.yaml.
func TestScenarios(t *testing.T) {
	for name, role := range map[string]route.Role{"nobody": anyone, "player": named, "moderator": moderator, "host": host, "operator": operator} {
		t.Run(name, func(t *testing.T) {
			h := startReal(t, func(cfg *Config) { cfg.PublicMetrics = true }, nil)
			h.paint("bob", 1, 2)
			wantStatus(t, "a report", h.do("POST", "/api/v1/reports", `{"x":1,"y":2,"reason":"bot"}`, contentJSON, h.bearer("eve")), 202)
			credentials := map[route.Role]string{
				anyone: "X-Nothing: none", named: bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`))), operator: asAdmin,
				moderator: bearerHeader(h.withRole("Ada", board.RoleModerator)), host: bearerHeader(h.withRole("Hal", board.RoleHost)),
			}[role]
			founder, _ := h.deps.Names.Directory.UserCalled(t.Context(), cmp.Or(map[route.Role]board.Name{moderator: "Ada", host: "Hal"}[role], "ann"))
			if _, err := h.deps.Groups.Found(t.Context(), founder, "Red"); err != nil {
				t.Fatal(err)
			}
			send := func(listener, request, body string, want ...int) {
				t.Helper()
				method, path, _ := strings.Cut(h.fill(request), " ")
				res := h.do(method, listener+path, h.fill(body), credentials, contentJSON, "Idempotency-Key: k")
				if res.StatusCode == 202 && strings.HasSuffix(path, "/placements") {
					res.StatusCode = 200 // on a busy machine, the tile may reach the board after the answer
				}
				if !slices.Contains(want, res.StatusCode) {
					t.Errorf("%s %s: got %d %.300s, want %d", method, listener+path, res.StatusCode, res.body, want)
				}
				if strings.Contains(path, "/desk/") && (res.Header.Get("Cache-Control") != httpjson.CacheNone || res.Header.Get("Access-Control-Allow-Origin") != "") {
					t.Errorf("%s %s: others may read the response: %v", method, path, res.Header)
				}
			}
			for _, s := range scenarios {
				send(h.url, s.publicRequest(), s.body, s.publicStatus(role)...)
				switch {
				case role != operator:
					send(h.adminURL, s.adminRequest(), s.body, 401, 429) // 429 after many wrong tokens
				case s.role >= moderator && !slices.Contains(deskOnly, s.request):
					send(h.adminURL, s.adminRequest(), s.body, s.status)
				}
			}
		})
	}
}

// publicStatus returns the statuses that a caller may get on the public listener. The admin token counts as a wrong token there.
func (s scenario) publicStatus(caller route.Role) []int {
	switch {
	case s.role == operator:
		return []int{404}
	case (caller == anyone || caller == operator) && s.role > anyone, caller == operator && s.request == "GET /api/v1/me":
		return []int{401}
	case s.role > caller:
		return []int{403}
	}
	return []int{s.status}
}

// A ban must take away everything but reading and the own account, whatever the role. Anonymous players may not edit groups.
func TestScenariosRefuseBannedAndAnonymousCallers(t *testing.T) {
	h := startReal(t, func(cfg *Config) { cfg.PublicMetrics = true }, nil)
	type caller struct {
		credentials string
		role        route.Role
		why         string
	}
	visitor := h.do("POST", "/api/v1/anonymous", "")
	callers := map[string]caller{
		"an anonymous player":          {h.authHeader(h.do("POST", "/api/v1/anonymous", "")), aPlayer, ""},
		h.stringField(visitor, "user"): {h.authHeader(visitor), signedIn, ""},
		"Ann":                          {bearerHeader(h.useLink(h.invite(`{"names":["Ann"]}`))), signedIn, ""},
		"Ada":                          {bearerHeader(h.withRole("Ada", board.RoleModerator)), signedIn, "banned"},
		"Hal":                          {bearerHeader(h.withRole("Hal", board.RoleHost)), signedIn, "banned"},
	}
	for name, c := range callers {
		if c.role == signedIn {
			wantStatus(t, "the ban", h.admin("POST", "/admin/v1/bans", fmt.Sprintf(`{"user":%q,"unseen":true}`, name)), 200)
		}
		for _, s := range scenarios {
			if s.role <= c.role || s.role == operator {
				continue
			}
			method, path, _ := strings.Cut(h.fill(s.publicRequest()), " ")
			res := h.do(method, path, h.fill(s.body), c.credentials, contentJSON)
			if res.StatusCode != 403 || !strings.Contains(string(res.body), c.why) {
				t.Errorf("%s: %s %s: got %d %.300s, want 403 %s", name, method, path, res.StatusCode, res.body, c.why)
			}
		}
	}
	ann := callers["Ann"].credentials
	wantProblem(t, "a tile", h.do("POST", placementsPath, `{"x":7,"y":8,"colour":3}`, ann, contentJSON), 403, "banned")
	if me, _ := h.me(ann); me.BannedUntilMs != board.BannedForever {
		t.Errorf("got %+v, want Ann to see her ban", me)
	}
	wantStatus(t, "signing out", h.do("POST", "/api/logout", "", ann), 204)
	wantStatus(t, "her erasure", h.do("POST", "/api/v1/me/erase", `{"name":"Ann"}`, ann, contentJSON), 204)
}

// silentShards answers no question about a user.
type silentShards struct{ placing.Placer }

func (silentShards) UserStatus(context.Context, board.UserID) (board.UserStatus, error) {
	return board.UserStatus{}, context.DeadlineExceeded
}

// A shard that is down must neither lock the staff out nor lift a ban.
func TestBansHoldWhileShardsAreSilent(t *testing.T) {
	h := startOn(t, apptest.Start(t, nil, nil), nil, func(d *Deps) { d.Placer = silentShards{d.Placer} })
	hal, hugo := bearerHeader(h.withRole("Hal", board.RoleHost)), bearerHeader(h.withRole("Hugo", board.RoleHost))
	wantStatus(t, "the ban", h.admin("POST", "/admin/v1/bans", `{"user":"Hugo","unseen":true}`), 200)
	wantStatus(t, "a host", h.do("GET", "/api/v1/desk/people", "", hal), 200)
	wantProblem(t, "a banned host", h.do("GET", "/api/v1/desk/people", "", hugo), 403, problem.Role)
}

// A route without a scenario would have no test of its role.
func TestEveryRouteHasAScenario(t *testing.T) {
	h := newHarness(t, func(cfg *Config) { cfg.PublicMetrics = true }, nil)
	for mux, requestOf := range map[*route.Mux]func(scenario) string{h.publicMux: scenario.publicRequest, h.adminMux: scenario.adminRequest} {
		for _, pattern := range h.patternsOf(mux) {
			if !slices.ContainsFunc(scenarios, func(s scenario) bool { return h.routeOf(mux, requestOf(s)) == pattern }) {
				t.Errorf("add a row for %s to scenarios", pattern)
			}
		}
	}
}

// patternsOf returns the patterns of a listener's routes. It leaves out the 2017 API, which package place2017 tests.
func (h *harness) patternsOf(mux *route.Mux) (patterns []string) {
	for _, r := range mux.Routes {
		if !slices.ContainsFunc(h.routes2017(), func(old route.Route) bool { return old.Pattern() == r.Pattern() }) {
			patterns = append(patterns, r.Pattern())
		}
	}
	return patterns
}

// routeOf returns the pattern of the route that takes a request such as "GET /api/v1/tiles/1/2".
func (h *harness) routeOf(mux *route.Mux, request string) string {
	method, path, _ := strings.Cut(request, " ")
	_, pattern := mux.Handler(httptest.NewRequest(method, path, nil))
	return pattern
}

// fill replaces the placeholders of a scenario.
func (h *harness) fill(text string) string {
	report := "none"
	if reports := h.deps.Names.Reports.List(); len(reports) > 0 {
		report = reports[0].ID
	}
	removal := "none"
	if actions := h.people.Bulk.Actions(); len(actions) > 0 {
		removal = actions[0].ID
	}
	group := "none"
	if list, _ := h.deps.Groups.List(h.t.Context(), func(*board.Group) bool { return true }); len(list) > 0 {
		group = string(list[0].ID)
	}
	oldest, open := h.deps.Board.Seconds()
	return strings.NewReplacer(
		"{group}", group, "{second}", fmt.Sprint(max(oldest, open-1)),
		"{epoch}", params.EpochText(h.deps.Board.Epoch()), "{version}", fmt.Sprint(h.deps.Board.Settings().Version), "{report}", report, "{removal}", removal,
	).Replace(text)
}

// People who write a request by hand must get advice, and not the words of Go's decoder.
func TestBadJSONIsExplainedOnEveryRoute(t *testing.T) {
	h := startReal(t, nil, nil)
	host := bearerHeader(h.withRole("Hal", board.RoleHost))
	explained := 0
	for _, s := range scenarios {
		if !strings.HasPrefix(s.body, "{") {
			continue
		}
		for _, body := range []string{"", "{", "[]"} {
			var answers []response
			if method, path, _ := strings.Cut(h.fill(s.publicRequest()), " "); path != "" {
				answers = append(answers, h.do(method, path, body, host, contentJSON))
			}
			if method, path, _ := strings.Cut(h.fill(s.adminRequest()), " "); path != "" {
				answers = append(answers, h.admin(method, path, body))
			}
			for _, res := range answers {
				text := string(res.body)
				if strings.Contains(text, "cannot unmarshal") || res.StatusCode >= 400 && strings.Contains(text, "EOF") {
					t.Errorf("%s with %q: %s", s.request, body, text)
				}
				explained += strings.Count(text, "the JSON ends too early")
			}
		}
	}
	if explained < 20 {
		t.Errorf("only %d routes have explained a body that ends early", explained)
	}
}
