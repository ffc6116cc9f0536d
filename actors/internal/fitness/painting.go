package fitness

import "slices"

// paintingSilentMs is how long the store may leave the probes unanswered before players are told. It is longer than a
// permitted stall, and than a probe that times out on one faulty Cassandra host. Pages must know within 10 s, so the
// node cannot wait for writes to time out.
const paintingSilentMs = 6000

// PaintingInterrupted reports whether players must be told that no node can save placements.
// A node that hears too few members cannot tell, because its own network may have failed.
func (f *Facts) PaintingInterrupted() bool {
	failsHere := f.WritesFail || f.StoreSilentMs > paintingSilentMs
	if !failsHere || f.SoleOwner {
		return failsHere
	}
	hasStore := func(other OtherNode) bool { return !other.Condition.HasAny(NoStore) }
	return !f.hearsTooFewMembers() && !slices.ContainsFunc(f.otherNodes(), hasStore)
}
