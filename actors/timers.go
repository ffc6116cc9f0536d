package actors

import (
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/user"
)

// How often actors check their timeouts.
const (
	shardTickMs  = 100
	regionTickMs = 250
	// Each short timeout begins with a message. So actors that have got only ticks for idleAfterMs are idle, and get one every idleTickMs.
	idleAfterMs = 5000
	idleTickMs  = 1000
)

// publishAhead is how long before a frame a node sends its placements to the other nodes. Later ones miss that frame.
const publishAhead = 25 * time.Millisecond

// activity tells a timer that an actor of its kind has work.
type activity chan struct{}

// record ends the idle time of the timer. It never blocks.
func (a activity) record() { node.Offer(a, struct{}{}) }

// activities has the activity of each kind of actor.
type activities struct{ shards, regions, subscribers, feed, settings activity }

func newActivities() activities {
	return activities{make(activity, 1), make(activity, 1), make(activity, 1), make(activity, 1), make(activity, 1)}
}

// startTimers starts the timers of the actors.
func (s *System) startTimers() {
	env, local := s.node.Env, &s.router.Local
	if s.node.Role != node.RoleEdge { // an edge runs no partitions, and every wakeup costs processor time
		s.tickWhileActive(s.active.shards, always(shardTickMs), func(int64) {
			for _, pid := range local.Shards {
				env.Send(pid, user.ShardTick{})
			}
		})
		s.tickWhileActive(s.active.regions, always(regionTickMs), func(int64) {
			for _, pid := range s.router.AllRegions() {
				env.Send(pid, regionTick{})
			}
		})
		s.tickWhileActive(s.active.settings, always(settings.TickMs), func(int64) { env.Send(local.Settings, settings.Tick{}) })
		if s.node.Network != nil {
			s.repeat(s.atNextPublish, s.router.PublishToPeers)
		}
	}
	s.tickWhileActive(s.active.subscribers, always(feed.SubscriberTickMs), func(int64) {
		s.router.ToSubscribers(feed.SubscriberTick{Online: s.Reader.Online()})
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

// feedPollMs returns the time between two polls of the feed. Only a crowd needs more than one for each frame.
func (s *System) feedPollMs() int64 {
	if s.node.Online.Sessions() > s.paceAboveViewers {
		return feed.PollMs
	}
	return feed.TickMs
}

// atNextPublish fires when the node should next send its committed placements to the other nodes.
//
// Each node sends to each other node, so these messages grow with the square of a cluster's size. Without a crowd,
// all nodes make their frames at the same moments. One message shortly before each frame is then enough.
// A crowd's frames have no fixed moments. An owner of edges is the only sender, and its edges may have a crowd.
func (s *System) atNextPublish() <-chan time.Time {
	if s.node.Role != node.RolePeer || s.feedPollMs() != feed.TickMs {
		return atNextMultiple(router.PublishEveryMs)
	}
	return time.After(untilNextMultiple(time.Now().Add(publishAhead), feed.TickMs))
}

func always(ms int64) func() int64 { return func() int64 { return ms } }

// tickWhileActive calls tick every everyMs, or every idleTickMs while the actors are idle, until the node stops. tick gets the current interval.
func (s *System) tickWhileActive(active activity, everyMs func() int64, tick func(afterMs int64)) {
	s.timers.Go(func() {
		for quietMs := int64(0); ; {
			afterMs, woken := everyMs(), activity(nil)
			if quietMs >= idleAfterMs {
				afterMs, woken = idleTickMs, active
			}
			select {
			case <-s.node.Ctx.Done():
				return
			case <-woken:
				quietMs = 0
				continue
			case <-atNextMultiple(afterMs):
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
