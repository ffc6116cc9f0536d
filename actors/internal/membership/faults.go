package membership

import (
	"maps"
	"slices"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/board"
)

// NodeFaults returns the main fault of each faulty node, including this node, in no order.
func (h *Health) NodeFaults() []board.Fault {
	d := h.current()
	faults := map[string]board.Fault{} // by address; each source below overrides the sources before it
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
	if h.StoreDown() { // the delays are from before the outage
		return nil
	}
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
