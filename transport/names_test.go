package transport

import (
	"context"
	"fmt"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/placementlog"
	"github.com/placed-board/placed/transport/problem"
)

// startNamed starts a node of a board that keeps names. Nodes with the same core share the registry.
func startNamed(t *testing.T, core *mem.Data, mode auth.Mode, change func(*Config), known ...board.UserID) *harness {
	t.Helper()
	h := startWith(t, func(cfg *Config) {
		if cfg.Auth = mode; change != nil {
			change(cfg)
		}
	}, func(deps *Deps) { deps.Names = openRegistry(t, mem.NewShared(core), mode, known...) })
	h.fake.known = []board.UserID{}
	h.patchSettings(`"keep_names":true`)
	return h
}

func (h *harness) patchSettings(fields string) {
	h.t.Helper()
	if res := h.admin("PUT", "/admin/v1/settings", fmt.Sprintf(`{"base":%d,"patch":{%s}}`, h.settings().Version, fields)); res.StatusCode != 200 {
		h.t.Fatalf("got %d %s, want 200", res.StatusCode, res.body)
	}
}

// login asks for a name as a browser does.
func (h *harness) login(name string, header ...string) response {
	h.t.Helper()
	return h.do("POST", "/api/login/"+name, "", append(header, "Origin: "+h.url)...)
}

// stringField returns a field of a successful JSON answer.
func (h *harness) stringField(res response, field string) string {
	h.t.Helper()
	var fields map[string]any
	decodeOK(h.t, res, &fields)
	text, _ := fields[field].(string)
	return text
}

// authHeader returns the header for the identity in the answer to a sign-in.
func (h *harness) authHeader(res response) string {
	h.t.Helper()
	return bearerHeader(h.stringField(res, "token"))
}

// wantMe checks who a header signs in, as "name/role", or the status of the refusal.
func (h *harness) wantMe(header, want string) {
	h.t.Helper()
	m, status := h.me(header)
	if got := fmt.Sprintf("%s/%s", m.User, m.Role); got != want && fmt.Sprint(status) != want {
		h.t.Errorf("%d %s, want %s", status, got, want)
	}
}

func TestNobodyElseGetsAnOwnedName(t *testing.T) {
	core := mem.NewData()
	h, other := startNamed(t, core, auth.Open, nil), startNamed(t, core, auth.Open, nil)
	h.authHeader(h.do("POST", "/api/login/Ann", "")) // programs on this machine claim nothing
	program := h.authHeader(h.do("POST", "/api/login/Ann", ""))
	in, cookie := wantSignIn(t, h.login("Ann"))
	if cookie.MaxAge < 86_400 {
		t.Errorf("the name is lost when the browser closes: %v", cookie)
	}
	ann, bob := bearerHeader(in.Token), h.authHeader(h.login("Bob"))
	other.wantMe(ann, "Ann/")
	h.wantMe(program, "401")
	for _, keep := range []string{"true", "false"} {
		h.patchSettings(`"keep_names":` + keep)
		for what, res := range map[string]response{
			"a browser":         h.login("Ann"),
			"another node":      other.login("Ann"),
			"another case":      h.login("ANN"),
			"a Cyrillic A":      h.login("\u0410nn"),
			"an invisible sign": h.login("An\u200bn"),
			"another owner":     h.login("Ann", bob),
			"an earlier user":   h.login("Ann", program),
			"an old token":      h.login("Ann", bearerHeader(h.token("Ann"))),
			"a local program":   h.do("POST", "/api/login/Ann", ""),
			"a local proxy":     h.do("POST", "/api/login/Ann", "", "X-Forwarded-For: 127.0.0.1"),
			"any password":      h.do("POST", "/api/login/Ann?passwd=x", ""),
		} {
			wantProblem(t, what, res, 409, problem.NameTaken)
		}
	}
	h.wantMe(h.authHeader(h.login("Ann", ann)), "Ann/")
	h.wantMe(bearerHeader(other.useLink(h.stringField(h.do("POST", "/api/v1/link", "", ann), "link"))), "Ann/")
	h.authHeader(h.login("Cy")) // without keep_names, free names stay free
	h.authHeader(h.login("Cy"))
}

func TestGuestsCannotPoseAsStaff(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil)
	h.fake.known = []board.UserID{"admin"}
	unnamed := h.invite(`{"count":1}`)
	for _, name := range []string{"moderator", "Host", "Admin", "admin", "M\u043ederator", "Gastgeber", "anfitrion"} {
		wantProblem(t, name, h.login(name), 422, problem.Reserved)
		wantProblem(t, name+" by invite", h.useLinkAs(unnamed, name), 422, problem.Reserved)
	}
	h.authHeader(h.login("Ghost"))
	h.wantMe(h.authHeader(h.login("Moderator", h.bearer("Moderator"))), "Moderator/") // has used it before
	h.wantMe(h.authHeader(h.useLinkAs(h.auth.Links.HostCode(), "Host")), "Host/host")
	owner := bearerHeader(h.useLink(h.invite(`{"names":["Administrator"]}`)))
	h.wantMe(h.authHeader(h.login("Administrator", owner)), "Administrator/")

	h.patchSettings(`"keep_names":false`)
	h.wantMe(h.authHeader(h.login("admin")), "admin/") // the board knows this painter
	wantProblem(t, "without keep_names", h.login("Gospodarz"), 422, problem.Reserved)
}

// People whose names a later release has reserved must keep them, on every device.
func TestOwnersKeepNamesThatAreNowReserved(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil)
	for _, name := range []string{"Moderator.", "[MOD] Tom"} {
		inPath := url.PathEscape(name)
		wantProblem(t, "a guest", h.login(inPath), 422, problem.Reserved)
		entry, err := h.deps.Names.Names.Claim(t.Context(), board.Claim{Name: board.UserID(name)}) // as an earlier release did
		if err != nil {
			t.Fatal(err)
		}
		owner := bearerHeader(h.useLink(h.auth.Links.URL(entry.ID)))
		h.wantMe(owner, name+"/")
		h.wantMe(h.authHeader(h.login(inPath, owner)), name+"/")
		wantProblem(t, "a guest", h.login(inPath), 409, problem.NameTaken)
	}

	// Some painters own no name. They have a token, or use a board without keep_names.
	h.fake.known = []board.UserID{"Admin!"}
	h.wantMe(h.authHeader(h.login("Host.", h.bearer("Host."))), "Host./")
	h.patchSettings(`"keep_names":false`)
	h.wantMe(h.authHeader(h.login("Admin!")), "Admin!/")
}

// useLinkAs uses a link for the first time, and chooses a name.
func (h *harness) useLinkAs(link, name string) response {
	h.t.Helper()
	return h.do("POST", "/api/v1/invite", fmt.Sprintf(`{"invite":%q,"name":%q}`, link, name), contentJSON)
}

// importedAnn is a history in which only "ann" has placed, before the board was imported.
type importedAnn struct{ placementlog.Source }

func (importedAnn) UserHistory(_ context.Context, user board.UserID, _ board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error) {
	if user != "ann" {
		return nil, board.HistoryCursor{}, nil
	}
	return []board.HistoryItem{{User: user, Kind: "import"}}, board.HistoryCursor{}, nil
}

func TestOnlyHostsHandOutImportedNames(t *testing.T) {
	h := startWith(t, nil, func(deps *Deps) { deps.History = importedAnn{} })
	h.authHeader(h.login("ann")) // without keep_names, anybody may use any name
	h.patchSettings(`"keep_names":true`)
	wantProblem(t, "a guest", h.login("ann"), 409, problem.NameTaken)
	wantProblem(t, "an invited guest", h.useLinkAs(h.invite(`{"count":1}`), "ann"), 409, problem.NameTaken)
	h.authHeader(h.login("bob"))
	h.wantMe(bearerHeader(h.useLink(h.invite(`{"names":["ann"]}`))), "ann/")
}

func TestPasswordOf2017ProvesAName(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, func(cfg *Config) { limited(cfg); cfg.SignInsPerHour = 3 })
	for i, c := range []struct {
		password string
		in       bool
	}{{"hunter2", true}, {"", false}, {"wrong", false}, {"hunter2", true}, {"hunter2", false}} { // the last is over the quota
		if res := h.do("POST", "/post/login", "user=bot&passwd="+c.password, contentForm); (len(res.Cookies()) > 0) != c.in {
			t.Errorf("attempt %d: %d %s", i, res.StatusCode, res.body)
		}
	}
}

func TestOldTokensBringNoRole(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil, "Ada")
	old, ada := bearerHeader(h.token("Ada")), bearerHeader(h.withRole("Ada", board.RoleHost))
	h.wantMe(ada, "Ada/host")
	renewed, _ := wantSignIn(t, h.do("POST", "/api/v1/anonymous", "", old))
	if time.Until(time.UnixMilli(renewed.ExpiresMs)) > 2*time.Hour {
		t.Error("an old token was extended")
	}
	for _, header := range []string{old, bearerHeader(renewed.Token)} {
		h.wantMe(header, "Ada/")
		if h.stringField(h.do("POST", "/api/v1/link", "", header), "link") != "" {
			t.Error("an old token got the host's link")
		}
	}
	link := h.stringField(h.admin("POST", "/admin/v1/moderators", `{"name":"Ada","role":"moderator","new_link":true}`), "link")
	h.wantMe(old, "401")
	h.wantMe(ada, "401")
	h.wantMe(bearerHeader(h.useLink(link)), "Ada/moderator")
}

func TestChangeOfSignInModeGivesNothingAway(t *testing.T) {
	core := mem.NewData()
	open := startNamed(t, core, auth.Open, nil)
	ann := open.authHeader(open.login("Ann"))
	link := open.stringField(open.do("POST", "/api/v1/link", "", ann), "link")
	hostLink := open.stringField(open.admin("POST", "/admin/v1/moderators", `{"name":"Ada","role":"host"}`), "link")

	closed := startNamed(t, core, auth.Invite, nil)
	closed.wantMe(ann, "401")
	wantProblem(t, "a player's link as an invite", closed.do("POST", "/api/v1/invite", `{"invite":"`+link+`"}`, contentJSON), 403, problem.Invite)
	closed.wantMe(bearerHeader(closed.useLink(hostLink)), "Ada/host")

	proxy := startNamed(t, core, auth.Proxy, func(cfg *Config) { cfg.TrustedProxies, cfg.AuthHeader = cfg.Unlimited, "X-Forwarded-User" })
	proxy.wantMe("X-Forwarded-User: Ada", "Ada/")
	if link := proxy.stringField(proxy.admin("POST", "/admin/v1/moderators", `{"name":"Ann","role":"host"}`), "link"); link != "" {
		t.Errorf("a name from the proxy has the link %s", link)
	}
	proxy.wantMe("X-Forwarded-User: Ann", "Ann/host")
	proxy.wantMe("X-Forwarded-User: ann", "ann/")
	proxy.wantMe("X-Forwarded-User: Ann\u200b", "Ann/")
	startNamed(t, core, auth.Open, nil).wantMe(ann, "401")
}

func TestAnonymousVisitorGetsOneName(t *testing.T) {
	core := mem.NewData()
	h, other := startNamed(t, core, auth.Open, nil), startNamed(t, core, auth.Open, nil)
	h.authHeader(h.login("Ann"))
	visitor := h.authHeader(h.do("POST", "/api/v1/anonymous", ""))
	h.admin("POST", "/admin/v1/room", `{"on":true}`)
	eventually(t, "both nodes have the code", func() bool { return other.auth.Newcomers.RoomCode() != "" })
	wantProblem(t, "a taken name", h.login("Ann", visitor), 409, problem.NameTaken)
	var won atomic.Pointer[string]
	var wg sync.WaitGroup
	for i, node := range []*harness{h, other, h, other} {
		wg.Go(func() {
			if name := fmt.Sprint("name", i); node.login(name, visitor).StatusCode == 200 && won.Swap(&name) != nil {
				t.Error("one visitor got two names without the room code")
			}
		})
	}
	wg.Wait()
	if won.Load() == nil {
		t.Fatal("the visitor got no name")
	}
	h.wantMe(h.authHeader(h.login(*won.Load(), visitor)), *won.Load()+"/") // as after a lost answer
	h.wantMe(visitor, "401")
}

// TestRoomIDFollowsTheCode fails if a projector cannot notice a new room code, or takes an unchanged code for new.
func TestRoomIDFollowsTheCode(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil)
	roomID := func(path string) string { return h.stringField(h.do("GET", path, ""), "room_id") }
	h.admin("POST", "/admin/v1/room", `{"on":true}`)
	first := roomID("/api/v1/sign-in")
	if again := roomID("/api/v1/config"); first == "" || again != first {
		t.Errorf("one code has the IDs %q and %q", first, again)
	}
	h.admin("POST", "/admin/v1/room", `{"on":true}`)
	if second := roomID("/api/v1/sign-in"); second == "" || second == first {
		t.Errorf("the ID after a new code is %q, and was %q", second, first)
	}
}

func TestRoomCodeKeepsNewcomersOut(t *testing.T) {
	h := startNamed(t, mem.NewData(), auth.Open, nil)
	code := "Placed-Room: " + strings.ToLower(h.stringField(h.admin("POST", "/admin/v1/room", `{"on":true}`), "code"))
	ann := h.authHeader(h.login("Ann", code))
	h.admin("POST", "/admin/v1/room", `{"on":true}`)
	for what, res := range map[string]response{
		"anonymous":       h.do("POST", "/api/v1/anonymous", ""),
		"a local program": h.do("POST", "/api/login/bot", ""),
		"the old code":    h.login("Bob", code),
		"a second name":   h.login("Bob", ann),
	} {
		wantProblem(t, what, res, 403, problem.Room)
	}
	for _, res := range []response{h.do("GET", "/", "", "Accept: text/html"), h.do("POST", "/api/login", "user=bot&passwd=x", contentForm)} {
		if len(res.Cookies()) > 0 {
			t.Errorf("%s signs in without the code", res.Request.URL)
		}
	}
	h.wantMe(ann, "Ann/")
	h.withRole("Ada", board.RoleModerator)
	h.admin("POST", "/admin/v1/room", `{"on":false}`)
	h.authHeader(h.login("Bob"))
}
