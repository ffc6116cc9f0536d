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
	"github.com/placed-board/placed/wire"
)

// get asks for a path as a browser that opens it, over a connection of its own, and returns the status.
func (b *bubbleServer) get(t *testing.T, addr, path string) int {
	t.Helper()
	nc := b.connect(t, addr)
	defer nc.Close()
	res := ask(t, nc, bufio.NewReader(nc), "GET "+path+" HTTP/1.1\r\nHost: x\r\nAccept: text/html\r\nConnection: close\r\n\r\n")
	io.Copy(io.Discard, res.Body)
	return res.StatusCode
}

// away returns how many a limit has turned away.
func (b *bubbleServer) away(t *testing.T, limit string) float64 {
	t.Helper()
	return count(t, b.reg, "placed_turned_away_total", "limit", limit)
}

// changeSettings gives the board other settings, as an operator does.
func (f *fakeSystem) changeSettings(change func(*board.Settings)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change(&f.settings.Settings)
}

// TestAConferenceBehindOneAddress has 500 people open the page within ten seconds. Each page takes four connections and a dozen
// requests, and gets an identity. With the defaults nobody is turned away.
func TestAConferenceBehindOneAddress(t *testing.T) {
	const people, connections, requests = 500, 4, 12
	addr := netip.MustParseAddr("192.0.2.1")
	bubble(t, nil, func(t *testing.T, b *bubbleServer) {
		for i := range people {
			nc := b.connect(t, addr.String())
			res := ask(t, nc, bufio.NewReader(nc), "GET / HTTP/1.1\r\nHost: x\r\nAccept: text/html\r\n\r\n")
			io.Copy(io.Discard, res.Body)
			if res.StatusCode != 200 || len(res.Cookies()) == 0 {
				t.Fatalf("person %d: status %d, cookies %v", i, res.StatusCode, res.Cookies())
			}
			b.dial(t)
			for range connections - 2 {
				b.connect(t, addr.String())
			}
			for range requests - 2 {
				b.peers.TakeRequest(nil, &http.Request{RemoteAddr: addr.String() + ":1"})
			}
			<-time.After(10 * time.Second / people)
		}
		for _, limit := range []string{"connections_per_address", "requests_per_second", "sign_ins_per_hour", "sessions_max"} {
			if n := b.away(t, limit); n != 0 {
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
				before := count(t, b.reg, "placed_sign_ins_total", "kind", "anonymous")
				if b.get(t, addr, "/") == 200 {
					ok++
				}
				named += int(count(t, b.reg, "placed_sign_ins_total", "kind", "anonymous") - before)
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
			t.Errorf("a third connection: %d", got)
		}
		b.fake.changeSettings(func(s *board.Settings) { s.ConnectionsPerAddress = 3 })
		synctest.Wait() // the refused connection frees its slot
		if got := b.get(t, addr, "/"); got != 200 {
			t.Errorf("a third connection when three are allowed: %d", got)
		}
	})
}

// TestTurnedAwayIsTold runs into each limit: each is counted, and the log names the setting or flag to raise, once a minute.
func TestTurnedAwayIsTold(t *testing.T) {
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
					t.Errorf("a probe: %d", got)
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
					t.Errorf("a second session: %d", got)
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
				if n := b.away(t, limit); n != 1 || lines() != 1 {
					t.Errorf("%v counted and %d lines, want 1 and 1: %s", n, lines(), b.logs)
				}
				for range 3 {
					b.peers.TurnAway(limit, 1, nil)
				}
				if lines() != 1 {
					t.Errorf("%d lines within a minute", lines())
				}
				<-time.After(time.Minute)
				b.peers.TurnAway(limit, 1, nil)
				if lines() != 2 || !strings.Contains(b.logs.String(), "times=4") {
					t.Errorf("%d lines after a minute: %s", lines(), b.logs)
				}
			})
		})
	}
}

// upgrade asks for a session and returns the status.
func (b *bubbleServer) upgrade(t *testing.T) int {
	t.Helper()
	nc := b.connect(t, "192.0.2.1")
	defer nc.Close()
	return ask(t, nc, bufio.NewReader(nc), "GET /api/v1/ws HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"+
		"Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n").StatusCode
}

// fullListener fails as the kernel does when the process has no file descriptors left.
type fullListener struct{ net.Listener }

func (fullListener) Accept() (net.Conn, error) {
	return nil, &net.OpError{Op: "accept", Net: "tcp", Err: fmt.Errorf("accept4: %w", syscall.EMFILE)}
}

// TestNoFileDescriptorsAreTold: net/http only waits and tries again when it cannot accept a connection.
func TestNoFileDescriptorsAreTold(t *testing.T) {
	s, _, reg, logs := newServer(t, nil)
	ln := s.peers.Listener(fullListener{})
	if _, err := ln.Accept(); !errors.Is(err, syscall.EMFILE) {
		t.Fatal(err)
	}
	if n := count(t, reg, "placed_turned_away_total", "limit", "open_files"); n != 1 || !strings.Contains(logs.String(), "ulimit -n") {
		t.Errorf("%v counted: %s", n, logs)
	}
}
