package transport

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/placed-board/placed/transport/problem"
)

// TestTrustedProxy: clients behind a proxy are limited by their own addresses, and only the proxy's header is trusted.
func TestTrustedProxy(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.Unlimited = []netip.Prefix{netip.MustParsePrefix("192.0.2.99/32")}
		cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
		cfg.RequestsPerSecond, cfg.SignInsPerHour = 3, 2
	})
	ask := func(forwarded string) (ok int) {
		for range 6 {
			if h.do("GET", "/api/v1/config", "", "X-Forwarded-For: "+forwarded).StatusCode == 200 {
				ok++
			}
		}
		return ok
	}
	for i := range 3 {
		if ok := ask(fmt.Sprintf("192.0.2.%d", i+1)); ok < 3 || ok > 4 {
			t.Errorf("client %d: %d of 6 requests", i, ok)
		}
	}
	if ok := ask("192.0.2.99, 192.0.2.4"); ok > 4 {
		t.Errorf("%d of 6 requests of one who claims an unlimited address", ok)
	}
	if ok := ask("192.0.2.99"); ok != 6 {
		t.Errorf("%d of 6 requests of an unlimited address behind the proxy", ok)
	}
	for result, atLeast := range map[string]float64{"used": 18, "claimed": 6, "untrusted": 0} {
		if n := h.count("placed_forwarded_requests_total", "result", result); n < atLeast || atLeast == 0 && n != 0 {
			t.Errorf("%v %s", n, result)
		}
	}
	// The sign-in quota also uses the client's network.
	for i, network := range []string{"198.51.100.1", "198.51.101.1"} {
		for range 2 {
			sign(t, h.do("POST", "/api/v1/anonymous", "", "X-Forwarded-For: "+network))
		}
		wantProblem(t, network, h.do("POST", "/api/v1/anonymous", "", "X-Forwarded-For: "+network), 429, problem.SignIns)
		if n := h.count("placed_http_refusals_total", "code", problem.SignIns); n != float64(i+1) {
			t.Errorf("%v counted", n)
		}
	}
	if strings.Contains(h.logs.String(), "--trusted-proxies") {
		t.Error("a warning of a proxy that is trusted")
	}
}

// TestForwardedByStrangers: a header from an untrusted address is counted and ignored.
func TestForwardedByStrangers(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.Unlimited, cfg.RequestsPerSecond = nil, 3
		cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")}
	})
	refused := 0
	for i := range 6 {
		if h.do("GET", "/api/v1/config", "", fmt.Sprintf("X-Forwarded-For: 192.0.2.%d", i), "X-Forwarded-Proto: https").StatusCode == 429 {
			refused++
		}
	}
	if n := h.count("placed_forwarded_requests_total", "result", "untrusted"); refused < 2 || n != 6 {
		t.Errorf("%d of 6 refused, %v counted", refused, n)
	}
}

// TestSessionsBehindAProxy counts sessions behind one proxy by client address, and releases them when they close.
func TestSessionsBehindAProxy(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.Unlimited, cfg.ConnectionsPerAddress = nil, 2
		cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8")}
	})
	const from, other = "X-Forwarded-For: 192.0.2.1", "X-Forwarded-For: 192.0.2.2"
	first := h.dial(from)
	h.dial(from)
	_, res, err := h.tryDial(from)
	if err == nil || res == nil || res.StatusCode != 429 || res.Header.Get("Retry-After") == "" {
		t.Fatalf("a third session: %v %v", res, err)
	}
	for range 2 {
		h.dial(other)
	}
	if n := h.count("placed_http_refusals_total", "code", problem.Connections); n != 1 {
		t.Errorf("%v counted", n)
	}
	first.Close()
	eventually(t, "the place is free again", func() bool {
		ws, _, err := h.tryDial(from)
		if err == nil {
			t.Cleanup(func() { ws.Close() })
		}
		return err == nil
	})
}

// TestSecureCookies: cookies are Secure if the client reached a trusted proxy over TLS.
func TestSecureCookies(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} })
	for proto, secure := range map[string]bool{"https": true, "HTTPS": true, "http": false, "": false} {
		_, cookie := sign(t, h.do("POST", "/api/login/ann", "", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: "+proto))
		if cookie.Secure != secure {
			t.Errorf("%q: %v", proto, cookie.Secure)
		}
	}
	direct := start(t, nil)
	if _, cookie := sign(t, direct.do("POST", "/api/login/ann", "", "X-Forwarded-Proto: https")); cookie.Secure {
		t.Error("a stranger's header makes a cookie secure")
	}
}
