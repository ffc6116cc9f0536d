package transport

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// TestRequestRate sends more requests than an address may, and one from another.
func TestRequestRate(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.RequestsPerSecond = 10 }, func(t *testing.T, b *bubbleServer) {
		get := func(addr, path string) int {
			t.Helper()
			nc := b.connect(t, addr)
			defer nc.Close()
			res := roundTrip(t, nc, bufio.NewReader(nc), "GET "+path+" HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n")
			body, _ := io.ReadAll(res.Body)
			if res.StatusCode == 429 {
				wantProblem(t, addr, response{res, body}, 429, "rate")
			}
			return res.StatusCode
		}
		countAllowed := func(n int, addr, path string) (ok int) {
			for range n {
				if get(addr, path) == 200 {
					ok++
				}
			}
			return ok
		}
		if ok := countAllowed(15, "192.0.2.1", "/api/v1/config"); ok != 10 {
			t.Errorf("%d of 15 requests at once, want 10", ok)
		}
		if ok := countAllowed(3, "192.0.2.1", "/livez"); ok != 3 {
			t.Errorf("%d of 3 probes, want 3", ok)
		}
		if ok := countAllowed(5, "::ffff:192.0.2.1", "/api/v1/config"); ok != 0 {
			t.Errorf("%d of 5 from the same address written as IPv6, want 0", ok)
		}
		if ok := countAllowed(5, "192.0.2.2", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 5 from another address, want 5", ok)
		}
		if ok := countAllowed(8, "2001:db8:1:2::1", "/api/v1/config") + countAllowed(8, "2001:db8:1:2:ffff::2", "/api/v1/config"); ok != 10 {
			t.Errorf("%d of 16 from one IPv6 /64, want 10", ok)
		}
		if ok := countAllowed(5, "2001:db8:1:3::1", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 5 from the next /64, want 5", ok)
		}
		if ok := countAllowed(50, "127.0.0.5", "/api/v1/config"); ok != 50 {
			t.Errorf("%d of 50 from an unlimited address, want 50", ok)
		}
		<-time.After(500 * time.Millisecond)
		if ok := countAllowed(15, "192.0.2.1", "/api/v1/config"); ok != 5 {
			t.Errorf("%d of 15 half a second later, want 5", ok)
		}
		b.wantCount(5+5+6+10, "placed_http_refusals_total", "rate")
	})
}

// TestConnectionsPerAddress exceeds an address's connection limit. The first extra connections get an error, and later ones are closed.
// Other addresses are unaffected, and closing a connection frees its slot.
func TestConnectionsPerAddress(t *testing.T) {
	bubble(t, func(cfg *Config) { cfg.ConnectionsPerAddress = 2 }, func(t *testing.T, b *bubbleServer) {
		statusOf := func(nc net.Conn) string {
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
		if got := statusOf(first); got != "200" {
			t.Errorf("the first: %s, want 200", got)
		}
		third, fourth := b.connect(t, addr), b.connect(t, addr)
		fifth := b.connect(t, addr)
		synctest.Wait() // the listener must count the fifth before another one closes
		for name, c := range map[string]struct {
			nc   net.Conn
			want string
		}{"third": {third, "429"}, "fourth": {fourth, "429"}, "fifth": {fifth, "closed"}} {
			if got := statusOf(c.nc); got != c.want {
				t.Errorf("the %s: %s, want %s", name, got, c.want)
			}
		}
		if got := statusOf(b.connect(t, "192.0.2.9")); got != "200" {
			t.Errorf("another address: %s, want 200", got)
		}
		for range 10 {
			if got := statusOf(b.connect(t, "127.0.0.1")); got != "200" {
				t.Errorf("an unlimited address: %s, want 200", got)
			}
		}
		b.wantCount(3, "placed_http_refusals_total", problem.Connections)
		second.Close()
		third.Close()
		fourth.Close()
		synctest.Wait()
		if got := statusOf(b.connect(t, addr)); got != "200" {
			t.Errorf("after connections were closed: %s, want 200", got)
		}
	})
}

// turnedAway returns how many a limit has turned away.
func (b *bubbleServer) turnedAway(t *testing.T, limit string) float64 {
	t.Helper()
	return b.count("placed_turned_away_total", limit)
}

// TestAConferenceBehindOneAddress has 500 people open the page within ten seconds. Each page takes four connections and a dozen
// requests, and gets an identity. With the defaults nobody is turned away.
func TestAConferenceBehindOneAddress(t *testing.T) {
	const people, connections, requests = 500, 4, 12
	addr := netip.MustParseAddr("192.0.2.1")
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		for i := range people {
			nc := b.connect(t, addr.String())
			res := roundTrip(t, nc, bufio.NewReader(nc), "GET / HTTP/1.1\r\nHost: x\r\nAccept: text/html\r\n\r\n")
			io.Copy(io.Discard, res.Body)
			if res.StatusCode != 200 || len(res.Cookies()) == 0 {
				t.Fatalf("person %d: status %d, cookies %v", i, res.StatusCode, res.Cookies())
			}
			b.dial(t)
			for range connections - 2 {
				b.connect(t, addr.String())
			}
			for range requests - 2 {
				b.clients.TakeRequest(nil, &http.Request{RemoteAddr: addr.String() + ":1"})
			}
			<-time.After(10 * time.Second / people)
		}
		for _, limit := range []string{"connections_per_address", "requests_per_second", "sign_ins_per_hour", "sessions_max"} {
			if n := b.turnedAway(t, limit); n != 0 {
				t.Errorf("%v turned away by %s", n, limit)
			}
		}
	})
}

// TestLimitsChangeLive raises and lowers the limits of an address by the settings. Whoever was turned away gets in at once.
func TestLimitsChangeLive(t *testing.T) {
	const addr = "192.0.2.1"
	flags := func(cfg *Config) { cfg.ConnectionsPerAddress, cfg.RequestsPerSecond, cfg.SignInsPerHour = 2, 5, 3 }
	bubble(t, flags, func(t *testing.T, b *bubbleServer) {
		visit := func(n int) (ok, named int) {
			t.Helper()
			for range n {
				before := b.count("placed_sign_ins_total", "anonymous")
				if b.get(t, addr, "/") == 200 {
					ok++
				}
				named += int(b.count("placed_sign_ins_total", "anonymous") - before)
			}
			return ok, named
		}
		if ok, named := visit(10); ok != 5 || named != 3 {
			t.Errorf("by the flags %d of 10 see the page and %d have a name, want 5 and 3", ok, named)
		}
		b.fake.changeSettings(func(s *board.Settings) { s.RequestsPerSecond, s.SignInsPerHour = 20, 10 })
		if ok, named := visit(20); ok != 15 || named != 7 {
			t.Errorf("after both limits were raised %d of 20 see the page and %d have a name, want 15 and 7", ok, named)
		}
		<-time.After(time.Second)
		b.fake.changeSettings(func(s *board.Settings) { s.RequestsPerSecond = 4 })
		if ok, _ := visit(10); ok != 4 {
			t.Errorf("after the limit was lowered %d of 10 see the page, want 4", ok)
		}
		<-time.After(time.Second)
		b.fake.changeSettings(func(s *board.Settings) { s.RequestsPerSecond = 0 })
		if ok, _ := visit(10); ok != 5 {
			t.Errorf("by the flags again %d of 10 see the page, want 5", ok)
		}
		<-time.After(time.Second)
		b.dial(t)
		b.dial(t)
		if got := b.get(t, addr, "/"); got != 429 {
			t.Errorf("a third connection: %d, want 429", got)
		}
		b.fake.changeSettings(func(s *board.Settings) { s.ConnectionsPerAddress = 3 })
		synctest.Wait() // the refused connection frees its slot
		if got := b.get(t, addr, "/"); got != 200 {
			t.Errorf("a third connection when three are allowed: %d, want 200", got)
		}
	})
}

// TestRefusalsAreCountedAndLogged runs into each limit: each is counted, and the log names the setting or flag to raise, once a minute.
func TestRefusalsAreCountedAndLogged(t *testing.T) {
	const addr = "192.0.2.1"
	for limit, c := range map[string]struct {
		flags func(*Config)
		raise string
		run   func(t *testing.T, b *bubbleServer) // is turned away once
	}{
		"connections_per_address": {
			func(cfg *Config) { cfg.ConnectionsPerAddress = 1 }, "ctl settings set --connections-per-address",
			func(t *testing.T, b *bubbleServer) {
				first := b.connect(t, addr)
				defer first.Close()
				if got := b.get(t, addr, "/livez"); got != 200 {
					t.Errorf("a probe: %d, want 200", got)
				}
			},
		},
		"requests_per_second": {
			func(cfg *Config) { cfg.RequestsPerSecond = 1 }, "ctl settings set --requests-per-second",
			func(t *testing.T, b *bubbleServer) { b.get(t, addr, "/"); b.get(t, addr, "/") },
		},
		"sign_ins_per_hour": {
			func(cfg *Config) { cfg.SignInsPerHour = 1 }, "ctl settings set --sign-ins-per-hour",
			func(t *testing.T, b *bubbleServer) { b.get(t, addr, "/"); b.get(t, addr, "/") },
		},
		"sessions_max": {
			func(cfg *Config) { cfg.SessionsMax = 1 }, "--sessions-max",
			func(t *testing.T, b *bubbleServer) {
				defer b.dial(t).Close()
				synctest.Wait() // the session begins after its answer
				if got := b.upgrade(t); got != 503 {
					t.Errorf("a second session: %d, want 503", got)
				}
			},
		},
		"messages_per_second": {
			func(cfg *Config) { cfg.MessagesPerSecond = 1 }, "--messages-per-second",
			func(t *testing.T, b *bubbleServer) {
				r := b.dial(t)
				defer r.Close()
				r.readFrame() // hello
				for range 2 {
					go r.Write(frame(0x82, wire.AppendClient(nil, &wire.GetHashes{})))
				}
				r.readFrame() // the refusal of the second
			},
		},
	} {
		t.Run(limit, func(t *testing.T) {
			bubble(t, c.flags, func(t *testing.T, b *bubbleServer) {
				lines := func() int { return strings.Count(b.logs.String(), c.raise) }
				c.run(t, b)
				synctest.Wait()
				if n := b.turnedAway(t, limit); n != 1 || lines() != 1 {
					t.Errorf("%v counted and %d lines, want 1 and 1: %s", n, lines(), b.logs)
				}
				for range 3 {
					b.clients.RecordRefusal(limit, 1, nil)
				}
				if lines() != 1 {
					t.Errorf("%d lines within a minute", lines())
				}
				<-time.After(time.Minute)
				b.clients.RecordRefusal(limit, 1, nil)
				if lines() != 2 || !strings.Contains(b.logs.String(), "times=4") {
					t.Errorf("%d lines after a minute: %s", lines(), b.logs)
				}
			})
		})
	}
}

// fullListener fails as the kernel does when the process has no file descriptors left.
type fullListener struct{ net.Listener }

func (fullListener) Accept() (net.Conn, error) {
	return nil, &net.OpError{Op: "accept", Net: "tcp", Err: fmt.Errorf("accept4: %w", syscall.EMFILE)}
}

// TestFileLimitWarning: net/http only waits and tries again when it cannot accept a connection.
func TestFileLimitWarning(t *testing.T) {
	h := newHarness(t, nil, nil)
	ln := h.clients.Listener(fullListener{})
	if _, err := ln.Accept(); !errors.Is(err, syscall.EMFILE) {
		t.Fatal(err)
	}
	if n := h.count("placed_turned_away_total", "open_files"); n != 1 || !strings.Contains(h.logs.String(), "ulimit -n") {
		t.Errorf("%v counted: %s", n, h.logs)
	}
}
