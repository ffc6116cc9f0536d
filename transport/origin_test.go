package transport

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// TestOrigin checks which origins may open a session.
func TestOrigin(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.AllowedOrigins = []string{"https://friend.example", "http://friend.example:444"}
	})
	host := h.Addr().String()
	cookie := "Cookie: " + auth.CookieName + "=" + h.token("ann")
	bearer := h.bearer("ann")
	for _, c := range []struct {
		name   string
		ok     bool
		header []string
	}{
		{"none, nobody", true, nil},
		{"none, bearer token", true, []string{bearer}},
		{"none, cookie", false, []string{cookie}},
		{"none, cookie and bearer token", true, []string{cookie, bearer}},
		{"own host", true, []string{cookie, "Origin: http://" + host}},
		{"own host behind TLS", true, []string{cookie, "Origin: https://" + host}},
		{"allowed", true, []string{cookie, "Origin: https://friend.example"}},
		{"allowed, other scheme", false, []string{cookie, "Origin: http://friend.example"}},
		{"allowed, with its port", true, []string{cookie, "Origin: http://friend.example:444"}},
		{"allowed, other port", false, []string{cookie, "Origin: https://friend.example:444"}},
		{"allowed as a prefix", false, []string{cookie, "Origin: https://friend.example.evil.example"}},
		{"allowed as a suffix", false, []string{cookie, "Origin: https://evilfriend.example"}},
		{"own host as a user", false, []string{cookie, "Origin: http://" + host + "@evil.example"}},
		{"own host as a path", false, []string{cookie, "Origin: http://evil.example/" + host}},
		{"own host, other port", false, []string{cookie, "Origin: http://127.0.0.1:1"}},
		{"own host, with a path", false, []string{cookie, "Origin: http://" + host + "/"}},
		{"own host, other scheme", false, []string{cookie, "Origin: ftp://" + host}},
		{"another", false, []string{cookie, "Origin: https://evil.example"}},
		{"another, nobody", false, []string{"Origin: https://evil.example"}},
		{"another, bearer token", false, []string{bearer, "Origin: https://evil.example"}},
		{"null", false, []string{cookie, "Origin: null"}},
		{"empty", false, []string{cookie, "Origin: "}},
		{"two", false, []string{cookie, "Origin: http://" + host, "Origin: https://evil.example"}},
	} {
		before := h.count("placed_http_refusals_total", problem.Origin)
		ws, res, err := h.tryDial(c.header...)
		if (err == nil) != c.ok {
			t.Errorf("%s: accepted %v, want %v (%v)", c.name, err == nil, c.ok, err)
		}
		if ws != nil {
			ws.Close()
		}
		if err != nil {
			if res == nil || res.StatusCode != http.StatusForbidden {
				t.Errorf("%s: no status 403", c.name)
			}
			if after := h.count("placed_http_refusals_total", problem.Origin); after != before+1 {
				t.Errorf("%s: not counted", c.name)
			}
		}
	}
}

// TestCrossOrigin posts from another site's page.
func TestCrossOrigin(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.AllowedOrigins = []string{"https://friend.example"} })
	cookie := "Cookie: " + auth.CookieName + "=" + h.token("ann")
	post := func(header ...string) response {
		return h.do("POST", "/api/v1/placements", `{"x":1,"y":1,"colour":1}`, append(header, cookie, contentJSON, "Idempotency-Key: k")...)
	}
	wantProblem(t, "another site", post("Sec-Fetch-Site: cross-site", "Origin: https://evil.example"), 403, problem.Origin)
	wantProblem(t, "another site, old browser", post("Origin: https://evil.example"), 403, problem.Origin)
	wantProblem(t, "a sandbox", post("Origin: null"), 403, problem.Origin)
	wantProblem(t, "signing in from another site", h.do("POST", "/api/login/eve", "", "Origin: https://evil.example"), 403, problem.Origin)
	if res := post("Sec-Fetch-Site: same-origin"); res.StatusCode != 200 {
		t.Errorf("the own page: %d", res.StatusCode)
	}
	if res := post("Sec-Fetch-Site: cross-site", "Origin: https://friend.example"); res.StatusCode != 200 {
		t.Errorf("an allowed page: %d", res.StatusCode)
	}
	if _, placed := h.fake.state(); placed != 2 {
		t.Errorf("%d placements, want 2", placed)
	}
}

// TestOtherSites2017 sends cross-origin placements to the 2017 API, as browsers and as bots do.
// Each has the user's modhash, as if it had leaked.
func TestOtherSites2017(t *testing.T) {
	const draw, evil = "/api/place/draw.json", "Origin: https://evil.example"
	open := start(t, nil)
	proxy := start(t, func(cfg *Config) {
		cfg.Auth, cfg.AuthHeader, cfg.TrustedProxies = auth.Proxy, "Remote-User", prefixes("127.0.0.0/8")
	})
	open.fake.publish(7) // the bitmap shows what is placed
	proxy.fake.publish(7)
	for _, c := range []struct {
		name    string
		h       *harness
		who     string
		header  []string
		allowed bool
	}{
		{"a cookie, from a program that names another site", open, "Cookie: " + auth.CookieName + "=" + open.token("ann"), []string{evil}, true},
		{"a cookie, from the own page", open, "Cookie: " + auth.CookieName + "=" + open.token("ann"), []string{"Origin: " + open.url, "Sec-Fetch-Site: same-origin"}, true},
		{"a cookie, from another page", open, "Cookie: " + auth.CookieName + "=" + open.token("ann"), []string{evil, "Sec-Fetch-Site: cross-site"}, false},
		{"a cookie, from another page of the same domain", open, "Cookie: " + auth.CookieName + "=" + open.token("ann"), []string{evil, "Sec-Fetch-Site: same-site"}, false},
		{"a bearer token", open, open.bearer("ann"), []string{evil}, true},
		{"the proxy's user, from the own page", proxy, "Remote-User: ann", []string{"Origin: " + proxy.url}, true},
		{"the proxy's user, from a program", proxy, "Remote-User: ann", nil, true},
		{"the proxy's user, from another page", proxy, "Remote-User: ann", []string{evil, "Sec-Fetch-Site: cross-site"}, false},
		{"the proxy's user, from another page in an old browser", proxy, "Remote-User: ann", []string{evil}, false},
	} {
		var me struct{ Data struct{ Modhash string } }
		if err := json.Unmarshal(c.h.do("GET", "/api/me.json", "", c.who).body, &me); err != nil || me.Data.Modhash == "" {
			t.Fatalf("%s: no modhash: %v", c.name, err)
		}
		_, before := c.h.fake.state()
		res := c.h.do("POST", draw, "x=60&y=2&color=3&uh="+me.Data.Modhash, append(c.header, c.who, contentForm)...)
		if _, placed := c.h.fake.state(); (placed > before) != c.allowed || (res.StatusCode == 200) != c.allowed {
			t.Errorf("%s: %d %s, %d placements", c.name, res.StatusCode, strings.TrimSpace(string(res.body)), placed-before)
		}
	}
}
