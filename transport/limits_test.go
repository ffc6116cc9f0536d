package transport

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// TestRequestRate sends more requests than an address may, and one from another.
func TestRequestRate(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.RequestsPerSecond = 10 }, func(t *testing.T, b *bubbleServer) {
		get := func(addr, path string) int {
			t.Helper()
			nc := b.connect(t, addr)
			defer nc.Close()
			res := ask(t, nc, bufio.NewReader(nc), "GET "+path+" HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
			body, _ := io.ReadAll(res.Body)
			if res.StatusCode == 429 {
				wantProblem(t, addr, response{res, body}, 429, "rate")
			}
			return res.StatusCode
		}
		many := func(n int, addr, path string) (ok int) {
			for range n {
				if get(addr, path) == 200 {
					ok++
				}
			}
			return ok
		}
		if ok := many(15, "192.0.2.1", "/api/v1/config"); ok != 10 {
			t.Errorf("%d of 15 requests at once, want 10", ok)
		}
		if ok := many(3, "192.0.2.1", "/livez"); ok != 3 {
			t.Errorf("%d of 3 probes", ok)
		}
		if ok := many(5, "::ffff:192.0.2.1", "/api/v1/config"); ok != 0 {
			t.Errorf("%d of 5 from the same address written as IPv6", ok)
		}
		if ok := many(5, "192.0.2.2", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 5 from another address", ok)
		}
		if ok := many(8, "2001:db8:1:2::1", "/api/v1/config") + many(8, "2001:db8:1:2:ffff::2", "/api/v1/config"); ok != 10 {
			t.Errorf("%d of 16 from one IPv6 /64", ok)
		}
		if ok := many(5, "2001:db8:1:3::1", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 5 from the next /64", ok)
		}
		if ok := many(50, "127.0.0.5", "/api/v1/config"); ok != 50 {
			t.Errorf("%d of 50 from an unlimited address", ok)
		}
		<-time.After(500 * time.Millisecond)
		if ok := many(15, "192.0.2.1", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 15 half a second later, want 5", ok)
		}
		if n := count(t, b.reg, "placed_http_refusals_total", "code", "rate"); n != 5+5+6+10 {
			t.Errorf("%v counted", n)
		}
	})
}

// TestConnectionsPerAddress exceeds an address's connection limit. The first extra connections get an error, and later ones are closed.
// Other addresses are unaffected, and closing a connection frees its slot.
func TestConnectionsPerAddress(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.ConnectionsPerAddress = 2 }, func(t *testing.T, b *bubbleServer) {
		ask := func(nc net.Conn) string {
			t.Helper()
			go io.WriteString(nc, "GET /api/v1/config HTTP/1.1\r\nHost: x\r\n\r\n")
			res, err := http.ReadResponse(bufio.NewReader(nc), nil)
			if err != nil {
				return "closed"
			}
			body, _ := io.ReadAll(res.Body)
			if res.StatusCode == 429 {
				wantProblem(t, "too many", response{res, body}, 429, problem.Connections)
				if !res.Close {
					t.Error("the connection stays open")
				}
			}
			return fmt.Sprint(res.StatusCode)
		}
		const addr = "192.0.2.1"
		first := b.connect(t, addr)
		second := b.dial(t) // a session counts like any other
		if got := ask(first); got != "200" {
			t.Errorf("the first: %s", got)
		}
		third, fourth := b.connect(t, addr), b.connect(t, addr)
		fifth := b.connect(t, addr)
		for name, c := range map[string]struct {
			nc   net.Conn
			want string
		}{"third": {third, "429"}, "fourth": {fourth, "429"}, "fifth": {fifth, "closed"}} {
			if got := ask(c.nc); got != c.want {
				t.Errorf("the %s: %s, want %s", name, got, c.want)
			}
		}
		if got := ask(b.connect(t, "192.0.2.9")); got != "200" {
			t.Errorf("another address: %s", got)
		}
		for range 10 {
			if got := ask(b.connect(t, "127.0.0.1")); got != "200" {
				t.Errorf("an unlimited address: %s", got)
			}
		}
		if n := count(t, b.reg, "placed_http_refusals_total", "code", problem.Connections); n != 3 {
			t.Errorf("%v counted", n)
		}
		second.Close()
		third.Close()
		fourth.Close()
		synctest.Wait()
		if got := ask(b.connect(t, addr)); got != "200" {
			t.Errorf("after places were given back: %s", got)
		}
	})
}

// TestForwardedWarning checks that an untrusted proxy causes one warning, and that its header is ignored.
func TestForwardedWarning(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.Unlimited = nil; cfg.RequestsPerSecond = 3 })
	refused := 0
	for i := range 6 {
		if h.do("GET", "/api/v1/config", "", fmt.Sprintf("X-Forwarded-For: 10.0.0.%d", i)).StatusCode == 429 {
			refused++
		}
	}
	if refused < 2 {
		t.Errorf("%d of 6 refused: a header decides about limits", refused)
	}
	if n := strings.Count(h.logs.String(), "forwards for others"); n != 1 {
		t.Errorf("%d warnings", n)
	}
	// A proxy on the same machine, as most are: nobody who comes through it has limits.
	exempt := start(t, nil)
	for range 3 {
		exempt.do("GET", "/api/v1/config", "", "X-Forwarded-For: 10.0.0.1")
	}
	if n := strings.Count(exempt.logs.String(), "no limits apply"); n != 1 {
		t.Errorf("%d warnings of an exempt address", n)
	}
}

func TestConfigValidate(t *testing.T) {
	good := testConfig()
	if err := good.Validate(); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*Config){
		"address":             func(c *Config) { c.Listen = "" },
		"admin token":         func(c *Config) { c.AdminToken = "short" },
		"session key":         func(c *Config) { c.SessionKey = nil },
		"origin":              func(c *Config) { c.AllowedOrigins = []string{"https://a.example/"} },
		"connections":         func(c *Config) { c.ConnectionsPerAddress = 0 },
		"messages per second": func(c *Config) { c.MessagesPerSecond = -1 },
		"ping after":          func(c *Config) { c.PingAfter = 0 },
		"dead after":          func(c *Config) { c.DeadAfter = c.PingAfter },
		"prefix":              func(c *Config) { c.Unlimited = []netip.Prefix{{}} },
		"drain":               func(c *Config) { c.DrainMove = -1 },
	} {
		cfg := testConfig()
		change(&cfg)
		err := cfg.Validate()
		if err == nil || !strings.Contains(err.Error(), strings.Fields(name)[0]) {
			t.Errorf("%s: %v", name, err)
		}
		if err != nil && (strings.Contains(err.Error(), testToken) || strings.Contains(err.Error(), string(testKey))) {
			t.Errorf("%s: a secret in the error", name)
		}
	}
	def := DefaultConfig()
	if err := def.Validate(); err == nil || strings.Count(err.Error(), "\n") != 1 {
		t.Errorf("the defaults lack the two secrets and nothing else: %v", err)
	}
}
