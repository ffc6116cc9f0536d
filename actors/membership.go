package actors

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Network is the cluster as the actors see it. It may be wrong or out of date: the store decides which write wins.
type Network interface {
	// Owner returns the address of the node that owns a key, or "" if no node does.
	Owner(key string) string
	// Peers returns the members that are alive, including this node. Callers must not change the result.
	Peers() []Peer
	// Send sends bytes to a node and reports whether it will try. It never blocks and does not keep the bytes.
	Send(to string, envelope []byte) bool
	// Serve announces whether this node may own shards and regions. It may block for a moment.
	Serve(on bool)
}

// Peer is a member of the cluster.
type Peer struct {
	Address     string
	Incarnation uint64
	Serving     bool // may own shards and regions
	Isolated    bool // owns nothing, because it reaches too few of the others
	Edge        bool // never owns anything
}

// Intervals and limits of a cluster.
const (
	// publishEveryMs is how long committed placements wait so that more can travel in the same message to the other nodes.
	publishEveryMs = 15
	// unpublishedMax is how many placements can wait for that. More are dropped and counted; the next status lets the other nodes fetch them.
	unpublishedMax = 50_000
	// nodeStatusMs is the time between two status messages to every node.
	nodeStatusMs = 1000
	// nodeStatusBlocksMax is how many blocks' placement counts fit into one status message. Larger boards send a part at a time.
	nodeStatusBlocksMax = 2048
	// storeGraceMs is how long a node's store calls may fail. Then the node hands its shards and regions to nodes that reach the store.
	storeGraceMs = 2000
	// peerStaleMs is how long the status of a node counts as current.
	peerStaleMs = 3500
	// registerAgainMs is when sessions are registered a second time after a membership change. The new owner may not have known about the
	// change the first time.
	registerAgainMs = 1500
	// blockTimeoutMs is how long a node that starts waits for a block's owner before it reads the block itself.
	blockTimeoutMs = 3000
	// If a node outside the cluster commits to our store, the cluster may be split. /readyz then warns about that node for nonMemberMs.
	nonMemberMs = 30_000
	// clockReadingsMax is how many readings of a peer's clock are kept, one every nodeStatusMs.
	clockReadingsMax = 10
	// joinTimeoutMs is how long a starting node waits for the other nodes' clocks. It checks every joinPollMs.
	joinTimeoutMs = 3000
	joinPollMs    = 50
	// remoteRequestTimeout is how long a request to another node waits for its answer.
	remoteRequestTimeout = 5 * time.Second
)

// OthersServe reports whether another node can take over what this one gives up.
func (s *System) OthersServe() bool {
	return s.config.Network != nil && s.othersServing() > 0
}

// othersServing counts the other nodes of the view that may own shards and regions.
func (s *System) othersServing() (n int) {
	for _, p := range s.config.Network.Peers() {
		if p.Serving && p.Address != s.node.Address {
			n++
		}
	}
	return n
}

// processResumed tells a shard that the process was paused. From: the system.
type processResumed struct{}

// ViewChanged adapts the actors to a membership change. They give up shards and regions that another node owns now, load new ones, and
// register sessions again whose users have moved. The cluster calls it after every change.
func (s *System) ViewChanged() {
	ownership, ok := s.router.ownership.(*clusterOwnership)
	if !ok {
		return
	}
	s.viewMu.Lock()
	defer s.viewMu.Unlock()
	s.storeIO.slots.resize(slotsPerNode(s.store.Capabilities().Slots, 1+s.othersServing()))
	memberLeft := s.applyView(ownership)
	s.env.Go(func() { s.takeOver(memberLeft) })
}

// applyView passes the newest view to the actors, and reports whether a member has left.
func (s *System) applyView(ownership *clusterOwnership) (memberLeft bool) {
	before, now := ownership.refresh()
	memberLeft = now.lostMemberSince(before)
	var moved []int
	for i, owner := range now.shards {
		s.env.Send(s.router.shards[i], user.ViewChanged{
			Owned: owner == s.node.Address, MemberLeft: memberLeft, Handover: now.alive[before.shards[i]] && before.shards[i] != s.node.Address,
		})
		if owner != before.shards[i] {
			moved = append(moved, i)
			s.router.toSubscribers(feed.RegisterAgain{Shard: i})
		}
	}
	for id, pid := range s.router.allRegions() {
		if ownership.RegionOwner(id) != s.node.Address {
			s.router.retire(id, pid)
		} else {
			s.env.Send(pid, viewChanged{})
		}
	}
	s.forgetPeers(now.alive)
	if nonMember := s.nonMemberAddress.Load(); nonMember != nil && now.alive[*nonMember] {
		s.nonMemberAtMs.Store(0) // that node has joined
	}
	s.router.resendOrphans(false)
	s.env.After(registerAgainMs*time.Millisecond, func() {
		s.router.resendOrphans(true)
		for _, shard := range moved {
			s.router.toSubscribers(feed.RegisterAgain{Shard: shard})
		}
	})
	return memberLeft
}

// takeOver loads this node's blocks that have commits, because the last ones may be unpublished. Unless a member has left, it first waits for
// the previous owners to finish their commits.
func (s *System) takeOver(memberLeft bool) {
	if s.config.Role != RolePeer {
		return
	}
	if !memberLeft && !s.env.Sleep(partition.LateCommitWaitMs*time.Millisecond) {
		return
	}
	ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
	defer cancel()
	blocks, err := s.store.Blocks(ctx)
	if err != nil {
		s.storeIO.failed("list_blocks", "the board", err)
		return // nodes compare their placements once a second, and fetch what is missing
	}
	s.loadOwnedBlocks(blocks)
}

// loadOwnedBlocks loads and publishes those of the blocks that this node owns.
func (s *System) loadOwnedBlocks(blocks []board.BlockID) {
	for _, b := range blocks {
		if s.router.ownsBlock(b) {
			s.router.toBlock(b, region.EnsureLoaded{Block: b})
		}
	}
}

// ProcessResumed makes the node forget its state after the process was paused, because other nodes may have taken over.
func (s *System) ProcessResumed() {
	if s.config.Role != RolePeer {
		return
	}
	s.reloadOwned()
	s.Rejoined()
	s.env.Go(func() { s.takeOver(false) })
}

// Rejoined registers this node's sessions again, because shards forget the sessions of a node that they take for dead. It first gives the
// other nodes time to notice that this one is back.
func (s *System) Rejoined() {
	s.env.After(registerAgainMs*time.Millisecond, func() {
		for shard := range board.Shards {
			s.router.toSubscribers(feed.RegisterAgain{Shard: shard})
		}
	})
}

// reloadOwned makes every shard and region of this node reload from the store.
func (s *System) reloadOwned() {
	for _, pid := range s.router.shards {
		s.env.Send(pid, processResumed{})
	}
	for id, pid := range s.router.allRegions() {
		s.router.retire(id, pid)
	}
}

// awaitBlocks asks again for blocks that the feed does not have yet, and reads them from the store if no owner answers.
func (s *System) awaitBlocks() {
	for waited := int64(0); ; waited += nodeStatusMs {
		if !s.env.Sleep(nodeStatusMs * time.Millisecond) {
			return
		}
		missing := s.missingBlocks()
		if len(missing) == 0 {
			return
		}
		for _, b := range missing {
			if waited >= blockTimeoutMs && !s.router.ownsBlock(b) {
				s.readBlock(b)
			} else {
				s.router.toBlock(b, region.EnsureLoaded{Block: b})
			}
		}
	}
}

func (s *System) missingBlocks() []board.BlockID {
	s.state.mu.Lock()
	defer s.state.mu.Unlock()
	return slices.Sorted(maps.Keys(s.state.missingBlocks))
}

// readBlock reads a block from the store for the feed.
func (s *System) readBlock(b board.BlockID) {
	ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
	defer cancel()
	state, _, err := store.ReplayBlock(ctx, s.store, b)
	if err != nil {
		s.storeIO.failed("load_block", store.Block(b).String(), err)
		return
	}
	s.router.toFeed(feed.BlockImages(region.ImagesOf(b, state)))
}
