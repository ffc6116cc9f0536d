package actors

import (
	"sync"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// openPlacements holds the newest placement of each session and request that waits for a shard on another node. If that node dies, this node
// sends the placement to the next owner at once; clients retry only after seconds. The table is split so that sessions rarely wait for each
// other.
type openPlacements [64]struct {
	mu           sync.Mutex // guards the maps
	list         map[wire.SessionID]*openPlacement
	acceptedTurn map[wire.SessionID]uint64 // the newest one, for each session that has used another node
}

type openPlacement struct {
	message user.PlaceTile
	to      string // address of the node that it was sent to last
	resent  bool   // it was sent more than once
}

// add records that a placement was sent to a node.
func (o *openPlacements) add(m user.PlaceTile, to string) {
	part := &o[m.ReplyTo.Session%wire.SessionID(len(o))]
	part.mu.Lock()
	defer part.mu.Unlock()
	if part.list == nil {
		part.list, part.acceptedTurn = map[wire.SessionID]*openPlacement{}, map[wire.SessionID]uint64{}
	}
	part.list[m.ReplyTo.Session] = &openPlacement{message: m, to: to}
	if _, ok := part.acceptedTurn[m.ReplyTo.Session]; !ok {
		part.acceptedTurn[m.ReplyTo.Session] = 0
	}
}

// forget removes the placement of a session or request that has ended.
func (o *openPlacements) forget(id wire.SessionID) {
	part := &o[id%wire.SessionID(len(o))]
	part.mu.Lock()
	defer part.mu.Unlock()
	delete(part.list, id)
	delete(part.acceptedTurn, id)
}

// answered removes a placement on any answer but "charged", and returns the answer for the client. A refusal is only valid for the copy that it
// answers (I3). If this node has sent more than one copy, the client hears "unknown" instead and retries. The same holds for a refusal that
// the network has delayed until another owner accepted that turn.
func (o *openPlacements) answered(id wire.SessionID, outcome board.PlaceOutcome) board.PlaceOutcome {
	part := &o[id%wire.SessionID(len(o))]
	part.mu.Lock()
	defer part.mu.Unlock()
	switch turn, ok := part.acceptedTurn[id]; {
	case ok && outcome.Verdict == board.VerdictAccepted:
		part.acceptedTurn[id] = max(turn, outcome.Turn)
	case outcome.Verdict == board.VerdictRefused && outcome.NextTurn != 0 && max(outcome.Turn, outcome.NextTurn) <= turn:
		outcome = unknownInsteadOf(outcome, outcome.Colour)
	}
	open := part.list[id]
	if open == nil || open.message.Request.Nonce != outcome.Nonce || outcome.Verdict == board.VerdictCharged {
		return outcome
	}
	delete(part.list, id)
	if outcome.Verdict == board.VerdictRefused && open.resent && outcome.Code != board.CodeSuperseded {
		return unknownInsteadOf(outcome, open.message.Request.Colour)
	}
	return outcome
}

func unknownInsteadOf(refusal board.PlaceOutcome, colour board.Colour) board.PlaceOutcome {
	return board.PlaceOutcome{Verdict: board.VerdictUnknown, Turn: refusal.Turn, Nonce: refusal.Nonce, At: refusal.At, Colour: colour, WaitMs: min(refusal.WaitMs, user.BusyRetryMs)}
}

// orphans returns the placements that were sent to nodes that have left, and records that they go to the current owners now. If
// includeResent is set, it also returns those that were resent earlier and still have no final answer.
func (o *openPlacements) orphans(r Ownership, includeResent bool) []user.PlaceTile {
	var orphans []user.PlaceTile
	for i := range o {
		part := &o[i]
		part.mu.Lock()
		for _, open := range part.list {
			if !r.Alive(open.to) || includeResent && open.resent {
				open.to, open.resent = r.ShardOwner(open.message.Request.User.Shard()), true
				orphans = append(orphans, open.message)
			}
		}
		part.mu.Unlock()
	}
	return orphans
}

// place delivers a placement of a session or request to the user's shard. If it cannot be sent, the answer is busy, because then no copy of
// it can take effect.
func (r *router) place(m user.PlaceTile) {
	request := m.Request
	shard := request.User.Shard()
	to := r.ownership.ShardOwner(shard)
	if to == r.node.Address {
		r.env.Send(r.shards[shard], user.Addressed{User: request.User, Message: m})
		return
	}
	r.open.add(m, to)
	if r.trySend(to, "shard", user.Addressed{User: request.User, Message: m}) || to != "" && !r.ownership.Alive(to) { // if the node has left, the next view names its successor
		return
	}
	r.answer(m.ReplyTo, board.PlaceOutcome{Verdict: board.VerdictRefused, Code: board.CodeBusy, Turn: request.Turn, Nonce: request.Nonce, At: request.At, WaitMs: user.BusyRetryMs})
}

// resendOrphans resends placements whose node has left. It sets Forwarded, so a new owner handles the placements even if it has
// not heard of the membership change yet.
func (r *router) resendOrphans(includeResent bool) {
	for _, m := range r.open.orphans(r.ownership, includeResent) {
		m.Forwarded = true
		r.toUser(m.Request.User, m)
	}
}
