package ws

import (
	"bytes"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/wire"
)

// crowdSessions is the number of sessions above which a node postpones pings, because the pongs would take a large
// part of its processor time.
const crowdSessions = 3000

// sessionCounter counts the sessions of a node.
type sessionCounter interface{ Count() int }

// sendWithPingLocked sends a message, and a ping in the same write if one is nearly due.
// That saves a write and the reader's timeout.
func (c *conn) sendWithPingLocked(m []byte) wire.WriteStatus {
	now, atMs := time.Now(), c.earlyPingAtMs.Load()
	if atMs == 0 || now.UnixMilli() < atMs {
		return c.sendLocked(m)
	}
	if !c.pingPostponed && c.sessions != nil && c.sessions.Count() > crowdSessions {
		return c.postponePingLocked(now, atMs, m)
	}
	c.pingPostponed = false
	status := c.sendLocked(c.pinged.of(m))
	if status == wire.WriteDone || status == wire.WriteKept {
		c.earlyPingAtMs.CompareAndSwap(atMs, 0) // a quick pong may have set the time of the next ping already
		c.metrics.pings.Inc()
		c.nc.SetReadDeadline(now.Add(min(c.cfg.PingAfter, c.cfg.DeadAfter-c.cfg.PingAfter)))
	}
	return status
}

// postponePingLocked sends a message without a ping, and moves the earliest time of the ping from atMs to half of
// PingAfter later. The ping still comes within twice PingAfter.
func (c *conn) postponePingLocked(now time.Time, atMs int64, m []byte) wire.WriteStatus {
	status := c.sendLocked(m)
	if status == wire.WriteDone {
		c.pingPostponed = true
		c.earlyPingAtMs.CompareAndSwap(atMs, atMs+c.cfg.PingAfter.Milliseconds()/2)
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
