// Package membership makes a node a member of its cluster. It has three parts, and each uses the ones before it:
//
//	Peers   what the other nodes have said about themselves
//	Health  whether this node is ready, accepts placements, and may own shards and regions
//	Member  exchanges status with the other nodes, and hands shards and regions over when the members change
//
// A node without a cluster has all three too, and no peers. Package cluster does the gossip; this package sees it as node.Network.
package membership

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/internal/node"
)

const (
	// peerStaleMs is how long the status of a node counts as current.
	peerStaleMs = 3500
	// clockReadingsMax is how many readings of a peer's clock are kept, one every StatusEveryMs.
	clockReadingsMax = 10
)

// Peers holds the newest status of each other node. It is safe for concurrent use.
type Peers struct {
	node *node.State

	ownWatchers atomic.Pointer[func() int]

	mu       sync.Mutex // guards the fields below
	statuses map[string]PeerStatus
	watchers map[string]watcherShare
}

// NewPeers returns the Peers of a node that has not heard from any other.
func NewPeers(n *node.State) *Peers {
	return &Peers{node: n, statuses: map[string]PeerStatus{}, watchers: map[string]watcherShare{}}
}

// PeerStatus is what another node has said about itself.
type PeerStatus struct {
	envelope.NodeStatus
	atMs int64 // monotonic
	// clocks are the newest readings of the peer's clock minus this node's monotonic clock. A delay makes a reading too small, so the largest
	// one is the best.
	clocks []int64
}

// withReading returns the readings with a new one. If it is far below the others, the peer's clock was set back, and the older readings are
// dropped.
func (p *PeerStatus) withReading(reading int64) []int64 {
	clocks := p.clocks
	if len(clocks) > 0 && slices.Max(clocks)-reading > peerStaleMs {
		clocks = nil
	}
	return append(slices.Clone(clocks[max(0, len(clocks)-clockReadingsMax+1):]), reading)
}

// SkewMs returns how far the peer's clock is ahead of this node's.
func (p *PeerStatus) SkewMs(wallMs, monoMs int64) int64 {
	return slices.Max(p.clocks) + monoMs - wallMs
}

// record stores the status of a node, and reports whether that node is new.
func (p *Peers) record(from string, m envelope.NodeStatus) (isNew bool) {
	_, mono := p.node.Clock.Read()
	m.Blocks = nil
	p.mu.Lock()
	defer p.mu.Unlock()
	before, known := p.statuses[from]
	p.statuses[from] = PeerStatus{NodeStatus: m, atMs: mono, clocks: before.withReading(m.WallMs - mono)}
	return !known
}

// forgetDead removes nodes that have left the cluster.
func (p *Peers) forgetDead(alive func(address string) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.statuses, func(address string, _ PeerStatus) bool { return !alive(address) })
}

// Each calls visit with each status that is recent enough.
func (p *Peers) Each(visit func(address string, status *PeerStatus)) {
	_, mono := p.node.Clock.Read()
	p.mu.Lock()
	defer p.mu.Unlock()
	for address, status := range p.statuses {
		if mono-status.atMs <= peerStaleMs {
			visit(address, &status)
		}
	}
}

// Online returns how many people are connected to all nodes. A user counts once for each node, a spectator once for each connection.
func (p *Peers) Online() int {
	online := p.node.Online.People()
	p.Each(func(_ string, peer *PeerStatus) { online += peer.Online })
	return online
}
