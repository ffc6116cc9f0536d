package router

import (
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
)

// Ownership tells which node owns a shard or a region. A wrong answer only costs time, because the store accepts only
// one write if two nodes both act as the owner.
type Ownership interface {
	// ShardOwner returns the address of the node that owns a shard, or "" if no node does.
	ShardOwner(shard int) string
	// RegionOwner returns the address of the node that owns a region, or "" if no node does.
	RegionOwner(id board.Region) string
	// Alive reports whether the node at an address is a member in the newest view.
	Alive(address string) bool
}

func newOwnership(n *node.State) Ownership {
	if n.Network == nil {
		return singleNode{n.Self.Address}
	}
	return newClusterOwnership(n.Network)
}

// singleNode is the Ownership of a node without a cluster.
type singleNode struct{ Address string }

// ShardOwner implements Ownership.
func (a singleNode) ShardOwner(int) string { return a.Address }

// RegionOwner implements Ownership.
func (a singleNode) RegionOwner(board.Region) string { return a.Address }

// Alive implements Ownership.
func (a singleNode) Alive(address string) bool { return address == a.Address }

// clusterOwnership implements Ownership for a cluster. It looks up each owner once per view.
type clusterOwnership struct {
	network node.Network
	known   atomic.Pointer[owners] // the owners in the newest view
}

// owners holds the owners of shards and regions in one view.
type owners struct {
	shards  [board.Shards]string // the owners' addresses
	regions sync.Map             // board.Region -> the owner's address; filled on demand

	alive        map[string]bool   // the members' addresses
	serving      []string          // the addresses of the members that may own shards and regions
	incarnations map[string]uint64 // the random ID of each member's process, by address
}

func newClusterOwnership(n node.Network) *clusterOwnership {
	c := &clusterOwnership{network: n}
	c.refresh()
	return c
}

// refresh switches to the newest view. It returns the owners in the previous view and in the new view.
func (c *clusterOwnership) refresh() (before, now *owners) {
	now = &owners{alive: map[string]bool{}, incarnations: map[string]uint64{}}
	for i := range now.shards {
		now.shards[i] = c.network.Owner("shard/" + strconv.Itoa(i))
	}
	for _, p := range c.network.Members() {
		now.alive[p.Address] = true
		now.incarnations[p.Address] = p.Incarnation
		if p.Serving {
			now.serving = append(now.serving, p.Address)
		}
	}
	return c.known.Swap(now), now
}

// lostMemberSince reports whether a member of an earlier view is gone.
func (o *owners) lostMemberSince(before *owners) bool {
	for address := range before.alive {
		if !o.alive[address] {
			return true
		}
	}
	return false
}

// hasServerBeyond reports whether a node serves in this view, but is no member of the other view.
func (o *owners) hasServerBeyond(other *owners) bool {
	return slices.ContainsFunc(o.serving, func(address string) bool { return !other.alive[address] })
}

// restartedSince returns the addresses of the members that had another process in an earlier view.
// A node that restarts quickly may appear in every view, so only its incarnation shows the restart.
func (o *owners) restartedSince(before *owners) (addresses []string) {
	for address, incarnation := range o.incarnations {
		if before.alive[address] && before.incarnations[address] != incarnation {
			addresses = append(addresses, address)
		}
	}
	return addresses
}

// ShardOwner implements Ownership.
func (c *clusterOwnership) ShardOwner(shard int) string { return c.known.Load().shards[shard] }

// RegionOwner implements Ownership.
func (c *clusterOwnership) RegionOwner(id board.Region) string {
	known := c.known.Load()
	if id.Node != "" && slices.Contains(known.serving, id.Node) { // a faulty node does not serve
		return id.Node
	}
	if owner, ok := known.regions.Load(id); ok {
		return owner.(string)
	}
	owner := c.network.Owner("region/" + id.Key())
	known.regions.Store(id, owner)
	return owner
}

// Alive implements Ownership.
func (c *clusterOwnership) Alive(address string) bool { return c.known.Load().alive[address] }
