package actors

import (
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
)

// sent checks a message for a session at the moment an actor sends it.
func (k *checker) sent(message any) {
	switch m := message.(type) {
	case subscriber.StatusChanged:
		k.status(m.Status)
	case subscriber.Answered:
		if isBanSession(m.Session) {
			k.w.banAnswered(m)
		} else if u, ok := k.w.running.shell.(*userActor); ok {
			k.answerSent(u.core.ID(), &m.Outcome)
		}
	}
}

// answerSent checks the answer to a placement (I3, I8).
func (k *checker) answerSent(id board.UserID, o *board.PlaceOutcome) {
	w, key := k.w, placementKey{id, o.Turn, o.Nonce}
	p, placed := k.placed[key]
	switch o.Verdict {
	case board.VerdictAccepted:
		if !placed || p.Chunk != o.Chunk || p.Sequence != o.Sequence || p.Point() != o.At || p.Colour != o.Colour {
			w.fail("I8", "accepted %+v, journal has %v %+v", o, placed, p)
		}
	case board.VerdictCharged:
		if _, ok := k.recorded[key]; !ok {
			w.fail("I8", "charged %+v, which is not durable", o)
		}
	case board.VerdictRefused:
		r := k.requests[o.Nonce]
		if r != nil && !r.accepted {
			k.earlyCopies[earlyCopy{w.running, o.Nonce}]--
		}
		if r != nil && k.isRetryOfAccepted(r, o.Nonce) {
			switch o.Code {
			case board.CodeSuperseded, board.CodeBusy, board.CodeStore, board.CodeClock, board.CodeDraining:
			default:
				w.fail("I3", "%s had turn %d nonce %x accepted; a retry is refused: %v", id, r.turn, r.nonce, o.Code)
			}
		}
	case board.VerdictUnknown:
	}
}

// earlyCopy is a request that a user actor received before the client knew that it was accepted.
type earlyCopy struct {
	actor *simActor
	nonce uint64
}

// requestReceived records that a user actor has received a request.
func (k *checker) requestReceived(a *simActor, nonce uint64) {
	if r := k.requests[nonce]; r != nil && !r.accepted {
		k.earlyCopies[earlyCopy{a, nonce}]++
	}
}

// isRetryOfAccepted reports whether the running user actor answers a retry that it must not refuse. It may refuse a copy that it received
// before the acceptance and had not refused by then. A retry without a turn is safe only until the user places again.
func (k *checker) isRetryOfAccepted(r *simRequest, nonce uint64) bool {
	switch {
	case !r.accepted:
		return false
	case r.turn != 0 && len(k.w.nodes) == 1:
		return true
	}
	// Compare turns and not nonces, because a late copy without a turn may have taken a later turn.
	placedAgain := k.shard(r.user.Shard()).rows[r.user].Turn > r.acceptedTurn
	return k.earlyCopies[earlyCopy{k.w.running, nonce}] == 0 && !placedAgain
}

// jobReads checks that a job reads the board only after the placements that earlier settings allowed are on it. Otherwise a clear would leave
// tiles in an area that was protected just before.
func (k *checker) jobReads(ops *simActor) {
	for key, record := range k.recorded {
		if _, placed := k.placed[key]; !placed && record.Kind == board.KindUser && record.SettingsVersion < ops.settingsAtJob {
			k.w.fail("I6", "a job that began under settings %d reads the board while a placement of earlier settings is pending", ops.settingsAtJob)
		}
	}
}

// answerReceived checks that a session gets only answers for its own user, and none for a session of an earlier process (I8).
func (k *checker) answerReceived(s *simSession, o *board.PlaceOutcome) {
	if r := k.requests[o.Nonce]; r == nil || r.user != s.c.id {
		k.w.fail("I8", "session %d of %s got the answer for another user: %+v", s.id, s.c.id, *o)
	}
}

// arrived checks that a message from another node was meant for this process, and is not forwarded in circles (I7).
func (k *checker) arrived(p *simPacket, n *simNode) {
	if p.addressee != n.node.Incarnation {
		k.w.fail("incarnation", "%s, incarnation %x, accepted a packet for incarnation %x", n.node.Address, n.node.Incarnation, p.addressee)
	}
	if p.hops > simForwardsMax {
		k.w.fail("I7", "%s got a message of kind %d that was forwarded %d times", n.node.Address, p.envelope[1], p.hops-1)
	}
}

// status checks that a session is not told of a turn that is not durable (I8).
func (k *checker) status(s board.UserStatus) {
	if durable := k.shard(s.User.Shard()).rows[s.User].Turn; s.Turn > durable+1 {
		k.w.fail("I8", "%s got next turn %d, but the last durable turn is %d", s.User, s.Turn, durable)
	}
}
