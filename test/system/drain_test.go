//go:build integration && unix

package system

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/wire"
)

// TestTermInAStorm sends SIGTERM under load. The node must answer every placement that it records, if only with "unknown", and exit
// with code 0. Sessions must continue on the next process without fetching the board again (I2, I8, I9).
func TestTermInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "0s") // so the prober nearly always waits for an answer
	s := startStorm(t, n, singleNodeLoad())
	p := startProber(t, s)
	s.awaitEveryone()
	for range 2 {
		s.awaitAccepted(100)
		held := holdRequest(t, n)
		n.signal(syscall.SIGTERM)
		held.finish()
		if code := n.awaitExit(stopTimeout); code != 0 {
			t.Errorf("code %d after SIGTERM", code)
		}
		n.start()
		p.awaitAnswers()
		s.awaitEveryone()
		s.awaitReconnected()
	}
	p.stop()
	s.checkNoRefetch()
	s.finish()
	for _, placed := range readJournals(t, n.dir).placements {
		if p.unanswered[placed.Nonce] {
			t.Errorf("the node recorded %+v, and stopped without answering", placed)
		}
	}
}

// heldRequest is a POST of a placement whose body is held back until the node shuts down.
type heldRequest struct {
	t      *testing.T
	conn   net.Conn
	reader *bufio.Reader
}

const heldBody = `{"x":1,"y":1,"colour":3}`

// holdRequest sends the head of a placement and waits until the node asks for its body.
func holdRequest(t *testing.T, n *node) *heldRequest {
	t.Helper()
	api := n.api()
	signedIn, err := api.Login(t.Context(), "held")
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", hostOf(n.url))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(waitTimeout))
	_, err = fmt.Fprintf(conn, "POST /api/v1/placements HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nIdempotency-Key: held\r\n"+
		"Content-Type: application/json\r\nContent-Length: %d\r\nExpect: 100-continue\r\n\r\n", hostOf(n.url), signedIn.Token, len(heldBody))
	if err != nil {
		t.Fatal(err)
	}
	h := &heldRequest{t: t, conn: conn, reader: bufio.NewReader(conn)}
	if line, err := h.reader.ReadString('\n'); err != nil || !strings.HasPrefix(line, "HTTP/1.1 100 ") {
		t.Fatalf("the node does not ask for the body: %q, %v", line, err)
	}
	if _, err := h.reader.ReadString('\n'); err != nil {
		t.Fatal(err)
	}
	return h
}

// finish waits until the node drains, sends the body and checks that the answer says so.
func (h *heldRequest) finish() {
	h.t.Helper()
	eventually(h.t, waitTimeout, "new connections to be refused", func() bool {
		conn, err := net.Dial("tcp", h.conn.RemoteAddr().String())
		if err == nil {
			_ = conn.Close()
		}
		return err != nil
	})
	if _, err := io.WriteString(h.conn, heldBody); err != nil {
		h.t.Error(err)
	}
	response, err := http.ReadResponse(h.reader, nil)
	if err != nil {
		h.t.Errorf("no answer to the held request: %v", err)
		return
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	a := httpResult{response.StatusCode, response.Header, body}
	if err != nil || a.status != http.StatusServiceUnavailable || a.problem() != board.CodeDraining.String() {
		h.t.Errorf("the held request: %d %s, %v", a.status, a.body, err)
	}
}

// prober places tiles without retries, over a websocket and over HTTP, and records the placements that get no answer.
type prober struct {
	t        *testing.T
	recorder *recorder
	api      *client.API
	cancel   context.CancelFunc
	done     sync.WaitGroup

	mu         sync.Mutex      // guards the fields below
	unanswered map[uint64]bool // by nonce
	answers    map[board.UserID]int
}

const (
	socketUser = "websocket prober"
	httpUser   = "http prober"
)

func startProber(t *testing.T, s *storm) *prober {
	t.Helper()
	p := &prober{t: t, recorder: s.recorder, api: s.node.api(), unanswered: map[uint64]bool{}, answers: map[board.UserID]int{}}
	if _, err := p.api.Login(t.Context(), httpUser); err != nil {
		t.Fatal(err)
	}
	signedIn, err := s.node.api().Login(t.Context(), socketUser)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	p.cancel = cancel
	t.Cleanup(p.stop)
	p.done.Go(func() {
		for ; ctx.Err() == nil; load.Sleep(ctx, refusedPause) {
			p.overSocket(ctx, signedIn.Token)
		}
	})
	p.done.Go(func() { p.overHTTP(ctx) })
	return p
}

func (p *prober) stop() {
	p.cancel()
	p.done.Wait()
}

// overSocket places tiles on one connection, until the node says that it drains or closes the connection. It does not use client.Session,
// which leaves a draining node at a random moment, even while it waits for an answer.
func (p *prober) overSocket(ctx context.Context, token string) {
	dialer := websocket.Dialer{Subprotocols: []string{client.Subprotocol}}
	socket, _, err := dialer.DialContext(ctx, "ws://"+hostOf(p.api.URL)+"/api/v1/ws", http.Header{"Authorization": {"Bearer " + token}})
	if err != nil {
		return // the node is down
	}
	defer socket.Close()
	for ctx.Err() == nil {
		_ = socket.SetReadDeadline(time.Now().Add(waitTimeout))
		nonce, at, colour := p.placement(socketUser)
		place := &wire.Place{Nonce: nonce, X: at.X, Y: at.Y, Colour: int(colour)}
		if socket.WriteMessage(websocket.BinaryMessage, wire.AppendClient(nil, place)) != nil {
			return
		}
		if o, ok := p.readAnswer(socket, nonce); !ok || o.Code == board.CodeDraining {
			return
		}
	}
}

// readAnswer records answers until it reads one with this nonce. It returns false if the connection ends first.
func (p *prober) readAnswer(socket *websocket.Conn, nonce uint64) (board.PlaceOutcome, bool) {
	for {
		_, payload, err := socket.ReadMessage()
		if err != nil {
			return board.PlaceOutcome{}, false
		}
		m, err := wire.DecodeServer(payload)
		if err != nil {
			p.t.Errorf("a message of the node: %v", err)
		}
		if answer, ok := m.(*wire.Placed); ok {
			if p.recordAnswer(socketUser, answer.PlaceOutcome); answer.Nonce == nonce {
				return answer.PlaceOutcome, true
			}
		}
	}
}

func (p *prober) placement(user board.UserID) (nonce uint64, at board.Point, colour board.Colour) {
	nonce, at, colour = rand.Uint64(), board.Point{X: rand.IntN(300), Y: rand.IntN(250)}, board.Colour(rand.IntN(16))
	p.recorder.recordSent(user, 0, nonce, at, colour)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.unanswered[nonce] = true
	return nonce, at, colour
}

func (p *prober) overHTTP(ctx context.Context) {
	for ctx.Err() == nil {
		nonce, at, colour := p.placement(httpUser)
		o, err := p.api.PostPlacement(context.Background(), fmt.Sprintf("%016x", nonce), client.PostRequest{X: at.X, Y: at.Y, Colour: int(colour)})
		p.requestDone(nonce, at, colour, o, err)
		if err != nil {
			load.Sleep(ctx, refusedPause)
		}
	}
}

func (p *prober) requestDone(nonce uint64, at board.Point, colour board.Colour, o client.PostOutcome, err error) {
	outcome := board.PlaceOutcome{
		Verdict: board.VerdictAccepted, Nonce: nonce, At: at, Colour: colour, Chunk: at.Chunk(), Turn: o.Turn, Sequence: o.Sequence,
	}
	problem, isProblem := errors.AsType[*client.Problem](err)
	switch {
	case isProblem && problem.Code == "unknown":
		outcome.Verdict = board.VerdictUnknown
	case isProblem:
		code, known := problem.Refusal()
		if !known {
			p.t.Errorf("a placement by POST was answered %v", problem)
		}
		outcome.Verdict, outcome.Code = board.VerdictRefused, code
	case err != nil:
		return
	case o.Verdict == "charged":
		outcome.Verdict = board.VerdictCharged
	}
	p.recordAnswer(httpUser, outcome)
}

func (p *prober) recordAnswer(user board.UserID, o board.PlaceOutcome) {
	p.recorder.recordAnswer(user, o)
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.unanswered, o.Nonce)
	p.answers[user]++
}

// awaitAnswers waits for another answer on the websocket, and for another one over HTTP.
func (p *prober) awaitAnswers() {
	p.t.Helper()
	for _, user := range []board.UserID{socketUser, httpUser} {
		answers := func() int {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.answers[user]
		}
		was := answers()
		eventually(p.t, waitTimeout, "an answer to the "+string(user), func() bool { return answers() > was })
	}
}
