package node

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// Network is the cluster as the actors see it. Its answers may be wrong or out of date. That is safe, because the store
// accepts only one write if two nodes both act as the owner.
type Network interface {
	// Owner returns the address of the node that owns a key, such as "shard/7", or "" if no node does.
	Owner(key string) string
	// Members returns the members that are alive, including this node. Callers must not change the result.
	Members() []MemberInfo
	// Send sends an encoded message to a node. It returns false if the message was certainly not sent; true does not
	// promise delivery. It never blocks and does not keep the bytes.
	Send(to string, envelope []byte) bool
	// Serve announces whether this node may own shards and regions. If on is false, Serve also announces whether the
	// node is about to stop (membership.Member.Draining). It may block for a moment.
	Serve(on bool)
	// Refused returns the nodes that have recently been refused as members.
	Refused() []RefusedNode
	// LockedOut reports whether the nodes that this node should join have refused it ever since its start.
	LockedOut() bool
}

// RefusedNode is a node that could not become a member.
type RefusedNode struct {
	Host  string
	Cause string // a text for operators, in the form of board.Fault.Detail
	Nodes int    // the size of the refused node's own cluster; 0 if unknown
}

// MemberInfo describes a member of the cluster, whatever its Role.
type MemberInfo struct {
	Address     string
	Incarnation uint64 // the random ID of its process
	Version     string // of its program
	Serving     bool   // may own shards and regions
	Isolated    bool   // owns nothing, because it reaches too few of the other members
	Leaving     bool   // has announced that it stops
	Edge        bool   // never owns anything
}

// Role says which shards and regions a node may own. Either all nodes of a cluster have RolePeer, or one node has
// RoleOwnerWithEdges and the rest have RoleEdge.
type Role uint8

const (
	// RolePeer is the role of a node among equals. The node owns a share of the board, except while the node is faulty.
	RolePeer Role = iota
	// RoleOwnerWithEdges has the store inside its process. It always owns everything, because no other node could take
	// over.
	RoleOwnerWithEdges
	// RoleEdge owns nothing. It holds sessions and a copy of the board, and forwards placements to the owner.
	RoleEdge
)

// OthersServe reports whether another node could take over this node's shards and regions.
func (s *State) OthersServe() bool { return s.Network != nil && s.OthersServing() > 0 }

// OthersServing counts the other members that may own shards and regions. s.Network must not be nil.
func (s *State) OthersServing() (n int) {
	for _, p := range s.Network.Members() {
		if p.Serving && p.Address != s.Self.Address {
			n++
		}
	}
	return n
}

var errOwnerUnreachable = fmt.Errorf("%w: this edge cannot reach its owner: try again when the owner is back",
	board.ErrRefused)

// CheckOwner returns an error if this node is an edge that cannot reach its owner. Requests call CheckOwner to fail at
// once instead of timing out.
func (s *State) CheckOwner() error {
	if s.Role == RoleEdge && !s.OthersServe() {
		return errOwnerUnreachable
	}
	return nil
}
