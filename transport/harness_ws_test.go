package transport

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/wire"
)

// The websocket subprotocol, and the first bytes of control frames.
const (
	subprotocol = "placed.v1"
	opClose     = 0x88
	opPing      = 0x89
	opPong      = 0x8a
)

// dial opens a session by a real websocket client.
func (h *harness) dial(header ...string) *websocket.Conn {
	h.t.Helper()
	ws, res, err := h.tryDial(header...)
	if err != nil {
		status := 0
		if res != nil {
			status = res.StatusCode
		}
		h.t.Fatalf("dial: %v (status %d)", err, status)
	}
	h.t.Cleanup(func() { ws.Close() })
	return ws
}

func (h *harness) tryDial(header ...string) (*websocket.Conn, *http.Response, error) {
	lines := http.Header{}
	for _, line := range header {
		name, value, _ := strings.Cut(line, ": ")
		lines.Add(name, value)
	}
	d := websocket.Dialer{HandshakeTimeout: 10 * time.Second, Subprotocols: []string{subprotocol}, NetDialContext: h.netDial}
	return d.Dial("ws"+strings.TrimPrefix(h.url, "http")+"/api/v1/ws", lines)
}

// next reads the next message of the server.
func next(t testing.TB, ws *websocket.Conn) wire.ServerMessage {
	t.Helper()
	ws.SetReadDeadline(time.Now().Add(10 * time.Second))
	kind, b, err := ws.ReadMessage()
	if err != nil {
		t.Fatalf("read: %v", err)
	}
	if kind != websocket.BinaryMessage {
		t.Fatalf("a message of kind %d, want %v", kind, websocket.BinaryMessage)
	}
	m, err := wire.DecodeServer(b)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// closeCode reads until the server closes and returns with which code.
func closeCode(t testing.TB, ws *websocket.Conn) int {
	t.Helper()
	ws.SetReadDeadline(time.Now().Add(10 * time.Second))
	for {
		if _, _, err := ws.ReadMessage(); err != nil {
			var closed *websocket.CloseError
			if !errors.As(err, &closed) {
				t.Fatalf("the connection ended without a close: %v", err)
			}
			return closed.Code
		}
	}
}

func send(t testing.TB, ws *websocket.Conn, m wire.ClientMessage) {
	t.Helper()
	if err := ws.WriteMessage(websocket.BinaryMessage, wire.AppendClient(nil, m)); err != nil {
		t.Fatal(err)
	}
}

// rawSession opens a session over a bare connection, for frames that no client library would write.
func rawSession(t testing.TB, nc net.Conn, header ...string) *rawConn {
	t.Helper()
	var request strings.Builder
	request.WriteString("GET /api/v1/ws HTTP/1.1\r\nHost: board.test\r\nConnection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n" +
		"Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\nSec-WebSocket-Protocol: " + subprotocol + "\r\n")
	for _, line := range header {
		request.WriteString(line + "\r\n")
	}
	if _, err := io.WriteString(nc, request.String()+"\r\n"); err != nil {
		t.Fatal(err)
	}
	r := &rawConn{Conn: nc, br: bufio.NewReader(nc)}
	res, err := http.ReadResponse(r.br, nil)
	if err != nil {
		t.Fatal(err)
	}
	if res.StatusCode != http.StatusSwitchingProtocols {
		t.Fatalf("status %d", res.StatusCode)
	}
	return r
}

func (h *harness) rawDial(header ...string) *rawConn {
	h.t.Helper()
	nc := h.dialTCP()
	return rawSession(h.t, nc, header...)
}

type rawConn struct {
	net.Conn
	br *bufio.Reader
}

// readFrame reads one frame of the server.
func (r *rawConn) readFrame() (op byte, payload []byte, err error) {
	r.SetReadDeadline(time.Now().Add(10 * time.Second))
	defer r.SetReadDeadline(time.Time{})
	return r.awaitFrame()
}

// awaitFrame is readFrame without a deadline, for tests that wait for minutes of virtual time.
func (r *rawConn) awaitFrame() (op byte, payload []byte, err error) {
	var head [2]byte
	if _, err := io.ReadFull(r.br, head[:]); err != nil {
		return 0, nil, err
	}
	n := int(head[1])
	switch n {
	case 126:
		var b [2]byte
		if _, err := io.ReadFull(r.br, b[:]); err != nil {
			return 0, nil, err
		}
		n = int(binary.BigEndian.Uint16(b[:]))
	case 127:
		var b [8]byte
		if _, err := io.ReadFull(r.br, b[:]); err != nil {
			return 0, nil, err
		}
		n = int(binary.BigEndian.Uint64(b[:]))
	}
	payload = make([]byte, n)
	_, err = io.ReadFull(r.br, payload)
	return head[0], payload, err
}

// closeCode reads frames until a close and returns its code; 0 when it has none, -1 when the connection ended without.
func (r *rawConn) closeCode() int {
	for {
		op, payload, err := r.readFrame()
		switch {
		case err != nil:
			return -1
		case op == opClose && len(payload) >= 2:
			return int(binary.BigEndian.Uint16(payload))
		case op == opClose:
			return 0
		}
	}
}

// frame returns a client's frame with a mask of zeros: bits are FIN, RSV and opcode.
func frame(bits byte, payload []byte) []byte {
	b := []byte{bits}
	switch n := len(payload); {
	case n < 126:
		b = append(b, 0x80|byte(n))
	case n < 1<<16:
		b = binary.BigEndian.AppendUint16(append(b, 0x80|126), uint16(n))
	default:
		b = binary.BigEndian.AppendUint64(append(b, 0x80|127), uint64(n))
	}
	return append(append(b, 0, 0, 0, 0), payload...)
}

// nextNotice returns the code of the next notice.
func nextNotice(t *testing.T, r *rawConn) board.Code {
	t.Helper()
	for {
		_, payload, err := r.readFrame()
		if err != nil {
			t.Fatal(err)
		}
		m, err := wire.DecodeServer(payload)
		if err != nil {
			t.Fatal(err)
		}
		if notice, ok := m.(*wire.Notice); ok {
			return notice.Code
		}
	}
}

// dialTCP connects to the public listener until the test ends.
func (h *harness) dialTCP() net.Conn {
	h.t.Helper()
	return testport.Dial(h.t, h.Addr().String())
}

func (h *harness) awaitSessions(n int) {
	h.t.Helper()
	eventually(h.t, fmt.Sprintf("%d sessions are open", n), func() bool { return h.sessions.Count() == n })
}

func (h *harness) awaitMessages(n int) {
	h.t.Helper()
	eventually(h.t, fmt.Sprintf("%d messages reach the actors", n), func() bool {
		received, _ := h.fake.state()
		return received == n
	})
}
