package ws

import (
	"errors"
	"net"
	"os"
	"time"

	"github.com/placed-board/placed/wire"
)

// errFlood and errSilent end a session's reading.
var (
	errFlood  = errors.New("ws: too many bytes a second")
	errSilent = errors.New("ws: idle timeout")
)

// readHalf is conn as the net.Conn that gorilla holds.
type readHalf conn

// Read reads from the socket. After the upgrade it also pings a silent peer, and times out if the silence lasts.
// It moves the deadline only when that has passed, which is cheaper than moving it on each message.
// Idle sessions wait here, so its stack frame must stay small.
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
		c.heardNow()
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

// heardNow records that the peer is alive. In the last quarter of PingAfter, a ping may share the write of a message.
func (c *conn) heardNow() {
	c.lastReadAt = time.Now()
	c.earlyPingAtMs.Store(c.lastReadAt.UnixMilli() + c.cfg.PingAfter.Milliseconds()*3/4)
}

// checkIdle handles a deadline that has passed. It returns an error, or sends a ping and sets a later deadline.
func (c *conn) checkIdle() error {
	now := time.Now()
	idle := now.Sub(c.lastReadAt)
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case c.state == connClosing && now.Sub(c.closedAt) < c.cfg.Linger:
		// The idle deadline passed just before Close, whose frame may still be queued.
		c.nc.SetReadDeadline(c.closedAt.Add(c.cfg.Linger))
	case c.state != connOpen:
		return os.ErrDeadlineExceeded
	case idle >= c.cfg.DeadAfter:
		c.silent = true
		return errSilent
	case idle >= c.cfg.PingAfter:
		c.earlyPingAtMs.Store(0)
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
	c.heardNow()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.state == connOpen {
		c.nc.SetReadDeadline(c.lastReadAt.Add(c.cfg.PingAfter))
	}
}

// Write sends the answer to the upgrade.
// It discards gorilla's later writes, because the session sends all messages itself.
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
