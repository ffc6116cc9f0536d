package actors

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// simClient is one user: sessions on any node, and a placement that is tried until an answer is final.
type simClient struct {
	w        *world
	id       board.UserID
	turn     uint64 // as the user knows it
	sessions []*simSession
	current  *simRequest
	old      []*simRequest
	last     *simRequest // the placement that must succeed after the faults have stopped
	triedMs  int64
}

// simRequest is a placement as its user knows it: retries keep the turn and the nonce.
type simRequest struct {
	user     board.UserID
	turn     uint64 // 0: the next turn
	nonce    uint64
	at       board.Point
	colour   board.Colour
	accepted bool

	acceptedTurn uint64 // the turn in the first answer "accepted"
}

// simHTTP marks sessions that stand for a waiting HTTP request: nobody reads the answer.
const simHTTP wire.SessionID = 1 << 40

// chooseShards picks the few shards that the users of this seed fall into.
func (w *world) chooseShards() {
	for range 1 + w.rand.IntN(3) {
		w.shards = append(w.shards, w.rand.IntN(board.UserShards))
	}
	slices.Sort(w.shards)
	w.shards = append(slices.Compact(w.shards), board.OpsShard)
}

func (w *world) makeClients() {
	for i := range w.scenario.users {
		names := simNames[w.shards[i%(len(w.shards)-1)]]
		c := &simClient{w: w, id: names[i], turn: 1}
		w.clients = append(w.clients, c)
		for range w.rand.IntN(3) {
			c.connect()
		}
	}
}

func (c *simClient) connect() {
	s := &simSession{c: c, n: c.w.someNode()}
	if c.w.chance(0.3) {
		s.part = wire.ChunkRect{Col: c.w.rand.IntN(2), Row: c.w.rand.IntN(2), Cols: 2, Rows: 2}
	}
	s.open()
	c.sessions = append(c.sessions, s)
}

// clientsAct lets users do something.
func (w *world) clientsAct() {
	for _, c := range w.clients {
		if w.chance(0.25) {
			c.act()
		}
	}
}

func (c *simClient) act() {
	w := c.w
	switch {
	case c.current == nil:
		turn := c.turn
		if w.chance(0.1) || w.faultHappens(w.scenario.noTurn) {
			turn = 0
		} else if w.chance(0.03) {
			turn += uint64(w.between(1, 3))
		}
		c.current = c.request(turn)
		c.submit(c.current)
		if w.chance(0.3) {
			c.submit(c.current) // a double click, perhaps on another session
		}
		if w.chance(0.1) { // two placements of one turn at once
			other := c.request(c.current.turn)
			c.old = append(c.old, other)
			c.submit(other)
		}
	case w.chance(0.3):
		c.submit(c.current)
	case len(c.old) > 0 && w.chance(0.3):
		if r := c.old[w.rand.IntN(len(c.old))]; r.turn != 0 || w.chance(0.2) {
			c.submit(r)
		}
	case w.chance(0.02):
		c.endRequest()
	}
}

// request makes a new placement, often where others place too.
func (c *simClient) request(turn uint64) *simRequest {
	w := c.w
	r := &simRequest{user: c.id, turn: turn, nonce: w.rand.Uint64(), colour: board.Colour(w.rand.IntN(16))}
	switch {
	case w.chance(0.05):
		r.at = board.Point{X: w.rand.IntN(300) - 50, Y: w.rand.IntN(300) - 50}
	case w.chance(0.5):
		r.at = board.Point{X: 98 + w.rand.IntN(4), Y: 98 + w.rand.IntN(4)}
	default:
		r.at = board.Point{X: w.rand.IntN(simSide), Y: w.rand.IntN(simSide)}
	}
	if w.chance(0.02) {
		r.colour = 200
	}
	w.check.requests[r.nonce] = r
	return r
}

// submit sends a placement by one of the user's sessions, or over HTTP.
func (c *simClient) submit(r *simRequest) {
	w := c.w
	c.triedMs = w.nowMs
	n, session := w.someNode(), simHTTP
	if len(c.sessions) > 0 && !w.chance(0.1) {
		s := c.sessions[w.rand.IntN(len(c.sessions))]
		n, session = s.n, s.id
	}
	if n.up && !n.isPaused() {
		n.sys.router.ToUser(c.id, user.PlaceTile{
			Request: board.PlaceRequest{User: c.id, Turn: r.turn, Nonce: r.nonce, At: r.at, Colour: r.colour},
			ReplyTo: user.SessionRef{Node: n.node.Address, Session: session},
		})
	}
}

func (c *simClient) endRequest() {
	if c.current != nil {
		c.old = append(c.old, c.current)
		c.current = nil
	}
}

// answered handles an answer to one of the user's sessions.
func (c *simClient) answered(o *board.PlaceOutcome) {
	c.turn = max(c.turn, o.NextTurn)
	if o.Verdict == board.VerdictAccepted {
		if r := c.w.check.requests[o.Nonce]; r != nil && !r.accepted {
			r.accepted = true
			r.acceptedTurn = o.Turn
		}
	}
	if c.current == nil || c.current.nonce != o.Nonce {
		return
	}
	switch o.Verdict {
	case board.VerdictAccepted:
		if c.w.faultHappens(c.w.scenario.retryAccepted) {
			c.submit(c.current) // as if the answer had been lost
		}
		c.endRequest()
	case board.VerdictRefused:
		switch o.Code {
		case board.CodeBusy, board.CodeStore, board.CodeClock, board.CodeDraining:
		case board.CodeTurn, board.CodeSuperseded:
			c.turn = max(o.NextTurn, 1)
			c.endRequest()
		default:
			if c.w.chance(0.5) {
				c.endRequest()
			}
		}
	case board.VerdictCharged, board.VerdictUnknown:
	}
}

// simConn is the write half of a session's socket: it may stall.
type simConn struct {
	s       *simSession
	tail    wire.Prepared
	stalled bool
	closed  bool
}

func (c *simConn) Send(m wire.Prepared) wire.WriteStatus {
	switch {
	case c.closed:
		return wire.WriteClosed
	case c.Flush() != wire.WriteDone:
		return wire.WriteBusy
	case c.stalled:
		c.tail = m
		return wire.WriteKept
	}
	c.deliver(m)
	return wire.WriteDone
}

func (c *simConn) Flush() wire.WriteStatus {
	switch {
	case c.closed:
		return wire.WriteClosed
	case c.tail == nil:
	case c.stalled:
		return wire.WriteKept
	default:
		c.deliver(c.tail)
		c.tail = nil
	}
	return wire.WriteDone
}

func (c *simConn) deliver(written wire.Prepared) {
	for _, m := range coretest.Split(written) {
		c.s.mailbox.put(m)
	}
}

func (c *simConn) Close(int, string) { c.closed = true }

// simSession is one connection of a user, with a mirror of the board kept as docs/protocol.md says.
type simSession struct {
	c       *simClient
	n       *simNode
	id      wire.SessionID
	part    wire.ChunkRect // zero: the whole board
	conn    *simConn
	mailbox *mailbox
	mirror  *simMirror
}

type simBody struct{ body []byte }

func (s *simSession) open() {
	w := s.c.w
	s.conn = &simConn{s: s}
	s.id = s.n.sys.Sessions.Connect(s.conn, player.Session{User: s.c.id, Name: board.Name(s.c.id)})
	s.mailbox = w.newMailbox(nil, fmt.Sprintf("%s/session%d of %s", s.n.node.Address, s.id, s.c.id), s.receive)
}

// reconnect closes the connection and opens another, perhaps on another node, with the same mirror.
func (s *simSession) reconnect(n *simNode) {
	s.n.sys.Sessions.Disconnect(s.id)
	s.conn.closed = true
	s.mailbox.close()
	s.n = n
	if s.mirror != nil {
		s.mirror.disconnected()
	}
	s.open()
}

// send sends a message to the node, through the codec.
func (s *simSession) send(m wire.ClientMessage) {
	decoded, err := wire.DecodeClient(wire.AppendClient(nil, m))
	if err != nil {
		s.c.w.fail("wire", "%T%+v: %v", m, m, err)
	}
	if !s.conn.closed {
		s.n.sys.Sessions.Receive(s.id, decoded)
	}
}

func (s *simSession) receive(m any) {
	w := s.c.w
	if b, ok := m.(simBody); ok {
		s.mirror.body(b.body)
		s.mirror.requestRepair()
		return
	}
	sealed := m.(wire.Prepared)
	decoded, err := wire.DecodeServer(coretest.Payload(sealed))
	if err != nil {
		w.fail("wire", "a session got %x: %v", []byte(sealed), err)
	}
	w.log("  = %T%+v", decoded, decoded)
	switch m := decoded.(type) {
	case *wire.Hello:
		if s.mirror == nil {
			s.mirror = newSimMirror(s, m.Settings)
		}
		s.mirror.hello(m)
	case *wire.Me:
		s.c.turn = max(s.c.turn, m.Turn)
	case *wire.Placed:
		w.check.answerReceived(s, &m.PlaceOutcome)
		s.c.answered(&m.PlaceOutcome)
	case *wire.Notice:
		w.fail("wire", "a session got a notice: %+v", m)
	case *wire.Move:
	default:
		s.mirror.receive(m)
	}
}
