package fitness

import (
	"slices"

	"github.com/placed-board/placed/actors/user"
)

const (
	// farOffMs is the largest clock error with which a node may still store changes.
	farOffMs = 5000
	// trustStoreClockMs is how long after its start a node without peers trusts the store's clock more than its own.
	trustStoreClockMs = 120_000
)

// judgeClock returns the findings about the node's clock, which it compares with the peers' clocks. With fewer than two
// peers there can be no majority, so the store's clock votes too.
func (d *Decider) judgeClock(f *Facts) Condition {
	if f.Edge {
		return judgeEdgeClock(f)
	}
	peers := f.measuredPeers()
	farFromStore := abs(f.StoreSkewMs) > farOffMs
	farFromPeers := !slices.ContainsFunc(peers, hasNearClock) // also true without peers
	off, leads := false, false
	switch {
	case len(peers) > 1:
		off = isOutlier(0, f.clocks()) // the clocks are relative to this node's clock, which is therefore 0
	case len(peers) == 1:
		// The store's clock is known only roughly, so it settles only large differences. With a small difference, both
		// nodes keep their shards and regions. The node whose clock is ahead then leaves the plans to its peer, so that
		// no plan runs early.
		off = farFromPeers && farFromStore
		aheadOfPeerMs := -peers[0].SkewMs
		peerClockIsFine := !peers[0].Condition.HasAny(ClockOff) // a peer with ClockOff cannot run the plans
		leads = peerClockIsFine && aheadOfPeerMs > user.MaxClockSkewMs
	case f.InCluster:
		// The node has no peers, and the store's clock may be the wrong one. So the node believes the store's clock
		// only soon after the start, or if the node's last peers also disagreed with the node.
		startedRecently := f.NowMs-d.firstMs < trustStoreClockMs
		off = farFromStore && (d.outvoted || startedRecently)
	}
	if len(peers) > 0 {
		d.outvoted = off && farFromPeers
	}
	// After the clock has jumped ahead, it is not trusted for a while, and the node's shards commit nothing. ClockOff
	// makes the node hand its shards over, so it is set only if another node can take them.
	jumped := f.Observed.HasAny(ClockJumped) && f.OthersMayOwn
	return ClockOff.If(off || jumped) | ClockFarOff.If(off && farFromPeers) | ClockLeads.If(leads)
}

// judgeEdgeClock returns the findings about an edge's clock. It tolerates errors up to farOffMs, because cooldowns and
// plans follow the owner's clock. If another edge agrees with this edge, this edge assumes that the owner's clock is
// wrong, and finds nothing.
func judgeEdgeClock(f *Facts) Condition {
	peers := f.measuredPeers()
	hearsOwner := slices.ContainsFunc(peers, func(peer OtherNode) bool { return !peer.Edge })
	return (ClockOff | ClockFarOff).If(hearsOwner && !slices.ContainsFunc(peers, hasNearClock))
}

// measuredPeers returns the peers whose clocks the node has measured.
func (f *Facts) measuredPeers() []OtherNode {
	return slices.DeleteFunc(slices.Clone(f.Peers), func(peer OtherNode) bool { return peer.ClockUnknown })
}

// hasNearClock reports whether a peer's clock is within farOffMs of this node's clock.
func hasNearClock(peer OtherNode) bool { return abs(peer.SkewMs) <= farOffMs }

func abs(n int64) int64 { return max(n, -n) }

// clocks returns the clocks of the node and its peers, sorted. Each is in milliseconds ahead of the node's own clock.
func (f *Facts) clocks() []int64 {
	clocks := []int64{0}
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
	return -median
}

// TwoClocksDiffer reports whether the node has exactly one peer, and their clocks differ too much for exact cooldowns.
// It is false for an edge and for its owner, because only the owner's clock times their cooldowns.
func (f *Facts) TwoClocksDiffer() bool {
	return !f.Edge && !f.SoleOwner && len(f.Peers) == 1 && abs(f.Peers[0].SkewMs) > user.MaxClockSkewMs
}

// isOutlier reports whether a node must give up its shards and regions because of its clock. own is that node's clock,
// and clocks has the clocks of all nodes, sorted, in milliseconds. The clocks that are not outliers agree within a
// limit, user.MaxClockSkewMs, as exact cooldowns require.
//
// The middle clock is the reference, and is never an outlier. A clock is plausible if it is within the limit of the
// reference. All other clocks are outliers. Two plausible clocks on opposite sides of the reference may still differ by
// more than the limit. Each of the two is then an outlier if it is more than half the limit from the reference.
//
// For example, with a limit of 250 and the clocks -100, 0 and 200, only 200 is an outlier.
func isOutlier(own int64, clocks []int64) bool {
	const limit = user.MaxClockSkewMs
	apart := func(a, b int64) int64 { return abs(a - b) }
	reference := clocks[(len(clocks)-1)/2]
	// One test covers both kinds of outlier. If own is not plausible, it conflicts with the reference itself.
	conflicts := slices.ContainsFunc(clocks, func(other int64) bool {
		plausible := apart(other, reference) <= limit
		return plausible && apart(other, own) > limit
	})
	return conflicts && apart(own, reference) > limit/2
}
