package ws

import (
	"encoding/binary"
	"errors"
	"net"
	"os"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/wire"
)

// sender sends bytes without blocking. n < len(b) without an error means that the socket is full. A sender may keep b until it is sent,
// because nobody changes it.
type sender interface {
	trySend(b []byte) (n int, err error)
	// finish closes the write side once all accepted bytes are sent. It does not block.
	finish()
	// stop releases the sender's resources before the socket closes. Both finish and stop may be called more than once.
	stop()
}

// conn is the socket of one session. The subscriber uses it as a wire.Conn, and gorilla reads it through readHalf.
// Writes hold mu and never block. The unsent part of at most one message is kept and sent first; nothing queues behind it.
//
// conn_linux.go writes to the raw descriptor. That is safe because only shut closes the socket, after setting connShut under mu.
// No send can therefore start or still be running when the descriptor is released.
type conn struct {
	nc      net.Conn
	out     sender
	metrics *metrics

	mu    sync.Mutex // guards the fields below
	tail  []byte     // the unsent part of the last message taken
	state connState

	closeCode int // for the metric; 0 until Close is called

	// Only the reading goroutine uses the fields below.
	in          net.Conn // nc without our own wrapper around it
	upgraded    bool
	cfg         *Config
	lastReadAt  time.Time // when bytes last arrived
	bytesBucket limit.Bucket
	flooded     bool // bytesPerSecond was exceeded
	silent      bool // nothing came for DeadAfter
}

type connState uint8

const (
	connOpen    connState = iota
	connClosing           // our close frame is sent; input is discarded until Linger has passed
	connShut              // the socket is closed or about to be
)

// Send implements wire.Conn.
func (c *conn) Send(m wire.Sealed) wire.WriteStatus {
	c.mu.Lock()
	status := c.sendLocked(m)
	c.mu.Unlock()
	switch status {
	case wire.WriteDone:
		c.metrics.sent.Add(float64(m.Count()))
		c.metrics.sentBytes.Add(float64(len(m)))
	case wire.WriteKept:
		c.metrics.sent.Add(float64(m.Count()))
		c.metrics.sentBytes.Add(float64(len(m)))
		c.metrics.kept.Inc()
	case wire.WriteBusy:
		c.metrics.slow.Inc()
	case wire.WriteClosed:
	}
	return status
}

func (c *conn) sendLocked(b []byte) wire.WriteStatus {
	switch c.flushLocked() {
	case wire.WriteKept:
		return wire.WriteBusy
	case wire.WriteClosed:
		return wire.WriteClosed
	case wire.WriteDone, wire.WriteBusy:
	}
	return c.tryLocked(b)
}

// tryLocked sends as much of b as possible and keeps the rest.
func (c *conn) tryLocked(b []byte) wire.WriteStatus {
	n, err := c.out.trySend(b)
	switch {
	case err != nil:
		c.failLocked()
		return wire.WriteClosed
	case n < len(b):
		c.tail = b[n:]
		return wire.WriteKept
	}
	c.tail = nil
	return wire.WriteDone
}

// failLocked marks the socket as failed. The reading goroutine wakes up and closes it.
func (c *conn) failLocked() {
	c.tail = nil
	c.state = connShut
	c.nc.SetReadDeadline(longAgo)
}

var longAgo = time.Unix(1, 0)

// Flush implements wire.Conn.
func (c *conn) Flush() wire.WriteStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.flushLocked()
}

func (c *conn) flushLocked() wire.WriteStatus {
	if c.state != connOpen {
		return wire.WriteClosed
	}
	if len(c.tail) == 0 {
		return wire.WriteDone
	}
	return c.tryLocked(c.tail)
}

// Opcodes of the control frames, with the FIN bit set.
const (
	opClose = 0x88
	opPing  = 0x89
	opPong  = 0x8a
)

// controlBytesMax is the largest payload of a control frame (RFC 6455, 5.5).
const controlBytesMax = 125

var pingFrame = []byte{opPing, 0}

// control sends a control frame. It drops the frame if an earlier message is still partly unsent. Otherwise it keeps what does not fit.
func (c *conn) control(frame []byte) wire.WriteStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sendLocked(frame)
}

func (c *conn) pong(payload string) {
	frame := make([]byte, 0, 2+len(payload))
	frame = append(frame, opPong, byte(len(payload)))
	c.control(append(frame, payload...))
}

// Close implements wire.Conn. It sends a close frame if there is room, and nothing afterwards.
// The reader discards input until the peer closes or Linger has passed.
// Closing with unread input would reset the connection and could lose the close frame.
func (c *conn) Close(code int, reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state != connOpen {
		return
	}
	c.closeCode = code
	if c.sendLocked(closeFrame(code, reason)) != wire.WriteDone {
		// The peer is not reading, so do not wait for its reply.
		c.failLocked()
		return
	}
	c.state = connClosing
	c.nc.SetReadDeadline(time.Now().Add(c.cfg.Linger))
	c.out.finish()
}

// closeFrame returns the frame that closes with the code; 1005 stands for none.
func closeFrame(code int, reason string) []byte {
	if code == codeNone {
		return []byte{opClose, 0}
	}
	if len(reason) > controlBytesMax-2 {
		n := controlBytesMax - 2
		for n > 0 && !utf8.RuneStart(reason[n]) {
			n--
		}
		reason = reason[:n]
	}
	frame := []byte{opClose, byte(2 + len(reason)), 0, 0}
	binary.BigEndian.PutUint16(frame[2:], uint16(code))
	return append(frame, reason...)
}

// shut closes the socket immediately.
func (c *conn) shut() {
	c.mu.Lock()
	c.state, c.tail = connShut, nil
	c.out.stop()
	c.mu.Unlock()
	c.nc.Close()
}

// open reports whether messages are still wanted.
func (c *conn) open() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.state == connOpen
}

// endedWith returns the close code for the metric: the one passed to Close, or else code.
func (c *conn) endedWith(code int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closeCode != 0 {
		return c.closeCode
	}
	return code
}

// Close codes that are never sent (RFC 6455, 7.4.1).
const (
	codeNone = 1005 // the peer closed without a code
	codeLost = 1006 // the connection was lost
)

// errFlood and errSilent end a session's reading.
var (
	errFlood  = errors.New("ws: too many bytes a second")
	errSilent = errors.New("ws: idle timeout")
)

// readHalf is conn as the net.Conn that gorilla holds.
type readHalf conn

// Read reads from the socket. After the upgrade it also pings a silent peer, and times out if the silence lasts. It moves the deadline only
// when that has passed, which is cheaper than on each message. Idle sessions wait here, so its stack frame must stay small.
func (h *readHalf) Read(p []byte) (int, error) {
	for {
		n, err := h.in.Read(p)
		if !h.upgraded {
			return n, err
		}
		if n, err, again := (*conn)(h).afterRead(n, err); !again {
			return n, err
		}
	}
}

// afterRead applies the byte rate and the idle timeout to the result of a read. again asks for another read.
func (c *conn) afterRead(n int, err error) (_ int, _ error, again bool) {
	if n > 0 {
		c.lastReadAt = time.Now()
		if _, ok := c.bytesBucket.Take(c.lastReadAt, n, time.Second/bytesPerSecond, 4*bytesPerSecond); !ok {
			c.flooded = true
			return 0, errFlood, false
		}
		return n, nil, false
	}
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return n, err, false
	}
	// Use a separate goroutine: sending a ping would permanently grow the idle reader's stack.
	result := make(chan error, 1)
	go func() { result <- c.checkIdle() }()
	if err := <-result; err != nil {
		return 0, err, false
	}
	return 0, nil, true
}

// checkIdle handles a deadline that has passed. It returns an error, or sends a ping and sets a later deadline.
func (c *conn) checkIdle() error {
	now := time.Now()
	idle := now.Sub(c.lastReadAt)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.state != connOpen:
		return os.ErrDeadlineExceeded
	case idle >= c.cfg.DeadAfter:
		c.silent = true
		return errSilent
	case idle >= c.cfg.PingAfter:
		if c.sendLocked(pingFrame) != wire.WriteClosed {
			c.metrics.pings.Inc()
		}
		c.nc.SetReadDeadline(earlier(now.Add(c.cfg.PingAfter), c.lastReadAt.Add(c.cfg.DeadAfter)))
	default:
		c.nc.SetReadDeadline(c.lastReadAt.Add(c.cfg.PingAfter))
	}
	return nil
}

func earlier(a, b time.Time) time.Time {
	if a.Before(b) {
		return a
	}
	return b
}

// startReading starts the idle timeout. From then on, only the session's goroutine reads.
func (c *conn) startReading() {
	c.upgraded = true
	c.lastReadAt = time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == connOpen {
		c.nc.SetReadDeadline(c.lastReadAt.Add(c.cfg.PingAfter))
	}
}

// Write sends the answer to the upgrade. Later writes of gorilla are discarded, because the session sends all messages itself.
func (h *readHalf) Write(p []byte) (int, error) {
	if h.upgraded {
		return len(p), nil
	}
	return h.nc.Write(p)
}

// Close shuts the socket.
func (h *readHalf) Close() error {
	(*conn)(h).shut()
	return nil
}

func (h *readHalf) LocalAddr() net.Addr  { return h.nc.LocalAddr() }
func (h *readHalf) RemoteAddr() net.Addr { return h.nc.RemoteAddr() }

// SetDeadline is for the time before the upgrade; afterwards the deadlines are the session's.
func (h *readHalf) SetDeadline(t time.Time) error {
	if h.upgraded {
		return nil
	}
	return h.nc.SetDeadline(t)
}

// SetReadDeadline is like SetDeadline.
func (h *readHalf) SetReadDeadline(t time.Time) error {
	if h.upgraded {
		return nil
	}
	return h.nc.SetReadDeadline(t)
}

// SetWriteDeadline is like SetDeadline.
func (h *readHalf) SetWriteDeadline(t time.Time) error {
	if h.upgraded {
		return nil
	}
	return h.nc.SetWriteDeadline(t)
}

// newSender returns the fastest sender for the connection: straight to the socket where that works, else through a writing
// goroutine (TLS, pipes, Windows).
func newSender(nc net.Conn, cfg *Config) sender {
	if tcp, ok := unwrap(nc).(*net.TCPConn); ok {
		tcp.SetWriteBuffer(cfg.SendBufferBytes)
		if s := newSocketSender(tcp); s != nil {
			return s
		}
	}
	return newQueueSender(nc, cfg.Linger)
}

// unwrap returns the connection that was accepted.
func unwrap(nc net.Conn) net.Conn {
	if p, ok := nc.(*limit.Conn); ok {
		return p.Conn
	}
	return nc
}
