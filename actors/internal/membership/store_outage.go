package membership

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// An outage of the store makes most parts of a node fail at once. This file reports the outage, so that those parts
// need not. It also refuses changes meanwhile.

const (
	// outageNoticedMs is the longest time that the store's health check takes to confirm an outage. If the probes fail
	// for longer without that confirmation, the store is only slow.
	outageNoticedMs = 20_000
	// outageAftermathMs is how long after an outage a failed call is still blamed on it, because calls take time.
	outageAftermathMs = 5000
)

// storeState is what the log says about the store.
type storeState string

const (
	storeWorks    storeState = ""
	storeDown     storeState = "the store is down, so nobody can place or change anything"
	storeLostHere storeState = "this node cannot use the store"
	storeLowSpace storeState = "the disk is nearly full. Placements are refused and jobs wait until you free some space"
)

// storeOutage is what a node remembers about the store between two health checks.
type storeOutage struct {
	logged  storeState
	untilMs int64 // when the aftermath of the last outage ends, monotonic
}

var (
	errStoreDown = fmt.Errorf("%w: the store is down", board.ErrNoStore)
	errStoreLost = fmt.Errorf("%w: this node cannot use the store. Use another node", board.ErrNoStore)
	errStoreFull = fmt.Errorf("%w: the store's disk is full. Free some space", board.ErrNoStore)
)

// StoreDown reports whether no node can use the store. The full disk of an embedded store has a name of its own.
func (h *Health) StoreDown() bool { return h.current().facts.StoreDown() && !h.storeHealth().LowSpace }

// PaintingInterrupted reports whether no node can save placements, because the store fails or its disk is full.
// Only the embedded store reports its free space, and no other node can take over from that store.
func (h *Health) PaintingInterrupted() bool {
	return h.storeHealth().LowSpace || h.current().facts.PaintingInterrupted()
}

// CheckStore returns an error if this node knows that it cannot store a change now. Callers must then refuse the
// change. It would otherwise wait for the store, and take effect when nobody expects it any more.
func (h *Health) CheckStore() error {
	if err := h.node.CheckOwner(); err != nil {
		return err
	}
	switch health := h.storeHealth(); {
	case health.Err == nil:
		return nil
	case health.LowSpace:
		return errStoreFull
	case h.StoreDown():
		return errStoreDown
	}
	return errStoreLost
}

// OutageExplainsFailure reports whether an outage of the store is the likely cause of a failure that has just happened.
// The health check takes seconds to confirm an outage, so this method may probe the store, for up to contactTimeout.
// It is always false for an embedded store, whose failures are too varied.
func (h *Health) OutageExplainsFailure(ctx context.Context) bool {
	switch {
	case !h.contact.isNeeded():
		return false
	case h.node.StoreOutage.Load():
		return true
	case h.current().facts.StoreSilentMs > outageNoticedMs:
		return false
	}
	_, _, err := h.contact.read(ctx)
	return err != nil
}

// noteStoreState logs when the store's state changes, and keeps node.State.StoreOutage up to date.
func (h *Health) noteStoreState(health store.Health) {
	state, isKnown := h.storeState(health)
	nowMs := h.node.MonoMs()
	h.mu.Lock()
	defer h.mu.Unlock()
	if health.Err != nil {
		h.outage.untilMs = nowMs + outageAftermathMs
	}
	h.node.StoreOutage.Store(nowMs < h.outage.untilMs)
	if !isKnown || state == h.outage.logged {
		return
	}
	h.outage.logged = state
	var details []any
	if health.Err != nil {
		details = append(details, slog.Any("error", health.Err))
	}
	if health.LowSpace {
		details = append(details, slog.Uint64("free_bytes", health.FreeBytes))
	}
	if state == storeWorks {
		state = "the store works again"
	}
	h.node.Log.Warn("store health changed: "+string(state), details...)
}

// storeState names the store's state. isKnown is false while the node waits to hear whether the others have the store.
func (h *Health) storeState(health store.Health) (state storeState, isKnown bool) {
	switch {
	case health.LowSpace:
		return storeLowSpace, true
	case health.Err == nil:
		return storeWorks, true
	case h.StoreDown():
		return storeDown, true
	}
	return storeLostHere, h.current().condition.HasAny(fitness.StoreLost | fitness.RecordsStale)
}
