package membership

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/board"
)

// nonMemberMs is how long NodeFaults reports a nonMember after its last known commit. It is also how long a member must
// have been silent before its commits count as those of a nonMember.
const nonMemberMs = 30_000

// nonMember is a node that has committed to the board without being a member. This node learns of a nonMember from its
// commit, whereas it learns of an outsider from the roster.
type nonMember struct {
	address string
	atMs    int64 // when this node noticed the commit, monotonic
}

// NodeFaults returns the main fault of each faulty node, including this node, in no order.
func (h *Health) NodeFaults() []board.Fault {
	d := h.current()
	faults := map[string]board.Fault{} // by address; each source below overrides the sources before it
	if writer := h.nonMember.Load(); writer != nil {
		wroteLately := d.facts.NowMs-writer.atMs < nonMemberMs
		if wroteLately && !h.router.Ownership.Alive(writer.address) {
			// The text of LostTieBreak fits: the writer "serves the board apart from other nodes".
			faults[writer.address], _ = fitness.LostTieBreak.Fault(writer.address)
		}
	}
	for _, fault := range h.peers.faults() {
		faults[fault.Machine] = fault
	}
	// An outsider seems dead to gossip, but it runs. Its own roster entry says best what is wrong with it.
	for _, outsider := range d.facts.Outsiders {
		if fault, found := outsider.Condition.Fault(outsider.Address); found {
			faults[outsider.Address] = fault
		} else if d.condition.HasAny(fitness.CutOff | fitness.LostTieBreak) {
			delete(faults, outsider.Address) // the outsider is healthy, and this node is at fault
		}
	}
	if fault, found := d.condition.Fault(d.facts.Address); found {
		faults[fault.Machine] = fault
	}
	return slices.Collect(maps.Values(faults))
}

// Overloaded returns what most nodes wait for, if anything.
func (h *Health) Overloaded() []board.Resource {
	d := h.current()
	return d.facts.Overloaded(d.condition)
}

// HostAndJoinFaults returns the Cassandra hosts that this node avoids, and the nodes that it refuses as members. A
// faulty node returns nothing, because it would blame those machines for its own fault.
func (h *Health) HostAndJoinFaults() (faults []board.Fault) {
	if _, faulty := h.current().condition.Fault(""); faulty {
		return nil
	}
	for _, host := range h.storeHealth().Avoided {
		faults = append(faults, board.Fault{Machine: host.Address, Kind: board.FaultCassandra, Detail: host.Cause})
	}
	if h.node.Network == nil {
		return faults
	}
	for _, refused := range h.node.Network.Refused() {
		faults = append(faults, board.Fault{Machine: refused.Host, Kind: board.FaultRefused, Detail: refused.Cause})
	}
	return faults
}

// CheckWinner reports whether the caller should stop yielding to the node at address, whose commit has won a conflict.
// The caller should stop if the winner is not a member, because requests cannot be forwarded to it. A node without a
// cluster always keeps yielding.
//
// A winner that is not a member, and has not been one recently, must be running outside the cluster, and CheckWinner
// warns the operators. Competing with a node outside the cluster costs time, but loses no placements.
func (h *Health) CheckWinner(address string) (winnerGone bool) {
	if address == "" || h.router.Ownership.Alive(address) {
		return false
	}
	if !h.peers.heardWithin(address, nonMemberMs) {
		h.reportNonMember(address)
	}
	return h.node.Network != nil
}

// reportNonMember records and logs a commit from outside the cluster. Nodes of release 0.5.0 or older write no roster
// entry, so only their commits reveal them.
func (h *Health) reportNonMember(address string) {
	nowMs := h.node.MonoMs()
	last := h.nonMember.Swap(&nonMember{address, nowMs})
	if last == nil || nowMs-last.atMs > nonMemberMs {
		h.node.Log.Warn("a node outside the cluster has written to the board; "+
			"all nodes of a board must join each other (--join)", "node", address)
	}
}

// forgetJoinedNonMember ends the report about a node that has become a member.
// Otherwise NodeFaults would call that node cut off if it died soon afterwards.
func (h *Health) forgetJoinedNonMember() {
	if n := h.nonMember.Load(); n != nil && h.router.Ownership.Alive(n.address) {
		h.nonMember.CompareAndSwap(n, nil)
	}
}
