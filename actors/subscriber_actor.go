package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/wire"
)

// subscriberActor is the shell around subscriber.Subscriber.
type subscriberActor struct {
	*shells
	index int
	core  *subscriber.Subscriber
	conns map[wire.SessionID]wire.Conn // outlives a panic of the actor, so that its replacement can close them
}

// Receive implements actor.Actor.
func (a *subscriberActor) Receive(ctx actor.Context) {
	wallMs, _ := a.node.Clock.Now()
	_, isTick := ctx.Message().(subscriber.Tick)
	if !isTick || len(a.conns) > 0 { // the heartbeats of open sessions need ticks at the full rate
		a.active.subscribers.record()
	}
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.start()
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("subscriber").Inc()
	case subscriber.SessionOpened:
		a.conns[m.Session] = m.Conn
		a.execute(a.core.Receive(wallMs, m))
	case subscriber.SessionClosed:
		delete(a.conns, m.Session)
		a.execute(a.core.Receive(wallMs, m))
	case subscriber.FromFeed:
		if _, isFrame := m.Message.(feed.FramePublished); isFrame {
			a.receiveTimed(wallMs, m)
		} else {
			a.execute(a.core.Receive(wallMs, m))
		}
	case subscriber.WritePermitGranted:
		// Return the permit even after a panic. A lost permit could stop all other subscribers from writing.
		defer a.returnPermit(a.node.MonoMs())
		a.receiveTimed(wallMs, m)
	case subscriber.Tick:
		a.execute(a.core.Receive(wallMs, m))
		counters := a.core.Counters()
		counters.Lagging = int64(a.core.Lagging())
		a.node.Subscribers[a.index].Store(&counters)
	case subscriber.Message:
		a.execute(a.core.Receive(wallMs, m))
	}
}

// returnPermit tells the feed that the write which began at startMs has ended.
func (a *subscriberActor) returnPermit(startMs int64) {
	a.node.Env.Send(a.router.Local.Feed, writePermitReturned{subscriber: a.index, tookMs: a.node.MonoMs() - startMs})
}

// receiveTimed handles a message that may cause a write to every session, and records how long that takes.
func (a *subscriberActor) receiveTimed(wallMs int64, m subscriber.Message) {
	start, sends := time.Now(), a.core.Counters().Sends
	a.execute(a.core.Receive(wallMs, m))
	if a.core.Counters().Sends > sends {
		a.node.Metrics.WriteSeconds.Observe(time.Since(start).Seconds())
	}
}

// start makes a new core. After a panic, it first closes the previous core's connections, so that their clients
// reconnect.
func (a *subscriberActor) start() {
	for id, conn := range a.conns {
		conn.Close(wire.CloseRestart, "subscriber restarted")
		delete(a.conns, id)
	}
	hello := subscriber.NodeHello{Epoch: a.node.Meta.Epoch, Incarnation: a.node.Self.Incarnation}
	a.core = subscriber.New(a.index, a.node.Self, hello, a.node.Rules(), a.paceAboveViewers)
	a.router.ToFeed(feed.GetSequences{Subscriber: a.index})
}

func (a *subscriberActor) execute(effects []subscriber.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case subscriber.RequestWritePermit:
			a.node.Env.Send(a.router.Local.Feed, writePermitWanted{a.index})
		case subscriber.ToFeed:
			a.router.ToFeed(e.Message)
		case subscriber.ToShard:
			a.router.ToUser(e.User, e.Message)
		}
	}
}
