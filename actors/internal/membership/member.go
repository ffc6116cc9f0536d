package membership

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/internal/storeio"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
)

const (
	// joinTimeoutMs is how long a starting node waits for the other nodes' clocks. It checks every joinPollMs.
	joinTimeoutMs = rosterStaleMs // by then, a dead node's roster entry is stale
	joinPollMs    = 50
	// blockTimeoutMs is how long a starting node keeps repeating its request to a block's owner, before it reads the
	// block from the store. The time counts from the first request of AwaitBlocks.
	blockTimeoutMs = 3000
	// listRetryMs is how long a node waits before it repeats a failed listing of the stored blocks.
	listRetryMs = 1000
	// After a change of the layout, a node loads layoutLoadBlocks blocks every layoutLoadEveryMs. Loading a large board
	// at once would delay the blocks that players are waiting for.
	layoutLoadBlocks  = 16
	layoutLoadEveryMs = 200
)

// Member is the side of a node that faces its cluster. Call Join once. Then the cluster calls Deliver, ViewChanged,
// ProcessResumed and Rejoined.
type Member struct {
	node   *node.State
	router *router.Router
	store  *storeio.Calls
	peers  *Peers
	health *Health

	viewMu          sync.Mutex      // held during ViewChanged
	statusDue       chan struct{}   // capacity 1: makes SendStatusLoop send at once
	nextStatusBlock atomic.Int64    // rotates through the owned blocks, if one status cannot list them all
	malformedLog    node.LogLimiter // for messages that do not decode
	joining         sync.WaitGroup  // the goroutine that Join starts
}

// NewMember returns the Member of a node.
func NewMember(n *node.State, r *router.Router, calls *storeio.Calls, peers *Peers, health *Health) *Member {
	return &Member{node: n, router: r, store: calls, peers: peers, health: health, statusDue: make(chan struct{}, 1)}
}

// Join lets this node own shards and regions in its cluster. It works in the background; AwaitJoin waits for the end.
//
// The node first waits for the other nodes' clocks, for at most joinTimeoutMs. Without comparing clocks, a node whose
// clock is ahead would end cooldowns and carry out planned changes too early.
func (m *Member) Join() {
	m.joining.Go(func() {
		node.Offer(m.statusDue, struct{}{}) // sends this node's status, which the other nodes answer with their own
		for waitedMs := 0; waitedMs < joinTimeoutMs && !m.knowsPeerClocks(); waitedMs += joinPollMs {
			if !m.node.Env.Sleep(joinPollMs * time.Millisecond) {
				return
			}
		}
		m.health.joined.Store(true)
		m.health.decide()
		m.health.announce()
	})
}

// knowsPeerClocks reports whether the node has heard from enough members to judge its own clock.
func (m *Member) knowsPeerClocks() bool {
	known := 0
	m.peers.Each(func(_ string, peer *PeerStatus) {
		if peer.ClockMeasured() {
			known++
		}
	})
	others := len(m.node.Network.Members()) - 1
	switch {
	case m.node.Role == node.RoleOwnerWithEdges: // owns everything, whatever its clock says
		return true
	case m.health.contact.awaitsRoster(): // the roster brings the store's clock, and shows which nodes run
		return false
	case others == 0: // the node is alone so far, but a node on the roster may soon find it
		return !m.health.contact.othersMayRun()
	case m.node.Role == node.RoleEdge: // owns nothing, so one other clock is enough
		return known > 0
	}
	return known >= min(others, 2) // two other clocks are enough to outvote a wrong clock
}

// Draining reports whether the node is about to stop.
func (m *Member) Draining() bool { return m.node.Draining.Load() }

// AwaitJoin waits until the work of Join is done, or has ended because the node stops.
func (m *Member) AwaitJoin() { m.joining.Wait() }

// ViewChanged adapts the actors to a new view. The actors release the shards and regions that this node has lost, and
// load those that it has gained. Sessions register again if their user's shard has moved. The cluster calls ViewChanged
// after every change of its members.
func (m *Member) ViewChanged() {
	if m.node.Network == nil {
		return
	}
	m.viewMu.Lock()
	defer m.viewMu.Unlock()
	// The store should run only a limited number of commits at once. The serving nodes divide these slots among
	// themselves.
	m.store.ShareSlots(1 + m.node.OthersServing())
	change := m.router.ApplyView()
	m.peers.recordView(m.router.Ownership.Alive)
	m.node.Env.Go(func() { m.TakeOver(change) })
}

// TakeOver loads and publishes the stored blocks that this node owns, because a previous owner may not have
// published its last commits. It also rereads the settings, because a node may have died between storing a version and
// announcing it. Unless a member has left, TakeOver first lets the previous owners finish their commits.
func (m *Member) TakeOver(change router.ViewChange) {
	if m.node.Role != node.RolePeer {
		return
	}
	if !change.MemberLeft {
		running := m.node.Env.Sleep(partition.LateCommitWaitMs * time.Millisecond)
		if !running {
			return
		}
	}
	m.router.ReloadSettings()
	m.LoadOwnedBlocks(m.storedBlocks(), change.Merged)
}

// SettingsChanged loads the blocks of this node's new regions in the background, if the layout has changed. before is
// the node's previous settings.
//
// A feed notices a missed placement from the count that the block's owner sends. If this node is the new owner, nobody
// sends that count, so only a load from the store repairs this node's feed.
func (m *Member) SettingsChanged(before *board.Settings) {
	now := m.node.Settings()
	if m.node.Role != node.RolePeer || now.SameLayout(before) {
		return
	}
	m.node.Env.Go(func() {
		// The old regions' last commits may be the first of their blocks, so the listing waits for them.
		if !m.node.Env.Sleep(partition.LateCommitWaitMs * time.Millisecond) {
			return
		}
		blocks := slices.DeleteFunc(m.storedBlocks(), func(b board.BlockID) bool {
			return now.RegionOf(b) == before.RegionOf(b) || !m.router.OwnsBlock(b)
		})
		for batch := range slices.Chunk(blocks, layoutLoadBlocks) {
			m.LoadOwnedBlocks(batch, false /* recheck */)
			if !m.node.Env.Sleep(layoutLoadEveryMs * time.Millisecond) {
				return
			}
		}
	})
}

// storedBlocks returns the blocks that have commits. It retries until the store answers, and returns nil if the node
// stops first.
func (m *Member) storedBlocks() []board.BlockID {
	for {
		if blocks, ok := m.store.ListBlocks(); ok {
			return blocks
		}
		if !m.node.Env.Sleep(listRetryMs * time.Millisecond) {
			return nil
		}
	}
}

// LoadOwnedBlocks loads and publishes each of the given blocks that this node owns. Blocks that are loaded already do
// not call the store, unless recheck is set: they then look for commits of other nodes.
func (m *Member) LoadOwnedBlocks(blocks []board.BlockID, recheck bool) {
	for _, b := range blocks {
		if m.router.OwnsBlock(b) {
			m.router.ToBlock(b, region.EnsureLoaded{Block: b, SkipHeadCheck: !recheck})
		}
	}
}

// ProcessResumed makes the node reload its shards and regions after the process was frozen. Other nodes may have taken
// them over in the meantime.
func (m *Member) ProcessResumed() {
	if m.node.Role != node.RolePeer {
		return
	}
	m.router.ReloadOwned()
	m.Rejoined()
	m.node.Env.Go(func() { m.TakeOver(router.ViewChange{Merged: true}) })
}

// Rejoined is called when this node is a member again, after the other nodes took it for dead. Their shards have
// forgotten this node's sessions, so the sessions register again.
func (m *Member) Rejoined() { m.router.RegisterSessionsAgain() }

// AwaitBlocks keeps asking the owners for the blocks that the feed lacks, until the feed has all blocks or the node
// stops. It sleeps for StatusEveryMs before each round. From blockTimeoutMs after the first round, it reads other
// nodes' blocks from the store instead.
func (m *Member) AwaitBlocks() {
	restarts := m.node.Loading.Restarts()
	for waitedMs := int64(0); ; waitedMs += StatusEveryMs {
		if !m.node.Env.Sleep(StatusEveryMs * time.Millisecond) {
			return
		}
		missing, _ := m.node.Loading.List()
		if len(missing) == 0 || m.node.Loading.Restarts() != restarts { // a restarted feed calls AwaitBlocks again
			return
		}
		for _, b := range missing {
			if waitedMs >= blockTimeoutMs && !m.router.OwnsBlock(b) {
				m.readBlockIntoFeed(b)
			} else {
				m.router.ToBlock(b, region.EnsureLoaded{Block: b})
			}
		}
	}
}

// readBlockIntoFeed reads a block from the store for the feed.
func (m *Member) readBlockIntoFeed(b board.BlockID) {
	if state, ok := m.store.ReadBlock(b); ok {
		m.router.ToFeed(feed.BlockImages(region.ImagesOf(b, state)))
	}
}
