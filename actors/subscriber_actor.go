package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/wire"
)

// subscriberActor is the shell around feed.Subscriber.
type subscriberActor struct {
	index int
	sys   *System
	core  *feed.Subscriber
	conns map[wire.SessionID]wire.Conn // outlives a panic of the actor, so that its replacement can close them
}

// Receive implements actor.Actor.
func (a *subscriberActor) Receive(ctx actor.Context) {
	wallMs, _ := a.sys.clock.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.start()
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("subscriber").Inc()
	case feed.SessionOpened:
		a.conns[m.Session] = m.Conn
		a.execute(a.core.Receive(wallMs, m))
	case feed.SessionClosed:
		delete(a.conns, m.Session)
		a.execute(a.core.Receive(wallMs, m))
	case feed.FramePublished:
		a.write(wallMs, m)
	case feed.WritePermitGranted:
		defer a.sys.env.Send(a.sys.router.feed, writePermitReturned{a.index}) // even after a panic, or no other subscriber would write again
		a.write(wallMs, m)
	case feed.SubscriberTick:
		a.execute(a.core.Receive(wallMs, m))
		a.sys.storeCounters(a.index, a.core)
	case feed.SubscriberMessage:
		a.execute(a.core.Receive(wallMs, m))
	}
}

// write handles a message that may cause a write to every session, and records how long that takes.
func (a *subscriberActor) write(wallMs int64, m feed.SubscriberMessage) {
	start, sends := time.Now(), a.core.Counters().Sends
	a.execute(a.core.Receive(wallMs, m))
	if a.core.Counters().Sends > sends {
		a.sys.metrics.roundSeconds.Observe(time.Since(start).Seconds())
	}
}

// start makes a fresh core. After a panic, it closes the sessions of the previous one, and their clients reconnect.
func (a *subscriberActor) start() {
	for id, conn := range a.conns {
		conn.Close(wire.CloseRestart, "subscriber restarted")
		delete(a.conns, id)
	}
	a.core = feed.NewSubscriber(a.index, a.sys.node, feed.NodeHello{Epoch: a.sys.meta.Epoch, Incarnation: a.sys.node.Incarnation},
		a.sys.router.rules.Load(), a.sys.config.PaceAboveViewers)
	a.sys.router.toFeed(feed.GetSequences{Subscriber: a.index})
}

func (a *subscriberActor) execute(effects []feed.SubscriberEffect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case feed.RequestWritePermit:
			a.sys.env.Send(a.sys.router.feed, writePermitWanted{a.index})
		case feed.ToFeed:
			a.sys.router.toFeed(e.Message)
		case feed.ToShard:
			a.sys.router.toUser(e.User, e.Message)
		}
	}
}

// tickSubscribers sends feed.SubscriberTick to the subscribers that are due at this poll. Each is due every feed.SubscriberTickMs. They are
// staggered, so that the heartbeats of a crowd do not occupy all processors at once.
func (s *System) tickSubscribers(poll int) {
	const groups = feed.SubscriberTickMs / feed.PollMs
	for i := poll % groups; i < s.config.SubscriberActors; i += groups {
		s.router.toSubscriber(i, feed.SubscriberTick{Online: s.Online()})
	}
}

// storeCounters keeps a subscriber's counters where metrics and status read them.
func (s *System) storeCounters(index int, core *feed.Subscriber) {
	c := core.Counters()
	c.Lagging = int64(core.Lagging())
	s.subscriberCounters[index].Store(&c)
}

func (s *System) subscriberTotals() feed.SubscriberCounters {
	var t feed.SubscriberCounters
	for i := range s.subscriberCounters {
		if c := s.subscriberCounters[i].Load(); c != nil {
			t.Add(c)
		}
	}
	return t
}
