package actors

import (
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
)

// How often actors check their timeouts.
const (
	shardTickMs  = 100
	regionTickMs = 250
	// Actors that have received nothing but ticks for idleAfterMs are idle, and get a tick only every idleTickMs. This
	// delays no short timeout: a timeout starts with a message, and that message ends the idle state.
	idleAfterMs = 5000
	idleTickMs  = 1000
)

// publishAhead is how long before a frame a node sends its placements to the other nodes. Placements that are committed
// later reach those nodes one frame later.
const publishAhead = 25 * time.Millisecond

// activity connects all actors of one kind with their timer. A value in the channel says that some actor has had work
// since the timer last looked.
type activity chan struct{}

// record tells the timer that an actor has work, so that the timer ticks at its full rate. It never blocks.
func (a activity) record() { node.Offer(a, struct{}{}) }

// activities has the activity of each kind of actor.
type activities struct{ shards, regions, subscribers, feed, settings activity }

func newActivities() activities {
	return activities{
		shards:      make(activity, 1),
		regions:     make(activity, 1),
		subscribers: make(activity, 1),
		feed:        make(activity, 1),
		settings:    make(activity, 1),
	}
}

// startTimers starts the actors' timers and the node's background loops. The loops watch the node's health, send its
// status, and fetch the blocks that the feed lacks. startTimers then runs the first health check.
func (s *System) startTimers() {
	env, local := s.node.Env, &s.router.Local
	if s.node.Role != node.RoleEdge { // an edge runs no shards, regions or planned changes of settings
		s.tickWhileActive(s.active.shards, always(shardTickMs), func(int64) {
			for _, pid := range local.Shards {
				env.Send(pid, shard.Tick{})
			}
		})
		s.tickWhileActive(s.active.regions, always(regionTickMs), func(int64) {
			for _, pid := range s.router.AllRegions() {
				env.Send(pid, regionTick{})
			}
		})
		s.tickWhileActive(s.active.settings, always(settings.TickMs), func(int64) {
			env.Send(local.Settings, settings.Tick{})
		})
		if s.node.Network != nil {
			s.repeat(s.atNextPublish, s.router.PublishToPeers)
		}
	}
	s.tickWhileActive(s.active.subscribers, always(subscriber.TickMs), func(int64) {
		s.router.ToSubscribers(subscriber.Tick{Online: s.Reader.Online(), Outage: s.Reader.Outage()})
	})
	s.tickWhileActive(s.active.feed, s.feedPollMs, func(afterMs int64) { env.Send(local.Feed, feedPoll{afterMs}) })
	s.repeat(func() <-chan time.Time { return atNextMultiple(membership.HealthEveryMs) }, s.health.Check)
	s.timers.Go(s.health.KeepStoreContact)
	s.timers.Go(s.health.WatchTimers)
	if s.node.Network != nil {
		s.timers.Go(s.Member.SendStatusLoop)
		s.timers.Go(s.Member.AwaitBlocks)
	}
	s.health.Check()
}

// feedPollMs returns the time between two feedPoll messages. One poll for each frame is enough, except in a crowd.
// In a crowd, polls also pace the writes: they decide which subscriber may write next. The node assumes the worst
// case, in which all its sessions are viewers of one subscriber.
func (s *System) feedPollMs() int64 {
	if s.node.Online.Sessions() > s.paceAboveViewers {
		return feed.PollMs
	}
	return feed.TickMs
}

// atNextPublish fires when the node should next send its committed placements to the other nodes.
//
// Every peer sends to every other peer, so the number of messages grows with the square of the cluster's size.
// So a peer sends once every TickMs, shortly before the moment at which all nodes make their frames. Nodes with a
// crowd make frames less often, and gain nothing from more messages.
// The owner behind edge nodes sends more often, because messages from a single sender cost little.
func (s *System) atNextPublish() <-chan time.Time {
	if s.node.Role != node.RolePeer {
		return atNextMultiple(router.PublishEveryMs)
	}
	return time.After(untilNextMultiple(time.Now().Add(publishAhead), feed.TickMs))
}

// always returns a constant interval for tickWhileActive.
func always(ms int64) func() int64 { return func() int64 { return ms } }

// tickWhileActive calls tick every everyMs, or every idleTickMs while the actors are idle, until the node stops. tick
// gets the current interval.
func (s *System) tickWhileActive(active activity, everyMs func() int64, tick func(afterMs int64)) {
	s.timers.Go(func() {
		var quietMs int64 // for how long the actors have had no work
		for {
			afterMs := everyMs()
			var woken activity // nil, and so never ready, unless the actors are idle
			if quietMs >= idleAfterMs {
				afterMs = idleTickMs
				woken = active
			}
			select {
			case <-s.node.Ctx.Done():
				return
			case <-woken:
				quietMs = 0
				continue
			case <-atNextMultiple(afterMs): // a tick is due
			}
			select {
			case <-active:
				quietMs = 0
			default:
				quietMs += afterMs
			}
			tick(afterMs)
		}
	})
}

// repeat calls do each time that the timer from next fires, until the node stops.
func (s *System) repeat(next func() <-chan time.Time, do func()) {
	s.timers.Go(func() {
		for {
			select {
			case <-s.node.Ctx.Done():
				return
			case <-next():
				do()
			}
		}
	})
}

// atNextMultiple fires when the time is next a multiple of ms. So timers fire together, and wake the process only once.
func atNextMultiple(ms int64) <-chan time.Time {
	return time.After(untilNextMultiple(time.Now(), ms))
}

// untilNextMultiple returns how long it takes from a time to the next multiple of ms.
func untilNextMultiple(from time.Time, ms int64) time.Duration {
	every := time.Duration(ms) * time.Millisecond
	return from.Truncate(every).Add(every).Sub(from)
}
