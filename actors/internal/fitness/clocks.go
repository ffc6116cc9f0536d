package fitness

import (
	"slices"

	"github.com/placed-board/placed/actors/user"
)

const (
	// farOffMs is the largest clock error with which a node may still store changes.
	farOffMs = 5000
	// secondOpinionMs is how long a node that starts alone waits for a peer, if the store's clock contradicts its own.
	// Then it trusts its own, because the store's may be the wrong one.
	secondOpinionMs = 120_000
)

// judgeClock compares the node's clock with those of its peers. With fewer than two peers, the store's clock votes too.
func (d *Decider) judgeClock(f *Facts) Condition {
	if f.Edge {
		return judgeEdgeClock(f)
	}
	farFromStore := abs(f.StoreSkewMs) > farOffMs
	farFromPeers := !slices.ContainsFunc(f.Peers, isNear)
	off, leads := false, false
	switch {
	case len(f.Peers) > 1:
		off = isOutlier(0, f.clocks())
	case len(f.Peers) == 1:
		// The store's clock settles only large errors. With a small one, both nodes serve.
		// Plans then follow the clock that is behind, so that none runs early.
		off = farFromPeers && farFromStore
		leads = f.anyPeerWithout(ClockOff) && -f.Peers[0].SkewMs > user.MaxClockSkewMs
	case f.InCluster:
		off = farFromStore && (d.outvoted || f.NowMs-d.firstMs < secondOpinionMs)
	}
	if len(f.Peers) > 0 {
		d.outvoted = off && farFromPeers
	}
	jumped := !f.ClockTrusted && f.OthersServe
	return ClockOff.If(off || jumped) | ClockFarOff.If(off && farFromPeers) | ClockLeads.If(leads)
}

// judgeEdgeClock tolerates more, because cooldowns and plans follow the owner's clock.
// If another edge agrees with this one, the owner's clock is the wrong one.
func judgeEdgeClock(f *Facts) Condition {
	hearsOwner := slices.ContainsFunc(f.Peers, func(peer Other) bool { return !peer.Edge })
	return (ClockOff | ClockFarOff).If(hearsOwner && !slices.ContainsFunc(f.Peers, isNear))
}

func isNear(peer Other) bool { return abs(peer.SkewMs) <= farOffMs }

func abs(n int64) int64 { return max(n, -n) }

// clocks returns how far the clocks of the node and its peers are ahead of the node's, sorted.
func (f *Facts) clocks() []int64 {
	clocks := []int64{0}
	for _, peer := range f.Peers {
		clocks = append(clocks, peer.SkewMs)
	}
	slices.Sort(clocks)
	return clocks
}

// ClockAheadMs returns how far the node's clock is ahead of the median of all clocks.
func (f *Facts) ClockAheadMs() int64 {
	clocks := f.clocks()
	return -(clocks[(len(clocks)-1)/2] + clocks[len(clocks)/2]) / 2
}

// TwoClocksDiffer reports whether the node has one peer, whose clock is too far away for exact cooldowns.
func (f *Facts) TwoClocksDiffer() bool {
	return !f.Edge && !f.SoleOwner && len(f.Peers) == 1 && abs(f.Peers[0].SkewMs) > user.MaxClockSkewMs
}

// isOutlier reports whether the node with the clock own must give up its shards and regions. clocks has the clocks of all nodes in milliseconds,
// sorted. The nodes that remain agree within user.MaxClockSkewMs, as exact cooldowns require (I1).
//
// The middle clock is the reference, so at least its node remains. Clocks too far from it are wrong. Two others may still be too far from
// each other, one on each side. Then those that are more than half the limit from the reference are wrong too.
func isOutlier(own int64, clocks []int64) bool {
	const limit = user.MaxClockSkewMs
	apart := func(a, b int64) int64 { return abs(a - b) }
	reference := clocks[(len(clocks)-1)/2]
	conflicts := slices.ContainsFunc(clocks, func(other int64) bool { return apart(other, reference) <= limit && apart(other, own) > limit })
	return conflicts && apart(own, reference) > limit/2
}
