package fitness

import (
	"slices"

	"github.com/placed-board/placed/actors/user"
)

// farOffMs is the error from which a clock must not put times into the store.
const farOffMs = 5000

// judgeClock compares the node's clock with those of its peers.
func (d *Decider) judgeClock(f *Facts) Condition {
	switch {
	case len(f.Peers) == 0 && f.Missing > 0 && d.last.HasAny(ClockFarOff):
		return ClockOff | ClockFarOff // losing its peers has not corrected the clock
	case f.Edge:
		return judgeEdgeClock(f)
	}
	off, leads := false, false
	if len(f.Peers) > 1 {
		off = isOutlier(0, f.clocks())
	} else if f.anyPeerWithout(ClockOff) {
		// Two nodes cannot tell whose clock is wrong, unless a third has shown it earlier.
		// Both serve, and plans follow the clock that is behind, so that none runs early.
		skewMs := f.Peers[0].SkewMs
		off = d.last.HasAny(ClockFarOff) && abs(skewMs) > farOffMs
		leads = -skewMs > user.MaxClockSkewMs
	}
	off = off || !f.ClockTrusted && f.OthersServe
	farOff := off && len(f.Peers) > 0 && !slices.ContainsFunc(f.Peers, isNear)
	return ClockOff.If(off) | ClockFarOff.If(farOff) | ClockLeads.If(leads)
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
