package ws

// A session checks the user, the limits and the format of each message. It answers invalid messages itself, and
// passes valid ones to Sessions. Its subscriber in package actors sends frames and answers through conn.

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/wire"
)

// session is one websocket connection, with one reading goroutine and no input queue.
// It reads into pooled buffers, so an idle session needs only a few KiB.
type session struct {
	conn
	server          *Server
	ws              *websocket.Conn
	reader          sharedReader
	id              wire.SessionID
	user            User
	groups          *groupsConn // nil unless the client has asked for wire.Groups
	cancelReconnect func()      // nil unless scheduleReconnect has started its timers
	wantsOutage     bool        // the client has asked for wire.Outage
	is2017          bool        // of the 2017 API (session2017.go)
	local           bool        // a browser on this machine; many of them suggest an untrusted local proxy

	// Only the reading goroutine uses the fields below.
	unlimited  bool         // exempt from the message rate
	stackGrown bool         // the stack may be larger than it has to be
	malformed  int          // undecodable messages so far
	messageAt  time.Time    // when the last message came
	rate       limit.Bucket // MessagesPerSecond
	flood      limit.Bucket // floodFactor times that
}

// writeBufferBytes is the size of the pooled buffers in which gorilla builds its writes.
const writeBufferBytes = 1024

var (
	writeBuffers sync.Pool
	readBuffers  = sync.Pool{New: func() any { return new([wire.ClientMessageBytesMax]byte) }}
)

// attach takes the upgraded connection over.
func (s *session) attach(ws *websocket.Conn) {
	s.ws = ws
	s.reader.shrink(&s.conn)
	ws.SetReadLimit(wire.ClientMessageBytesMax)
	ws.SetPingHandler(s.handlePing)
	ws.SetCloseHandler(s.handleClose)
	s.startReading()
}

// start makes the upgraded connection a session.
func (s *session) start(ws *websocket.Conn) {
	s.attach(ws)
	if !s.server.addSession(s) {
		s.Close(wire.CloseTryLater, "too many sessions")
		go func() {
			s.discard()
			s.shut()
			s.metrics.closed(wire.CloseTryLater)
		}()
		return
	}
	var out wire.Conn = &s.conn
	if s.groups != nil {
		out = s.groups
	}
	person := player.Session{
		User: s.user.ID, Name: s.user.Name, WantsOutage: s.wantsOutage, TooEarly: s.metrics.bad[badNewcomer],
	}
	if s.user.Player != nil {
		person.Facts = s.user.Player.Facts()
	}
	s.id = s.server.deps.Sessions.Connect(out, person)
	if s.server.deps.Draining() { // Drain may have started during the upgrade and missed this session
		s.Close(wire.CloseRestart, "this server is going down")
	}
	if s.user.MaxAge > 0 {
		s.scheduleReconnect(s.user.MaxAge)
	}
	go s.read()
}

// read handles messages until the session ends.
// It waits outside gorilla, so that an idle session fits the initial 2 KiB stack.
// Handling a message grows the stack for good, so a new goroutine takes over when the session goes quiet.
func (s *session) read() {
	for {
		pong, err := s.wait()
		if err == nil && !pong {
			err = s.readMessage()
		}
		if err != nil {
			s.end(err)
			return
		}
		if s.shouldResetStack(pong) {
			go s.read()
			return
		}
	}
}

// resetStackAfter limits how often a session replaces its goroutine.
// If messages come faster than this, the session waits for the next pong to do so.
const resetStackAfter = time.Second

// shouldResetStack reports whether a new goroutine should take over after this pong or message.
func (s *session) shouldResetStack(pong bool) bool {
	if pong {
		stackGrown := s.stackGrown
		s.stackGrown = false
		return stackGrown
	}
	quiet := s.lastReadAt.Sub(s.messageAt) > resetStackAfter
	s.messageAt, s.stackGrown = s.lastReadAt, !quiet
	return quiet
}

// wait returns when gorilla has a frame to read. It reads pongs itself, and then returns pong = true.
func (s *session) wait() (pong bool, err error) {
	head, err := s.reader.Peek(2)
	if err != nil {
		return false, err
	}
	masked, n := head[1]&0x80 != 0, int(head[1]&0x7f)
	if head[0] != opPong || !masked || n > controlBytesMax {
		return false, nil
	}
	_, err = s.reader.Discard(2 + 4 + n)
	return true, err
}

// end closes the session after a read error and unregisters it.
func (s *session) end(err error) {
	code := s.readFailed(err)
	if s.cancelReconnect != nil {
		s.cancelReconnect()
	}
	s.shut()
	s.server.metrics.closed(s.endedWith(code))
	s.server.deps.Sessions.Disconnect(s.id)
	s.server.removeSession(s)
}

// readMessage reads and handles one message. The next call of NextReader skips the rest of an unwanted one.
func (s *session) readMessage() error {
	kind, r, err := s.ws.NextReader()
	if err != nil {
		return err
	}
	if !s.open() {
		return nil // we have closed the session: ignore messages until the client closes too
	}
	if kind != websocket.BinaryMessage {
		s.metrics.bad[badText].Inc()
		s.Close(wire.CloseText, "messages are binary")
		return nil
	}
	buf := readBuffers.Get().(*[wire.ClientMessageBytesMax]byte)
	defer readBuffers.Put(buf)
	n, err := io.ReadFull(r, buf[:])
	if err != nil && err != io.EOF && err != io.ErrUnexpectedEOF {
		return err
	}
	if err == nil {
		// The buffer is full, so the message must end here. One more read consumes the end of a fragmented message.
		if extra, err := r.Read(make([]byte, 1)); extra > 0 || (err != nil && err != io.EOF) {
			return cmp.Or(err, websocket.ErrReadLimit)
		}
	}
	s.handle(buf[:n])
	return nil
}

// handle refuses a message or passes it to Sessions. It does not keep b.
func (s *session) handle(b []byte) {
	now := time.Now()
	within := s.withinRate(now)
	if !s.open() {
		return
	}
	m, err := wire.DecodeClient(b)
	if err != nil {
		s.handleMalformed(err)
		return
	}
	place, isPlace := m.(*wire.Place)
	switch {
	case !within:
		s.metrics.bad[badRate].Inc()
		s.server.deps.Clients.RecordRefusal(limit.Messages, s.cfg.MessagesPerSecond, s.user.ID)
		wait := s.messageInterval().Milliseconds() + 1
		if isPlace {
			s.refuse(place, board.CodeRate, wait)
			return
		}
		s.Send(wire.Prepare(&wire.Notice{Code: board.CodeRate, RetryMs: wait}))
	case isPlace && s.server.deps.RefusesPlacements():
		s.metrics.bad[badDraining].Inc()
		s.refuse(place, board.CodeDraining, problem.RetryMsDefault)
	case isPlace && s.user.ID == "":
		s.metrics.bad[badSpectator].Inc()
		s.refuse(place, board.CodeSignIn, 0)
	case isPlace:
		s.place(now, place)
	default:
		s.metrics.message(m)
		s.server.deps.Sessions.Receive(s.id, m)
	}
}

// place passes a user's placement on, unless the node is overloaded or the sign-in has ended.
func (s *session) place(now time.Time, m *wire.Place) {
	// The reader sends this refusal itself. In the subscriber's mailbox, a flood of them would delay all other answers.
	if refusal, ok := s.server.deps.Sessions.Shed(s.id, m); ok {
		s.metrics.message(m)
		s.sendRefusal(m, refusal)
		return
	}
	if s.user.SignedOut(now) {
		s.metrics.bad[badSignedOut].Inc()
		s.refuse(m, board.CodeSignIn, 0)
		return
	}
	s.metrics.message(m)
	s.server.deps.Sessions.ReceivePlace(s.id, m, s.user.Player.BeginPlacement())
}

// refuse refuses one Place message without asking the user's shard.
// Another copy of the same placement may still be accepted (I3).
func (s *session) refuse(m *wire.Place, code board.Code, waitMs int64) {
	outcome := board.PlaceOutcome{
		Verdict: board.VerdictRefused,
		Code:    code,
		Turn:    m.Turn,
		Nonce:   m.Nonce,
		At:      board.Point{X: m.X, Y: m.Y},
		WaitMs:  waitMs,
	}
	s.sendRefusal(m, outcome)
}

// sendRefusal sends the refusal of a placement with the placement's colour, or with 0 if no palette can have that.
func (s *session) sendRefusal(m *wire.Place, refusal board.PlaceOutcome) {
	if m.Colour < board.PaletteMax {
		refusal.Colour = board.Colour(m.Colour)
	}
	s.Send(wire.Prepare(&wire.Placed{PlaceOutcome: refusal}))
}

func (s *session) messageInterval() time.Duration {
	return time.Second / time.Duration(s.cfg.MessagesPerSecond)
}

// withinRate takes one message from the session's rate, and closes a session that stays far above it.
func (s *session) withinRate(now time.Time) bool {
	if s.unlimited {
		return true
	}
	perSecond := s.cfg.MessagesPerSecond
	_, within := s.rate.Take(now, 1, s.messageInterval(), perSecond)
	floodRate := perSecond * floodFactor
	if _, ok := s.flood.Take(now, 1, time.Second/time.Duration(floodRate), floodRate); !ok && s.open() {
		s.metrics.bad[badFlood].Inc()
		s.Close(wire.CloseFlood, "too many messages")
	}
	return within
}

func (s *session) handleMalformed(err error) {
	s.metrics.bad[badMalformed].Inc()
	s.malformed++
	s.Send(wire.Prepare(&wire.Notice{Code: board.CodeBadMessage, Detail: err.Error()}))
	if s.malformed >= badMessagesMax {
		s.Close(wire.CloseMalformed, "too many messages that are not of this protocol")
	}
}

// handlePing answers a ping. Pings count as messages, and those above the rate are dropped.
func (s *session) handlePing(payload string) error {
	if s.withinRate(time.Now()) {
		s.pong(payload)
	}
	return nil
}

// handleClose answers the peer's close with the same code.
func (s *session) handleClose(code int, _ string) error {
	s.Close(code, "")
	return nil
}

// readFailed sends the close frame that fits a read error, counts it, and returns the close code.
func (s *session) readFailed(err error) int {
	if s.flooded && s.open() {
		s.metrics.bad[badFlood].Inc()
		s.Close(wire.CloseFlood, "too many bytes")
		s.discard()
		return wire.CloseFlood
	}
	if s.silent {
		s.metrics.bad[badSilent].Inc()
		s.Close(wire.CloseSilent, "nothing was heard for too long")
		s.discard()
		return wire.CloseSilent
	}
	if closed, ok := errors.AsType[*websocket.CloseError](err); ok {
		if _, queued := s.out.(*queueSender); queued && closed.Code != codeLost {
			s.discard() // our close frame may still be queued
		}
		return closed.Code
	}
	if !s.open() || isConnError(err) {
		return codeLost
	}
	if errors.Is(err, websocket.ErrReadLimit) {
		s.metrics.bad[badTooBig].Inc()
		s.Close(wire.CloseTooBig, fmt.Sprintf("messages have at most %d bytes", wire.ClientMessageBytesMax))
		s.discard()
		return wire.CloseTooBig
	}
	s.metrics.bad[badWebsocket].Inc()
	s.Close(wire.CloseProtocol, strings.TrimPrefix(err.Error(), "websocket: "))
	s.discard()
	return wire.CloseProtocol
}

// isConnError tells network errors from protocol errors.
func isConnError(err error) bool {
	endedEarly := errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF)
	closed := errors.Is(err, net.ErrClosed) || errors.Is(err, io.ErrClosedPipe)
	if endedEarly || closed {
		return true
	}
	_, ok := errors.AsType[net.Error](err)
	return ok
}

// discardBytesMax is how much is read and thrown away so that a close frame arrives.
const discardBytesMax = 256 * 1024

// discard reads and drops input until the peer closes, Linger has passed, or discardBytesMax is reached.
func (s *session) discard() {
	buf := readBuffers.Get().(*[wire.ClientMessageBytesMax]byte)
	defer readBuffers.Put(buf)
	for left := discardBytesMax; left > 0; {
		n, err := s.nc.Read(buf[:])
		if err != nil {
			return
		}
		left -= n
	}
}
