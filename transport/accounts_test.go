package transport

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testprovider"
	"github.com/placed-board/placed/test/kit/testwait"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// accountUser is a browser whose requests alternate between two nodes.
type accountUser struct {
	t        *testing.T
	provider *testprovider.Provider
	nodes    [2]*harness
	jar      http.CookieJar
}

func startAccounts(t *testing.T) *accountUser {
	provider := testprovider.Start(t)
	return startAccountsAt(t, provider, provider.Accounts())
}

func startAccountsAt(t *testing.T, provider *testprovider.Provider, accounts []byte, changes ...func(*Config)) *accountUser {
	u, core := &accountUser{t: t, provider: provider}, mem.NewData()
	for i := range u.nodes {
		u.nodes[i] = startNamed(t, core, auth.Accounts, func(cfg *Config) {
			cfg.Accounts.Text, cfg.PublicURL = string(accounts), "https://board.example.org"
			for _, change := range changes {
				change(cfg)
			}
		})
	}
	return u.another()
}

// another returns a browser without cookies.
func (u *accountUser) another() *accountUser {
	other := *u
	other.jar, _ = cookiejar.New(nil)
	return &other
}

func (u *accountUser) do(method, path, body string, header ...string) response {
	u.t.Helper()
	site, header := &url.URL{Scheme: "https", Host: "board.example.org"}, append(header, contentJSON)
	for _, c := range u.jar.Cookies(site) {
		header = append(header, "Cookie: "+c.String())
	}
	u.nodes[0], u.nodes[1] = u.nodes[1], u.nodes[0]
	res := u.nodes[0].do(method, path, body, header...)
	u.jar.SetCookies(site, res.Cookies())
	return res
}

// agree signs in at the provider, and returns the callback path.
func (u *accountUser) agree(provider, id string) string {
	u.t.Helper()
	return u.provider.Agree(u.t, u.do("GET", "/api/v1/accounts/"+provider, "").Header.Get("Location"), id, "Ann Lee").RequestURI()
}

// follow checks where a path redirects to, and who is signed in afterwards.
func (u *accountUser) follow(path, location, user string) {
	u.t.Helper()
	got := u.do("GET", path, "").Header.Get("Location")
	if who := u.nodes[0].stringField(u.do("GET", "/api/v1/me", ""), "user"); got != location || who != user {
		u.t.Errorf("at %q as %q, want %q as %q", got, who, location, user)
	}
}

func (u *accountUser) choose(name string, header ...string) response {
	return u.do("POST", "/api/v1/accounts/name", `{"name":"`+name+`"}`, header...)
}

func TestAccountKeepsItsName(t *testing.T) {
	ann := startAccounts(t)
	h := ann.nodes[0]
	ann.follow(ann.agree("oidc", "1"), "/#name=Ann+Lee", "")
	wantProblem(t, "a reserved name", ann.choose("operator"), 422, problem.Reserved)
	wantProblem(t, "a name of the staff", ann.choose("Moderator"), 422, problem.Reserved)
	h.wantMe(h.authHeader(ann.choose("Ann")), "Ann/")
	wantProblem(t, "a second name", ann.choose("Bob"), 401, problem.Token)
	wantProblem(t, "no account", h.login("Bob"), 403, problem.Auth)

	eve := ann.another()
	eve.follow(eve.agree("oauth2", "1"), "/#name=Ann+Lee", "") // the same ID at another provider
	wantProblem(t, "Ann's name", eve.choose("ann"), 409, problem.NameTaken)
	for _, node := range ann.nodes {
		node.admin("POST", "/admin/v1/room", `{"on":true}`)
	}
	wantProblem(t, "no room code", eve.choose("Eve"), 403, problem.Room)

	phone := ann.another()
	phone.follow(phone.agree("oidc", "1"), "/#sign-in=done", "Ann")
	for _, node := range ann.nodes {
		node.admin("POST", "/admin/v1/invites/revoke", `{"invites":["Ann"]}`)
	}
	phone = ann.another()
	phone.follow(phone.agree("oidc", "1"), "/#sign-in=revoked", "")
}

func TestFailedAccountSignIns(t *testing.T) {
	ann := startAccounts(t)
	ann.provider.SetFault(testprovider.Fault{Path: testprovider.Discovery, Answer: testprovider.Down})
	ann.follow("/api/v1/accounts/oidc", "/#sign-in=away", "")
	ann.provider.SetFault(testprovider.Fault{Claims: map[string]any{"aud": "another site"}})
	ann.follow(ann.agree("oidc", "1"), "/#sign-in=away", "")
	ann.provider.SetFault(testprovider.Fault{})
	ann.follow(ann.agree("oidc", "1")+"&error=access_denied", "/#sign-in=denied", "")

	back, eve := ann.agree("oidc", "1"), ann.another()
	ann.follow(strings.Replace(back, "oidc", "oauth2", 1), "/#sign-in=expired", "")
	eve.follow(back, "/#sign-in=expired", "")
	_, ownState, _ := strings.Cut(eve.agree("oidc", "2"), "&")
	eve.follow(back, "/#sign-in=expired", "")
	annsCode, _, _ := strings.Cut(back, "&")
	eve.follow(annsCode+"&"+ownState, "/#sign-in=away", "")
	for _, u := range []*accountUser{ann, eve} {
		wantProblem(t, "a name after a failure", u.choose("Ann"), 401, problem.Token)
	}
	wantProblem(t, "an unknown provider", ann.do("GET", "/api/v1/accounts/x", ""), 404, problem.NotFound)
}

// Otherwise a rate limit would send a whole crowd back to the start.
func TestWaitingSignInContinues(t *testing.T) {
	limited := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusTooManyRequests) }
	ann := startAccounts(t)
	waitAt := func(path string) (again string) {
		ann.provider.SetFault(testprovider.Fault{Path: path, Answer: limited})
		back := ann.agree("oauth2", "1")
		wantStatus(t, "the waiting page", ann.do("GET", back, ""), 200)
		ann.provider.SetFault(testprovider.Fault{})
		return back + "&waited=1"
	}
	ann.follow(waitAt(testprovider.Token), "/#name=Ann+Lee", "")

	provider := ann.do("GET", waitAt(testprovider.User), "").Header.Get("Location") // the code was used, so Ann gets another
	ann.follow(ann.provider.Agree(t, provider, "1", "Ann Lee").RequestURI(), "/#name=Ann+Lee", "")
}

func TestThrowawayAccountsAreToldWhy(t *testing.T) {
	discord := testprovider.Start(t)
	ann, id := startAccountsAt(t, discord, discord.StandIn(t)), testprovider.DiscordID(1000*time.Hour)
	ann.follow(ann.agree("discord", testprovider.DiscordID(time.Hour)), "/#sign-in=new&days=30", "")
	ann.follow(ann.agree("discord", id), "/#sign-in=outsider", "")
	wantProblem(t, "a name after a refusal", ann.choose("Ann"), 401, problem.Token)
	discord.Join(id, false, 0)
	ann.follow(ann.agree("discord", id), "/#name=Ann+Lee", "")
	ann.nodes[0].wantMe(ann.nodes[0].authHeader(ann.choose("Ann")), "Ann/")

	phone := ann.another() // a later sign-in is checked too
	discord.Join(id, true, 0)
	phone.follow(phone.agree("discord", id), "/#sign-in=outsider", "")
	discord.SetFault(testprovider.Fault{Path: testprovider.DiscordMember, Answer: testprovider.Down})
	phone.follow(phone.agree("discord", id), "/#sign-in=away", "")

	discord.SetFault(testprovider.Fault{Path: testprovider.DiscordMember, Answer: func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "300")
		w.Header().Set("X-RateLimit-Scope", "user")
		w.WriteHeader(http.StatusTooManyRequests)
	}})
	phone.follow(phone.agree("discord", id), "/#sign-in=limited", "")
}

// Otherwise the first guest of an event would find the mistake.
func TestUnusableProviderIsLoggedAtStartup(t *testing.T) {
	provider := testprovider.Start(t)
	provider.SetFault(testprovider.Fault{Metadata: map[string]any{"id_token_signing_alg_values_supported": []string{"HS256"}}})
	h := start(t, func(cfg *Config) {
		cfg.Auth, cfg.Accounts.Text, cfg.PublicURL = auth.Accounts, string(provider.Accounts()), "https://board.example.org"
	})
	wantStatus(t, "the board", h.do("GET", "/api/v1/config", ""), 200)
	testwait.Within(time.Minute)(t, "the warning", func() bool { return h.logs.Count("choose a signing key") == 1 })
}
