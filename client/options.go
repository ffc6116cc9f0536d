package client

import (
	"context"
	"crypto/tls"
	"errors"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Options configure a Session. The zero value is a spectator who receives settings and announcements, but no tiles.
type Options struct {
	// Name signs in under a chosen name before the first connection (POST /api/login/{name}).
	Name string
	// Invite signs in by an invite's link (POST /api/v1/invite). Its first use takes Name as the user's name.
	Invite string
	// Anonymous asks for an anonymous identity first, so that a session without a name may place tiles.
	Anonymous bool
	// Token signs in with the token of an earlier session (Session.Token), or a JWT from the board's identity provider. It
	// overrides Name, Invite and Anonymous.
	Token string
	// TokenFile keeps the token of Name or Anonymous between runs. A program needs it to get its name back on a board with
	// board.Settings.KeepNames. Use one file for each name. A new file is readable by its owner only.
	TokenFile string
	// Room is the room code, if the board asks new players for one.
	Room string

	// Whole subscribes to the whole board. Boards above board.WholeBoardTilesMax are not sent whole.
	Whole bool
	// Chunks subscribes to a rectangle of chunks when Whole is not set. Empty: no tiles are sent.
	Chunks wire.ChunkRect
	// Mirror keeps an up-to-date copy of the subscribed chunks.
	Mirror bool

	// Hooks are called as messages arrive.
	Hooks Hooks

	// Dial opens the TCP connections of the websocket; nil: a plain net.Dialer.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)
	// TLS configures https and wss; nil: the defaults.
	TLS *tls.Config
	// HTTPClient makes the requests of the session; nil: one shared by the process, or with TLS one of its own. It should have
	// no cookie jar.
	HTTPClient *http.Client
	// Logger logs lost connections (debug) and mirror mismatches (warn); nil: no logging.
	Logger *slog.Logger
	// Backoff spaces reconnects; a field that is 0 is taken from DefaultBackoff.
	Backoff Backoff
	// RetryAfter is how long Place waits for a final answer before it sends the same turn and nonce again; 0: 5 s.
	RetryAfter time.Duration
	// ReadBufferBytes is the socket's own read buffer, held while the session is idle; 0: 1,024. Larger messages are fine.
	ReadBufferBytes int
}

// Hooks are called on the session's reading goroutine, one at a time, in the order of arrival. The session reads
// nothing while one runs, so hooks must not block and must not wait for the session. They may call its non-blocking
// methods (PlaceAs, Turn, Tile ...). Nil hooks cost nothing.
type Hooks struct {
	// OnState is called on every change of state. It may run on another goroutine, and even after Close has returned.
	OnState func(State)
	// OnHello is called for every new connection. The first call happens inside Dial.
	OnHello func(*wire.Hello)
	// OnFrame is called for every frame.
	OnFrame func(FrameInfo)
	// OnSection is called with the placements in one chunk. The section is valid only during the call.
	//
	// A wire.SectionRun lists the placements one by one. A wire.SectionPatch or wire.SectionSet has only their result, and
	// Advance says how many placements it covers. Nodes send these two when tiles were placed repeatedly, or the single
	// placements are no longer known.
	//
	// Without Mirror, the hook gets every placement once, even across reconnects. With Mirror, it gets every section before
	// the mirror does, including duplicates after a reconnect.
	OnSection func(f FrameInfo, s *wire.Section)
	// OnPlaced is called for every answer to a Place of this session, and for placements by the same user's other sessions.
	OnPlaced func(board.PlaceOutcome)
	// OnMe is called with updates of the user's turn, cooldown and ban.
	OnMe func(wire.Me)
	// OnHeartbeat is called for every heartbeat.
	OnHeartbeat func(wire.Heartbeat)
	// OnSettings is called with new settings.
	OnSettings func(board.Settings)
	// OnNotice is called when the node rejects a message.
	OnNotice func(wire.Notice)
	// OnGroups is called with the newest versions of the followed and the pinned group: on every connection, and after they change.
	OnGroups func(wire.Groups)
	// OnDivergence is called when a heartbeat's hashes differ from the mirror's. The session repairs the mirror by itself.
	OnDivergence func(want, have board.Hashes)
}

// FrameInfo describes one frame as it arrives.
type FrameInfo struct {
	Tick   uint64
	Repair bool
	Bytes  int // of the message, without websocket and TCP headers
	At     time.Time
}

// Backoff spaces reconnects: before attempt n (from 0) a session waits a random time up to min(Max, Base<<n).
// The time that the failed attempt has taken counts towards Max, but never lowers that limit below Base.
type Backoff struct {
	Base, Max time.Duration
}

// DefaultBackoff is 0.5 s doubling up to 25 s. That leaves 5 s to be live within 30 s after an outage.
var DefaultBackoff = Backoff{Base: 500 * time.Millisecond, Max: 25 * time.Second}

// State is the connection state of a session.
type State uint8

// The states, in the order in which a session usually passes through them.
const (
	StateConnecting  State = iota // dialling, or waiting for the hello
	StateSubscribing              // waiting for the base
	StateLoading                  // the board is being fetched; frames are buffered
	StateRepairing                // some chunks are behind
	StateLive                     // everything subscribed is up to date
	StateWaiting                  // waiting before the next attempt to connect
	StateClosed                   // permanently
)

// String returns the state's name.
func (s State) String() string {
	switch s {
	case StateConnecting:
		return "connecting"
	case StateSubscribing:
		return "subscribing"
	case StateLoading:
		return "loading"
	case StateRepairing:
		return "repairing"
	case StateLive:
		return "live"
	case StateWaiting:
		return "waiting"
	case StateClosed:
		return "closed"
	}
	return "unknown"
}

// Stats holds a session's counters.
type Stats struct {
	Messages     uint64
	Bytes        uint64 // of messages, without websocket and TCP headers
	Frames       uint64
	Connects     uint64 // successful connections
	Losses       uint64 // connections that ended other than by Close
	Resumes      uint64 // connections that resumed from the last frame
	Fetches      uint64 // boards fetched over HTTP
	Repairs      uint64 // chunks whose repair was requested
	Repeats      uint64 // sections dropped because they had been applied
	Divergences  uint64 // checks of all chunks, because a heartbeat's hashes differed or the mirror stayed unsettled
	Undecodable  uint64 // messages that could not be decoded
	PlacesResent uint64 // sent again by Place
}

// Errors of sessions.
var (
	// ErrClosed means that the session was closed.
	ErrClosed = errors.New("client: session is closed")
	// ErrNotConnected means that there is no connection at the moment; the session is reconnecting.
	ErrNotConnected = errors.New("client: not connected")
	// ErrNotSignedIn means that a spectator cannot place tiles.
	ErrNotSignedIn = errors.New("client: not signed in")
	// ErrEpochChanged means that the board was replaced (restored, imported) while a placement was pending.
	ErrEpochChanged = errors.New("client: the board was replaced")
	// ErrTooLarge means that a subscription exceeds the node's limit.
	ErrTooLarge = errors.New("client: the subscription is too large: subscribe to fewer chunks")
	// ErrNotMirrored means that the session keeps no mirror.
	ErrNotMirrored = errors.New("client: session without a mirror")
)

// Bounds of a session.
const (
	// loadBufferBytesMax limits the frames buffered while the board is fetched. Beyond it, frames go straight to the
	// mirror, and chunks that fall behind are repaired later.
	loadBufferBytesMax = 4 << 20
	// messageBytesMax is the largest message that a session reads.
	messageBytesMax = 64 << 20
	// boardBytesMax is the largest board body that is read.
	boardBytesMax = 256 << 20
	// fetchInsteadChunksMin is how many chunks must be behind before the board is fetched instead of repaired.
	fetchInsteadChunksMin = 16
	// handshakeTimeout bounds dialling, upgrade and the wait for the hello.
	handshakeTimeout = 20 * time.Second
	// writeTimeout bounds one write. When it expires, the connection is closed.
	writeTimeout = 10 * time.Second
	// watchdogDefault is how long a connection may be silent if the node sends no heartbeats.
	watchdogDefault = 75 * time.Second
	// watchdogMin is the shortest read timeout, however frequent the heartbeats are.
	watchdogMin = time.Second
	// workedAfter is how long a connection must last to reset the backoff.
	// Some balancers end every websocket after 30 s.
	workedAfter = 5 * time.Second
	// retryAfterDefault is how long Place waits for a final answer before it sends again.
	retryAfterDefault = 5 * time.Second
	// retryAfterMin is the shortest wait before a placement is sent again.
	retryAfterMin = 20 * time.Millisecond
)
