package transport

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/signin"
)

// wantSignIn returns the answer and the cookie of signing in.
func wantSignIn(t *testing.T, res response) (auth.SignedIn, *http.Cookie) {
	t.Helper()
	var got auth.SignedIn
	decodeOK(t, res, &got)
	cookies := slices.DeleteFunc(res.Cookies(), func(c *http.Cookie) bool { return c.Name == "reddit_session" && c.Value == got.Token })
	cookies = slices.DeleteFunc(cookies, isUsersCookie)
	if len(cookies) != 1 {
		t.Fatalf("cookies %v", cookies)
	}
	return got, cookies[0]
}

func (h *harness) me(header ...string) (signin.Me, int) {
	h.t.Helper()
	var got signin.Me
	res := h.do("GET", "/api/v1/me", "", header...)
	json.Unmarshal(res.body, &got)
	if res.Header.Get("Cache-Control") != httpjson.CacheNone {
		h.t.Errorf("me may be cached: %q", res.Header.Get("Cache-Control"))
	}
	return got, res.StatusCode
}

// TestLogin signs in by name and is that user by cookie and by token.
func TestLogin(t *testing.T) {
	h := start(t, nil)
	got, cookie := wantSignIn(t, h.do("POST", "/api/login/"+url.PathEscape("Zoë Ω/1"), ""))
	if got.User != "Zoë Ω/1" || got.Anonymous || got.Token == "" || got.ExpiresMs < time.Now().UnixMilli() {
		t.Errorf("got %+v", got)
	}
	if cookie.Name != h.auth.Signer().CookieName() || !cookie.HttpOnly || cookie.SameSite != http.SameSiteLaxMode || cookie.Secure || cookie.Path != "/" || cookie.MaxAge != 0 || cookie.Value != got.Token {
		t.Errorf("cookie %+v", cookie)
	}
	for _, header := range []string{h.cookieOf(cookie.Value), "Authorization: Bearer " + got.Token, "Authorization: bearer " + got.Token} {
		if m, status := h.me(header); status != 200 || m.User != "Zoë Ω/1" || m.Turn != 3 || m.WaitMs != 1234 || m.Anonymous {
			t.Errorf("unexpected response: %d %+v", status, m)
		}
	}
	if m, status := h.me(); status != 200 || m.User != "" {
		t.Errorf("nobody: %d %+v", status, m)
	}
	if m, _ := h.me(h.cookieOf(cookie.Value), h.bearer("ann")); m.User != "ann" {
		t.Errorf("a bearer token does not take precedence over the cookie: %+v", m)
	}
	res := h.do("POST", "/api/logout", "")
	if c := res.Cookies(); res.StatusCode != 204 || len(c) != 1 || c[0].MaxAge >= 0 || c[0].Value != "" {
		t.Errorf("logout: %d %v", res.StatusCode, c)
	}
}

func TestLoginRefused(t *testing.T) {
	h := start(t, nil)
	for _, c := range []struct {
		path, code string
	}{
		{"/api/login/" + strings.Repeat("x", 49), problem.UserName},
		{"/api/login/%20ann", problem.UserName},
		{"/api/login/a%0Ab", problem.UserName},
		{"/api/login/%ff", problem.UserName},
		{"/api/login/anon-abc", problem.Reserved},
		{"/api/login/ANON-abc", problem.Reserved},
		{"/api/login/anon-", problem.Reserved},
	} {
		wantProblem(t, c.path, h.do("POST", c.path, ""), 422, c.code)
	}
	wantProblem(t, "no name", h.do("POST", "/api/login/", ""), 404, problem.NotFound)
	for _, kind := range []string{"anonymous", "named"} {
		h.wantCount(0, "placed_sign_ins_total", kind)
	}
}

// TestAnonymous gets an identity, keeps it, and gets a new one for a bad cookie.
func TestAnonymous(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.SecureCookies = true })
	got, cookie := wantSignIn(t, h.do("POST", "/api/v1/anonymous", ""))
	if !strings.HasPrefix(string(got.User), names.AnonymousPrefix) || len(got.User) != len(names.AnonymousPrefix)+16 || !got.Anonymous || !cookie.Secure || cookie.MaxAge < 86400 {
		t.Errorf("got %+v %+v", got, cookie)
	}
	if m, _ := h.me("Authorization: Bearer " + got.Token); m.User != got.User || !m.Anonymous {
		t.Errorf("got %+v", m)
	}
	again, _ := wantSignIn(t, h.do("POST", "/api/v1/anonymous", "", h.cookieOf(cookie.Value)))
	if again.User != got.User || !again.Anonymous {
		t.Errorf("a second request changed the user to %q", again.User)
	}
	other, _ := wantSignIn(t, h.do("POST", "/api/v1/anonymous", "", h.cookieOf("bad")))
	if other.User == got.User {
		t.Error("two visitors got the same name")
	}
	h.wantCount(2, "placed_sign_ins_total", "anonymous")
}

// TestBadTokens checks that forged and expired tokens are refused and counted.
func TestBadTokens(t *testing.T) {
	h := start(t, nil)
	good := h.token("ann")
	raw, _ := base64.RawURLEncoding.DecodeString(good)
	changed := func(change func(b []byte) []byte) string {
		return base64.RawURLEncoding.EncodeToString(change(append([]byte(nil), raw...)))
	}
	other := auth.NewSigner([]byte(strings.Repeat("another key ", 4)), auth.Open)
	expired := h.auth.Signer().Seal(auth.Identity{User: "ann", Expires: time.Now().Add(-time.Second)})
	for name, c := range map[string]struct{ token, reason string }{
		"empty":            {"", "forged"},
		"garbage":          {"%%%", "forged"},
		"another key":      {other.Seal(auth.Identity{User: "ann", Expires: time.Now().Add(time.Hour)}), "forged"},
		"another user":     {changed(func(b []byte) []byte { b[len(b)-sha256.Size-1] = 'b'; return b }), "forged"},
		"a later expiry":   {changed(func(b []byte) []byte { b[5]++; return b }), "forged"},
		"a flag":           {changed(func(b []byte) []byte { b[1] ^= 1; return b }), "forged"},
		"a cut signature":  {changed(func(b []byte) []byte { return b[:len(b)-1] }), "forged"},
		"no signature":     {changed(func(b []byte) []byte { return b[:len(b)-sha256.Size] }), "forged"},
		"padded":           {good + "=", "forged"},
		"a loose last bit": {looseLastBit(t, good), "forged"},
		"very long":        {strings.Repeat("A", 5000), "forged"},
		"expired":          {expired, "expired"},
		"the admin token":  {testToken, "forged"},
	} {
		before := h.count("placed_bad_tokens_total", c.reason)
		res := h.do("GET", "/api/v1/me", "", "Authorization: Bearer "+c.token)
		p := wantProblem(t, name, res, 401, problem.Token)
		if res.Header.Get("WWW-Authenticate") != "Bearer" || strings.Contains(p.Detail, "ann") {
			t.Errorf("%s: %v %+v", name, res.Header, p)
		}
		if h.count("placed_bad_tokens_total", c.reason) != before+1 {
			t.Errorf("%s: not counted as %s", name, c.reason)
		}
	}
	res := h.do("GET", "/api/v1/me", "", h.cookieOf(expired))
	wantProblem(t, "an expired cookie", res, 401, problem.Token)
	if c := res.Cookies(); len(c) != 1 || c[0].MaxAge >= 0 {
		t.Errorf("the browser keeps an expired cookie: %v", c)
	}
	for _, header := range []string{"Authorization: Bearer " + expired, "Authorization: Basic YTpi"} {
		res := h.do("GET", "/api/v1/me", "", h.cookieOf(good), header)
		wantProblem(t, header, res, 401, problem.Token)
		if c := res.Cookies(); len(c) != 0 {
			t.Errorf("%s: the valid cookie is deleted, and its owner loses their name: %v", header, c)
		}
	}
	if strings.Contains(h.logs.String(), good) {
		t.Error("a token is logged")
	}
}

// looseLastBit returns another text that a careless decoder takes for the same bytes.
func looseLastBit(t *testing.T, token string) string {
	t.Helper()
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	if len(token)%4 == 0 {
		t.Fatal("the token has no loose bits: use a name of another length")
	}
	i := strings.IndexByte(alphabet, token[len(token)-1])
	return token[:len(token)-1] + string(alphabet[i|1])
}

// TestSignInQuota exceeds an address's quota through each way of getting an identity.
func TestSignInQuota(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.SignInsPerHour = 3; cfg.RequestsPerSecond = 10_000 })
	wantSignIn(t, h.do("POST", "/api/v1/anonymous", ""))
	wantSignIn(t, h.do("POST", "/api/login/ann", ""))
	if res := h.do("GET", "/", "", "Sec-Fetch-Dest: document"); len(res.Cookies()) != 1 {
		t.Error("the page comes without an identity")
	}
	p := wantProblem(t, "anonymous", h.do("POST", "/api/v1/anonymous", ""), 429, problem.SignIns)
	if p.RetryAfterMs < 19*60*1000 || p.RetryAfterMs > 20*60*1000 {
		t.Errorf("try again in %d ms", p.RetryAfterMs)
	}
	wantProblem(t, "named", h.do("POST", "/api/login/bob", ""), 429, problem.SignIns)
	if res := h.do("GET", "/", "", "Sec-Fetch-Dest: document"); res.StatusCode != 200 || len(res.Cookies()) != 0 {
		t.Errorf("the page: %d, %v", res.StatusCode, res.Cookies())
	}
	if _, cookie := wantSignIn(t, h.do("POST", "/api/v1/anonymous", "", h.bearer("ann"))); cookie.Value == "" {
		t.Error("a signed-in user got no cookie")
	}
	for range 3 {
		if h.clients.TakeSignIn(&http.Request{RemoteAddr: "127.0.0.100:1"}) != nil {
			t.Error("one address has used up its neighbour's sign-ins")
		}
	}
	if h.clients.TakeSignIn(&http.Request{RemoteAddr: "127.0.0.200:1"}) == nil {
		t.Error("a third address of the range is not limited")
	}
	if h.clients.TakeSignIn(&http.Request{RemoteAddr: "127.0.1.1:1"}) != nil {
		t.Error("another range is limited")
	}
}

// TestOneGuestCountsOnce: opening the page and then choosing a name counts once against the quota.
// The retired identity cannot be used again.
func TestOneGuestCountsOnce(t *testing.T) {
	const guests = 10
	h := start(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.SignInsPerHour = guests; cfg.RequestsPerSecond = 10_000 })
	var cookies []*http.Cookie
	for i := range guests {
		page := h.do("GET", "/", "", "Sec-Fetch-Dest: document")
		if len(page.Cookies()) != 1 {
			t.Fatalf("guest %d gets no identity with the page", i)
		}
		cookie := page.Cookies()[0]
		cookies = append(cookies, cookie)
		got, _ := wantSignIn(t, h.do("POST", fmt.Sprintf("/api/login/guest-%d", i), "", h.cookieOf(cookie.Value)))
		if got.User != board.UserID(fmt.Sprintf("guest-%d", i)) || got.Anonymous {
			t.Fatalf("guest %d is %+v", i, got)
		}
	}
	for _, cookie := range cookies {
		old := h.cookieOf(cookie.Value)
		p := wantProblem(t, "a second name for one identity", h.do("POST", "/api/login/more", "", old), 429, problem.SignIns)
		if !strings.Contains(p.Detail, "10 new guests an hour") || p.RetryAfterMs < 1000 {
			t.Errorf("the refusal does not say how many and when: %+v", p)
		}
		wantProblem(t, "a replaced identity", h.do("GET", "/api/v1/me", "", old), 401, problem.Token)
	}
	h.wantCount(2*guests, "placed_bad_tokens_total", "given_up")
}
