package transport

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/limit"
)

var signedSocket = regexp.MustCompile(`"place_websocket_url": "(ws://[^"]+)"`)

// address2017 returns the address of the websocket in the page.
func (h *harness) address2017() string {
	h.t.Helper()
	found := signedSocket.FindSubmatch(h.do("GET", "/place", "").body)
	if found == nil {
		h.t.Fatal("no websocket in the page")
	}
	return string(found[1])
}

// dialSlow2017 opens a websocket with a minimal buffer, and does not read from it.
func (h *harness) dialSlow2017() *rawConn {
	h.t.Helper()
	nc := h.dialTCP()
	nc.(*net.TCPConn).SetReadBuffer(4096)
	_, path, _ := strings.Cut(strings.TrimPrefix(h.address2017(), "ws://"), "/")
	fmt.Fprintf(nc, "GET /%s HTTP/1.1\r\nHost: x\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"+
		"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n", path)
	r := &rawConn{Conn: nc, br: bufio.NewReader(nc)}
	res, err := http.ReadResponse(r.br, nil)
	if err != nil || res.StatusCode != http.StatusSwitchingProtocols {
		h.t.Fatal(res, err)
	}
	return r
}

// broadcast2017 broadcasts n placements. Their positions encode their numbers, starting at first.
func (h *harness) broadcast2017(first, n int) {
	placed := make([]board.PlacedTile, n)
	for i := range placed {
		placed[i] = board.PlacedTile{At: board.Point{X: (first + i) % 1000, Y: (first + i) / 1000}, Colour: 5, User: "ann"}
	}
	h.fake.mu.Lock()
	notify := h.fake.notify
	h.fake.mu.Unlock()
	notify(placed, false)
}

// message2017 is a message of the 2017 API.
type message2017 struct {
	Type    string
	Payload struct{ X, Y int }
}

// TestSlowReaders2017: one client stops reading while others receive everything. When it resumes, it gets a refresh and later messages.
func TestSlowReaders2017(t *testing.T) {
	h := start(t, nil)
	late := h.dialSlow2017()
	healthy, res, err := websocket.DefaultDialer.Dial(h.address2017(), nil)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	defer healthy.Close()
	healthy.SetReadDeadline(time.Now().Add(time.Minute))

	const storm = 500 // about 40 KB
	sent := 0
	for h.count("placed_2017_skipped_total") == 0 {
		h.broadcast2017(sent, storm)
		for range storm {
			if m := next2017(t, healthy.ReadMessage); m.Type != "place" || m.Payload.X != sent%1000 || m.Payload.Y != sent/1000 {
				t.Fatalf("message %d is %+v", sent, m)
			}
			sent++
		}
		if sent > 1_000_000 {
			t.Fatal("the slow client's socket never filled up")
		}
	}
	slow := func() (int, []byte, error) {
		op, b, err := late.readFrame()
		return int(op), b, err
	}
	received := 0
	for m := next2017(t, slow); m.Type != "refresh"; m = next2017(t, slow) {
		if m.Type != "place" || m.Payload.X != received%1000 || m.Payload.Y != received/1000 {
			t.Fatalf("message %d of the slow one is %+v", received, m)
		}
		received++
	}
	if received == 0 || received >= sent {
		t.Errorf("received %d of %d before the refresh", received, sent)
	}
	h.broadcast2017(sent, 1)
	if m := next2017(t, slow); m.Type != "place" || m.Payload.X != sent%1000 {
		t.Errorf("after the refresh %+v", m)
	}
	h.wantCount(1, "placed_2017_refreshes_total", "slow")
}

// next2017 returns the next message that is not about how many are online.
func next2017(t *testing.T, read func() (int, []byte, error)) message2017 {
	t.Helper()
	for {
		_, b, err := read()
		if err != nil {
			t.Fatal(err)
		}
		var m message2017
		if err := json.Unmarshal(b, &m); err != nil {
			t.Fatalf("%q: %v", b, err)
		}
		if m.Type != "activity" {
			return m
		}
	}
}

// TestSilentClients2017: a client that never answers pings stays connected.
func TestSilentClients2017(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.PingAfter, cfg.DeadAfter = 10*time.Millisecond, 20*time.Millisecond })
	nc := h.dialSlow2017()
	for i := range 5 {
		if op, b, err := nc.readFrame(); op != opPing || len(b) != 0 || err != nil {
			t.Fatalf("frame %d: %x %q %v", i, op, b, err)
		}
	}
	h.broadcast2017(7, 1)
	m := next2017(t, func() (op int, b []byte, err error) {
		for op = opPing; op == opPing && err == nil; {
			var bits byte
			bits, b, err = nc.readFrame()
			op = int(bits)
		}
		return op, b, err
	})
	if m.Payload.X != 7 {
		t.Errorf("got %+v", m)
	}
}

// TestDrain2017 draws on a node that drains: other nodes place it as long as there are some. New sessions are sent elsewhere.
func TestDrain2017(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.DrainNotice = time.Hour })
	address := h.address2017()
	h.fake.othersServe.Store(true)
	ctx, cancel := context.WithCancel(t.Context())
	drained := make(chan error)
	go func() { drained <- h.Drain(ctx) }()
	eventually(t, "the drain to begin", func() bool { return h.do("GET", "/readyz", "").StatusCode == http.StatusServiceUnavailable })
	draw := func() int {
		return h.do("POST", "/api/place/draw.json", "x=1&y=2&color=3", contentForm,
			h.bearer("ann")).StatusCode
	}
	if status := draw(); status != http.StatusOK {
		t.Errorf("a draw that another node could place: %d, want %v", status, http.StatusOK)
	}
	_, res, err := websocket.DefaultDialer.Dial(address, nil)
	if err == nil || res == nil || res.StatusCode != http.StatusGone {
		t.Errorf("a new session: %v, %v", res, err)
	}
	h.fake.othersServe.Store(false)
	if status := draw(); status != http.StatusServiceUnavailable {
		t.Errorf("a draw that nobody could place: %d, want %v", status, http.StatusServiceUnavailable)
	}
	cancel()
	<-drained
}

// TestBadFrames2017 ends sessions whose clients break the websocket's own rules, and only those.
func TestBadFrames2017(t *testing.T) {
	h := start(t, nil)
	for name, c := range map[string]struct {
		send []byte
		code string
	}{
		"unmasked":      {[]byte{0x81, 1, 'x'}, "1002"},
		"reserved bits": {[]byte{0xf1, 0x80, 0, 0, 0, 0}, "1002"},
		"too long":      {append([]byte{0x82, 0xfe, 0x10, 0x00, 0, 0, 0, 0}, make([]byte, 4096)...), "1009"},
		"close":         {[]byte{0x88, 0x82, 0, 0, 0, 0, 0x03, 0xe8}, "1000"},
	} {
		before := h.count("placed_ws_closes_total", c.code)
		h.dialSlow2017().Write(c.send)
		eventually(t, name, func() bool { return h.count("placed_ws_closes_total", c.code) == before+1 })
	}
	eventually(t, "all gone", func() bool {
		return h.count("placed_2017_sessions") == 0 && h.count("placed_ws_connections") == 0
	})
}

// TestLimits2017 answers requests above the limits so that programs of 2017 know how long to wait.
func TestLimits2017(t *testing.T) {
	few := func(cfg *Config) { limited(cfg); cfg.RequestsPerSecond = 1; cfg.SessionsMax = 1 }
	bubbleHTTP(t, few, func(t *testing.T, h *harness) {
		wantStatus(t, "the first request", h.do("GET", "/api/place/time.json", ""), 200)
		res := h.do("GET", "/api/place/time.json", "")
		var got struct {
			Error int
			Wait  float64 `json:"wait_seconds"`
		}
		err := json.Unmarshal(res.body, &got)
		if err != nil || res.StatusCode != 429 || got.Error != 429 || got.Wait != 1 {
			t.Errorf("unexpected response: %d %s", res.StatusCode, res.body)
		}
	})
}

// TestOperator2017 checks that wrong admin tokens are rate-limited.
func TestOperator2017(t *testing.T) {
	bubbleHTTP(t, nil, func(t *testing.T, h *harness) {
		statuses := map[int]int{}
		for range 3 * limit.AdminFailuresPerMinute {
			res := h.do("POST", "/api/place/drawrect.json", "x=1&y=1", contentForm, "Authorization: Bearer guess")
			statuses[res.StatusCode]++
		}
		if statuses[200] != limit.AdminFailuresPerMinute || statuses[429] != 2*limit.AdminFailuresPerMinute {
			t.Errorf("got %v", statuses)
		}
	})
}

// TestBasePath2017 names addresses below the base path.
func TestBasePath2017(t *testing.T) {
	h := start(t, func(cfg *Config) { cfg.BasePath = "/board" })
	h.url += "/board"
	ws, res, err := websocket.DefaultDialer.Dial(h.address2017(), nil)
	if err != nil {
		t.Fatal(err)
	}
	res.Body.Close()
	defer ws.Close()
	if !strings.Contains(h.address2017(), "/board/place?m=") {
		t.Error(h.address2017())
	}
	if res := h.do("GET", "/place/", ""); res.Header.Get("Location") != "/board/place" {
		t.Errorf("%d to %q", res.StatusCode, res.Header.Get("Location"))
	}
}
