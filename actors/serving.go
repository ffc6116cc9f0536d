package actors

import (
	"slices"
	"time"

	"github.com/placed-board/placed/actors/user"
)

// Whether this node may own shards and regions. A node with a wrong clock or without the store leaves them to the others.

// Join lets this node own shards and regions in its cluster. It first compares its clock with the other nodes, for at most joinTimeoutMs.
// With a fast clock it would end cooldowns too early.
func (s *System) Join() {
	s.timers.Go(func() {
		offer(s.statusDue, struct{}{}) // the others answer with their status
		for waited := 0; waited < joinTimeoutMs && !s.knowsPeerClocks(); waited += joinPollMs {
			if !s.env.Sleep(joinPollMs * time.Millisecond) {
				return
			}
		}
		s.updateServing()
		s.joined.Store(true)
		s.announceServing()
	})
}

// knowsPeerClocks reports whether enough members have sent their status to tell whose clock is wrong. It is also true if the cluster is too small
// to tell.
func (s *System) knowsPeerClocks() bool {
	known := 0
	s.eachPeerStatus(func(string, *peerStatus) { known++ })
	return s.config.Role != RolePeer || known > 1 || len(s.config.Network.Peers()) < 3
}

// announceServing announces whether this node may own shards and regions.
func (s *System) announceServing() {
	s.servingMu.Lock()
	defer s.servingMu.Unlock()
	switch {
	case s.draining.Load():
		s.config.Network.Serve(false)
	case s.joined.Load():
		s.config.Network.Serve(!s.clockWrong.Load() && !s.storeFailing.Load())
	}
}

// updateServing makes the node give up what it owns while its clock is wrong (more than user.MaxClockSkewMs from the median of the members),
// or while the other nodes reach the store and this one does not.
func (s *System) updateServing() {
	clockWrong, storeFailing := s.checkClock(), s.checkStore()
	if s.config.Role != RolePeer {
		return // with edges, no other node can take over, so the owner keeps serving whatever the clocks say
	}
	clockWas, storeWas := s.clockWrong.Swap(clockWrong), s.storeFailing.Swap(storeFailing)
	if clockWas == clockWrong && storeWas == storeFailing {
		return
	}
	s.log.Warn("this node starts or stops owning shards and regions",
		"may_own", !clockWrong && !storeFailing, "clock_off", clockWrong, "clock_ahead_ms", s.aheadMs.Load(), "store_off", storeFailing)
	s.announceServing()
}

// checkClock reports whether the node's clock is off.
func (s *System) checkClock() bool {
	skews := []int64{0}
	wall, mono := s.config.Clock.Read()
	s.eachPeerStatus(func(_ string, status *peerStatus) { skews = append(skews, status.skewMs(wall, mono)) })
	slices.Sort(skews)
	median := skews[len(skews)/2]
	if len(skews)%2 == 0 {
		median = (median + skews[len(skews)/2-1]) / 2
	}
	s.aheadMs.Store(-median)
	_, trusted := s.clock.now()
	outvoted := len(skews) > 2 && max(median, -median) > user.MaxClockSkewMs // two nodes cannot tell whose clock is wrong
	return outvoted || !trusted && s.OthersServe()
}

// checkStore reports whether the store has failed for this node for storeGraceMs, but works for another one. If it fails for all, moving
// shards and regions would not help.
func (s *System) checkStore() bool {
	s.state.mu.Lock()
	failing := s.state.health.Err != nil
	s.state.mu.Unlock()
	_, mono := s.config.Clock.Read()
	if !failing {
		s.failingSinceMs.Store(0)
		return false
	}
	s.failingSinceMs.CompareAndSwap(0, max(mono, 1))
	if mono-s.failingSinceMs.Load() < storeGraceMs {
		return false
	}
	others := false
	s.eachPeerStatus(func(_ string, status *peerStatus) { others = others || status.Ready })
	return others
}

// isCutOff reports whether this node can reach too few of the other nodes.
func (s *System) isCutOff() bool {
	return s.config.Network != nil && slices.ContainsFunc(s.config.Network.Peers(), func(p Peer) bool { return p.Address == s.node.Address && p.Isolated })
}
