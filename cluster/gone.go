package cluster

import (
	"context"
	"net"
	"time"

	"github.com/placed-board/placed/internal/neterr"
)

// When a process dies, its machine refuses new connections. So a refused connection reveals a dead process at once, while gossip needs
// several seconds. A paused process and one behind a broken network do not refuse connections; gossip finds those.
const (
	goneTries       = 2                      // refused connections in a row after which a process counts as gone
	gonePause       = 20 * time.Millisecond  // between them
	goneDialTimeout = 200 * time.Millisecond // for one connection attempt
	recoveryTries   = 3                      // after this many probes in a row are not refused, the member returns to the view
)

// disconnected starts probing a member after the connection to it has ended.
func (c *Cluster) disconnected(address string) {
	c.packetWriter.disconnected(address)
	m := c.View().Member(address)
	if m == nil || address == c.address {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.probing[address] || c.ctx.Err() != nil {
		return
	}
	c.probing[address] = true
	c.running.Go(func() { c.probeMember(*m) })
}

// probeMember keeps a member that refuses connections out of the view, until it stops refusing or restarts.
func (c *Cluster) probeMember(m Member) {
	defer func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.probing, m.Address)
	}()
	for range goneTries {
		if !c.refusesConnections(m.Address) || !c.sleep(gonePause) {
			return
		}
	}
	if !c.setGone(m, true) {
		return
	}
	c.metrics.gone.Inc()
	c.config.Logger.Info("connections to a member are refused: its process is gone", "node", m.Address)
	for unrefused := 0; unrefused < recoveryTries; {
		if !c.sleep(c.config.ProbeInterval) || !c.isGone(m) {
			return
		}
		if c.refusesConnections(m.Address) {
			unrefused = 0
		} else {
			unrefused++
		}
	}
	c.setGone(m, false)
	c.config.Logger.Warn("a member no longer refuses connections", "node", m.Address)
}

// refusesConnections reports whether a connection to an address is refused.
func (c *Cluster) refusesConnections(address string) bool {
	ctx, cancel := context.WithTimeout(c.ctx, goneDialTimeout)
	defer cancel()
	var d net.Dialer
	conn, err := d.DialContext(ctx, "tcp", address)
	if err == nil {
		_ = conn.Close()
	}
	return neterr.Refused(err)
}

// sleep waits for d. It returns false if this node stops first.
func (c *Cluster) sleep(d time.Duration) bool {
	select {
	case <-c.ctx.Done():
		return false
	case <-time.After(d):
		return true
	}
}

// setGone records whether a process is gone, and reports whether gossip still knows this process.
func (c *Cluster) setGone(m Member, gone bool) bool {
	c.mu.Lock()
	other, known := c.others[m.Address]
	known = known && other.Incarnation == m.Incarnation
	if known {
		other.gone = gone
		c.others[m.Address] = other
	}
	c.mu.Unlock()
	c.requestViewUpdate()
	return known
}

// isGone reports whether a member's current process is known to be gone.
func (c *Cluster) isGone(m Member) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	other, known := c.others[m.Address]
	return known && other.Incarnation == m.Incarnation && other.gone
}
