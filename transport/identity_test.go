package transport

import (
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testrequest"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// browser keeps cookies as browsers do: by host and path, for all ports alike.
type browser struct {
	t *testing.T
	http.Client
}

func newBrowser(t *testing.T) *browser {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &browser{t: t, Client: http.Client{Jar: jar, Timeout: 20 * time.Second}}
}

// call sends a request as the page of that server does, and returns the answer.
func (b *browser) call(method, address string) string {
	b.t.Helper()
	var header []string
	if strings.HasSuffix(address, "/") {
		header = append(header, "Sec-Fetch-Dest: document")
	}
	res, body := testrequest.Do(b.t, &b.Client, method, address, "", header...)
	if res.StatusCode >= 300 {
		b.t.Fatalf("%s %s: %d %s", method, address, res.StatusCode, body)
	}
	return string(body)
}

// TestBoardsOfOneHost visits three boards on one host, one of them under a base path.
// Each keeps its own identity and cooldown, and signing out of one does not affect the others.
func TestBoardsOfOneHost(t *testing.T) {
	var boards []string
	var servers []*harness
	for _, change := range []func(*Config){
		func(c *Config) { c.SessionKey = []byte(strings.Repeat("a", SessionKeyBytes)) },
		func(c *Config) { c.SessionKey = []byte(strings.Repeat("b", SessionKeyBytes)) },
		func(c *Config) { c.SessionKey, c.BasePath = []byte(strings.Repeat("c", SessionKeyBytes)), "/board" },
	} {
		h := start(t, func(c *Config) { c.Web = testPage(); change(c) })
		boards, servers = append(boards, h.url+h.cfg.BasePath), append(servers, h)
	}
	b := newBrowser(t)
	visitAll := func() (users []string) {
		for _, address := range boards {
			b.call("GET", address+"/")
			users = append(users, b.call("GET", address+"/api/v1/me"))
		}
		return users
	}
	first := visitAll()
	if again := visitAll(); !slices.Equal(first, again) || !strings.Contains(first[0], "anon-") {
		t.Errorf("first %q, then %q", first, again)
	}
	b.call("POST", boards[1]+"/api/login/ann") // with the cookie of 2017, which all boards share
	if now := visitAll(); now[0] != first[0] || now[2] != first[2] || !strings.Contains(now[1], `"ann"`) {
		t.Errorf("ann signed in to the second board: %q, before %q", now, first)
	}
	b.call("POST", boards[0]+"/api/logout")
	if now := visitAll(); now[0] == first[0] || now[2] != first[2] || !strings.Contains(now[1], `"ann"`) {
		t.Errorf("after signing out of the first board: %q, before %q", now, first)
	}

	// Cookies from before each board had its own cookie name.
	old := newBrowser(t)
	here, err := url.Parse(boards[0])
	if err != nil {
		t.Fatal(err)
	}
	old.Jar.SetCookies(here, []*http.Cookie{{Name: auth.CookieName, Value: servers[0].token("zoe"), Path: "/"}})
	if mine, other := old.call("GET", boards[0]+"/api/v1/me"), old.call("GET", boards[1]+"/api/v1/me"); !strings.Contains(mine, `"zoe"`) || strings.Contains(other, "zoe") {
		t.Errorf("an old cookie is %s here and %s elsewhere", mine, other)
	}
	old.call("POST", boards[1]+"/api/logout")
	if mine := old.call("GET", boards[0]+"/api/v1/me"); !strings.Contains(mine, `"zoe"`) {
		t.Errorf("another board has taken the old cookie away: %s", mine)
	}
	old.call("POST", boards[0]+"/api/v1/anonymous") // as the page does: the cookie gets its new name
	if names := slices.DeleteFunc(old.Jar.Cookies(here), isHint); len(names) != 1 || names[0].Name != servers[0].auth.Signer().CookieName() {
		t.Errorf("cookies %v", names)
	}
	old.call("POST", boards[0]+"/api/logout")
	if left := old.Jar.Cookies(here); len(left) != 1 || !isUsersCookie(left[0]) {
		t.Errorf("signing out leaves %v", left)
	}
	if me := old.call("GET", boards[0]+"/api/v1/me"); strings.Contains(me, "zoe") {
		t.Errorf("after signing out, the browser is %s", me)
	}
}

// TestNamesHaveOneSpelling: all spellings of a name sign in the same user.
// An existing user with an older spelling keeps it, along with their cooldown and bans.
func TestNamesHaveOneSpelling(t *testing.T) {
	const composed, decomposed = board.UserID("Ren\u00e9"), "Rene\u0301"
	open, byJWT := start(t, nil), startJWT(t, nil)
	byProxy := start(t, func(c *Config) {
		c.Auth, c.AuthHeader, c.TrustedProxies = auth.Proxy, "Remote-User", prefixes("127.0.0.0/8")
	})
	signedIn := map[string]func(name string) board.UserID{
		"open": func(name string) board.UserID {
			got, _ := wantSignIn(t, open.do("POST", "/api/login/"+url.PathEscape(name), ""))
			return got.User
		},
		"jwt": func(name string) board.UserID {
			m, _ := byJWT.me("Authorization: Bearer " + newJWT(t, name, time.Hour))
			return m.User
		},
		"proxy": func(name string) board.UserID {
			m, _ := byProxy.me("Remote-User: " + name)
			return m.User
		},
	}
	for _, known := range []board.UserID{"somebody", decomposed} {
		want := composed
		if known == decomposed {
			want = decomposed
		}
		open.fake.known, byJWT.fake.known, byProxy.fake.known = []board.UserID{known}, []board.UserID{known}, []board.UserID{known}
		for mode, signIn := range signedIn {
			if got := signIn(decomposed); got != want {
				t.Errorf("%s: %+q signs in as %+q, want %+q", mode, decomposed, got, want)
			}
			if got := signIn(string(composed)); got != composed {
				t.Errorf("%s: %+q signs in as %+q", mode, composed, got)
			}
		}
	}
	open = startReal(t, nil, nil)
	open.paint(composed, 0, 0)
	if res := open.admin("POST", "/admin/v1/bans", `{"user":"`+decomposed+`"}`); !strings.Contains(string(res.body), `"user":"`+string(composed)+`"`) {
		t.Errorf("a ban of %+q: %s", decomposed, res.body)
	}
	if res := open.admin("POST", "/admin/v1/bans", `{"user":"Zoe\u0308\u200b","unseen":true}`); !strings.Contains(string(res.body), `"user":"Zoë"`) {
		t.Errorf("a ban of an unseen user: %s", res.body)
	}
	wantProblem(t, "an operator's name", open.do("POST", "/api/login/0perator", ""), 422, problem.Reserved)
	wantProblem(t, "an operator's name", byProxy.do("GET", "/api/v1/me", "", "Remote-User: operator"), 422, problem.UserName)
	wantProblem(t, "an operator's name", byJWT.do("GET", "/api/v1/me", "", "Authorization: Bearer "+newJWT(t, "placed", time.Hour)), 401, problem.Token)
	if p := wantProblem(t, "a long name", open.do("POST", "/api/login/"+strings.Repeat("x", 50), ""), 422, problem.UserName); !strings.Contains(p.Detail, "remove 2") {
		t.Errorf("a long name: %q", p.Detail)
	}
}
