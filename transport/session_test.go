package transport

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

var placeMessage = wire.AppendClient(nil, &wire.Place{Turn: 1, Nonce: 2, X: 3, Y: 4, Colour: 5})

// TestSession sends each kind of message once, and receives replies on the same connection.
func TestSession(t *testing.T) {
	h := start(t, nil)
	ws := h.dial(h.bearer("ann"))
	if got := ws.Subprotocol(); got != subprotocol {
		t.Errorf("subprotocol %q, want %v", got, subprotocol)
	}
	if _, ok := next(t, ws).(*wire.Hello); !ok {
		t.Fatal("the first message is not Hello")
	}
	messages := []wire.ClientMessage{
		&wire.Subscribe{Whole: true},
		&wire.Place{Turn: 1, Nonce: 77, X: -1, Y: 1000, Colour: 300}, // invalid, but the shard checks that
		&wire.Repair{Chunks: []wire.ChunkAt{{Chunk: 3, Sequence: 4}}},
		&wire.GetHashes{Chunks: wire.ChunkRect{Cols: 2, Rows: 2}},
	}
	for _, m := range messages {
		send(t, ws, m)
	}
	h.awaitMessages(len(messages))
	for i, m := range h.fake.received {
		if !bytes.Equal(wire.AppendClient(nil, m), wire.AppendClient(nil, messages[i])) {
			t.Errorf("message %d arrived as %+v", i, m)
		}
	}
	h.fake.mu.Lock()
	user, conn := h.fake.users[1], h.fake.conns[1]
	h.fake.mu.Unlock()
	if user != "ann" {
		t.Errorf("got user %q, want ann", user)
	}
	if status := conn.Send(wire.Prepare(&wire.Move{WithinMs: 5})); status != wire.WriteDone {
		t.Errorf("send: %d, want %v", status, wire.WriteDone)
	}
	if m, ok := next(t, ws).(*wire.Move); !ok || m.WithinMs != 5 {
		t.Errorf("got %+v", m)
	}
	for _, kind := range []string{"subscribe", "place", "repair", "get_hashes"} {
		h.wantCount(1, "placed_ws_messages_total", kind)
	}
	ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""), time.Now().Add(time.Second))
	if code := closeCode(t, ws); code != websocket.CloseNormalClosure {
		t.Errorf("closed with %d, want %v", code, websocket.CloseNormalClosure)
	}
	h.awaitSessions(0)
	h.wantCount(1, "placed_ws_closes_total", "1000")
	if len(h.fake.disconnected) != 1 {
		t.Errorf("disconnected %v", h.fake.disconnected)
	}
}

// TestMalformedFrames sends invalid frames. Each gets its close code, is counted, and never reaches the actors.
func TestMalformedFrames(t *testing.T) {
	large := bytes.Repeat([]byte{1}, wire.ClientMessageBytesMax+1)
	unmasked := append([]byte{0x82, byte(len(placeMessage))}, placeMessage...)
	for _, c := range []struct {
		name   string
		bytes  []byte
		code   int
		reason string
	}{
		{"text", frame(0x81, []byte("hello")), wire.CloseText, "text"},
		{"a message of 1,025 bytes", frame(0x82, large), wire.CloseTooBig, "too_big"},
		{"a message announced as 1 GB", []byte{0x82, 0xff, 0, 0, 0, 0, 0x40, 0, 0, 0, 0, 0, 0, 0}, wire.CloseTooBig, "too_big"},
		{"a message announced as 2^63 bytes", []byte{0x82, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0}, wire.CloseTooBig, "too_big"},
		{"fragments beyond 1,024 bytes", append(frame(0x02, large[:1000]), frame(0x80, large[:1000])...), wire.CloseTooBig, "too_big"},
		{"an unmasked message", unmasked, wire.CloseProtocol, "websocket"},
		{"a compressed message", frame(0xc2, placeMessage), wire.CloseProtocol, "websocket"},
		{"a reserved bit", frame(0xa2, placeMessage), wire.CloseProtocol, "websocket"},
		{"an unknown opcode", frame(0x83, placeMessage), wire.CloseProtocol, "websocket"},
		{"an unknown control frame", frame(0x8b, nil), wire.CloseProtocol, "websocket"},
		{"a stray continuation", frame(0x80, placeMessage), wire.CloseProtocol, "websocket"},
		{"a message within a message", append(frame(0x02, placeMessage[:1]), frame(0x82, placeMessage)...), wire.CloseProtocol, "websocket"},
		{"a ping of 126 bytes", frame(0x89, large[:126]), wire.CloseProtocol, "websocket"},
		{"a ping in fragments", frame(0x09, nil), wire.CloseProtocol, "websocket"},
		{"a close with an impossible code", frame(0x88, []byte{0x03, 0xed}), wire.CloseProtocol, "websocket"},
		{"a close with a reason that is not UTF-8", frame(0x88, []byte{0x03, 0xe8, 0xff}), wire.CloseProtocol, "websocket"},
		{"a close with a code of one byte", frame(0x88, []byte{0x03}), 0, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			h := start(t, limited)
			r := h.rawDial(h.bearer("ann"))
			go r.Write(c.bytes)
			h.wantClosed(r, c.code, c.reason)
		})
	}
}

// TestEndlessFragments sends more empty fragments than the byte rate allows.
// Time stands still, so any machine reads them too fast.
func TestEndlessFragments(t *testing.T) {
	bubble(t, limited, func(t *testing.T, b *bubbleServer) {
		r := b.dial(t, b.bearer("ann"))
		go r.Write(append(frame(0x02, nil), bytes.Repeat(frame(0x00, nil), 50_000)...))
		b.wantClosed(r, wire.CloseFlood, "flood")
	})
}

// wantClosed checks that the only session is closed with a code, and that none of its messages has reached the actors.
// reason is the label under which the bad message is counted, or "" if there is none.
func (h *harness) wantClosed(r *rawConn, code int, reason string) {
	h.t.Helper()
	if got := r.closeCode(); got != code {
		h.t.Errorf("closed with %d, want %d", got, code)
	}
	if op, _, err := r.readFrame(); err == nil {
		h.t.Errorf("a frame %x follows the close", op)
	}
	r.Close()
	h.awaitSessions(0)
	if reason != "" {
		h.wantCount(1, "placed_ws_bad_messages_total", reason)
	}
	h.wantNothingReceived()
	if len(h.fake.disconnected) != 1 {
		h.t.Errorf("disconnected %d times", len(h.fake.disconnected))
	}
}

// TestFragments checks that a message in fragments with a ping between them is one message.
func TestFragments(t *testing.T) {
	h := start(t, nil)
	r := h.rawDial()
	r.Write(frame(0x02, []byte{1}))
	longestPing := strings.Repeat("p", 125) // it must fit into the session's read buffer
	r.Write(frame(0x89, []byte(longestPing)))
	r.Write(frame(0x80, []byte{1}))
	for {
		op, payload, err := r.readFrame()
		if err != nil {
			t.Fatal(err)
		}
		if op == opPong {
			if string(payload) != longestPing {
				t.Errorf("pong %q", payload)
			}
			break
		}
	}
	h.awaitMessages(1)
	if m, ok := h.fake.received[0].(*wire.Subscribe); !ok || !m.Whole {
		t.Errorf("got %+v", h.fake.received[0])
	}
}

// TestLargestMessage checks that exactly 1,024 bytes are a message, whole and in fragments.
func TestLargestMessage(t *testing.T) {
	h := start(t, nil)
	r := h.rawDial()
	b := make([]byte, wire.ClientMessageBytesMax)
	b[0] = 0xee
	r.Write(frame(0x82, b))
	r.Write(append(frame(0x02, b[:1000]), frame(0x80, b[1000:])...))
	for range 2 {
		if code := nextNotice(t, r); code != board.CodeBadMessage {
			t.Errorf("notice %v, want %v", code, board.CodeBadMessage)
		}
	}
	h.wantCount(0, "placed_ws_bad_messages_total", "too_big")
}

// TestUndecodable sends messages that are not of the protocol: a notice each, and the tenth ends the session.
func TestUndecodable(t *testing.T) {
	h := start(t, nil)
	r := h.rawDial()
	bad := [][]byte{
		{},
		{0x00},
		{0xff},
		placeMessage[:len(placeMessage)-1], append(bytes.Clone(placeMessage), 0),
		{0x01},
		{0x01, 0xff},
		{0x03, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff},
		{0x04, 0xff, 0x03, 0, 1, 1},
		{0x80},
	}
	for i, b := range bad {
		r.Write(frame(0x82, b))
		if code := nextNotice(t, r); code != board.CodeBadMessage {
			t.Errorf("message %d: notice %v", i, code)
		}
	}
	if code := r.closeCode(); code != wire.CloseMalformed {
		t.Errorf("closed with %d, want %v", code, wire.CloseMalformed)
	}
	h.wantCount(float64(len(bad)), "placed_ws_bad_messages_total", "malformed")
	h.wantNothingReceived()
}

// TestSpectatorCannotPlace checks that nobody places without signing in.
func TestSpectatorCannotPlace(t *testing.T) {
	h := start(t, nil)
	ws := h.dial()
	next(t, ws)
	send(t, ws, &wire.Place{Nonce: 9, X: 1, Y: 2, Colour: 3})
	m, ok := next(t, ws).(*wire.Placed)
	if !ok || m.Verdict != board.VerdictRefused || m.Code != board.CodeSignIn || m.Nonce != 9 || m.Colour != 3 {
		t.Errorf("answer %+v", m)
	}
	h.wantNothingReceived()
	h.wantCount(1, "placed_ws_bad_messages_total", "spectator")
}
