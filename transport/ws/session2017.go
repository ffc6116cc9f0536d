package ws

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// session2017 is a websocket of the 2017 API, whose client only listens.
// The session reads and drops what the client sends, so that it notices pongs, a close and floods.
type session2017 struct {
	session
	leave func(conn wire.Conn)
}

// Programs of 2017 may never answer a ping, so their sessions have no idle timeout.
// A dead peer's socket fills up instead.
const (
	pingAfter2017 = 40 * time.Second // 2017 sent one after 45 s at most
	deadAfter2017 = 100 * 365 * 24 * time.Hour
)

func config2017(cfg Config) *Config {
	cfg.PingAfter, cfg.DeadAfter = min(cfg.PingAfter, pingAfter2017), deadAfter2017
	return &cfg
}

// Serve2017 turns a request into a session that only listens. If it returns a problem, the caller has to send it.
// It calls join with the handshake response, which join has to send first. It calls leave when the connection is gone.
// signedOut is for CloseStrangers.
func (s *Server) Serve2017(w http.ResponseWriter, r *http.Request, signedOut func(time.Time) bool,
	join func(conn wire.Conn, handshake wire.Prepared), leave func(conn wire.Conn),
) error {
	if s.deps.Draining() {
		p := problem.Refusal(board.CodeDraining, 0)
		p.Status, p.RetryAfterMs = http.StatusGone, 0
		return p
	}
	if err := s.checkCapacity(); err != nil {
		return err
	}
	from := s.deps.Clients.Of(r)
	if !s.deps.Clients.Admit(from) {
		return problem.New(problem.Connections, "")
	}
	session := &session2017{
		session: session{server: s, user: User{SignedOut: signedOut}, is2017: true, unlimited: from.Unlimited},
		leave:   leave,
	}
	var refused error
	upgrader := newUpgrader(func(status int, reason error) {
		problem.NameUpgrade(w.Header(), r)
		refused = &problem.Problem{Code: problem.Upgrade, Status: status, Title: reason.Error()}
	})
	joins := &joinHijacker{hijacker: hijacker{ResponseWriter: w, session: &session.session, client: from}, join: join}
	ws, err := upgrader.Upgrade(joins, r, nil)
	if err != nil {
		s.metrics.connects[connectFailed].Inc()
		if session.nc != nil {
			session.shut()
			leave(&session.conn)
		}
		return refused
	}
	s.metrics.connects[connectOK].Inc()
	session.start(ws)
	return nil
}

// joinHijacker passes gorilla's first write, the handshake response, to join.
type joinHijacker struct {
	hijacker
	join func(wire.Conn, wire.Prepared)
}

// Hijack implements http.Hijacker.
func (h *joinHijacker) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	nc, brw, err := h.hijacker.Hijack()
	if err != nil {
		return nil, nil, err
	}
	h.session.cfg = h.session.server.cfg2017
	h.session.sessions = nil
	return &joiningConn{Conn: nc, session: h.session, join: h.join}, brw, nil
}

type joiningConn struct {
	net.Conn
	session *session
	join    func(wire.Conn, wire.Prepared)
}

// Write passes the first write to join and discards later ones, as readHalf does.
// The socket is still empty, so the handshake is sent at once or fails.
func (c *joiningConn) Write(p []byte) (int, error) {
	if c.join != nil {
		c.join(&c.session.conn, bytes.Clone(p))
		c.join = nil
	}
	return len(p), nil
}

// start makes the upgraded connection a session.
func (s *session2017) start(ws *websocket.Conn) {
	s.attach(ws)
	switch {
	case !s.server.addSession(&s.session):
		s.Close(wire.CloseTryLater, "too many sessions")
	case s.server.deps.Draining(): // Drain may have started during the upgrade and missed this session
		s.Close(wire.CloseRestart, "this server is going down")
	}
	go s.read()
}

// read drops incoming messages until the session ends.
// As in session.read, a new goroutine takes over when the stack has grown.
func (s *session2017) read() {
	for {
		pong, err := s.wait()
		if err == nil && !pong {
			err = s.drop()
			if err == nil {
				go s.read()
				return
			}
		}
		if err != nil {
			s.end(err)
			return
		}
	}
}

// drop reads one message to its end.
func (s *session2017) drop() error {
	_, r, err := s.ws.NextReader()
	if err != nil {
		return err
	}
	buf := readBuffers.Get().(*[wire.ClientMessageBytesMax]byte)
	defer readBuffers.Put(buf)
	for {
		if _, err := r.Read(buf[:]); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// end closes the session after a read error and unregisters it.
func (s *session2017) end(err error) {
	code := s.readFailed(err)
	s.shut()
	s.server.metrics.closed(s.endedWith(code))
	s.leave(&s.conn)
	s.server.removeSession(&s.session)
}
