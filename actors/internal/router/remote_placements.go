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
	surplus map[wire.SessionID]surplusCopies // of each session's newest resent placement
}

// surplusCopies counts the copies of a placement that this node has added to those of the client. The count outlives
// the tracked placement, because the client may retry, or place again, before all copies are answered.
type surplusCopies struct {
	nonce  uint64
	colour board.Colour
	count  int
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
		stripe.surplus = map[wire.SessionID]surplusCopies{}
	}
	stripe.tracked[id].callOnTurn(0, 0)
	stripe.tracked[id] = &remotePlacement{message: m, to: to}
}

// forget removes a session or waiter that has ended.
func (t *remotePlacements) forget(id wire.SessionID) {
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	stripe.tracked[id].callOnTurn(0, 0)
	delete(stripe.tracked, id)
	delete(stripe.surplus, id)
}

// recordAnswer records the outcome of a placement, and returns the outcome that the client gets. A client gives up once
// each of its own copies is refused, but a surplus copy might still be accepted. So for each surplus copy, one refusal
// becomes "unknown", and the client retries.
func (t *remotePlacements) recordAnswer(id wire.SessionID, outcome board.PlaceOutcome) board.PlaceOutcome {
	stripe := t.stripe(id)
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	if p := stripe.tracked[id]; p != nil && p.message.Request.Nonce == outcome.Nonce {
		if outcome.Verdict != board.VerdictRefused {
			p.callOnTurn(0, 0)
		}
		switch {
		case outcome.Verdict == board.VerdictCharged: // provisional: "accepted" will follow
		case p.resent && outcome.Verdict != board.VerdictAccepted:
			p.awaitsRetry = true // the entry stays, because another copy may still need OnTurn
		default:
			delete(stripe.tracked, id)
		}
	}
	// CodeSuperseded says that the turn is already used, so no copy can be accepted any more.
	refusesOnlyOneCopy := outcome.Verdict == board.VerdictRefused && outcome.Code != board.CodeSuperseded
	surplus := stripe.surplus[id]
	if !refusesOnlyOneCopy || surplus.count == 0 || surplus.nonce != outcome.Nonce {
		return outcome
	}
	surplus.count--
	stripe.surplus[id] = surplus
	return user.UnknownInsteadOf(outcome, surplus.colour)
}

// addSurplus counts one more copy of a session's placement. The caller holds s.mu.
func (s *remoteStripe) addSurplus(id wire.SessionID, request board.PlaceRequest) {
	surplus := s.surplus[id]
	if surplus.nonce != request.Nonce {
		surplus.count = 0
	}
	s.surplus[id] = surplusCopies{nonce: request.Nonce, colour: request.Colour, count: surplus.count + 1}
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
		for id, p := range stripe.tracked {
			if p.awaitsRetry {
				continue
			}
			resendAgain := includeResent && p.resent
			if !ownership.Alive(p.to) || resendAgain {
				p.to = ownership.ShardOwner(p.message.Request.User.Shard())
				p.resent = true
				stripe.addSurplus(id, p.message.Request)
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
