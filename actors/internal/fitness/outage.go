package fitness

import "slices"

// An outage of the store is no node's fault, and costs no duty. Players hear of an outage as soon as it is likely.
// Operators hear of it once it is certain.

// paintingSilentMs is how long the store may leave the probes unanswered before players are told. It is longer than a
// permitted stall, and than a probe that times out on one faulty Cassandra host. Pages must know within 10 s, so the
// node cannot wait for writes to time out.
const paintingSilentMs = 6000

// PaintingInterrupted reports whether players must be told that no node can save placements.
// A store that is silent for all nodes is enough for that.
func (f *Facts) PaintingInterrupted() bool {
	failsHere := f.WritesFail || f.StoreSilentMs > paintingSilentMs
	return failsHere && f.failsElsewhereToo(OtherNode.hasStore)
}

// StoreDown reports whether the writes of all nodes fail. A slow store is not down, because its writes succeed in the
// end.
func (f *Facts) StoreDown() bool { return f.WritesFail && f.failsElsewhereToo(OtherNode.canWrite) }

// failsElsewhereToo reports whether the node knows that the store works for no other node. works tells for one node.
func (f *Facts) failsElsewhereToo(works func(OtherNode) bool) bool {
	switch {
	case f.SoleOwner: // the edges use this node's store
		return true
	case f.hearsTooFewMembers(): // the node cannot tell, because its own network may have failed
		return false
	}
	return !slices.ContainsFunc(f.otherNodes(), works)
}

func (o OtherNode) hasStore() bool { return !o.Condition.HasAny(NoStore) }

// canWrite is also true for a node whose store is silent, but which is still ready. An edge is ready even without its
// store, so its readiness does not count.
func (o OtherNode) canWrite() bool { return o.hasStore() || (o.Ready && !o.Edge) }
