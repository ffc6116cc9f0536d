package client

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/gorilla/websocket"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Session is one user's (or spectator's) connection to the board, kept up across lost connections and restarts until Close.
// Its methods may be called from any goroutine.
type Session struct {
	options   Options
	api       API
	wsURL     string
	dialer    websocket.Dialer
	log       *slog.Logger
	ctx       context.Context // ends with Close
	cancel    context.CancelFunc
	done      chan struct{}
	placeSlot chan struct{} // a semaphore: one Place at a time

	writeMu sync.Mutex // held while a message is written to conn

	mu          sync.Mutex      // guards what follows
	conn        *websocket.Conn // nil while not connected
	connID      uint64
	cancelFetch context.CancelFunc // cancels this connection's board fetch
	state       State
	changed     chan struct{} // closed when state, conn or turn change; nil while nobody waits for it
	err         error
	hello       wire.Hello
	gotHello    bool
	settings    board.Settings
	online      uint64
	heardAt     time.Time // when the last message after a Hello arrived
	turn        turnState
	pending     *pendingPlace
	sync        *syncer   // nil without a mirror and without Hooks.OnSection
	moveAt      time.Time // when to reconnect after a wire.Move; otherwise zero
	stats       Stats
}

// Dial signs in if the options ask for it, connects, and waits for the node's Hello. It tries only once, within ctx.
// After that, the session reconnects by itself until Close.
//
// base is the node's http, https, ws or wss URL. It may include a path prefix.
func Dial(ctx context.Context, base string, o Options) (*Session, error) {
	s, err := newSession(base, o)
	if err != nil {
		return nil, err
	}
	if err := s.authenticate(ctx); err != nil {
		s.cancel()
		return nil, fmt.Errorf("client: sign in: %w", err)
	}
	conn, hello, err := s.connect(ctx)
	if err != nil {
		s.cancel()
		return nil, fmt.Errorf("client: connect: %w", err)
	}
	s.attach(conn, hello)
	go s.run(conn)
	return s, nil
}

func newSession(base string, o Options) (*Session, error) {
	u, err := url.Parse(base)
	if err != nil {
		return nil, fmt.Errorf("client: %w", err)
	}
	ws := *u
	switch u.Scheme {
	case "http", "ws":
		u.Scheme, ws.Scheme = "http", "ws"
	case "https", "wss":
		u.Scheme, ws.Scheme = "https", "wss"
	default:
		return nil, fmt.Errorf("client: %q is not an http, https, ws or wss URL", base)
	}
	o.Backoff.Base = cmp.Or(o.Backoff.Base, DefaultBackoff.Base)
	o.Backoff.Max = cmp.Or(o.Backoff.Max, max(DefaultBackoff.Max, o.Backoff.Base))
	o.RetryAfter = cmp.Or(o.RetryAfter, retryAfterDefault)
	o.ReadBufferBytes = cmp.Or(o.ReadBufferBytes, 1024)
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Hooks.OnGroups != nil {
		query := ws.Query()
		query.Set("groups", "1")
		ws.RawQuery = query.Encode()
	}
	s := &Session{
		options: o, log: o.Logger, wsURL: ws.JoinPath("/api/v1/ws").String(),
		api:  API{URL: u.String(), HTTPClient: o.HTTPClient, Room: o.Room},
		done: make(chan struct{}), placeSlot: make(chan struct{}, 1),
	}
	if o.TLS != nil && o.HTTPClient == nil {
		s.api.HTTPClient = newTLSClient(o.TLS)
	}
	s.api.SetToken(o.Token)
	s.dialer = websocket.Dialer{
		NetDialContext: o.Dial, TLSClientConfig: o.TLS, Proxy: http.ProxyFromEnvironment, HandshakeTimeout: handshakeTimeout,
		Subprotocols: []string{Subprotocol}, ReadBufferSize: o.ReadBufferBytes, WriteBufferSize: 1024, WriteBufferPool: &writeBuffers,
	}
	if o.TLS != nil { // an http.Transport that shares the configuration adds HTTP/2, which has no upgrade
		s.dialer.TLSClientConfig = o.TLS.Clone()
		s.dialer.TLSClientConfig.NextProtos = nil
	}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	if o.Mirror || o.Hooks.OnSection != nil {
		s.sync = &syncer{whole: o.Whole, rect: o.Chunks, sequencesOnly: !o.Mirror}
	}
	return s, nil
}

// newTLSClient returns an HTTP client with the same TLS configuration as the websocket.
func newTLSClient(config *tls.Config) *http.Client {
	t := http.DefaultTransport.(*http.Transport).Clone()
	t.TLSClientConfig, t.MaxIdleConnsPerHost, t.IdleConnTimeout = config.Clone(), 1, idleConnTimeout
	return &http.Client{Transport: t, Timeout: 2 * time.Minute}
}

// idleConnTimeout is how long such a client keeps a connection for the next request.
const idleConnTimeout = 5 * time.Second

// writeBuffers pools write buffers: an idle session holds none.
var writeBuffers sync.Pool

// Subprotocol is the websocket subprotocol of this package.
const Subprotocol = "placed.v1"

// Close ends the session: the connection is closed, every call that waits returns ErrClosed. It waits until the last hook
// has returned; a hook must not call it.
func (s *Session) Close() error {
	s.cancel()
	if conn := s.currentConn(); conn != nil {
		_ = conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""), time.Now().Add(time.Second))
		_ = conn.Close()
	}
	<-s.done
	return nil
}

// Done is closed when the session has ended: by Close, or because the node refuses it permanently (Err).
func (s *Session) Done() <-chan struct{} { return s.done }

// Err returns why the session ended; nil while it lasts.
func (s *Session) Err() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.err
}

// HTTP returns the node's HTTP API with this session's identity.
func (s *Session) HTTP() *API { return &s.api }

// Token returns the session's identity, for Options.Token of a later one.
func (s *Session) Token() string { return s.api.Token() }

// State returns the session's current state.
func (s *Session) State() State {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.state
}

// Hello returns the newest hello: epoch, incarnation, settings and user as they were when the connection began.
func (s *Session) Hello() wire.Hello {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hello
}

// User returns the session's user; "" for a spectator.
func (s *Session) User() board.UserID {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.hello.User
}

// Settings returns the newest settings that the node has sent. Its lists must not be changed.
func (s *Session) Settings() board.Settings {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.settings
}

// Online returns how many people are online, as of the last heartbeat.
func (s *Session) Online() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.online
}

// Stats returns the session's counters.
func (s *Session) Stats() Stats {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := s.stats
	if y := s.sync; y != nil {
		out.Resumes, out.Fetches, out.Repairs, out.Divergences = y.resumes, y.fetches, y.repairs, y.divergences
		if y.mirror != nil {
			out.Repeats = y.mirror.repeats
		}
	}
	return out
}

// Live waits until everything subscribed is up to date. A session without a subscription is live after the hello, one
// without a mirror after the base. It returns ErrTooLarge when the subscription exceeds the node's limit.
func (s *Session) Live(ctx context.Context) error {
	refused := false
	err := s.await(ctx, func() bool {
		refused = s.tooLarge()
		return refused || s.state == StateLive
	})
	if err == nil && refused {
		return ErrTooLarge
	}
	return err
}

// await waits until ok returns true, or the context or session ends. It calls ok with mu held. After the session has
// ended, it always returns an error.
func (s *Session) await(ctx context.Context, ok func() bool) error {
	for {
		s.mu.Lock()
		err, done, changed := s.err, ok(), s.nextChange()
		s.mu.Unlock()
		if err != nil || done {
			return err
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-s.done:
			return s.closeReason()
		}
	}
}

// nextChange returns the channel that is closed at the next change; mu is held.
func (s *Session) nextChange() <-chan struct{} {
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return s.changed
}

// wakeWaiters wakes all waiters; mu is held.
func (s *Session) wakeWaiters() {
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

func (s *Session) closeReason() error {
	if err := s.Err(); err != nil {
		return err
	}
	return ErrClosed
}

// Subscribe changes what the session is sent: the whole board, or a rectangle of chunks. It returns ErrTooLarge, and changes nothing, when
// that is more than a node sends.
func (s *Session) Subscribe(whole bool, chunks wire.ChunkRect) error {
	s.mu.Lock()
	if tooLarge(whole, chunks, &s.settings) {
		s.mu.Unlock()
		return ErrTooLarge
	}
	s.options.Whole, s.options.Chunks = whole, chunks
	if s.sync == nil {
		conn := s.conn
		s.mu.Unlock()
		if conn == nil {
			return nil // the next connection subscribes
		}
		s.setState(StateSubscribing)
		return s.send(&wire.Subscribe{Whole: whole, Chunks: chunks})
	}
	s.mu.Unlock()
	s.withSyncer(func(y *syncer) { y.watch(whole, chunks) })
	return nil
}

// View calls f with the session's mirror, under the session's lock: f must neither keep it nor call methods of the
// session. It returns ErrNotMirrored when there is none (yet).
func (s *Session) View(f func(*Mirror)) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.options.Mirror || s.sync.mirror == nil {
		return ErrNotMirrored
	}
	f(s.sync.mirror)
	return nil
}

// Tile returns the colour of a tile as mirrored; false if the tile is not mirrored.
func (s *Session) Tile(p board.Point) (c board.Colour, ok bool) {
	_ = s.View(func(m *Mirror) { c, ok = m.Tile(p) })
	return c, ok
}

// Hashes returns the mirror's hashes and tick, and whether it is settled.
func (s *Session) Hashes() (h board.Hashes, tick uint64, settled bool) {
	_ = s.View(func(m *Mirror) { h, tick, settled = m.Hashes(), m.Tick(), m.Settled() })
	return h, tick, settled
}

// Drop closes the connection as if it had been lost, so that the session reconnects. It is for tests and load
// generators.
func (s *Session) Drop() {
	if conn := s.currentConn(); conn != nil {
		_ = conn.Close()
	}
}
