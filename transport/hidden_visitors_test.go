package transport

import (
	"encoding/json"
	"net/netip"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/testproxy"
	"github.com/placed-board/placed/transport/limit"
)

// TestHiddenVisitorsAreTold: a local proxy that hides addresses disables the limits, so the log (once) and the status warn about it.
// Local users and exempt addresses cause no warning.
func TestHiddenVisitorsAreTold(t *testing.T) {
	trusted := func(cfg *Config) { cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")} }
	for name, c := range map[string]struct {
		change func(*Config)
		visit  func(h *harness)
		told   bool
	}{
		"a proxy that only passes bytes on":  {nil, func(h *harness) { h.do("GET", "http://"+testproxy.New(h.t, h.Addr().String()).Addr()+"/", "") }, true},
		"the same, for a host with a name":   {nil, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org") }, true},
		"a proxy that only tells the scheme": {nil, func(h *harness) { h.do("GET", "/", "", "X-Forwarded-Proto: https") }, true},
		"an untrusted proxy, beside a trusted one": {
			func(cfg *Config) { cfg.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.1/32")} },
			func(h *harness) { h.do("GET", "/", "", "X-Forwarded-For: 192.0.2.1") }, true,
		},
		"a trusted proxy behind such a one":  {trusted, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org", "X-Forwarded-For: 127.0.0.1") }, true},
		"a trusted proxy that tells nothing": {trusted, func(h *harness) { h.do("GET", "/", "", "Host: board.example.org") }, true},
		"more pages than a person has open":  {nil, func(h *harness) { h.openPages(limit.LocalPagesMax + 1) }, true},

		"somebody here": {nil, func(h *harness) {
			h.openPages(limit.LocalPagesMax)
			h.do("GET", "/", "")
			h.do("GET", "/", "", "Host: localhost:"+h.url[strings.LastIndex(h.url, ":")+1:])
		}, false},
		"a program with many sessions": {nil, func(h *harness) {
			for range 2 * limit.LocalPagesMax {
				h.dial()
			}
		}, false},
		"a trusted proxy that tells everything": {trusted, func(h *harness) {
			h.do("GET", "/", "", "Host: board.example.org", "X-Forwarded-For: 192.0.2.1", "X-Forwarded-Proto: https")
			h.do("GET", "/", "", "Host: localhost", "X-Forwarded-For: 127.0.0.1", "X-Forwarded-Proto: http")
		}, false},
		"an exempt office behind a trusted proxy": {
			func(cfg *Config) { trusted(cfg); cfg.Unlimited = []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")} },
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
			if c.told {
				want = 1
				eventually(t, "the log tells", func() bool { return lines() > 0 })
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
