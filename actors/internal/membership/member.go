package membership

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/internal/storeio"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

const (
	// joinTimeoutMs is how long a starting node waits for the other nodes' clocks. It checks every joinPollMs.
	joinTimeoutMs = rosterStaleMs
	joinPollMs    = 50
	// blockTimeoutMs is how long a node that starts waits for a block's owner before it reads the block itself.
	blockTimeoutMs = 3000
)

// Member is the side of a node that faces its cluster. Call Join once. Then the cluster calls Deliver, ViewChanged, ProcessResumed
// and Rejoined.
type Member struct {
	node   *node.State
	router *router.Router
	store  *storeio.Calls
	peers  *Peers
	health *Health

	viewMu          sync.Mutex      // held during ViewChanged
	statusDue       chan struct{}   // capacity 1: makes SendStatusLoop send at once
	nextStatusBlock atomic.Int64    // index of the first block in the next status message
	malformedLog    node.LogLimiter // for messages that do not decode
	joining         sync.WaitGroup
}

// NewMember returns the Member of a node.
func NewMember(n *node.State, r *router.Router, calls *storeio.Calls, peers *Peers, health *Health) *Member {
	return &Member{node: n, router: r, store: calls, peers: peers, health: health, statusDue: make(chan struct{}, 1)}
}

// Join lets this node own shards and regions in its cluster. It first compares its clock with the other nodes, for at most joinTimeoutMs.
// With a fast clock it would end cooldowns and run plans too early.
func (m *Member) Join() {
	m.joining.Go(func() {
		node.Offer(m.statusDue, struct{}{}) // the others answer with their status
		for waited := 0; waited < joinTimeoutMs && !m.knowsPeerClocks(); waited += joinPollMs {
			if !m.node.Env.Sleep(joinPollMs * time.Millisecond) {
				return
			}
		}
		m.health.joined.Store(true)
		m.health.decide()
		m.health.announce()
	})
}

// knowsPeerClocks reports whether enough members have sent their status to tell whose clock is wrong, or all have.
// A node that starts alone may soon be found by others, so it consults the roster.
func (m *Member) knowsPeerClocks() bool {
	known := 0
	m.peers.Each(func(string, *PeerStatus) { known++ })
	others := len(m.node.Network.Peers()) - 1
	switch {
	case m.node.Role == node.RoleOwnerWithEdges:
		return true
	case m.health.contact.awaitsRoster():
		return false
	case others == 0:
		return !m.health.contact.othersMayRun()
	case m.node.Role == node.RoleEdge:
		return known > 0
	}
	return known >= min(others, 2)
}

// Draining reports whether the node is about to stop.
func (m *Member) Draining() bool { return m.node.Draining.Load() }

// AwaitJoin waits until the work of Join is done, or has ended because the node stops.
func (m *Member) AwaitJoin() { m.joining.Wait() }

// ViewChanged adapts the actors to a membership change. They give up shards and regions that another node owns now, load new ones, and
// register sessions again whose users have moved. The cluster calls it after every change.
func (m *Member) ViewChanged() {
	if m.node.Network == nil {
		return
	}
	m.viewMu.Lock()
	defer m.viewMu.Unlock()
	m.store.ShareSlots(1 + m.node.OthersServing())
	memberLeft := m.router.ApplyView()
	m.peers.recordView(m.router.Ownership.Alive)
	m.health.forgetJoinedNonMember()
	m.node.Env.Go(func() { m.TakeOver(memberLeft) })
}

// TakeOver loads this node's blocks that have commits, because the last ones may be unpublished. Unless a member has left, it first waits for
// the previous owners to finish their commits.
func (m *Member) TakeOver(memberLeft bool) {
	if m.node.Role != node.RolePeer {
		return
	}
	if !memberLeft && !m.node.Env.Sleep(partition.LateCommitWaitMs*time.Millisecond) {
		return
	}
	// After a failure, the status messages show the other nodes what they lack, and they ask for it.
	if blocks, ok := m.store.ListBlocks(); ok {
		m.LoadOwnedBlocks(blocks)
	}
}

// LoadOwnedBlocks loads and publishes those of the blocks that this node owns.
func (m *Member) LoadOwnedBlocks(blocks []board.BlockID) {
	for _, b := range blocks {
		if m.router.OwnsBlock(b) {
			m.router.ToBlock(b, region.EnsureLoaded{Block: b})
		}
	}
}

// ProcessResumed makes the node forget its state after the process was paused, because other nodes may have taken over.
func (m *Member) ProcessResumed() {
	if m.node.Role != node.RolePeer {
		return
	}
	m.router.ReloadOwned()
	m.Rejoined()
	m.node.Env.Go(func() { m.TakeOver(false) })
}

// Rejoined tells the node that the others took it for dead. Their shards have forgotten its sessions.
func (m *Member) Rejoined() { m.router.RegisterSessionsAgain() }

// AwaitBlocks asks again for blocks that the feed does not have yet, and reads them from the store if no owner answers.
func (m *Member) AwaitBlocks() {
	for waited := int64(0); ; waited += StatusEveryMs {
		if !m.node.Env.Sleep(StatusEveryMs * time.Millisecond) {
			return
		}
		missing := m.node.Loading.List()
		if len(missing) == 0 {
			return
		}
		for _, b := range missing {
			if waited >= blockTimeoutMs && !m.router.OwnsBlock(b) {
				m.readBlock(b)
			} else {
				m.router.ToBlock(b, region.EnsureLoaded{Block: b})
			}
		}
	}
}

// readBlock reads a block from the store for the feed.
func (m *Member) readBlock(b board.BlockID) {
	if state, ok := m.store.ReadBlock(b); ok {
		m.router.ToFeed(feed.BlockImages(region.ImagesOf(b, state)))
	}
}
