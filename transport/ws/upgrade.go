package ws

import (
	"bufio"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// Subprotocol is the websocket subprotocol. It is also the default for clients that offer none.
const Subprotocol = "placed.v1"

// User is the person behind a session. The zero value is a spectator.
type User struct {
	ID   board.UserID
	Name board.Name
	// SignedOut reports whether the sign-in has ended. The session's goroutine calls it for every placement.
	SignedOut func(now time.Time) bool
	// Player is nil for a spectator.
	Player Player
	// MaxAge limits how long a session lasts before the client must reconnect and authenticate again; 0 for no limit.
	MaxAge time.Duration
}

// Player supplies what the actors need to know about a session's user. No method blocks.
type Player interface {
	// Facts is called when the session opens.
	Facts() player.Facts
	// BeginPlacement is called for each placement that the session passes on.
	BeginPlacement() player.Sender
}

// CheckUpgrade runs the checks that do not depend on the user: protocol, readiness and the session limit.
func (s *Server) CheckUpgrade(r *http.Request) error {
	if !websocket.IsWebSocketUpgrade(r) {
		return problem.New(problem.Upgrade, "")
	}
	if offered := websocket.Subprotocols(r); len(offered) > 0 && !slices.Contains(offered, Subprotocol) {
		return problem.New(problem.Subprotocol, "offered: "+strings.Join(offered, ", "))
	}
	if s.deps.Draining() {
		return problem.Refusal(board.CodeDraining, 0)
	}
	return s.checkCapacity()
}

// checkCapacity refuses new websockets while the board is loading or the node is at SessionsMax.
func (s *Server) checkCapacity() error {
	if !s.deps.Loaded() {
		return problem.Refusal(board.CodeLoading, 0)
	}
	if s.Count() >= s.cfg.SessionsMax { // addSession checks again
		s.deps.Clients.RecordRefusal(limit.Sessions, s.cfg.SessionsMax, nil)
		return problem.Refusal(board.CodeBusy, 0)
	}
	return nil
}

// Serve turns a request that has passed CheckUpgrade into a session.
// If it returns a problem, the caller has to send it.
//
// A new goroutine reads the session, because the handler's has a grown stack and holds the buffers of net/http.
func (s *Server) Serve(w http.ResponseWriter, r *http.Request, user User) error {
	from := s.deps.Clients.Of(r)
	if !s.deps.Clients.Admit(from) {
		return problem.New(problem.Connections, "")
	}
	session := &session{server: s, user: user, unlimited: from.Unlimited}
	session.local = from.Unlimited && from.Addr.IsLoopback() && r.Header["Origin"] != nil
	query := r.URL.Query()
	session.wantsOutage = query.Get("outage") == "1"
	if query.Get("groups") == "1" {
		session.groups = &groupsConn{Conn: &session.conn, server: s, user: user.ID}
	}
	var refused error
	upgrader := newUpgrader(func(_ int, reason error) { refused = problem.New(problem.Upgrade, reason.Error()) })
	upgrader.Subprotocols = []string{Subprotocol}
	ws, err := upgrader.Upgrade(&hijacker{ResponseWriter: w, session: session, client: from}, r, nil)
	if err != nil {
		s.metrics.connects[connectFailed].Inc()
		if session.nc != nil {
			session.shut()
		}
		return refused
	}
	s.metrics.connects[connectOK].Inc()
	session.start(ws)
	if session.local {
		s.deps.Clients.WarnOfHiddenProxy(from.Addr, s.localPages)
	}
	return nil
}

// CloseAsBusy accepts a websocket, and closes it at once with wire.CloseTryLater.
// It returns false, and has sent nothing, if the request is no valid handshake.
func (s *Server) CloseAsBusy(w http.ResponseWriter, r *http.Request) bool {
	valid := true
	upgrader := newUpgrader(func(int, error) { valid = false })
	upgrader.Subprotocols = []string{Subprotocol}
	conn, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return valid
	}
	defer conn.Close()
	s.metrics.closed(wire.CloseTryLater)
	reason := websocket.FormatCloseMessage(wire.CloseTryLater, "this server is overloaded")
	_ = conn.WriteControl(websocket.CloseMessage, reason, time.Now().Add(handshakeTimeout)) // the client may have left
	return true
}

// newUpgrader returns an upgrader that reports a bad handshake to refuse instead of answering it.
func newUpgrader(refuse func(status int, reason error)) websocket.Upgrader {
	return websocket.Upgrader{
		HandshakeTimeout: handshakeTimeout,
		ReadBufferSize:   0, // the reader comes from hijacker
		WriteBufferSize:  writeBufferBytes,
		WriteBufferPool:  &writeBuffers,
		CheckOrigin:      func(*http.Request) bool { return true }, // the caller has checked it
		Error: func(_ http.ResponseWriter, _ *http.Request, status int, reason error) {
			refuse(status, reason)
		},
	}
}

// hijacker gives gorilla the session's readHalf in place of the connection, and its sharedReader.
type hijacker struct {
	http.ResponseWriter
	session *session
	client  *limit.Conn
}

// Hijack implements http.Hijacker.
func (h *hijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	nc, brw, err := http.NewResponseController(h.ResponseWriter).Hijack()
	if err != nil {
		return nil, nil, err
	}
	s := h.session.server
	h.session.conn = conn{
		nc:       nc,
		in:       unwrap(nc),
		out:      newSender(nc, h.client, &s.cfg),
		client:   h.client,
		metrics:  s.metrics,
		cfg:      &s.cfg,
		pinged:   &s.pinged,
		sessions: s,
	}
	if brw.Reader.Buffered() == 0 { // otherwise gorilla rejects the client for sending data before the handshake
		h.session.reader = newSharedReader(&h.session.conn)
		brw = bufio.NewReadWriter(h.session.reader.Reader, brw.Writer)
	}
	return (*readHalf)(&h.session.conn), brw, nil
}
