package router

import (
	"sync"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// remotePlacements tracks the newest placement of each session or waiter, while it waits for a shard on another node.
// If that node dies, this node resends the placement to the next owner at once; a client would retry only after
// seconds. So several copies of a placement may be under way, and each may get an answer.
//
// The sessions are spread over stripes, each with its own lock, to reduce contention.
type remotePlacements [64]remoteStripe

type remoteStripe struct {
	mu      sync.Mutex // guards the maps
	tracked map[wire.SessionID]*remotePlacement
	// replaced has each session's newest resent placement that the client has not retried, but followed by another
	// placement. Its copies may still get answers.
	replaced map[wire.SessionID]board.PlaceRequest
}

// beginAttempt updates replaced for a placement that the client has just sent. The caller holds s.mu.
func (s *remoteStripe) beginAttempt(id wire.SessionID, nonce uint64) {
	if p := s.tracked[id]; p != nil && p.resent && p.message.Request.Nonce != nonce {
		s.replaced[id] = p.message.Request
	} else if s.replaced[id].Nonce == nonce {
		delete(s.replaced, id) // a retry must be able to get a refusal
	}
}

type remotePlacement struct {
	message     user.PlaceTile
	to          string // address of the node that got the last copy; "" if that process has ended
	resent      bool   // this node has sent more than one copy
	awaitsRetry bool   // after a resend, a copy got a refusal or "unknown", so the client must retry
}

func (t *remotePlacements) stripe(id wire.SessionID) *remoteStripe {
	return &t[id%wire.SessionID(len(t))]
}

// add records that a placement was sent to a node.
func (t *remotePlacements) add(m user.PlaceTile, to string) {
	id := m.ReplyTo.Session
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	if stripe.tracked == nil {
		stripe.tracked = map[wire.SessionID]*remotePlacement{}
		stripe.replaced = map[wire.SessionID]board.PlaceRequest{}
	}
	stripe.beginAttempt(id, m.Request.Nonce)
	stripe.tracked[id].callOnTurn(0, 0)
	stripe.tracked[id] = &remotePlacement{message: m, to: to}
}

// dropIfAwaitsRetry stops tracking a session's placement if the client has been told to retry it. nonce is that of the
// placement that the client has just sent.
//
// A resent placement stays tracked after a refusal or "unknown". If the client's retry goes to another node, add
// replaces the entry. If the retry goes to a local shard, Place drops the entry here. A leftover entry would make
// recordAnswer turn every refusal of the retry into "unknown".
func (t *remotePlacements) dropIfAwaitsRetry(id wire.SessionID, nonce uint64) {
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	stripe.beginAttempt(id, nonce)
	if p := stripe.tracked[id]; p != nil && p.awaitsRetry {
		delete(stripe.tracked, id)
	}
}

// forget removes a session or waiter that has ended.
func (t *remotePlacements) forget(id wire.SessionID) {
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	stripe.tracked[id].callOnTurn(0, 0)
	delete(stripe.tracked, id)
	delete(stripe.replaced, id)
}

// recordAnswer records the outcome of a placement, and returns the outcome that the client gets. A refusal would
// mislead the client if another copy of the placement may still be accepted. In that case the client gets "unknown"
// instead, and retries.
func (t *remotePlacements) recordAnswer(id wire.SessionID, outcome board.PlaceOutcome) board.PlaceOutcome {
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	// CodeSuperseded says that the turn is already used, so no copy can be accepted any more.
	refusesOnlyOneCopy := outcome.Verdict == board.VerdictRefused && outcome.Code != board.CodeSuperseded
	p := stripe.tracked[id]
	if p == nil || p.message.Request.Nonce != outcome.Nonce { // the outcome is not for the tracked placement
		if earlier, found := stripe.replaced[id]; found && earlier.Nonce == outcome.Nonce && refusesOnlyOneCopy {
			return user.UnknownInsteadOf(outcome, earlier.Colour)
		}
		return outcome
	}
	if outcome.Verdict != board.VerdictRefused {
		p.callOnTurn(0, 0)
	}
	if outcome.Verdict == board.VerdictCharged {
		return outcome // the outcome is provisional: "accepted" will follow
	}
	if p.resent && outcome.Verdict != board.VerdictAccepted {
		p.awaitsRetry = true // the entry stays, because the other copies get answers too
	} else {
		delete(stripe.tracked, id)
	}
	if p.resent && refusesOnlyOneCopy {
		return user.UnknownInsteadOf(outcome, p.message.Request.Colour)
	}
	return outcome
}

// markOrphans turns the placements that were sent to a restarted node into orphans. The node's address is still in the
// view, so reassignOrphans would otherwise overlook them.
func (t *remotePlacements) markOrphans(address string) {
	for i := range t {
		stripe := &t[i]
		stripe.mu.Lock()
		for _, p := range stripe.tracked {
			if p.to == address {
				p.to = ""
			}
		}
		stripe.mu.Unlock()
	}
}

// reassignOrphans records each orphan as resent to the current owner of its shard, and returns the orphans for the
// caller to send. If includeResent is set, it includes the placements that were resent earlier and still have no
// answer.
func (t *remotePlacements) reassignOrphans(ownership Ownership, includeResent bool) []user.PlaceTile {
	var orphans []user.PlaceTile
	for i := range t {
		stripe := &t[i]
		stripe.mu.Lock()
		for _, p := range stripe.tracked {
			if p.awaitsRetry {
				continue
			}
			resendAgain := includeResent && p.resent
			if !ownership.Alive(p.to) || resendAgain {
				p.to = ownership.ShardOwner(p.message.Request.User.Shard())
				p.resent = true
				orphans = append(orphans, p.message)
			}
		}
		stripe.mu.Unlock()
	}
	return orphans
}

// resendOrphans sends the placements that reassignOrphans returns. It sets NoForward, so a new owner handles the
// placements even if it has not heard of the membership change yet.
func (r *Router) resendOrphans(includeResent bool) {
	for _, m := range r.remote.reassignOrphans(r.Ownership, includeResent) {
		m.NoForward = true
		r.ToUser(m.Request.User, m)
	}
}
