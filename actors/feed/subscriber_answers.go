package feed

// This file passes on what a user actor tells a session: the outcome of a placement, and the user's status.

import (
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// sendAnswer sends the outcome of a placement to its session. A refusal first goes to the feed, which adds the tile's
// current colour and sends the message back.
//
// So the acceptance of a retry can overtake the refusal of the first copy. It can also do that on the way from two
// owners of the shard. The late refusal becomes "unknown", because it must not contradict the acceptance (I3).
func (s *Subscriber) sendAnswer(wallMs int64, sess *session, m Answered) {
	o := &m.Outcome
	if !o.TrueColour {
		m.requestedColour = o.Colour
	}
	if o.Verdict == board.VerdictRefused && isOvertaken(o, sess.nextTurn) {
		*o = user.UnknownInsteadOf(*o, m.requestedColour)
	}
	if o.Verdict == board.VerdictRefused && !m.ColourLookedUp && s.rules.Settings().Bounds().Contains(o.At) {
		s.emit(ToFeed{GetColour{Subscriber: s.index, Answered: m}})
		return
	}
	if o.Verdict == board.VerdictAccepted || o.Verdict == board.VerdictCharged { // both use up the turn
		sess.nextTurn = max(sess.nextTurn, o.NextTurn)
	}
	s.countIfTooEarly(wallMs, sess, o)
	s.sendOrQueue(sess, wire.Prepare(&wire.Placed{PlaceOutcome: *o}))
}

// isOvertaken reports whether the turn of a refusal has been used since the refusal was made. refusal.Turn is the turn
// that the client asked for. refusal.NextTurn is the turn that the user actor expected, or 0 if it did not know.
func isOvertaken(refusal *board.PlaceOutcome, nextTurn uint64) bool {
	return refusal.NextTurn != 0 && refusal.NextTurn < nextTurn && refusal.Turn < nextTurn
}

// sendStatus sends a user's status to a session. A status also answers the session's registration with its user's
// actor.
//
// While a shard moves, two nodes may run it, so a status can be older than the session's last placement. sendStatus
// drops such a status, because the client would reuse a turn number and be refused. If that leaves a registration
// unanswered, a later SubscriberTick retries it.
func (s *Subscriber) sendStatus(wallMs int64, sess *session, status board.UserStatus) {
	if status.Turn < sess.nextTurn {
		return
	}
	sess.registration.sentMs = 0
	sess.registration.answered = true
	if sess.newcomer != nil {
		status = user.WithNewcomerWait(wallMs, status, sess.newcomer.facts, s.rules.Settings())
	}
	me := &wire.Me{Turn: status.Turn, WaitMs: status.WaitMs, BannedUntilMs: status.BannedUntil}
	s.sendOrQueue(sess, wire.Prepare(me))
}
