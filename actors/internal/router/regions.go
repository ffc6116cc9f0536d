package router

import (
	"cmp"
	"maps"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

// ToBlock delivers a message to the region that runs a block, on the node that owns the region.
func (r *Router) ToBlock(block board.BlockID, message region.Message) {
	id := r.regionOf(block)
	r.toRegionAt(r.Ownership.RegionOwner(id), id, message)
}

// applyOrForward delivers placements to their region on this node, or forwards them to the region's owner. Placements
// that were already forwarded stay here, so nodes that disagree about the owner cannot pass them back and forth.
func (r *Router) applyOrForward(m region.ApplyPlacements) {
	id := r.regionOf(m.Block)
	if owner := r.Ownership.RegionOwner(id); owner != r.node.Self.Address && !m.NoForward {
		m.NoForward = true
		r.sendPlacements(owner, m)
		return
	}
	r.toLocalRegion(id, m)
}

// sendPlacements sends placements to another node, with the version of this node's settings. The receiver waits for
// that version. Under older settings, it would pass the placements back to the block's previous owner.
func (r *Router) sendPlacements(address string, m region.ApplyPlacements) {
	m.SettingsVersion = r.node.Rules().Version()
	r.send(address, "region", m)
}

// Requeue takes a message from a retired region actor, and delivers it to the actor that runs the block now. It drops
// placements that would have to be forwarded a second time; their shard sends them again.
func (r *Router) Requeue(block board.BlockID, message region.Message) {
	if m, ok := message.(region.ApplyPlacements); ok {
		if m.NoForward && !r.OwnsBlock(block) {
			r.node.Metrics.Undeliverable.WithLabelValues("region").Inc()
			return
		}
		r.applyOrForward(m)
		return
	}
	r.ToBlock(block, message)
}

// toRegionAt delivers a message to the region actor of a node.
func (r *Router) toRegionAt(address string, id board.Region, message region.Message) {
	if address == r.node.Self.Address {
		r.toLocalRegion(id, message)
		return
	}
	switch m := message.(type) {
	case region.EnsureLoaded: // loading is not enough: the owner has to send the block to this node's feed
		r.send(address, "region", region.GetImages{Block: m.Block, From: r.node.Self.Address})
	case region.GetImages:
		// From is the node that wants the block. An empty From means this node.
		r.send(address, "region", region.GetImages{Block: m.Block, From: cmp.Or(m.From, r.node.Self.Address)})
	case region.GetTile:
		r.send(address, "region", envelope.TileRequest{At: m.At, To: r.addExpiringWaiter(waiter{tile: m.Reply})})
	case region.ApplyPlacements:
		r.sendPlacements(address, m)
	case region.BlockLoaded, region.HeadChecked, region.SlotGranted, region.CommitDone,
		region.SnapshotDone, region.SnapshotBlocks:
		// These messages never leave their node.
	}
}

// toLocalRegion delivers a message to a region's actor on this node.
//
// New settings may have replaced the region since the caller looked it up. ApplySettings misses an actor that is
// spawned so late, and the actor would compete with the block's real owner. So it is retired here.
func (r *Router) toLocalRegion(id board.Region, message region.Message) {
	pid := r.Region(id)
	r.node.Env.Send(pid, message)
	if !r.node.Settings().HasRegion(id) {
		r.retire(id, pid)
	}
}

// regionOf returns the region that runs a block under the newest settings of this node.
func (r *Router) regionOf(block board.BlockID) board.Region {
	return r.node.Settings().RegionOf(block)
}

// OwnsBlock reports whether this node owns the region that runs a block.
func (r *Router) OwnsBlock(block board.BlockID) bool {
	return r.Ownership.RegionOwner(r.regionOf(block)) == r.node.Self.Address
}

// Region returns the actor of a region on this node, and spawns it at first use.
func (r *Router) Region(id board.Region) *actor.PID {
	r.regionsMu.RLock()
	pid := r.regions[id]
	r.regionsMu.RUnlock()
	if pid != nil {
		return pid
	}
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	if pid = r.regions[id]; pid == nil {
		pid = r.Local.SpawnRegion(id)
		r.regions[id] = pid
	}
	return pid
}

// AllRegions returns the regions that run on this node.
func (r *Router) AllRegions() map[board.Region]*actor.PID {
	r.regionsMu.RLock()
	defer r.regionsMu.RUnlock()
	return maps.Clone(r.regions)
}

// ForgetRegion stops routing messages to a region actor that is about to stop. It does nothing if a newer actor already
// runs the region.
func (r *Router) ForgetRegion(id board.Region, pid *actor.PID) {
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	if r.regions[id].GetId() == pid.Id {
		delete(r.regions, id)
	}
}

// retire stops routing to a region actor, and tells it to finish its work and stop.
func (r *Router) retire(id board.Region, pid *actor.PID) {
	r.ForgetRegion(id, pid)
	r.node.Env.Send(pid, RetireRegion{})
}

// ForwardPlacements forwards placements to the node that has won a conflict over their block. If that node is not a
// member, the placements are dropped, and their shard sends them again.
func (r *Router) ForwardPlacements(e region.ForwardPlacements) {
	if !r.Ownership.Alive(e.Address) {
		r.node.Metrics.Undeliverable.WithLabelValues("region").Inc()
		return
	}
	id := r.regionOf(e.Message.Block)
	r.toRegionAt(e.Address, id, e.Message)
}
