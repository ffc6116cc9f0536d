package actors

import (
	"cmp"
	"maps"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

// How messages get to regions.

// toBlock delivers a message to the region that runs a block, on the node that owns it.
func (r *router) toBlock(block board.BlockID, message region.Message) {
	id := r.regionOf(block)
	r.toRegionAt(r.ownership.RegionOwner(id), id, message)
}

// applyOrForward delivers placements that came from another node to their region. If this node does not own the region, it forwards them, but only
// once.
func (r *router) applyOrForward(m region.ApplyPlacements) {
	id := r.regionOf(m.Block)
	if owner := r.ownership.RegionOwner(id); owner != r.node.Address && !m.NoForward {
		m.NoForward = true
		r.send(owner, "region", m)
		return
	}
	r.env.Send(r.region(id), m)
}

// requeue takes a message of a region that has stopped, and delivers it to the one that runs the block now. It drops placements that would
// have to be forwarded a second time; their shard retries them.
func (r *router) requeue(block board.BlockID, message region.Message) {
	if m, ok := message.(region.ApplyPlacements); ok {
		m.SettingsVersion = r.rules.Load().Version()
		if m.NoForward && !r.ownsBlock(block) {
			r.metrics.undeliverable.WithLabelValues("region").Inc()
			return
		}
		r.applyOrForward(m)
		return
	}
	r.toBlock(block, message)
}

// toRegionAt delivers a message to the region actor of a node.
func (r *router) toRegionAt(address string, id board.RegionID, message region.Message) {
	if address == r.node.Address {
		r.env.Send(r.region(id), message)
		return
	}
	switch m := message.(type) {
	case region.EnsureLoaded:
		r.send(address, "region", region.PullBlock{Block: m.Block, From: r.node.Address})
	case region.PullBlock:
		r.send(address, "region", region.PullBlock{Block: m.Block, From: cmp.Or(m.From, r.node.Address)})
	case region.GetTile:
		r.send(address, "region", envelope.TileRequest{At: m.At, To: r.addExpiringWaiter(waiter{tile: m.Reply})})
	case region.ApplyPlacements:
		r.send(address, "region", m)
	case region.BlockLoaded, region.HeadChecked, region.SlotGranted, region.CommitDone, region.SnapshotDone, region.SnapshotBlocks:
		// These never leave their node.
	}
}

// regionOf returns the region that runs a block under the newest settings of this node.
func (r *router) regionOf(block board.BlockID) board.RegionID {
	return block.Region(r.rules.Load().Settings().RegionSize)
}

// ownsBlock reports whether this node owns the region that runs a block.
func (r *router) ownsBlock(block board.BlockID) bool {
	return r.ownership.RegionOwner(r.regionOf(block)) == r.node.Address
}

// region returns the actor of a region on this node, and spawns it at first use.
func (r *router) region(id board.RegionID) *actor.PID {
	r.regionsMu.RLock()
	pid := r.regions[id]
	r.regionsMu.RUnlock()
	if pid != nil {
		return pid
	}
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	if pid = r.regions[id]; pid == nil {
		pid = r.spawnRegion(id)
		r.regions[id] = pid
	}
	return pid
}

// allRegions returns the regions that run on this node.
func (r *router) allRegions() map[board.RegionID]*actor.PID {
	r.regionsMu.RLock()
	defer r.regionsMu.RUnlock()
	return maps.Clone(r.regions)
}

// forgetRegion removes a region actor that is about to stop from the directory. If a newer actor runs the region already, that one stays.
func (r *router) forgetRegion(id board.RegionID, pid *actor.PID) {
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	if r.regions[id].GetId() == pid.Id {
		delete(r.regions, id)
	}
}

// retire stops routing to a region actor, and tells it to finish its work and stop.
func (r *router) retire(id board.RegionID, pid *actor.PID) {
	r.forgetRegion(id, pid)
	r.env.Send(pid, retireRegion{})
}
