package membership

import (
	"sync"
	"sync/atomic"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// HealthEveryMs is how often the node must call Health.Check.
const HealthEveryMs = 1000

// Health knows whether this node is ready (readiness.go), and whether its shards accept placements. It asks package
// fitness for the node's duties (decision.go), names the faulty machines (faults.go), and reports an outage of the
// store (store_outage.go). It is safe for concurrent use.
type Health struct {
	node   *node.State
	router *router.Router
	peers  *Peers

	mu      sync.Mutex   // guards store and outage
	store   store.Health // as of the last Check
	outage  storeOutage
	refusal atomic.Uint32 // the board.Code with which this node's shards refuse placements, or CodeOK

	contact    storeContact
	timerLagMs recentDelays // how late the node's timers fire
	joined     atomic.Bool  // Member.Join has finished waiting for the other nodes' clocks

	decideMu sync.Mutex // guards decider
	decider  fitness.Decider
	decision atomic.Pointer[decision] // the newest decision; nil before the first

	announceMu sync.Mutex // guards announced, and keeps the calls of Network.Serve in order
	announced  announcement
}

// NewHealth returns the Health of a node.
func NewHealth(n *node.State, r *router.Router, peers *Peers) *Health {
	return &Health{node: n, router: r, peers: peers, contact: storeContact{node: n}}
}

// Check reads the store's health, and sets whether this node's shards refuse new placements. Then it decides the node's
// duties again.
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
	h.store = now
	h.SetRefusal(code) // under the lock, so that readiness and refusals change together
	h.mu.Unlock()
	h.decide()
	h.noteStoreState(now)
}

func (h *Health) storeHealth() store.Health {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.store
}

// SetRefusal makes this node's shards refuse all placements with a code until the next Check. CodeOK ends the refusal.
func (h *Health) SetRefusal(code board.Code) { h.refusal.Store(uint32(code)) }

// Refusal returns why this node's shards accept no placements at the moment, or CodeOK. The node's sessions still
// forward placements to the shards of other nodes.
func (h *Health) Refusal() board.Code {
	if h.current().condition.HasAny(fitness.ClockOff) {
		return board.CodeClock
	}
	return board.Code(h.refusal.Load())
}

// StartDraining gives up the node's shards and regions or, without other nodes, refuses new placements.
func (h *Health) StartDraining() {
	h.node.Draining.Store(true)
	h.decide()
	h.announce()
	h.Check()
}
