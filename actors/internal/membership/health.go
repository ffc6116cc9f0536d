package membership

import (
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

const (
	// HealthEveryMs is how often the node must call Health.Check.
	HealthEveryMs = 1000
	// StoreGraceMs is how long a node's store calls may fail. Then the node hands its shards and regions to nodes that reach the store.
	StoreGraceMs = 2000
	// If a node outside the cluster commits to our store, the cluster may be split. This node is then not ready for nonMemberMs.
	nonMemberMs = 30_000
)

// Health decides whether this node is ready, accepts placements, and may own shards and regions. A node with a wrong clock or without the
// store leaves them to the others. It is safe for concurrent use.
type Health struct {
	node   *node.State
	router *router.Router
	peers  *Peers

	mu      sync.Mutex    // guards store
	store   store.Health  // as of the last Check
	refusal atomic.Uint32 // the board.Code with which the node refuses placements, or CodeOK

	servingMu      sync.Mutex  // guards calls of Network.Serve, so that they keep their order
	joined         atomic.Bool // Member.Join has compared the clocks
	clockWrong     atomic.Bool
	aheadMs        atomic.Int64 // how far this node's clock is ahead of the median of all members
	clocksDiffer   atomic.Bool  // the only other node has another time
	storeFailing   atomic.Bool
	failingSinceMs atomic.Int64 // when the store began to fail, monotonic; 0 while it works

	nonMemberAtMs    atomic.Int64 // when a node outside the cluster last committed, monotonic
	nonMemberAddress atomic.Pointer[string]
}

// NewHealth returns the Health of a node.
func NewHealth(n *node.State, r *router.Router, peers *Peers) *Health {
	return &Health{node: n, router: r, peers: peers}
}

// Check asks the store how it is, and decides whether the whole node refuses new placements.
func (h *Health) Check() {
	now := h.node.Store.Health(h.node.Ctx)
	code := board.CodeOK
	switch {
	case h.node.Draining.Load() && !h.node.OthersServe():
		code = board.CodeDraining
	case now.Err != nil || now.LowSpace:
		code = board.CodeStore
	}
	h.mu.Lock()
	before := h.store
	h.store = now
	h.SetRefusal(code) // under the lock, so that readiness and refusals change together
	h.mu.Unlock()
	if (before.Err == nil) != (now.Err == nil) || before.LowSpace != now.LowSpace {
		log := h.node.Log.With("free_bytes", now.FreeBytes, "low_space", now.LowSpace)
		switch {
		case now.Err != nil:
			log.Warn("store health changed", "error", now.Err)
		case now.LowSpace:
			log.Warn("store health changed: the disk is nearly full. Placements are refused and jobs wait until you free some space")
		default:
			log.Warn("store health changed: the store works again")
		}
	}
}

func (h *Health) storeHealth() store.Health {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.store
}

// SetRefusal makes the node refuse all placements with a code until the next Check. CodeOK ends that.
func (h *Health) SetRefusal(code board.Code) { h.refusal.Store(uint32(code)) }

// Refusal returns why the node accepts no placements at the moment, or CodeOK.
func (h *Health) Refusal() board.Code {
	if h.clockWrong.Load() {
		return board.CodeClock
	}
	return board.Code(h.refusal.Load())
}

// StartDraining gives up the node's shards and regions or, without other nodes, refuses new placements.
func (h *Health) StartDraining() {
	h.node.Draining.Store(true)
	if h.node.Network != nil {
		h.announceServing()
	}
	h.Check()
}

// ClockAheadMs returns how far this node's clock is ahead of the median of all members.
func (h *Health) ClockAheadMs() int64 { return h.aheadMs.Load() }

// announceServing announces whether this node may own shards and regions.
func (h *Health) announceServing() {
	h.servingMu.Lock()
	defer h.servingMu.Unlock()
	switch {
	case h.node.Draining.Load():
		h.node.Network.Serve(false)
	case h.joined.Load():
		h.node.Network.Serve(!h.clockWrong.Load() && !h.storeFailing.Load())
	}
}

// updateServing makes the node give up what it owns while its clock is wrong (see isOutlier),
// or while the other nodes reach the store and this one does not.
func (h *Health) updateServing() {
	clockWrong, storeFailing := h.checkClock(), h.checkStore()
	if h.node.Role != node.RolePeer {
		return // with edges, no other node can take over, so the owner keeps serving whatever the clocks say
	}
	clockWas, storeWas := h.clockWrong.Swap(clockWrong), h.storeFailing.Swap(storeFailing)
	if clockWas == clockWrong && storeWas == storeFailing {
		return
	}
	h.node.Log.Warn("this node starts or stops owning shards and regions",
		"may_own", !clockWrong && !storeFailing, "clock_off", clockWrong, "clock_ahead_ms", h.aheadMs.Load(), "store_off", storeFailing)
	h.announceServing()
}

// checkStore reports whether the store has failed for this node for StoreGraceMs, but works for another one. If it fails for all, moving
// shards and regions would not help.
func (h *Health) checkStore() bool {
	failing := h.storeHealth().Err != nil
	_, mono := h.node.Clock.Read()
	if !failing {
		h.failingSinceMs.Store(0)
		return false
	}
	h.failingSinceMs.CompareAndSwap(0, max(mono, 1))
	if mono-h.failingSinceMs.Load() < StoreGraceMs {
		return false
	}
	others := false
	h.peers.Each(func(_ string, status *PeerStatus) { others = others || status.Ready })
	return others
}

// WinnerIsGone reports whether the node that won a conflict has left the cluster, so that there is nobody to yield to.
// Such a winner may be running outside the cluster, so this node logs it and is not ready for nonMemberMs.
func (h *Health) WinnerIsGone(address string) bool {
	if address == "" || h.router.Ownership.Alive(address) {
		return false
	}
	h.reportNonMember(address)
	return h.node.Network != nil
}

// reportNonMember records that a node outside the cluster has committed. Two nodes on one board that do not know each other lose time, but no
// placements.
func (h *Health) reportNonMember(address string) {
	_, mono := h.node.Clock.Read()
	h.nonMemberAddress.Store(&address) // first, because Readiness reads it as soon as the time is set
	last := h.nonMemberAtMs.Swap(max(mono, 1))
	if last == 0 || mono-last > nonMemberMs {
		h.node.Log.Warn("a node outside the cluster has written to the board; all nodes of a board must join each other (--join)", "node", address)
	}
}

// forgetNonMember ends the warning about a node outside the cluster, if that node has joined.
func (h *Health) forgetNonMember() {
	if address := h.nonMemberAddress.Load(); address != nil && h.router.Ownership.Alive(*address) {
		h.nonMemberAtMs.Store(0)
	}
}
