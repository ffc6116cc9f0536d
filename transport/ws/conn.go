package ws

import (
	"crypto/tls"
	"encoding/binary"
	"net"
	"sync"
	"sync/atomic"
	"time"
	"unicode/utf8"

	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/wire"
)

// sender sends bytes without blocking. n < len(b) without an error means that the socket is full.
// A sender may keep b until it is sent, because nobody changes it.
type sender interface {
	trySend(b []byte) (n int, err error)
	// finish closes the write side once all accepted bytes are sent. It does not block.
	finish()
	// stop releases the sender's resources before the socket closes. Both finish and stop may be called more than once.
	stop()
}

// conn is the socket of one session. The subscriber uses it as a wire.Conn, and gorilla reads it through readHalf.
// Writes hold mu and never block. The unsent part of at most one message is kept, and is sent first.
// Nothing queues behind it.
//
// conn_linux.go writes to the raw descriptor. That is safe because only shut closes the socket, after it has set
// connShut under mu. So no send can start, or still be running, when the descriptor is released.
type conn struct {
	nc       net.Conn
	out      sender
	client   *limit.Conn // whose downloads the large messages count as
	metrics  *metrics
	cfg      *Config
	pinged   *pingedMessage
	sessions sessionCounter // counts the node's sessions; nil if pings must never come later

	earlyPingAtMs atomic.Int64 // Unix time from which the next message carries a ping; 0 once a ping awaits its answer

	mu            sync.Mutex      // guards the fields below
	tail          []byte          // the unsent part of the last message taken
	download      *limit.Download // of that message, if it is large
	state         connState
	pingPostponed bool // see postponePingLocked

	closeCode int       // for the metric; 0 until Close is called
	closedAt  time.Time // when the close frame was sent

	// Only the reading goroutine uses the fields below.
	in          net.Conn  // nc without our own wrapper around it
	lastReadAt  time.Time // when bytes last arrived
	bytesBucket limit.Bucket
	upgraded    bool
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
func (c *conn) Send(m wire.Prepared) wire.WriteStatus {
	c.mu.Lock()
	status := c.sendWithPingLocked(m)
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
		if c.tail == nil { // b is a new message
			c.download = c.client.StartDownload(b, func() { go c.abort() }) // the caller may hold another conn's mu
		}
		c.tail = b[n:]
		return wire.WriteKept
	}
	c.dropTailLocked()
	return wire.WriteDone
}

func (c *conn) dropTailLocked() {
	c.download.End()
	c.tail, c.download = nil, nil
}

// abort ends a session whose unsent message holds memory that the node needs.
func (c *conn) abort() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failLocked()
}

// failLocked marks the socket as failed. The reading goroutine wakes up and closes it.
func (c *conn) failLocked() {
	c.dropTailLocked()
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

// control sends a control frame, and keeps the part that does not fit.
// It drops the frame if an earlier message is still partly unsent.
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
	c.state, c.closedAt = connClosing, time.Now()
	c.nc.SetReadDeadline(c.closedAt.Add(c.cfg.Linger))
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
	c.dropTailLocked()
	c.state = connShut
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

// newSender returns the fastest sender for the connection. That writes straight to the socket where possible.
// For TLS, pipes and Windows, it uses a writing goroutine.
func newSender(nc net.Conn, client *limit.Conn, cfg *Config) sender {
	socket := nc
	if secure, ok := nc.(*tls.Conn); ok {
		socket = secure.NetConn()
	}
	if tcp, ok := unwrap(socket).(*net.TCPConn); ok {
		tcp.SetWriteBuffer(cfg.SendBufferBytes)
	}
	if tcp, ok := unwrap(nc).(*net.TCPConn); ok {
		if s := newSocketSender(tcp); s != nil {
			return s
		}
	}
	return newQueueSender(nc, client, cfg.Linger)
}

// unwrap returns the connection that was accepted.
func unwrap(nc net.Conn) net.Conn {
	if p, ok := nc.(*limit.Conn); ok {
		return p.Conn
	}
	return nc
}
