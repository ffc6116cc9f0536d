package transport

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testprovider"
	"github.com/placed-board/placed/transport/auth"
)

// marker is the name that gets erased. Requests and free texts never contain it, so no answer may.
const marker = "Quuxley"

// wayIn is a way in which a user gets a name. join returns the header that signs them in.
type wayIn struct {
	mode auth.Mode
	join func(h *harness, provider *testprovider.Provider, name string) string
}

var waysIn = map[string]wayIn{
	"the page": {auth.Open, func(h *harness, _ *testprovider.Provider, name string) string { return h.join(name) }},
	"a program": {auth.Open, func(h *harness, _ *testprovider.Provider, name string) string {
		return h.authHeader(h.do("POST", "/api/login/"+name, "", "X-Forwarded-For: 192.0.2.1"))
	}},
	"a rename": {auth.Open, func(h *harness, _ *testprovider.Provider, name string) string {
		who := h.join("Once" + name)
		decodeOK(h.t, h.admin("POST", "/admin/v1/people/rename", fmt.Sprintf(`{"user":"Once%s","name":%q}`, name, name)), new(any))
		return who
	}},
	"an invite": {auth.Invite, func(h *harness, _ *testprovider.Provider, name string) string {
		return bearerHeader(h.useLink(h.invite(`{"names":["` + name + `"]}`)))
	}},
	"an invite without a name": {auth.Invite, func(h *harness, _ *testprovider.Provider, name string) string {
		return h.authHeader(h.useLinkAs(h.invite(`{"count":1}`), name))
	}},
	"an account": {auth.Accounts, func(h *harness, provider *testprovider.Provider, name string) string {
		u := (&accountUser{t: h.t.(*testing.T), provider: provider, nodes: [2]*harness{h, h}}).another()
		u.do("GET", u.agree("oidc", name), "")
		return h.authHeader(u.choose(name))
	}},
	"jwt": {auth.JWT, func(h *harness, _ *testprovider.Provider, name string) string {
		return bearerHeader(newJWT(h.t, name, time.Hour))
	}},
	"a proxy": {auth.Proxy, func(_ *harness, _ *testprovider.Provider, name string) string { return "X-User: " + name }},
}

// start starts a node in the way's sign-in mode, and returns a function that signs somebody in with a role.
func (way wayIn) start(t *testing.T) (h *harness, join func(string, board.Role) string) {
	provider := testprovider.Start(t)
	h = startReal(t, func(cfg *Config) {
		cfg.Auth, cfg.PublicMetrics = way.mode, true
		switch way.mode {
		case auth.Open, auth.Invite:
			cfg.TrustedProxies = cfg.Unlimited
		case auth.Accounts:
			cfg.Accounts.Text, cfg.PublicURL = string(provider.Accounts()), "https://board.example.org"
		case auth.JWT:
			useJWT(cfg)
		case auth.Proxy:
			cfg.AuthHeader, cfg.TrustedProxies = "X-User", cfg.Unlimited
		}
	}, func(cfg *app.Config) { cfg.SignIn = string(way.mode) })
	h.patchSettings(`"keep_names":true`)
	h.settings()
	return h, func(name string, role board.Role) string {
		who := way.join(h, provider, name)
		if role != board.RoleNone {
			decodeOK(t, h.admin("POST", "/admin/v1/moderators", fmt.Sprintf(`{"name":%q,"role":%q,"existing":true}`, name, role)), new(any))
		}
		return who
	}
}

// A user gets the marker as their name, and leaves it wherever a player or a host can. Then they are erased.
func TestErasedNameIsOnNoRoute(t *testing.T) {
	for name, way := range waysIn {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h, join := way.start(t)
			hal, user, ann := join("Hal", board.RoleHost), join(marker, board.RoleHost), join("Ann", board.RoleNone)
			callers := []string{"X-Nothing: none", ann, join("Mo", board.RoleModerator), hal, asAdmin}
			plantMarker(h, user, ann, hal)
			isRead := func(s scenario) bool { return strings.HasPrefix(s.request, "GET") }
			// The rankings would keep the name of the group for a few seconds.
			isUncached := func(s scenario) bool { return isRead(s) && !strings.Contains(s.request, "/rankings") }
			if found := routesWithMarker(h, []string{hal}, isUncached); len(found) < 12 {
				t.Fatalf("before the erasure, the name is only in %q", found)
			}
			id := painterID(h, marker)
			label := h.stringField(h.admin("POST", "/admin/v1/people/erase", `{"user":"`+marker+`"}`), "user")
			eventually(t, "the group to lose its name", func() bool {
				return !strings.Contains(string(h.admin("GET", "/admin/v1/groups", "").body), marker)
			})
			checkErasedNameLeadsNowhere(t, h, label)
			if found := routesWithMarker(h, callers, isRead); len(found) > 0 {
				t.Errorf("the erased name is in\n%s", strings.Join(found, "\n"))
			}
			checkStaffCanAct(t, h, hal, label, id)
			if found := routesWithMarker(h, callers, func(scenario) bool { return true }); len(found) > 0 {
				t.Errorf("after more moderation, the erased name is in\n%s", strings.Join(found, "\n"))
			}
		})
	}
}

// plantMarker lets the user paint, found a group, report and moderate. Others report and moderate the user.
func plantMarker(h *harness, user, ann, hal string) {
	h.t.Helper()
	send := func(who, request, body string) {
		h.t.Helper()
		h.settings()
		method, path, _ := strings.Cut(h.fill(request), " ")
		if res := h.do(method, strings.Replace(path, "~", "/api/v1/desk", 1), h.fill(body), who, contentJSON); res.StatusCode/100 != 2 {
			h.t.Fatalf("%s: %d %s", request, res.StatusCode, res.body)
		}
	}
	for x := range 5 { // a founder needs five tiles
		h.paintAs(user, x, 2)
	}
	h.paintAs(ann, 1, 3)
	h.foundWithDot(user, marker+" and friends")
	inAnHour := time.Now().Add(time.Hour).UnixMilli()
	for _, r := range [][3]string{
		{ann, "PUT /api/v1/me/group", `{"group":"{group}"}`},
		{user, "POST /api/v1/groups/{group}/editors", `{"name":"Ann"}`},
		{ann, "POST /api/v1/groups/{group}/reports", `{"reason":"text"}`},
		{user, "POST ~/reports/{report}", `{"state":"dismissed"}`},
		{ann, "POST /api/v1/groups/{group}/reports", `{"reason":"text"}`},
		{ann, "PUT /api/v1/groups/{group}/templates/hers", whiteDot},
		{hal, "POST /api/v1/groups/{group}/reports", `{"reason":"picture","template":"hers"}`},
		{ann, "POST /api/v1/reports", `{"x":1,"y":2,"reason":"bot"}`},
		{hal, "POST /api/v1/reports", `{"x":1,"y":3,"reason":"bot"}`},
		{user, "POST /api/v1/reports", `{"x":1,"y":3,"reason":"bot"}`},
		{user, "POST ~/bans", `{"user":"troll","unseen":true}`},
		{user, "POST ~/room", `{"on":false}`},
		{user, "POST ~/moderators", `{"name":"Cy","role":"moderator"}`},
		{user, "POST ~/people/rename", `{"user":"Cy","name":"Cyrus"}`},
		{user, "POST ~/stamp", `{"picture":"R0lGODlhAQABAIAAAAAAAP///ywAAAAAAQABAAACAkQBADs=","x":30,"y":30,"dry_run":false}`},
		{user, "PUT ~/settings", fmt.Sprintf(`{"base":{version},"patch":{"title":"T"},"plan_add":[{"at_ms":%d,"patch":{"frozen":true}}]}`, inAnHour)},
		{user, "POST ~/removals", `{"users":["Ann"],"rect":{"x":9,"y":9,"width":1,"height":1},"since_ms":7,"dry_run":false}`},
		{user, "POST ~/removals/{removal}/undo", `{"dry_run":false}`},
		{hal, "POST ~/moderators", `{"name":"` + marker + `","role":""}`},
		{hal, "POST ~/rollback", `{"user":"` + marker + `","rect":{"x":4,"y":2,"width":1,"height":1},"since_ms":7,"dry_run":false}`},
		{hal, "POST ~/bans", `{"user":"` + marker + `"}`},
		{hal, "DELETE ~/bans/" + marker}, // rankings leave banned players out
	} {
		if r[1] != "POST ~/room" || h.auth.Mode().HasNewcomers() {
			send(r[0], r[1], r[2])
		}
	}
}

// moreReads ask for what the scenarios' own paths leave out.
var moreReads = []scenario{
	{role: moderator, request: "GET /people"},
	{role: moderator, request: "GET /groups"},
	{role: moderator, request: "GET /parties?tile=1,2"},
	{role: moderator, request: "GET /log?q=former"},
	{role: moderator, request: "GET /tiles/30/30/history"},
	{role: host, request: "GET /invites?claims=false"},
	{role: anyone, request: "GET /api/v1/tiles/30/30"},
}

// routesWithMarker sends the scenarios as each caller, and describes the answers that have the marker.
// Together with requests2017, they cover the route table.
func routesWithMarker(h *harness, callers []string, keep func(scenario) bool) (found []string) {
	h.t.Helper()
	all := slices.Concat(moreReads, scenarios)
	for _, request := range requests2017 {
		all = append(all, scenario{role: anyone, request: request})
	}
	for _, s := range all {
		if !keep(s) || strings.Contains(s.request, " /debug/") { // profiles show the process
			continue
		}
		for i, who := range callers {
			listener, request := h.url, s.publicRequest()
			if who == asAdmin {
				listener, request = h.adminURL, s.adminRequest()
			}
			method, path, _ := strings.Cut(h.fill(request), " ")
			res := h.do(method, listener+path, h.fill(s.body), who, contentJSON, "Idempotency-Key: k")
			answer := strings.ToLower(fmt.Sprint(res.Header, string(res.body)))
			if at := strings.Index(answer, strings.ToLower(marker)); at >= 0 {
				found = append(found, fmt.Sprintf("%s for caller %d: %.120s", request, i, answer[max(at-80, 0):]))
			}
		}
	}
	return found
}

// checkErasedNameLeadsNowhere asks for the name, and for names like it. No answer may point to the former player.
func checkErasedNameLeadsNowhere(t *testing.T, h *harness, label string) {
	for _, text := range []string{marker, "Once" + marker, strings.ToUpper(marker), marker + "s"} {
		for request, body := range map[string]string{
			"GET /people?search=" + text:           "",
			"GET /painters?rect=0,0,5,5&q=" + text: "",
			"GET /bans?q=" + text:                  "",
			"GET /users/" + text + "/history":      "",
			"POST /bans":                           `{"user":"` + text + `"}`,
			"POST /people/rename":                  `{"user":"` + text + `","name":"Back"}`,
			"POST /people/erase":                   `{"user":"` + text + `"}`,
			"POST /people/link":                    `{"user":"` + text + `"}`,
			"POST /invites/revoke":                 `{"invites":["` + text + `"]}`,
			"POST /moderators/undo":                `{"user":"` + text + `","since_ms":7,"dry_run":true}`,
		} {
			method, path, _ := strings.Cut(request, " ")
			if res := h.admin(method, "/admin/v1"+path, body); strings.Contains(string(res.body), label) {
				t.Errorf("%s leads from %s to the former player: %s", request, text, res.body)
			}
		}
	}
}

// checkStaffCanAct moderates the former player by what the list of painters shows, and by the ID from an older list.
func checkStaffCanAct(t *testing.T, h *harness, who, label string, oldID board.UserID) {
	id := painterID(h, label)
	for _, r := range [][2]string{
		{"POST /rollback", fmt.Sprintf(`{"users":[%q,%q],"since_ms":7,"dry_run":true}`, id, oldID)},
		{"POST /moderators/undo", fmt.Sprintf(`{"user":%q,"since_ms":7,"dry_run":false}`, id)},
		{"POST /removals", fmt.Sprintf(`{"users":[%q,%q],"since_ms":7,"dry_run":false}`, id, oldID)},
		{"POST /bans", fmt.Sprintf(`{"user":%q}`, id)},
		{"DELETE /bans/" + url.PathEscape(string(id))},
		{"GET /users/" + url.PathEscape(label) + "/history"},
	} {
		method, path, _ := strings.Cut(r[0], " ")
		res := h.do(method, "/api/v1/desk"+path, r[1], who, contentJSON)
		if body := string(res.body); res.StatusCode/100 != 2 || !strings.Contains(body, label) || strings.Contains(body, marker) {
			t.Errorf("%s: got %d %s, want an answer about %s", r[0], res.StatusCode, body, label)
		}
	}
}

// painterID returns the ID that the list of painters has for a name.
func painterID(h *harness, name string) board.UserID {
	return adminGet[board.Painters](h, "/admin/v1/painters?rect=0,0,5,5&q="+url.QueryEscape(name)).People[0].ID
}
