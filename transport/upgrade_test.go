package transport

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/textproto"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/transport/problem"
)

// TestRefusedUpgradeClosesTheConnection sends upgrades that must be refused.
// A proxy may tunnel whatever follows, so the server must not read another request.
func TestRefusedUpgradeClosesTheConnection(t *testing.T) {
	h := startReal(t, nil, nil)
	var public, operators []string
	for _, r := range h.publicMux.Routes {
		public = append(public, strings.ReplaceAll(r.Pattern(), "{$}", ""))
	}
	for _, r := range h.adminMux.Routes {
		if !strings.Contains(r.Path, "/debug/") && !strings.Contains(r.Path, "/drain") {
			operators = append(operators, r.Pattern())
		}
	}
	other := []string{"GET /nothing", "PUT /api/v1/ws", "GET /api/v1//ws", "GET /sw.js", "HEAD /", "OPTIONS *", "OPTIONS /api/v1/ws", "GET /place?m=x"}
	for _, listener := range []struct {
		url      string
		requests []string
		header   string
	}{
		{h.url, append(public, other...), ""},
		{h.adminURL, append(operators, other...), ""},
		{h.adminURL, append(operators, other...), asAdmin + "\r\n"},
	} {
		for _, request := range listener.requests {
			for _, header := range []string{
				"Upgrade: websocket\r\nConnection: Upgrade\r\n",
				"Upgrade: WebSocket\r\nConnection: keep-alive\r\n",
				"upgrade: websocket, h2c\r\n",
			} {
				raw := fmt.Sprintf("%s HTTP/1.1\r\nHost: x\r\nContent-Length: 0\r\n%s%s\r\n", request, listener.header, header)
				if status, err := answersAndCloses(t, strings.TrimPrefix(listener.url, "http://"), raw); err != nil || status == http.StatusSwitchingProtocols {
					t.Errorf("%q: answered with %d, then: %v", raw, status, err)
				}
			}
		}
	}
}

// answersAndCloses sends a request and a second one behind it. The error is nil if the server answers the first and then closes.
func answersAndCloses(t *testing.T, address, request string) (status int, err error) {
	t.Helper()
	nc := testport.Dial(t, address)
	defer nc.Close()
	nc.SetDeadline(time.Now().Add(20 * time.Second))
	io.WriteString(nc, request+"GET /livez HTTP/1.1\r\nHost: x\r\n\r\n")
	in := bufio.NewReader(nc)
	method, _, _ := strings.Cut(request, " ")
	res, err := http.ReadResponse(in, &http.Request{Method: method})
	if err != nil {
		return 0, err
	}
	if res.Header.Get("Content-Type") == "text/event-stream" && res.Close {
		return res.StatusCode, nil // this answer has no end, and the connection closes with it
	}
	if _, err := io.Copy(io.Discard, res.Body); err != nil {
		return res.StatusCode, err
	}
	if _, err := in.Peek(1); err != io.EOF {
		return res.StatusCode, fmt.Errorf("not closed, but %v and %d bytes", err, in.Buffered())
	}
	return res.StatusCode, nil
}

// TestRefusedUpgradeNamesTheProtocol checks the headers required by RFC 9110, 15.5.22, and RFC 6455, 4.4.
func TestRefusedUpgradeNamesTheProtocol(t *testing.T) {
	h := start(t, nil)
	const old = "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Version: 8\r\n"
	_, path2017, _ := strings.Cut(string(h.do("GET", "/r/place", "").body), h.Addr().String())
	path2017, _, _ = strings.Cut(path2017, `"`)
	for _, c := range []struct {
		name, path, header string
		connection         []string
	}{
		{"no upgrade", "/api/v1/ws", "", []string{"Upgrade"}},
		{"another version", "/api/v1/ws", old, []string{"close", "Upgrade"}},
		{"another version, as in 2017", path2017, old, []string{"close", "Upgrade"}},
	} {
		nc := h.dialTCP()
		fmt.Fprintf(nc, "GET %s HTTP/1.1\r\nHost: x\r\n%s\r\n", c.path, c.header)
		in := textproto.NewReader(bufio.NewReader(nc)) // net/http's client hides the header Connection
		status, _ := in.ReadLine()
		header, err := in.ReadMIMEHeader()
		if err != nil || !strings.HasPrefix(status, "HTTP/1.1 4") || !slices.Equal(header["Connection"], c.connection) ||
			header.Get("Upgrade") != "websocket" || header.Get("Sec-WebSocket-Version") != "13" {
			t.Errorf("%s: %s %v %v", c.name, status, header, err)
		}
	}
}

// TestUpgradeRefused sends upgrade requests that must be refused.
func TestUpgradeRefused(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.SessionsMax = 1 })
	upgrade := []string{"Connection: Upgrade", "Upgrade: websocket", "Sec-WebSocket-Version: 13", "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="}
	try := func(name string, status int, code string, header ...string) {
		t.Helper()
		res := h.do("GET", "/api/v1/ws", "", header...)
		wantProblem(t, name, res, status, code)
	}
	try("no upgrade", 426, problem.Upgrade)
	try("another subprotocol", 400, problem.Subprotocol, append(upgrade, "Sec-WebSocket-Protocol: chat, placed.v2")...)
	try("another version", 426, problem.Upgrade, append(upgrade[:2:2], "Sec-WebSocket-Version: 8", upgrade[3])...)
	try("no key", 426, problem.Upgrade, upgrade[:3]...)
	try("a forged token", 401, problem.Token, append(upgrade, "Authorization: Bearer nonsense")...)
	try("a forged cookie", 401, problem.Token, append(upgrade, h.cookieOf("nonsense"))...)

	h.dial()
	h.awaitSessions(1)
	try("above SessionsMax", 503, "busy", upgrade...)
	h.fake.mu.Lock()
	h.fake.body = nil
	h.fake.mu.Unlock()
	try("the board is not loaded", 503, "loading", upgrade...)
	h.wantCount(1, "placed_http_refusals_total", "busy")
}

// TestUpgradesReadNoBoard checks that opening a session does not encode the board.
func TestUpgradesReadNoBoard(t *testing.T) {
	h := start(t, nil)
	for range 20 {
		h.dial()
	}
	h.fake.mu.Lock()
	reads := h.fake.bodyReads
	h.fake.body = nil
	h.fake.mu.Unlock()
	if reads != 0 {
		t.Errorf("the board was read %d times, want 0", reads)
	}
	if _, res, err := h.tryDial(); err == nil || res == nil || res.StatusCode != http.StatusServiceUnavailable {
		t.Errorf("a session on a board that is not loaded: %v", err)
	}
}
