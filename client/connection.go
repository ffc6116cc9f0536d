package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Each session has one goroutine, which reads until the connection ends, backs off and reconnects. It passes messages
// to the mirror (sync.go), to the waiting Place (place.go) and to the hooks.

// isPermanent reports whether an HTTP status means that retrying cannot help.
func isPermanent(status int) bool {
	return status >= 400 && status < 500 && status != http.StatusTooManyRequests && status != http.StatusRequestTimeout
}

// connect dials, upgrades, and reads the hello. If the node refuses the upgrade, the error is a *Problem.
func (s *Session) connect(ctx context.Context) (*websocket.Conn, *wire.Hello, error) {
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	header := http.Header{}
	s.api.authorise(header)
	header.Set("User-Agent", userAgent)
	conn, resp, err := s.dialer.DialContext(ctx, s.wsURL, header)
	if err != nil {
		if resp == nil {
			return nil, nil, err
		}
		return nil, nil, readProblem(resp)
	}
	conn.SetReadLimit(messageBytesMax)
	_ = conn.SetReadDeadline(time.Now().Add(handshakeTimeout))
	stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
	_, b, err := conn.ReadMessage()
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		_ = conn.Close()
		return nil, nil, fmt.Errorf("wait for the hello: %w", err)
	}
	m, err := wire.DecodeServer(b)
	hello, ok := m.(*wire.Hello)
	if err != nil || !ok {
		_ = conn.Close()
		return nil, nil, fmt.Errorf("the first message is not a hello (%T, %v)", m, err)
	}
	return conn, hello, nil
}

// attach adopts a new connection.
func (s *Session) attach(conn *websocket.Conn, hello *wire.Hello) {
	now := time.Now()
	conn.SetPingHandler(func(data string) error {
		_ = conn.SetReadDeadline(s.deadline(time.Now()))
		err := conn.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(writeTimeout))
		if errors.Is(err, websocket.ErrCloseSent) {
			return nil
		}
		return err
	})
	s.mu.Lock()
	epochChanged := s.gotHello && s.hello.Epoch != hello.Epoch
	s.conn, s.connID, s.moveAt = conn, s.connID+1, time.Time{}
	s.hello, s.gotHello, s.settings = *hello, true, hello.Settings
	s.stats.Connects++
	missed := now.Sub(s.heardAt)
	s.turn.hello(hello, now)
	if s.pending != nil {
		s.pending.connected(epochChanged)
	}
	s.mu.Unlock()
	if f := s.options.Hooks.OnHello; f != nil {
		f(hello)
	}
	if s.sync != nil {
		_ = s.withSyncer(func(y *syncer) { y.hello(hello, missed) })
		return
	}
	s.mu.Lock()
	subscribe, state := &wire.Subscribe{Whole: s.options.Whole, Chunks: s.options.Chunks}, StateSubscribing
	if !subscribes(s.options.Whole, s.options.Chunks) {
		state = StateLive
	}
	tooLarge := s.tooLarge()
	s.mu.Unlock()
	s.setState(state)
	if state == StateSubscribing && !tooLarge {
		_ = s.send(subscribe)
	}
}

// subscribes reports whether a subscription covers any tiles.
func subscribes(whole bool, chunks wire.ChunkRect) bool { return whole || chunks.Cols*chunks.Rows > 0 }

// tooLarge reports whether a subscription exceeds what a node sends.
func tooLarge(whole bool, chunks wire.ChunkRect, s *board.Settings) bool {
	if whole {
		return !s.Whole()
	}
	return chunks.Cols*chunks.Rows > wire.SubscribeChunksMax
}

// tooLarge reports whether the node refuses this session's subscription; mu is held.
func (s *Session) tooLarge() bool {
	return s.gotHello && tooLarge(s.options.Whole, s.options.Chunks, &s.settings)
}

// run is the session's goroutine.
func (s *Session) run(conn *websocket.Conn) {
	defer close(s.done)
	for attempt := 0; ; {
		since := time.Now()
		err := s.read(conn)
		worked := time.Since(since) >= workedAfter && !s.awaitsBase()
		moved := s.detach(conn)
		if s.ctx.Err() != nil {
			s.finish(ErrClosed)
			return
		}
		s.log.Debug("connection lost", "err", err)
		if websocket.IsCloseError(err, wire.CloseText, wire.CloseTooBig, wire.CloseMalformed) {
			s.finish(fmt.Errorf("client: the node does not understand this client: %w", err))
			return
		}
		if worked || moved || websocket.IsCloseError(err, wire.CloseRestart) {
			attempt = 0
		}
		if conn, err = s.reconnect(&attempt, since, moved); err != nil {
			s.finish(err)
			return
		}
	}
}

// awaitsBase reports whether the node has yet to answer the subscription.
func (s *Session) awaitsBase() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state == StateSubscribing && !s.tooLarge()
}

// reconnect tries until there is a connection. It returns an error when the session is over.
// began is when the lost connection began.
func (s *Session) reconnect(attempt *int, began time.Time, immediately bool) (*websocket.Conn, error) {
	var retryAfter time.Duration
	for {
		if !immediately {
			s.setState(StateWaiting)
			delay := s.options.Backoff.delay(*attempt, time.Since(began))
			if err := sleep(s.ctx, max(retryAfter, delay)); err != nil {
				return nil, ErrClosed
			}
			*attempt++
		}
		immediately, retryAfter = false, 0
		began = time.Now()
		s.setState(StateConnecting)
		conn, hello, err := s.connect(s.ctx)
		if err == nil {
			s.attach(conn, hello)
			if s.ctx.Err() != nil {
				_ = conn.Close() // Close ran meanwhile and saw no connection
			}
			return conn, nil
		}
		if s.ctx.Err() != nil {
			return nil, ErrClosed
		}
		s.log.Debug("cannot connect", "err", err)
		if refused, ok := errors.AsType[*Problem](err); ok {
			retryAfter = refused.RetryAfter()
			if refused.Status == http.StatusUnauthorized && s.signInAgain() {
				continue // the token had expired
			}
			if isPermanent(refused.Status) {
				return nil, err
			}
		}
	}
}

// delay returns a random wait before attempt n, from 0. took is how long the failed attempt has taken.
func (b Backoff) delay(n int, took time.Duration) time.Duration {
	limit := max(b.Max-took, min(b.Base, b.Max))
	if b.Base <= limit>>n { // Base<<n could overflow
		limit = b.Base << n
	}
	return time.Duration(rand.Int64N(int64(max(limit, 1))))
}

func sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// detach closes a connection and reports whether a Move caused that.
func (s *Session) detach(conn *websocket.Conn) (moved bool) {
	_ = conn.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	moved = !s.moveAt.IsZero() && !time.Now().Before(s.moveAt)
	s.conn = nil
	if s.cancelFetch != nil {
		s.cancelFetch()
		s.cancelFetch = nil
	}
	if s.sync != nil {
		s.sync.disconnected()
	}
	if s.ctx.Err() == nil {
		s.stats.Losses++
	}
	return moved
}

func (s *Session) finish(err error) {
	s.mu.Lock()
	s.err = err
	s.mu.Unlock()
	s.setState(StateClosed)
}

// setState changes the state and notifies waiters and OnState. StateClosed is final.
func (s *Session) setState(state State) {
	s.mu.Lock()
	previous := s.state
	if previous == StateClosed {
		state = previous
	}
	s.state = state
	s.wakeWaiters()
	s.mu.Unlock()
	if f := s.options.Hooks.OnState; f != nil && previous != state {
		f(state)
	}
}

// deadline returns the read deadline: 2.5 heartbeat intervals from now, or the time chosen for a Move if that is
// earlier. A session without a subscription gets only pings, so it uses watchdogDefault.
func (s *Session) deadline(now time.Time) time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	timeout := watchdogDefault
	if ms := s.hello.HeartbeatMs; ms > 0 && subscribes(s.options.Whole, s.options.Chunks) && !s.tooLarge() {
		timeout = max(time.Duration(ms)*time.Millisecond*5/2, watchdogMin)
	}
	at := now.Add(timeout)
	if !s.moveAt.IsZero() && s.moveAt.Before(at) {
		return s.moveAt
	}
	return at
}

// readBuffers pools read buffers. A session holds one only while it handles a message.
var readBuffers = sync.Pool{New: func() any { b := make([]byte, 0, 4096); return &b }}

// pooledBufferBytesMax is the largest buffer that goes back into the pool.
const pooledBufferBytesMax = 1 << 20

// read handles messages until the connection ends.
func (s *Session) read(conn *websocket.Conn) error {
	for {
		if err := conn.SetReadDeadline(s.deadline(time.Now())); err != nil {
			return err
		}
		kind, r, err := conn.NextReader()
		if err != nil {
			return err
		}
		if kind != websocket.BinaryMessage {
			return errors.New("client: unexpected text message")
		}
		buffer := readBuffers.Get().(*[]byte)
		b, err := readAll(r, (*buffer)[:0])
		if err == nil {
			err = s.receive(b)
		}
		*buffer = b
		if cap(b) <= pooledBufferBytesMax {
			readBuffers.Put(buffer)
		}
		if err != nil {
			return err
		}
	}
}

// readAll appends all of r to b.
func readAll(r io.Reader, b []byte) ([]byte, error) {
	for {
		if len(b) == cap(b) {
			b = append(b, 0)[:len(b)]
		}
		n, err := r.Read(b[len(b):cap(b)])
		b = b[:len(b)+n]
		if err == io.EOF {
			return b, nil
		}
		if err != nil {
			return b, err
		}
	}
}

// currentConn returns the connection, or nil while there is none.
func (s *Session) currentConn() *websocket.Conn {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.conn
}

// send writes one message.
func (s *Session) send(m wire.ClientMessage) error {
	conn := s.currentConn()
	if conn == nil {
		return ErrNotConnected
	}
	var buf [256]byte
	b := wire.AppendClient(buf[:0], m)
	s.writeMu.Lock()
	defer s.writeMu.Unlock()
	_ = conn.SetWriteDeadline(time.Now().Add(writeTimeout))
	if err := conn.WriteMessage(websocket.BinaryMessage, b); err != nil {
		_ = conn.Close() // the reader notices
		return fmt.Errorf("client: send: %w", err)
	}
	return nil
}
