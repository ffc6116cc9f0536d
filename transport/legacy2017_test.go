package transport

import (
	"encoding/json"
	"net/netip"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/auth"
)

// TestOtherSites2017 sends cross-origin placements to the 2017 API, as browsers and as bots do.
// Each has the user's modhash, as if it had leaked.
func TestOtherSites2017(t *testing.T) {
	const draw, evil = "/api/place/draw.json", "Origin: https://evil.example"
	open := start(t, nil)
	proxy := start(t, func(cfg *Config) {
		cfg.Auth, cfg.AuthHeader, cfg.TrustedProxies = auth.Proxy, "Remote-User", []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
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
		{"a bearer token", open, "Authorization: Bearer " + open.token("ann"), []string{evil}, true},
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
		res := c.h.do("POST", draw, "x=60&y=2&color=3&uh="+me.Data.Modhash, append(c.header, c.who, "Content-Type: application/x-www-form-urlencoded")...)
		if _, placed := c.h.fake.state(); (placed > before) != c.allowed || (res.StatusCode == 200) != c.allowed {
			t.Errorf("%s: %d %s, %d placements", c.name, res.StatusCode, strings.TrimSpace(string(res.body)), placed-before)
		}
	}
}
