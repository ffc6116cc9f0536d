package client

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/wire"
)

// fakeNode is a node in the test's process: HTTP and websockets over net.Pipe, the real codec, a modelBoard behind it, and
// faults on demand. It lives in a synctest bubble, so its time is virtual.
type fakeNode struct {
	t      *testing.T
	server *http.Server
	ln     *testport.PipeListener

	mu            sync.Mutex // guards what follows
	b             *modelBoard
	sessions      map[*fakeSession]bool
	users         map[board.UserID]*fakeUser
	down          bool          // nobody can connect
	hanging       bool          // attempts to connect get no answer
	refuseStatus  int           // HTTP status of handshakes, 0: accept them
	body          []byte        // served instead of the board, as a cache would
	boardFetches  int           // requests for the board so far
	fetchDelay    time.Duration // how long each of them takes
	failedFetches int           // how many of the next ones get 503
	expired       bool          // handshakes are refused until somebody signs in
	failedLogins  int           // how many sign-ins are answered by 503
	wrongHashes   bool          // heartbeats carry wrong hashes
	noHeartbeats  bool          // no heartbeats
	dials         int
	omitReplies   bool // placements are applied and not answered
	delayNext     bool // the next placement is delayed inside the node by 10 s
	rateLimited   int  // placements answered by a notice only
	unknownTurns  bool // hellos omit the turn
	breakReplies  bool // a placement is applied, and then the connection breaks in the middle of the answer
	applied       int  // placements applied
	placeMessages int  // Place messages received
	script        func(*wire.Place) (board.PlaceOutcome, bool)
}

type fakeUser struct {
	turn    uint64
	nonce   uint64
	outcome board.PlaceOutcome // of the turn before
}

const fakeHeartbeat = 10 * time.Second

// withNode runs a test in a bubble with a node of its own.
func withNode(t *testing.T, test func(t *testing.T, n *fakeNode)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		n := newFakeNode(t)
		n.server = &http.Server{Handler: n.handler()}
		served := make(chan struct{})
		go func() {
			defer close(served)
			_ = n.server.Serve(n.ln)
		}()
		test(t, n)
		n.disconnectAll()
		_ = n.server.Close()
		<-served
		synctest.Wait()
	})
}

func newFakeNode(t *testing.T) *fakeNode {
	return &fakeNode{
		t: t, ln: testport.NewPipeListener(), b: newModelBoard(7, 1, 500, 500),
		sessions: map[*fakeSession]bool{}, users: map[board.UserID]*fakeUser{},
	}
}

func (n *fakeNode) handler() *http.ServeMux {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /api/login/{name}", n.login)
	mux.HandleFunc("POST /api/v1/anonymous", n.login)
	mux.HandleFunc("POST /api/v1/invite", n.login)
	mux.HandleFunc("GET /api/v1/board", n.board)
	mux.HandleFunc("GET /api/v1/ws", n.serveWS)
	return mux
}

func (n *fakeNode) dial(context.Context, string, string) (net.Conn, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.dials++
	if n.down {
		return nil, errors.New("refused: the node is down")
	}
	if n.hanging {
		conn, _ := net.Pipe()
		return conn, nil
	}
	return n.ln.Dial("127.0.0.1"), nil
}

// session dials with the options and closes the session at the end of the test.
func (n *fakeNode) session(o Options) *Session {
	n.t.Helper()
	s, err := n.trySession(o)
	if err != nil {
		n.t.Fatal(err)
	}
	return s
}

func (n *fakeNode) trySession(o Options) (*Session, error) {
	transport := &http.Transport{DialContext: n.dial, DisableKeepAlives: true}
	o.Dial, o.HTTPClient = n.dial, &http.Client{Transport: transport}
	s, err := Dial(context.Background(), "http://node", o)
	if err == nil {
		n.t.Cleanup(func() { _ = s.Close() })
	}
	return s, err
}

func (n *fakeNode) login(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.failedLogins > 0 {
		n.failedLogins--
		http.Error(w, "not now", http.StatusServiceUnavailable)
		return
	}
	n.expired = false
	name := r.PathValue("name")
	if name == "" {
		name = "anon-1"
	}
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(SignedIn{User: board.UserID(name), Token: "token of " + name})
}

func (n *fakeNode) board(w http.ResponseWriter, r *http.Request) {
	if r.Header.Get("Authorization") != "" {
		n.t.Error("a token was sent for the public board")
	}
	n.mu.Lock()
	slow := n.fetchDelay
	n.mu.Unlock()
	select {
	case <-time.After(slow):
	case <-r.Context().Done():
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.boardFetches++
	if n.failedFetches > 0 {
		n.failedFetches--
		w.Header().Set("Retry-After", "60")
		http.Error(w, "not now", http.StatusServiceUnavailable)
		return
	}
	b := n.body
	if b == nil || r.Header.Get("Cache-Control") == "no-cache" {
		b = wire.AppendBoard(nil, n.b.body())
	}
	_, _ = w.Write(b)
}

func (n *fakeNode) serveWS(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	refuseStatus := n.refuseStatus
	if n.expired && r.Header.Get("Authorization") != "" {
		refuseStatus = http.StatusUnauthorized
	}
	n.mu.Unlock()
	if refuseStatus != 0 {
		w.Header().Set("Content-Type", "application/problem+json")
		w.Header().Set("Retry-After", "100")
		w.WriteHeader(refuseStatus)
		_ = json.NewEncoder(w).Encode(Problem{Status: refuseStatus, Code: "busy", Title: "no"})
		return
	}
	upgrader := websocket.Upgrader{Subprotocols: []string{Subprotocol}}
	ws, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		n.t.Errorf("upgrade: %v", err)
		return
	}
	s := &fakeSession{n: n, ws: ws, queue: make(chan []byte, 4096)}
	s.modelSession = modelSession{b: n.b, pick: func(int) int { return 0 }, user: board.UserID(strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer token of "))}
	done := make(chan struct{})
	go s.write(done)
	n.mu.Lock()
	n.sessions[s] = true
	h := s.hello()
	h.HeartbeatMs = fakeHeartbeat.Milliseconds()
	if s.user != "" {
		h.Turn, h.Known = n.user(s.user).turn, !n.unknownTurns
	}
	s.send(h)
	s.flush()
	n.mu.Unlock()
	go s.sendHeartbeats(done)
	s.read()
	close(done)
	n.mu.Lock()
	delete(n.sessions, s)
	n.mu.Unlock()
}

func (n *fakeNode) user(id board.UserID) *fakeUser {
	if n.users[id] == nil {
		n.users[id] = &fakeUser{turn: 1}
	}
	return n.users[id]
}

// do runs f with the node's lock, then sends the sessions' queued messages.
func (n *fakeNode) do(f func()) {
	n.mu.Lock()
	defer n.mu.Unlock()
	f()
	for s := range n.sessions {
		s.flush()
	}
}

// tick places tiles and publishes them.
func (n *fakeNode) tick(colour board.Colour, points ...board.Point) {
	n.do(func() {
		for _, p := range points {
			n.b.place(p, colour)
		}
		if t, ok := n.b.publish(); ok {
			for s := range n.sessions {
				s.published(t)
			}
		}
	})
}

// onePerChunk returns one tile of every chunk.
func (n *fakeNode) onePerChunk() (points []board.Point) {
	for y := 0; y < n.b.settings.Height; y += board.ChunkSize {
		for x := 0; x < n.b.settings.Width; x += board.ChunkSize {
			points = append(points, board.Point{X: x, Y: y})
		}
	}
	return points
}

// disconnectAll breaks every connection.
func (n *fakeNode) disconnectAll() {
	n.do(func() {
		for s := range n.sessions {
			s.queue <- nil
		}
	})
}

// advance advances virtual time by d and waits until all goroutines are blocked.
func advance(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

// awaitSynced waits until the session is live and checks its mirror against the board, bit for bit.
func (n *fakeNode) awaitSynced(s *Session) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	if err := s.Live(ctx); err != nil {
		n.t.Fatalf("not live: %v, %s, %+v", err, s.State(), s.Stats())
	}
	synctest.Wait()
	n.compare(s)
}

func (n *fakeNode) compare(s *Session) {
	n.t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	err := s.View(func(m *Mirror) {
		if d := m.Diff(n.b.body()); len(d) > 0 || !m.Settled() {
			n.t.Fatalf("settled %t, chunks differ: %v", m.Settled(), d)
		}
		if m.Hashes() != n.b.hashes(func(id board.ChunkID) bool { return m.at(id) != nil }) {
			n.t.Fatal("hashes differ")
		}
	})
	if err != nil {
		n.t.Fatal(err)
	}
}
