package transport

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testproxy"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// TestTrustedProxy: clients behind a proxy are limited by their own addresses, and only the proxy's header is trusted.
func TestTrustedProxy(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) {
		cfg.Unlimited = prefixes("192.0.2.99/32")
		cfg.TrustedProxies = prefixes("127.0.0.1/32")
		cfg.RequestsPerSecond, cfg.SignInsPerHour = 3, 2
	}, func(t *testing.T, h *harness) {
		countAllowed := func(forwarded string) (ok int) {
			for range 6 {
				if h.do("GET", "/api/v1/config", "", "X-Forwarded-For: "+forwarded).StatusCode == 200 {
					ok++
				}
			}
			return ok
		}
		for i := range 3 {
			if ok := countAllowed(fmt.Sprintf("192.0.2.%d", i+1)); ok < 3 || ok > 4 {
				t.Errorf("client %d: %d of 6 requests", i, ok)
			}
		}
		if ok := countAllowed("192.0.2.99, 192.0.2.4"); ok > 4 {
			t.Errorf("%d of 6 requests allowed for a client that claims an unlimited address", ok)
		}
		if ok := countAllowed("192.0.2.99"); ok != 6 {
			t.Errorf("%d of 6 requests of an unlimited address behind the proxy, want 6", ok)
		}
		for result, atLeast := range map[string]float64{"used": 18, "claimed": 6, "untrusted": 0} {
			if n := h.count("placed_forwarded_requests_total", result); n < atLeast || atLeast == 0 && n != 0 {
				t.Errorf("%v %s", n, result)
			}
		}
		// The sign-in quota also uses the client's network.
		for i, network := range []string{"198.51.100.1", "198.51.101.1"} {
			for range 2 {
				wantSignIn(t, h.do("POST", "/api/v1/anonymous", "", "X-Forwarded-For: "+network))
			}
			wantProblem(t, network, h.do("POST", "/api/v1/anonymous", "", "X-Forwarded-For: "+network), 429, problem.SignIns)
			h.wantCount(float64(i+1), "placed_http_refusals_total", problem.SignIns)
		}
		if strings.Contains(h.logs.String(), "--trusted-proxies") {
			t.Error("unexpected warning about a trusted proxy")
		}
	})
}

// TestUntrustedForwardedHeader: a header from an untrusted address is counted and ignored.
func TestUntrustedForwardedHeader(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) {
		cfg.Unlimited, cfg.RequestsPerSecond = nil, 3
		cfg.TrustedProxies = prefixes("10.0.0.0/8")
	}, func(t *testing.T, h *harness) {
		h.peer = "198.51.100.7"
		refused := 0
		for i := range 6 {
			if h.do("GET", "/api/v1/config", "", fmt.Sprintf("X-Forwarded-For: 192.0.2.%d", i), "X-Forwarded-Proto: https").StatusCode == 429 {
				refused++
			}
		}
		if n := h.count("placed_forwarded_requests_total", "untrusted"); refused < 2 || n != 6 {
			t.Errorf("%d of 6 refused, %v counted", refused, n)
		}
	})
}

// TestSessionsBehindAProxy counts sessions behind one proxy by client address, and releases them when they close.
func TestSessionsBehindAProxy(t *testing.T) {
	h := start(t, func(cfg *Config) {
		cfg.Unlimited, cfg.ConnectionsPerAddress = nil, 2
		cfg.TrustedProxies = prefixes("127.0.0.0/8")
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
	h.wantCount(1, "placed_http_refusals_total", problem.Connections)
	first.Close()
	eventually(t, "the connection slot is free", func() bool {
		ws, _, err := h.tryDial(from)
		if err == nil {
			t.Cleanup(func() { ws.Close() })
		}
		return err == nil
	})
}

// TestSecureCookies: cookies are Secure if the client reached a trusted proxy over TLS.
func TestSecureCookies(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") })
	for proto, secure := range map[string]bool{"https": true, "HTTPS": true, "http": false, "": false} {
		_, cookie := wantSignIn(t, h.do("POST", "/api/login/ann", "", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: "+proto))
		if cookie.Secure != secure {
			t.Errorf("%q: %v", proto, cookie.Secure)
		}
	}
	public := start(t, func(cfg *Config) { cfg.PublicURL = "https://board.example.org" })
	if _, cookie := wantSignIn(t, public.do("POST", "/api/login/ann", "")); !cookie.Secure {
		t.Error("the public URL is https, but the cookie is not secure")
	}
	direct := start(t, nil)
	if _, cookie := wantSignIn(t, direct.do("POST", "/api/login/ann", "", "X-Forwarded-Proto: https")); cookie.Secure {
		t.Error("an untrusted header makes a cookie secure")
	}
}

// TestLocalProxyWarning: a local proxy that hides addresses disables the limits, so the log (once) and the status warn about it.
// Local users and exempt addresses cause no warning.
func TestLocalProxyWarning(t *testing.T) {
	trusted := func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") }
	for name, c := range map[string]struct {
		change func(*Config)
		visit  func(h *harness)
		warns  bool
	}{
		"a proxy that only passes bytes on":     {nil, func(h *harness) { h.do("GET", "http://"+testproxy.New(h.t, h.Addr().String()).Addr()+"/", "") }, true},
		"the same, for a host with a name":      {nil, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org") }, true},
		"a proxy that only sends the scheme":    {nil, func(h *harness) { h.do("GET", "/", "", "X-Forwarded-Proto: https") }, true},
		"a trusted proxy behind such a one":     {trusted, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org", "X-Forwarded-For: 127.0.0.1") }, true},
		"a trusted proxy that sends no headers": {trusted, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org") }, true},
		"more pages than a person has open":     {nil, func(h *harness) { h.openPages(limit.LocalPagesMax + 1) }, true},

		"a local user": {nil, func(h *harness) {
			h.openPages(limit.LocalPagesMax)
			h.do("GET", "/", "")
			h.do("GET", "/", "", "Host: localhost:"+h.url[strings.LastIndex(h.url, ":")+1:])
		}, false},
		"a program with many sessions": {nil, func(h *harness) {
			for range 2 * limit.LocalPagesMax {
				h.dial()
			}
		}, false},
		"a trusted proxy that sends all headers": {trusted, func(h *harness) {
			h.do("GET", "/", "", "Host: board.example.org", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https")
			h.do("GET", "/", "", "Host: localhost", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Proto: http")
		}, false},
		"the health check of HAProxy, which names no host": {trusted, func(h *harness) {
			conn := testport.Dial(h.t, strings.TrimPrefix(h.url, "http://"))
			_, _ = io.WriteString(conn, "GET /livez HTTP/1.0\r\n\r\n")
			if answer, err := io.ReadAll(conn); !strings.Contains(string(answer), " 200 ") {
				h.t.Errorf("got %q, %v", answer, err)
			}
		}, false},
		"an exempt office behind a trusted proxy": {
			func(cfg *Config) { trusted(cfg); cfg.Unlimited = prefixes("192.0.2.0/24") },
			func(h *harness) {
				h.do("GET", "/", "", "Host: board.example.org", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https")
			}, false,
		},
	} {
		t.Run(name, func(t *testing.T) {
			h := start(t, c.change)
			lines := func() int { return strings.Count(h.logs.String(), "no limits apply") }
			c.visit(h)
			want := 0
			if c.warns {
				want = 1
				eventually(t, "the warning is logged", func() bool { return lines() > 0 })
				h.do("GET", "/", "", "Host: board.example.org")
			}
			if lines() != want {
				t.Errorf("%d lines, want %d: %s", lines(), want, h.logs)
			}
			var status board.Status
			if err := json.Unmarshal(h.admin("GET", "/admin/v1/status", "").body, &status); err != nil || len(status.Warnings) != want {
				t.Errorf("the status warns of %q, %v", status.Warnings, err)
			}
		})
	}
}

// openPages opens the websockets of pages, as browsers do.
func (h *harness) openPages(n int) {
	h.t.Helper()
	for range n {
		h.dial("Origin: " + h.url)
	}
}

// TestCDNWarning: the status warns of a CDN in front of a trusted proxy. A forged address names no CDN.
func TestCDNWarning(t *testing.T) {
	const cloudflare, fastly = "add cloudflare to --trusted-proxies", "add fastly to --trusted-proxies"
	for _, c := range []struct{ requests, want string }{
		{"192.0.2.1, 172.64.0.1; 192.0.2.2", cloudflare},
		{"2a04:4e42::1", fastly}, // the trusted proxy has replaced the CDN's header
		{"192.0.2.1, 198.51.100.1", "untrusted proxy"},
		{"172.64.0.1, 198.51.100.1; 192.0.2.2", ""},
	} {
		bubbleHTTP(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") }, func(t *testing.T, h *harness) {
			for forwarded := range strings.SplitSeq(c.requests, "; ") {
				h.do("GET", "/api/v1/config", "", "X-Forwarded-For: "+forwarded)
			}
			if got := strings.Join(h.clients.Warnings(), "\n"); !strings.Contains(got, c.want) || c.want == "" && got != "" {
				t.Errorf("%s: got %q, want %q", c.requests, got, c.want)
			}
			time.Sleep(10 * time.Minute)
			if got := h.clients.Warnings(); len(got) > 0 {
				t.Errorf("%s: ten minutes later, got %q", c.requests, got)
			}
		})
	}
}

// TestForwardedWarning checks that an untrusted proxy causes one warning, and that its header is ignored.
func TestForwardedWarning(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.RequestsPerSecond = 3 }, func(t *testing.T, h *harness) {
		h.peer = "198.51.100.7"
		refused := 0
		for i := range 6 {
			if h.do("GET", "/api/v1/config", "", fmt.Sprintf("X-Forwarded-For: 10.0.0.%d", i)).StatusCode == 429 {
				refused++
			}
		}
		if refused < 2 {
			t.Errorf("%d of 6 refused: an untrusted header bypasses the limit", refused)
		}
		if n := strings.Count(h.logs.String(), "through an untrusted proxy"); n != 1 {
			t.Errorf("%d warnings, want 1", n)
		}
		warns := func() bool { return strings.Contains(fmt.Sprint(h.clients.Warnings()), "untrusted proxy") }
		if !warns() {
			t.Error("the status does not warn of the proxy")
		}
		if h.do("GET", "/api/v1/config", ""); warns() {
			t.Error("the status warns of a proxy, although a visitor has come directly")
		}
	})
	// A proxy on the same machine, as most are, needs no flag for the limits.
	local := start(t, nil)
	for range 3 {
		local.do("GET", "/api/v1/config", "", "X-Forwarded-For: 10.0.0.1")
	}
	if warnings := local.clients.Warnings(); len(warnings) != 1 || !strings.Contains(warnings[0], "moderators") {
		t.Errorf("a local proxy causes the warnings %q, want only the one about moderators", warnings)
	}
	trusted := start(t, func(cfg *Config) { cfg.TrustedProxies = prefixes("127.0.0.1/32") })
	trusted.do("GET", "/api/v1/config", "", "X-Forwarded-For: 10.0.0.1")
	if warnings := trusted.clients.Warnings(); len(warnings) > 0 {
		t.Errorf("a trusted proxy causes the warnings %q", warnings)
	}
}
