package client

import (
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// fakeSession is one websocket. Its writer never holds up the node.
type fakeSession struct {
	modelSession
	n     *fakeNode
	ws    *websocket.Conn
	queue chan []byte // nil: close
	half  bool        // write half of the next message, then break
}

func (s *fakeSession) read() {
	for {
		_, b, err := s.ws.ReadMessage()
		if err != nil {
			_ = s.ws.Close()
			return
		}
		s.n.mu.Lock()
		m, err := wire.DecodeClient(b)
		switch p, isPlace := m.(*wire.Place); {
		case err != nil:
			s.n.t.Errorf("from the client: %v", err)
		case isPlace:
			s.place(p)
		default:
			s.modelSession.receive(b)
		}
		s.flush()
		s.n.mu.Unlock()
	}
}

// flush queues the model's outgoing messages; n.mu is held.
func (s *fakeSession) flush() {
	for _, b := range s.out {
		s.queue <- b
	}
	s.out = nil
}

func (s *fakeSession) write(done chan struct{}) {
	for {
		select {
		case <-done:
			return
		case b := <-s.queue:
			s.n.mu.Lock()
			half := s.half
			s.n.mu.Unlock()
			switch {
			case b == nil:
				_ = s.ws.Close()
				return
			case half:
				sealed := wire.Seal(append(make([]byte, wire.SealRoom), b...))
				_, _ = s.ws.NetConn().Write(sealed[:(len(sealed)+1)/2])
				_ = s.ws.Close()
				return
			}
			if s.ws.WriteMessage(websocket.BinaryMessage, b) != nil {
				return
			}
		}
	}
}

func (s *fakeSession) sendHeartbeats(done chan struct{}) {
	t := time.NewTicker(fakeHeartbeat)
	defer t.Stop()
	for {
		select {
		case <-done:
			return
		case <-t.C:
			s.n.mu.Lock()
			if !s.n.noHeartbeats {
				s.heartbeat()
			}
			if s.n.wrongHashes && len(s.out) > 0 {
				s.out = nil
				s.send(&wire.Heartbeat{Tick: s.n.b.tick, Hashes: board.Hashes{Tiles: 1}})
			}
			s.flush()
			s.n.mu.Unlock()
		}
	}
}

// place applies a placement, once for a turn and nonce. n.mu is held.
func (s *fakeSession) place(m *wire.Place) {
	n := s.n
	n.placeMessages++
	if n.rateLimited > 0 {
		n.rateLimited--
		s.send(&wire.Notice{Code: board.CodeRate, RetryMs: 300})
		return
	}
	if n.delayNext {
		n.delayNext = false
		time.AfterFunc(10*time.Second, func() { n.do(func() { n.script = nil; s.place(m) }) })
		return
	}
	o := board.PlaceOutcome{Turn: m.Turn, Nonce: m.Nonce, At: board.Point{X: m.X, Y: m.Y}, Colour: board.Colour(m.Colour)}
	u := n.user(s.user)
	switch {
	case s.user == "":
		o.Verdict, o.Code = board.VerdictRefused, board.CodeSignIn
	case m.Turn == u.turn-1 && m.Nonce == u.nonce:
		o = u.outcome
	case m.Turn != u.turn:
		o.Verdict, o.Code, o.NextTurn = board.VerdictRefused, board.CodeSuperseded, u.turn
	default:
		if n.script != nil {
			if scripted, ok := n.script(m); ok {
				scripted.Turn, scripted.Nonce, scripted.At = o.Turn, o.Nonce, o.At
				o = scripted
				break
			}
		}
		n.b.place(o.At, o.Colour)
		n.applied++
		u.turn, u.nonce = u.turn+1, m.Nonce
		o.NextTurn, o.Chunk, o.Sequence = u.turn, o.At.Chunk(), n.b.sequence(o.At.Chunk())+uint64(len(n.b.waiting[o.At.Chunk()]))
		u.outcome = o
	}
	if n.omitReplies {
		return
	}
	s.half = s.half || n.breakReplies
	s.send(&wire.Placed{PlaceOutcome: o})
}
