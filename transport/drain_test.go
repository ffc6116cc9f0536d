package transport

import (
	"context"
	"net"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// TestDrain drains with a placement in flight and two sessions, one of which leaves when asked.
func TestDrain(t *testing.T) {
	bubbleHTTP(t, func(cfg *Config) { cfg.DrainMove, cfg.DrainNotice = drainPhase, drainPhase }, testDrain)
}

// drainPhase is the length of the notice, and the time that sessions get to move.
const drainPhase = 2 * time.Second

func testDrain(t *testing.T, h *harness) {
	leaving, staying := h.dial(h.bearer("ann")), h.dial(h.bearer("bob"))
	next(t, leaving)
	next(t, staying)
	// A drain closes sessions that are still starting, so wait until both read messages.
	send(t, leaving, &wire.Subscribe{Whole: true})
	send(t, staying, &wire.Subscribe{Whole: true})
	h.awaitMessages(2)
	release := make(chan struct{})
	accepted := h.fake.outcome
	h.fake.outcome = func(ctx context.Context, r board.PlaceRequest) board.PlaceOutcome {
		<-release
		return accepted(ctx, r)
	}
	inFlight := make(chan response)
	go func() {
		inFlight <- h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`, contentJSON,
			"Idempotency-Key: k", h.bearer("cid"))
	}()
	eventually(t, "the placement is under way", func() bool { _, n := h.fake.state(); return n == 1 })

	drained := make(chan error)
	go func() { drained <- h.Drain(t.Context()) }()
	eventually(t, "readyz fails while the listener still accepts", func() bool { return h.do("GET", "/readyz", "").StatusCode == 503 })
	wantStatus(t, "livez of a draining node", h.do("GET", "/livez", ""), 200)
	wantProblem(t, "a session of a draining node", h.do("GET", "/api/v1/ws", "", "Connection: Upgrade", "Upgrade: websocket"), 503, "draining")
	wantProblem(t, "a placement on a draining node", h.do("POST", "/api/v1/placements", `{"x":1,"y":2,"colour":3}`,
		contentJSON, "Idempotency-Key: k", h.bearer("dan")), 503, "draining")

	for _, ws := range []*websocket.Conn{leaving, staying} {
		if m, ok := next(t, ws).(*wire.Move); !ok || m.WithinMs != drainPhase.Milliseconds() {
			t.Errorf("got %+v, want a move", m)
		}
	}
	send(t, staying, &wire.Place{Nonce: 5, Colour: 7})
	if m, ok := next(t, staying).(*wire.Placed); !ok || m.Code != board.CodeDraining || m.Verdict != board.VerdictRefused || m.Colour != 7 {
		t.Errorf("a placement after the move: %+v", m)
	}
	leaving.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(1000, ""), time.Now().Add(time.Second))
	if code := closeCode(t, leaving); code != 1000 {
		t.Errorf("the client that left: closed with %d, want 1000", code)
	}
	if code := closeCode(t, staying); code != wire.CloseRestart {
		t.Errorf("the client that stayed: closed with %d, want %v", code, wire.CloseRestart)
	}
	close(release)
	if res := <-inFlight; res.StatusCode != 200 {
		t.Errorf("the placement under way got %d", res.StatusCode)
	}
	if err := <-drained; err != nil {
		t.Errorf("drain: %v", err)
	}
	h.awaitSessions(0)
	if len(h.fake.disconnected) != 2 {
		t.Errorf("%d disconnected", len(h.fake.disconnected))
	}
}

// TestDrainBounded drains with clients that answer nothing: it ends with its context.
func TestDrainBounded(t *testing.T) {
	const longWait = time.Hour // a drain that waited for the clients would exceed the time limit of the test
	h := start(t, func(cfg *Config) { cfg.DrainMove, cfg.Linger = longWait, longWait })
	h.rawDial()
	h.awaitSessions(1)
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	h.Drain(ctx)
	if _, err := net.Dial("tcp", h.Addr().String()); err == nil {
		t.Error("a drained server accepts")
	}
	h.awaitSessions(0)
}
