//go:build unix

package system_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/load"
)

// Timing of a graceful shutdown.
const (
	drainTimeout = 10 * time.Second
	drainSlack   = 2 * time.Second // extra time to exit on a busy machine
	// inFlightGrace is the time before a connection closes in which a sent message may go unanswered.
	inFlightGrace = 500 * time.Millisecond
	probePause    = 10 * time.Millisecond // between an answer and the next placement
)

// TestTermInAStorm sends SIGTERM under load. The node must answer every placement in flight, if only with "unknown", and exit with code
// 0. Sessions must continue on the next process without fetching the board again (I2, I8, I9).
func TestTermInAStorm(t *testing.T) {
	t.Parallel()
	n := startNode(t, "--width", "300", "--height", "250", "--cooldown", "100ms")
	s := startStorm(t, n, singleNodeLoad())
	p := startProber(t, s)
	s.awaitEveryone()
	for range 2 {
		s.awaitAccepted(100)
		held := holdRequest(t, n)
		began := time.Now()
		n.signal(syscall.SIGTERM)
		held.finish()
		code := n.awaitExit(drainTimeout + drainSlack)
		t.Logf("ended %v after SIGTERM", time.Since(began).Round(time.Millisecond))
		if code != 0 {
			t.Errorf("code %d after SIGTERM", code)
		}
		n.start()
		p.awaitHTTPAnswer()
		p.checkUnanswered(began)
		s.awaitEveryone()
		s.awaitReconnected()
	}
	p.stop()
	if p.sockets == 0 || p.requests == 0 {
		t.Errorf("got %d answers on the websocket and %d over HTTP, want some of each", p.sockets, p.requests)
	}
	s.checkNoRefetch()
	s.finish()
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
	_ = conn.SetDeadline(time.Now().Add(drainTimeout + drainSlack))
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
	eventually(h.t, drainTimeout, "new connections to be refused", func() bool {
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
	session  *client.Session
	api      *client.API
	cancel   context.CancelFunc
	done     sync.WaitGroup

	mu       sync.Mutex // guards the fields below
	pending  map[uint64]time.Time
	lost     []time.Duration // the age of each unanswered placement when its connection ended
	failed   []failedRequest
	sockets  int // answers
	requests int
	answered chan struct{}
}

type failedRequest struct {
	began time.Time
	err   error
}

const (
	socketUser = "websocket prober"
	httpUser   = "http prober"
)

func startProber(t *testing.T, s *storm) *prober {
	t.Helper()
	p := &prober{t: t, recorder: s.recorder, pending: map[uint64]time.Time{}, answered: make(chan struct{}, 1), api: s.node.api()}
	if _, err := p.api.Login(t.Context(), httpUser); err != nil {
		t.Fatal(err)
	}
	p.session = s.dial(client.Options{Name: socketUser, Hooks: client.Hooks{
		OnPlaced: func(o board.PlaceOutcome) {
			s.recorder.recordAnswer(socketUser, o)
			p.resolve(o.Nonce, true)
		},
		OnState: func(state client.State) {
			if state != client.StateLive {
				p.connectionEnded()
			}
		},
	}})
	ctx, cancel := context.WithCancel(context.Background())
	p.cancel = cancel
	t.Cleanup(p.stop)
	p.done.Go(func() { p.overSocket(ctx) })
	p.done.Go(func() { p.overHTTP(ctx) })
	return p
}

func (p *prober) stop() {
	p.cancel()
	p.done.Wait()
}

func (p *prober) overSocket(ctx context.Context) {
	for ctx.Err() == nil {
		nonce, at, colour := p.placement(socketUser)
		p.mu.Lock()
		p.pending[nonce] = time.Now()
		p.mu.Unlock()
		if p.session.PlaceAs(0, nonce, at, colour) != nil {
			p.resolve(nonce, false) // it was not sent
		}
		select {
		case <-p.answered:
			load.Sleep(ctx, probePause)
		case <-time.After(retryAfter):
		case <-ctx.Done():
		}
	}
}

func (p *prober) placement(user board.UserID) (nonce uint64, at board.Point, colour board.Colour) {
	nonce, at, colour = rand.Uint64(), board.Point{X: rand.IntN(300), Y: rand.IntN(250)}, board.Colour(rand.IntN(16))
	p.recorder.recordSent(user, 0, nonce, at, colour)
	return nonce, at, colour
}

func (p *prober) resolve(nonce uint64, answered bool) {
	p.mu.Lock()
	delete(p.pending, nonce)
	if answered {
		p.sockets++
	}
	p.mu.Unlock()
	select {
	case p.answered <- struct{}{}:
	default:
	}
}

// connectionEnded counts the unanswered placements as lost.
func (p *prober) connectionEnded() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, at := range p.pending {
		p.lost = append(p.lost, time.Since(at))
	}
	clear(p.pending)
}

func (p *prober) overHTTP(ctx context.Context) {
	for ctx.Err() == nil {
		nonce, at, colour := p.placement(httpUser)
		var sent atomic.Pointer[time.Time] // when the request was first written, or else when it failed
		markSent := func() { sent.CompareAndSwap(nil, new(time.Now())) }
		traced := httptrace.WithClientTrace(context.Background(), &httptrace.ClientTrace{WroteRequest: func(httptrace.WroteRequestInfo) { markSent() }})
		o, err := p.api.PostPlacement(traced, fmt.Sprintf("%016x", nonce), client.PostRequest{X: at.X, Y: at.Y, Colour: int(colour)})
		markSent()
		p.requestDone(*sent.Load(), nonce, at, colour, o, err)
		load.Sleep(ctx, probePause)
	}
}

func (p *prober) requestDone(began time.Time, nonce uint64, at board.Point, colour board.Colour, o client.PostOutcome, err error) {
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
		p.mu.Lock()
		p.failed = append(p.failed, failedRequest{began, err})
		p.mu.Unlock()
		return
	case o.Verdict == "charged":
		outcome.Verdict = board.VerdictCharged
	}
	p.recorder.recordAnswer(httpUser, outcome)
	p.mu.Lock()
	p.requests++
	p.mu.Unlock()
}

// awaitHTTPAnswer waits for another answer over HTTP. By then, the prober has recorded all earlier requests that failed.
func (p *prober) awaitHTTPAnswer() {
	p.t.Helper()
	answers := func() int {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.requests
	}
	was := answers()
	eventually(p.t, waitTimeout, "an answer over HTTP", func() bool { return answers() > was })
}

// checkUnanswered checks the placements that went unanswered after the shutdown signal. On the socket, they must have raced with the close.
// Over HTTP, they must not have been in flight before the signal.
func (p *prober) checkUnanswered(signalled time.Time) {
	p.t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, before := range p.lost {
		if before > inFlightGrace {
			p.t.Errorf("a placement that was sent %v before the end of its connection got no answer", before)
		}
	}
	for _, f := range p.failed {
		if f.began.Before(signalled.Add(-probePause)) {
			p.t.Errorf("a request that began %v before SIGTERM got no answer: %v", signalled.Sub(f.began), f.err)
		}
	}
	p.lost, p.failed = nil, nil
}
