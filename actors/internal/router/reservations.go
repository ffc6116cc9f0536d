package router

import (
	"slices"
	"sync"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/wire"
)

// The budget of an address lives on the session's node, but only the user actor can tell a new placement from a retry.
// So each request reserves a tile before it is sent, and its answer settles the reservation. The tile stays spent only
// if the user actor has begun a new placement, and has not refused it.

// reservationsMax is how many unanswered requests of a session are tracked. With one more, the oldest is given up.
const reservationsMax = 16

// reservations has the unanswered requests of the sessions that have a budget.
// The sessions are spread over stripes, each with its own lock, to reduce contention.
type reservations [64]reservationStripe

type reservationStripe struct {
	mu   sync.Mutex                       // guards open
	open map[wire.SessionID][]reservation // oldest first
}

type reservation struct {
	turn, nonce uint64 // of the request; turn 0 stands for the user's next turn
	hasTile     bool   // the budget had a tile for the request
	begun       bool   // the user actor has begun a new placement
	settle      player.Settle
}

// matches reports whether a message about this turn and nonce may be about the request. Turn 0 is an unknown turn.
func (r reservation) matches(turn, nonce uint64) bool {
	return r.nonce == nonce && (r.turn == turn || r.turn == 0 || turn == 0)
}

// giveUp settles a request that has no answer. Its tile stays spent, because the request may have placed it.
func (r reservation) giveUp() { r.settle(r.hasTile || r.begun, board.CodeOK) }

// reserve takes a tile from the placement's budget. If there is none, the returned placement tells the user actor so.
func (t *reservations) reserve(m user.PlaceTile) user.PlaceTile {
	id, nonce, onTurn := m.ReplyTo.Session, m.Request.Nonce, m.OnTurn
	waitMs, settle := m.Budget.Reserve()
	m.Facts.AddressWaitMs = waitMs
	m.Budget = nil
	m.OnTurn = func(turn uint64, previousMs int64) {
		t.begin(id, turn, nonce)
		if onTurn != nil {
			onTurn(turn, previousMs)
		}
	}
	t.update(id, func(open []reservation) []reservation {
		if len(open) == reservationsMax {
			open[0].giveUp()
			open = slices.Delete(open, 0, 1)
		}
		return append(open, reservation{turn: m.Request.Turn, nonce: nonce, hasTile: waitMs == 0, settle: settle})
	})
	return m
}

// begin notes that the user actor has taken a request as a new placement. It may be called again for that placement.
func (t *reservations) begin(id wire.SessionID, turn, nonce uint64) {
	if turn == 0 { // a node reports this for every request that it forwards, even for a retry
		return
	}
	t.update(id, func(open []reservation) []reservation {
		if i := slices.IndexFunc(open, func(r reservation) bool { return r.matches(turn, nonce) }); i >= 0 {
			open[i].begun = true
		}
		return open
	})
}

// answer settles the reservations that an outcome answers. A refusal answers one request.
// Any other outcome answers all copies of its placement.
func (t *reservations) answer(id wire.SessionID, outcome board.PlaceOutcome) {
	matches := func(r reservation) bool { return r.matches(outcome.Turn, outcome.Nonce) }
	t.update(id, func(open []reservation) []reservation {
		if outcome.Verdict != board.VerdictRefused {
			for _, r := range open {
				if matches(r) {
					r.settle(r.begun, board.CodeOK)
				}
			}
			return slices.DeleteFunc(open, matches)
		}
		// While one copy is being placed, the refusal is that of another copy, if there is one.
		i := slices.IndexFunc(open, func(r reservation) bool { return matches(r) && !r.begun })
		if i < 0 {
			i = slices.IndexFunc(open, matches)
		}
		if i < 0 {
			return open
		}
		open[i].settle(false, outcome.Code)
		return slices.Delete(open, i, i+1)
	})
}

// isWaiting reports whether a session has an unanswered request.
func (t *reservations) isWaiting(id wire.SessionID) (waiting bool) {
	t.update(id, func(open []reservation) []reservation {
		waiting = len(open) > 0
		return open
	})
	return waiting
}

// giveUp settles all unanswered requests of a session.
func (t *reservations) giveUp(id wire.SessionID) {
	t.update(id, func(open []reservation) []reservation {
		for _, r := range open {
			r.giveUp()
		}
		return nil
	})
}

// update replaces a session's reservations with the result of change, which runs under the stripe's lock.
func (t *reservations) update(id wire.SessionID, change func([]reservation) []reservation) {
	stripe := &t[id%wire.SessionID(len(t))]
	stripe.mu.Lock()
	defer stripe.mu.Unlock()
	open := change(stripe.open[id])
	if len(open) == 0 {
		delete(stripe.open, id)
		return
	}
	if stripe.open == nil {
		stripe.open = map[wire.SessionID][]reservation{}
	}
	stripe.open[id] = open
}
