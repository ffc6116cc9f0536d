package ws

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/wire"
)

// quickPeer is a sender whose peer answers each ping before the write has returned.
type quickPeer struct {
	sender
	conn  *conn
	pings int
}

func (p *quickPeer) trySend(b []byte) (int, error) {
	if bytes.HasSuffix(b, pingFrame) {
		p.pings++
		p.conn.heardNow()
	}
	return len(b), nil
}

// If the conn forgot a quick pong, its next ping would need a write of its own.
func TestQuickPongIsNotForgotten(t *testing.T) {
	c, _ := connPair(t)
	peer := &quickPeer{sender: c.out, conn: c}
	c.out = peer
	c.cfg.PingAfter, c.cfg.DeadAfter = 30*time.Second, 75*time.Second
	synctest.Test(t, func(*testing.T) {
		c.heardNow()
		for range 3 {
			time.Sleep(24 * time.Second)
			c.Send(wire.Prepare(&wire.Heartbeat{}))
		}
	})
	if peer.pings != 3 {
		t.Errorf("%d of 3 messages carried a ping, want all", peer.pings)
	}
}
