package ws

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/wire"
)

// Config holds the limits and timeouts of sessions. transport.Config describes and validates each field.
type Config struct {
	SessionsMax       int
	MessagesPerSecond int
	SendBufferBytes   int
	PingAfter         time.Duration
	DeadAfter         time.Duration
	Linger            time.Duration
	DrainMove         time.Duration
}

// Fixed limits of a session. A session that exceeds one is closed.
const (
	floodFactor      = 10 // times Config.MessagesPerSecond
	badMessagesMax   = 10 // undecodable messages, including the one that ends the session
	handshakeTimeout = 5 * time.Second

	// bytesPerSecond bounds all input, with a burst of four seconds' worth.
	// It also stops an endless stream of empty fragments.
	bytesPerSecond = 64 * 1024
)

// Sessions handles websocket sessions and their messages. No method blocks.
type Sessions interface {
	// Connect takes over the write half of a new session, and sends its Hello at once, with the name.
	Connect(conn wire.Conn, person player.Session) wire.SessionID
	// Receive hands over one decoded message that is within the session's rate.
	Receive(id wire.SessionID, m wire.ClientMessage)
	// Shed returns the refusal of a placement that exceeds the node's capacity. ok is false if the node has room.
	Shed(id wire.SessionID, m *wire.Place) (refusal board.PlaceOutcome, ok bool)
	// ReceivePlace is Receive for a placement.
	ReceivePlace(id wire.SessionID, m *wire.Place, sender player.Sender)
	// Disconnect says that the session is over. It is called exactly once for every Connect.
	Disconnect(id wire.SessionID)
}

// Deps are the dependencies of a Server.
type Deps struct {
	Sessions Sessions
	Groups   Groups
	Clients  *limit.Clients
	Metrics  *counters.Set

	Loaded            func() bool // whether the board is loaded; sessions are refused until then
	Draining          func() bool // whether the node is stopping, and refuses new sessions
	RefusesPlacements func() bool // whether it also refuses placements
}

// Server holds the open sessions of a node. It is safe for concurrent use.
type Server struct {
	cfg     Config
	cfg2017 *Config // for sessions of the 2017 API
	deps    Deps
	metrics *metrics
	pinged  pingedMessage

	groupsUnsent atomic.Bool              // a full socket has refused a message wire.Groups
	shedding     atomic.Pointer[shedding] // nil unless the node is shedding sessions

	mu         sync.Mutex // guards the fields below
	sessions   map[*session]struct{}
	noSessions chan struct{} // closed when the last session ends; nil unless someone waits
}

// New returns a Server without sessions and registers its metrics.
func New(cfg Config, deps Deps) *Server {
	s := &Server{cfg: cfg, cfg2017: config2017(cfg), deps: deps, sessions: map[*session]struct{}{}}
	s.metrics = newMetrics(deps.Metrics, s.Count)
	return s
}

// Drain asks all clients to move to another node.
// After DrainMove, it closes the remaining sessions with wire.CloseRestart.
func (s *Server) Drain(ctx context.Context) {
	gone := s.sessionsGone()
	move := wire.Prepare(&wire.Move{WithinMs: s.cfg.DrainMove.Milliseconds()})
	for _, session := range s.sessionList() {
		if !session.is2017 {
			session.Send(move)
		}
	}
	waitFor(ctx, s.cfg.DrainMove, gone)
	s.SendAway("this server is going down")
	waitFor(ctx, 2*s.cfg.Linger, gone)
}

// SendAway closes all sessions with wire.CloseRestart, so that their clients connect to another node.
func (s *Server) SendAway(reason string) {
	for _, session := range s.sessionList() {
		session.Close(wire.CloseRestart, reason)
	}
}

// waitFor returns after d, when done closes, or when ctx ends.
func waitFor(ctx context.Context, d time.Duration, done <-chan struct{}) {
	select {
	case <-time.After(d):
	case <-done:
	case <-ctx.Done():
	}
}

// Close closes the sockets of all sessions immediately.
func (s *Server) Close() {
	for _, session := range s.sessionList() {
		session.shut()
	}
}

// SignOut closes the users' sessions with wire.CloseSignedOut, except those that a new link has opened already.
func (s *Server) SignOut(users []board.UserID) {
	gone := make(map[board.UserID]bool, len(users))
	for _, user := range users {
		gone[user] = user != ""
	}
	for _, session := range s.sessionList() {
		if gone[session.user.ID] && session.user.SignedOut(time.Now()) {
			session.Close(wire.CloseSignedOut, "you are signed out")
		}
	}
}

// CloseStrangers closes the sessions of everybody who is not signed in, or no longer, with wire.CloseSignedOut.
func (s *Server) CloseStrangers() {
	for _, session := range s.sessionList() {
		if signedOut := session.user.SignedOut; signedOut == nil || signedOut(time.Now()) {
			session.Close(wire.CloseSignedOut, "this board is private: sign in to see it")
		}
	}
}

// Reconnect asks the users' clients to connect again now.
func (s *Server) Reconnect(users []board.UserID) {
	move := wire.Prepare(&wire.Move{})
	for _, session := range s.sessionList() {
		if !session.is2017 && slices.Contains(users, session.user.ID) {
			session.Send(move)
		}
	}
}

// Count returns the number of open sessions.
func (s *Server) Count() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.sessions)
}

// addSession registers a session. It returns false at SessionsMax.
func (s *Server) addSession(session *session) bool {
	s.mu.Lock()
	full := len(s.sessions) >= s.cfg.SessionsMax
	if !full {
		s.sessions[session] = struct{}{}
	}
	s.mu.Unlock()
	if full {
		s.deps.Clients.RecordRefusal(limit.Sessions, s.cfg.SessionsMax, nil)
	}
	return !full
}

func (s *Server) removeSession(session *session) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.sessions, session)
	if len(s.sessions) == 0 && s.noSessions != nil {
		close(s.noSessions)
		s.noSessions = nil
	}
}

func (s *Server) sessionList() []*session {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := make([]*session, 0, len(s.sessions))
	for session := range s.sessions {
		list = append(list, session)
	}
	return list
}

// sessionsGone returns a channel that closes when no session is left.
func (s *Server) sessionsGone() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	gone := make(chan struct{})
	if len(s.sessions) == 0 {
		close(gone)
		return gone
	}
	s.noSessions = gone
	return gone
}

// localPages counts the pages that seem to be open on this machine.
func (s *Server) localPages() int {
	pages := 0
	for _, session := range s.sessionList() {
		if session.local {
			pages++
		}
	}
	return pages
}
