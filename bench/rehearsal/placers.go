package rehearsal

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// placer is one player's way to place tiles.
type placer interface {
	// connect prepares a placement, as opening the page does.
	connect(ctx context.Context) error
	// place sends a placement once. After an error, its outcome is unknown.
	place(ctx context.Context, p wire.Place) (board.PlaceOutcome, error)
	close()
}

// httpPlacer places as a polling page does.
type httpPlacer struct {
	pool           *proxyPool
	token, address string
}

func (httpPlacer) connect(context.Context) error { return nil }

func (httpPlacer) close() {}

// placementRequest is the format of a request. Its values are the host, the token, the address, the nonce, and the body with its length.
const placementRequest = "POST /api/v1/placements HTTP/1.1\r\nHost: %s\r\nUser-Agent: placed-bench\r\nAccept-Encoding: gzip\r\n" +
	"Authorization: Bearer %s\r\nX-Forwarded-For: %s\r\nIdempotency-Key: %016x\r\n" +
	"Content-Type: application/json\r\nContent-Length: %d\r\n\r\n%s"

func (h httpPlacer) place(ctx context.Context, p wire.Place) (board.PlaceOutcome, error) {
	body := fmt.Sprintf(`{"x":%d,"y":%d,"colour":%d}`, p.X, p.Y, p.Colour)
	response, err := h.pool.exchange(ctx, fmt.Appendf(nil, placementRequest, h.pool.address, h.token, h.address, p.Nonce, len(body), body))
	if err != nil {
		return board.PlaceOutcome{}, err
	}
	var answer struct {
		Sequence uint64
		client.Problem
	}
	if err := json.Unmarshal(response, &answer); err != nil {
		return board.PlaceOutcome{}, err
	}
	code, refused := answer.Refusal()
	switch {
	case answer.Sequence > 0:
		return board.PlaceOutcome{Verdict: board.VerdictAccepted, Sequence: answer.Sequence}, nil
	case answer.Status == 0: // only a Problem has a status
		return board.PlaceOutcome{Verdict: board.VerdictCharged}, nil
	case refused:
		return board.PlaceOutcome{Verdict: board.VerdictRefused, Code: code, WaitMs: answer.RetryAfterMs}, nil
	}
	return board.PlaceOutcome{}, &answer.Problem
}

// socketPlacer places over a websocket of its own. It is much lighter than a client.Session, of which a run would need millions.
type socketPlacer struct {
	url, token, address string
	conn                *websocket.Conn // nil until connected, and after an error
	refused             bool            // the node has refused the websocket
	fallback            httpPlacer      // the page then polls, and places over HTTP
}

// answerTimeout is how long a player waits on a websocket before sending a placement again, as the page does.
const answerTimeout = 5 * time.Second

var dialer = websocket.Dialer{Subprotocols: []string{client.Subprotocol}, ReadBufferSize: 512, WriteBufferSize: 128}

func (s *socketPlacer) connect(ctx context.Context) error {
	if s.conn != nil {
		return nil
	}
	header := http.Header{"Authorization": {"Bearer " + s.token}, "X-Forwarded-For": {s.address}}
	conn, response, err := dialer.DialContext(ctx, "ws"+strings.TrimPrefix(s.url, "http")+websocketPath, header)
	s.refused = err != nil && response != nil
	if err != nil {
		return err
	}
	s.conn = conn
	return nil
}

func (s *socketPlacer) close() {
	if s.conn != nil {
		_ = s.conn.Close()
		s.conn = nil
	}
}

func (s *socketPlacer) place(ctx context.Context, p wire.Place) (board.PlaceOutcome, error) {
	if s.refused {
		return s.fallback.place(ctx, p)
	}
	err := s.connect(ctx)
	if err == nil {
		err = s.conn.SetReadDeadline(time.Now().Add(answerTimeout))
	}
	if err == nil {
		err = s.conn.WriteMessage(websocket.BinaryMessage, wire.AppendClient(nil, &p))
	}
	for err == nil {
		var message []byte
		if _, message, err = s.conn.ReadMessage(); err != nil || isGreeting(message) {
			continue
		}
		decoded, _ := wire.DecodeServer(message)
		if answer, ok := decoded.(*wire.Placed); ok && answer.Nonce == p.Nonce && answer.Verdict != board.VerdictCharged {
			return answer.PlaceOutcome, nil
		}
	}
	s.close()
	return board.PlaceOutcome{}, err
}

// isGreeting recognises a wire.Hello by its length. Decoding its settings would take processor time from the node.
func isGreeting(message []byte) bool {
	const answerBytesMax = 200
	return len(message) > answerBytesMax
}
