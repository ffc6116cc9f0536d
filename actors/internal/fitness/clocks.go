package fitness

import (
	"slices"

	"github.com/placed-board/placed/actors/user"
)

// Clocks have two tolerances. Exact cooldowns need the nodes to agree within user.MaxClockSkewMs, a fraction of a
// second. Everything else needs them to agree only within farOffMs.
const (
	// farOffMs is the largest clock error with which a node may still store changes.
	farOffMs = 5000
	// trustStoreClockMs is how long after its start a node without peers trusts the store's clock more than its own.
	trustStoreClockMs = 120_000
)

// This file describes each clock by how many milliseconds it is ahead of this node's clock, as OtherNode.SkewMs does.
// So this node's own clock is 0.
const ownClock = 0

// clockJudge finds out whether a node's clock is wrong. It compares that clock with the peers' clocks. With fewer than
// two peers there can be no majority, so the store's clock votes too.
type clockJudge struct {
	wasFarOff bool // the node was ClockFarOff when it last had peers
}

// judge returns ClockOff, ClockFarOff and ClockLeads, as far as they apply. uptimeMs is the time since the first
// decision.
func (j *clockJudge) judge(f *Facts, uptimeMs int64) Condition {
	if f.Edge {
		return judgeEdgeClock(f)
	}
	var found Condition
	peers := f.measuredPeers()
	switch len(peers) {
	case 0:
		found = j.judgeClockAlone(f, uptimeMs)
	case 1:
		found = judgeClockInPair(f, peers[0])
	default:
		found = judgeClockByMajority(f)
	}
	if len(peers) > 0 {
		j.wasFarOff = found.HasAny(ClockFarOff)
	}
	// While a node's clock is not trusted after a jump, the node's shards accept no placements. ClockOff makes the node
	// hand its shards over. Any other node that may own is better for them, whether that node is healthy or not.
	handsOver := f.Observed.HasAny(ClockJumped) && f.OthersMayOwn
	return found | ClockOff.If(handsOver)
}

// judgeClockAlone judges the clock of a node without peers. The store's clock may be the wrong one. So the node
// believes the store in two cases only: soon after the node's start, when nothing has confirmed the node's own clock
// yet, and if the node was ClockFarOff when it last had peers.
func (j *clockJudge) judgeClockAlone(f *Facts, uptimeMs int64) Condition {
	if !f.InCluster {
		return 0 // no other node could take over
	}
	believesStore := uptimeMs < trustStoreClockMs || j.wasFarOff
	return (ClockOff | ClockFarOff).If(believesStore && isFarOff(f.StoreSkewMs))
}

// judgeClockInPair judges the clock of a node with one peer. The store's clock is known only roughly, so it settles
// only large differences. With a small difference, both nodes keep their shards and regions. The node whose clock is
// ahead then leaves the plans to its peer, so that no plan runs early.
func judgeClockInPair(f *Facts, peer OtherNode) Condition {
	outvoted := isFarOff(peer.SkewMs) && isFarOff(f.StoreSkewMs)
	aheadOfPeerMs := -peer.SkewMs
	peerCanRunPlans := !peer.Condition.HasAny(ClockOff)
	leads := aheadOfPeerMs > user.MaxClockSkewMs && peerCanRunPlans
	return (ClockOff | ClockFarOff).If(outvoted) | ClockLeads.If(leads)
}

// judgeClockByMajority judges the clock of a node with two or more peers.
func judgeClockByMajority(f *Facts) Condition {
	off := isOutlier(ownClock, f.clocks())
	return ClockOff.If(off) | ClockFarOff.If(off && isFarOffFromAll(f.measuredPeers()))
}

// judgeEdgeClock judges an edge's clock. It tolerates errors up to farOffMs, because cooldowns and plans follow the
// owner's clock. If another edge agrees with this edge, this edge assumes that the owner's clock is the wrong one.
func judgeEdgeClock(f *Facts) Condition {
	peers := f.measuredPeers()
	hearsOwner := slices.ContainsFunc(peers, func(peer OtherNode) bool { return !peer.Edge })
	return (ClockOff | ClockFarOff).If(hearsOwner && isFarOffFromAll(peers))
}

// isOutlier reports whether a node must give up its shards and regions because of its clock. own is that node's clock,
// and clocks has the clocks of all nodes, sorted, in milliseconds.
//
// Any two clocks that are no outliers differ by at most user.MaxClockSkewMs, as exact cooldowns require. For example,
// take a limit of 250 and the clocks -100, 0 and 200. The clock 200 is within the limit of the middle clock, but it is
// 300 away from -100. So 200 is an outlier. The clock -100 is not, because it is close to the middle.
func isOutlier(own int64, clocks []int64) bool {
	const limit = user.MaxClockSkewMs
	middle := clocks[(len(clocks)-1)/2] // with an even number of clocks, the earlier of the two middle clocks
	fromMiddle := abs(own - middle)
	switch {
	case fromMiddle <= limit/2: // any two such clocks are within the limit of each other
		return false
	case fromMiddle > limit:
		return true
	}
	// Between those two distances, the clock is an outlier only if it is more than the limit away from another clock.
	// A clock that is more than the limit away from the middle does not count, because it is an outlier itself.
	return slices.ContainsFunc(clocks, func(other int64) bool {
		isWithinLimit := abs(other-middle) <= limit
		return isWithinLimit && abs(other-own) > limit
	})
}

func isFarOff(skewMs int64) bool { return abs(skewMs) > farOffMs }

// isFarOffFromAll reports whether no peer's clock is within farOffMs of this node's clock.
func isFarOffFromAll(peers []OtherNode) bool {
	isNear := func(peer OtherNode) bool { return !isFarOff(peer.SkewMs) }
	return !slices.ContainsFunc(peers, isNear)
}

func abs(n int64) int64 { return max(n, -n) }

// measuredPeers returns the peers whose clocks the node has measured.
func (f *Facts) measuredPeers() []OtherNode {
	return slices.DeleteFunc(slices.Clone(f.Peers), func(peer OtherNode) bool { return peer.ClockUnknown })
}

// clocks returns the clocks of the node and its peers, sorted. Each is in milliseconds ahead of the node's own clock.
func (f *Facts) clocks() []int64 {
	clocks := []int64{ownClock}
	for _, peer := range f.measuredPeers() {
		clocks = append(clocks, peer.SkewMs)
	}
	slices.Sort(clocks)
	return clocks
}

// ClockAheadMs returns how far the node's clock is ahead of the median of all clocks.
func (f *Facts) ClockAheadMs() int64 {
	clocks := f.clocks()
	median := (clocks[(len(clocks)-1)/2] + clocks[len(clocks)/2]) / 2
	return ownClock - median
}

// TwoClocksDiffer reports whether the node has exactly one peer, and their clocks differ too much for exact cooldowns.
func (f *Facts) TwoClocksDiffer() bool {
	if f.Edge || f.SoleOwner {
		return false // only the owner's clock times the cooldowns
	}
	return len(f.Peers) == 1 && abs(f.Peers[0].SkewMs) > user.MaxClockSkewMs
}
