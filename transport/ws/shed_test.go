package ws

import (
	"bytes"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/wire"
)

// movers are the clients of one server.
type movers struct {
	server       *Server
	returnsEvery int64        // every nth client that leaves comes straight back; 0 for none
	asked        atomic.Int64 // how many messages wire.Move the clients have got
	left         atomic.Int64
}

func newMovers(clients int) *movers {
	set := &counters.Set{Registry: prometheus.NewRegistry()}
	c := &movers{server: New(Config{SessionsMax: 100_000}, Deps{Metrics: set})}
	for range clients {
		c.connect()
	}
	return c
}

// connect opens the session of a client that obeys wire.Move at the last moment.
func (c *movers) connect() *mover {
	s := c.server
	client := &mover{all: c, session: &session{}}
	client.session.conn = conn{out: client, metrics: s.metrics, cfg: &s.cfg, pinged: &s.pinged}
	s.addSession(client.session)
	return client
}

// mover takes the place of a session's socket.
type mover struct {
	all     *movers
	session *session
	stays   bool
}

func (c *mover) trySend(b []byte) (int, error) {
	if !bytes.Equal(b, wire.Prepare(&wire.Move{WithinMs: shedMoveWithin.Milliseconds()})) {
		panic("the client got another message than wire.Move")
	}
	c.all.asked.Add(1)
	if !c.stays {
		time.AfterFunc(shedMoveWithin, c.leave)
	}
	return len(b), nil
}

func (c *mover) leave() {
	c.all.server.removeSession(c.session)
	if left, every := c.all.left.Add(1), c.all.returnsEvery; every > 0 && left%every == 0 {
		c.all.connect()
	}
}

func (*mover) finish() {}
func (*mover) stop()   {}

// want checks the counts after a wait.
func (c *movers) want(t *testing.T, after time.Duration, sessions, asked int) {
	t.Helper()
	time.Sleep(after)
	synctest.Wait()
	if gotSessions, gotAsked := c.server.Count(), int(c.asked.Load()); gotSessions != sessions || gotAsked != asked {
		t.Errorf("%d sessions are open and %d were asked, want %d and %d", gotSessions, gotAsked, sessions, asked)
	}
}

// A node must reach its share whatever the balancer does, and must not chase its clients for ever.
func TestShedSessions(t *testing.T) {
	tests := map[string]struct {
		clients, count      int
		returnsEvery        int64
		wantLeft, wantAsked int
	}{
		"a few":                      {clients: 100, count: 33, wantLeft: 67, wantAsked: 33},
		"a crowd":                    {clients: 45_000, count: 15_000, wantLeft: 30_000, wantAsked: 15_000},
		"none":                       {clients: 100, count: 0, wantLeft: 100, wantAsked: 0},
		"more than there are":        {clients: 5, count: 50, wantLeft: 0, wantAsked: 5},
		"every second one returns":   {clients: 100, count: 30, returnsEvery: 2, wantLeft: 70, wantAsked: 59},
		"all return: time runs out":  {clients: 100, count: 10, returnsEvery: 1, wantLeft: 100, wantAsked: 30},
		"all return: each only once": {clients: 20, count: 20, returnsEvery: 1, wantLeft: 20, wantAsked: 20},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newMovers(test.clients)
				c.returnsEvery = test.returnsEvery
				c.server.ShedSessions(test.count)
				c.want(t, 62*time.Second, test.wantLeft, test.wantAsked)
				c.want(t, time.Hour, test.wantLeft, test.wantAsked)
			})
		})
	}
}

func TestShedSessionsGraduallyUntilReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMovers(100)
		c.server.ShedSessions(50)
		c.want(t, 2*shedStepEvery+shedMoveWithin, 90, 10)
		c.server.ShedSessions(3)
		c.want(t, time.Hour, 87, 13)
	})
}

func TestShedSessionsSparesThoseWhoCannotMove(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newMovers(10)
		for range 10 {
			c.connect().stays = true
			c.connect().session.is2017 = true
		}
		c.server.ShedSessions(20)
		c.want(t, time.Hour, 20, 20)
	})
}
