package ws

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/wire"
)

// sendWithPingLocked sends a message, and a ping in the same write if one is nearly due.
// That saves a write and the reader's timeout.
func (c *conn) sendWithPingLocked(m []byte) wire.WriteStatus {
	now, atMs := time.Now(), c.earlyPingAtMs.Load()
	saturated := c.saturated != nil && c.saturated()
	if atMs != 0 && saturated && now.UnixMilli() < atMs+c.cfg.PingAfter.Milliseconds()/2 {
		return c.sendInsteadOfPingLocked(now, m)
	}
	if atMs == 0 || now.UnixMilli() < atMs {
		return c.sendLocked(m)
	}
	status := c.sendLocked(c.pinged.of(m))
	if status == wire.WriteDone || status == wire.WriteKept {
		c.earlyPingAtMs.CompareAndSwap(atMs, 0) // a quick pong may have set the time of the next ping already
		c.metrics.pings.Inc()
		c.nc.SetReadDeadline(now.Add(min(c.cfg.PingAfter, c.cfg.DeadAfter-c.cfg.PingAfter)))
	}
	return status
}

// sendInsteadOfPingLocked sends a message, and postpones the ping. A saturated node writes so rarely that most pings
// would need a timeout and a write of their own. The ping still comes within twice PingAfter.
func (c *conn) sendInsteadOfPingLocked(now time.Time, m []byte) wire.WriteStatus {
	status := c.sendLocked(m)
	if status == wire.WriteDone {
		c.nc.SetReadDeadline(now.Add(c.cfg.PingAfter * 3 / 4))
	}
	return status
}

// pingedMessage keeps the newest message that got a ping. It is safe for concurrent use.
// Many sessions of a crowd get the same message, and a copy for each would be most of the node's garbage.
type pingedMessage struct {
	mu       sync.Mutex
	withPing []byte // guarded by mu
}

// of returns m and a ping. Nobody may change the result.
func (p *pingedMessage) of(m []byte) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.withPing) != len(m)+len(pingFrame) || !bytes.HasPrefix(p.withPing, m) {
		p.withPing = slices.Concat(m, pingFrame)
	}
	return p.withPing
}
