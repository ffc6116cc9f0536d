package ws

import (
	"bytes"
	"slices"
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

type sessionCount int

func (n sessionCount) Count() int { return int(n) }

// The pongs of 100,000 viewers cost processor time. But the sessions of a small node get their pings within PingAfter.
func TestCrowdedNodePingsLessOften(t *testing.T) {
	for sessions, want := range map[int][]time.Duration{crowdSessions: {24, 48, 72, 96, 120}, crowdSessions + 1: {40, 80, 120}} {
		c, _ := connPair(t)
		peer := &quickPeer{sender: c.out, conn: c}
		c.out, c.sessions = peer, sessionCount(sessions)
		c.cfg.PingAfter, c.cfg.DeadAfter = 30*time.Second, 75*time.Second
		var pingedAt []time.Duration
		synctest.Test(t, func(*testing.T) {
			c.heardNow()
			for began := time.Now(); time.Since(began) < 2*time.Minute; {
				time.Sleep(8 * time.Second)
				c.Send(wire.Prepare(&wire.Heartbeat{}))
				if peer.pings > len(pingedAt) {
					pingedAt = append(pingedAt, time.Since(began)/time.Second)
				}
			}
		})
		if !slices.Equal(pingedAt, want) {
			t.Errorf("%d sessions: pings at seconds %d, want %d", sessions, pingedAt, want)
		}
	}
}
