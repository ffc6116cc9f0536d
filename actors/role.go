package actors

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Role says which shards and regions a node may own. A cluster has either only peers, or a sole owner and its edges.
type Role uint8

const (
	// RolePeer owns a share of the board, and gives it up while its clock is wrong or only the other nodes reach the store.
	RolePeer Role = iota
	// RoleOwnerWithEdges has the store inside its process. It always owns everything, because no other node could take over.
	RoleOwnerWithEdges
	// RoleEdge owns nothing. It holds sessions and a copy of the board, and forwards placements to the owner.
	RoleEdge
)

// startsPartition reports whether a message from another node can make this node load a shard or a block that it does not own.
func startsPartition(message any) bool {
	switch message.(type) {
	case user.Addressed, region.ApplyPlacements:
		return true
	}
	return false
}

var errOwnerUnreachable = fmt.Errorf("%w: this edge cannot reach its owner: try again when the owner is back", board.ErrRefused)

// ownerUnreachable reports whether this node is an edge without its owner. Requests then fail at once instead of timing out.
func (s *System) ownerUnreachable() bool { return s.config.Role == RoleEdge && !s.OthersServe() }

// StoreForEdges returns the owner's store as its edges may use it. They can read everything, and write all but shards and blocks.
func (s *System) StoreForEdges() store.Store { return edgeAccess{s.store, s} }

// edgeAccess refuses the writes that would make an edge a second owner. The owner relies on this: it never checks for commits of others.
type edgeAccess struct {
	store.Store
	owner *System
}

var errOwnerOnly = fmt.Errorf("actors: an edge may not write users or tiles: %w", store.ErrInvalid)

func (edgeAccess) Create(context.Context, store.Meta) error { return errOwnerOnly }

func (edgeAccess) PutSnapshot(context.Context, board.BlockID, store.Snapshot) error {
	return errOwnerOnly
}

func (e edgeAccess) Commit(ctx context.Context, c *store.Commit) (store.Result, error) {
	if c.Partition.Class == store.ClassShard || c.Partition.Class == store.ClassBlock {
		return store.Result{}, errOwnerOnly
	}
	// The edge may die before it announces new settings. So the owner waits for the outcome and reads them itself.
	result, err := e.Store.Commit(context.WithoutCancel(ctx), c)
	if result.Applied && c.Partition == store.Settings() {
		e.owner.needSettings(c.Head.Version)
	}
	return result, err
}
