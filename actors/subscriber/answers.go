package subscriber

// This file passes on what a user actor tells a session: the outcome of a placement, and the user's status.

import (
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// answered sends the outcome of a placement to its session. For a refusal, it first asks the feed for the tile's
// current colour.
func (s *Subscriber) answered(wallMs int64, sess *session, m Answered) {
	o := unlessOvertaken(m.Outcome, sess.nextTurn)
	if o.Verdict == board.VerdictRefused && !m.SkipColour && s.rules.Settings().Bounds().Contains(o.At) {
		s.emit(ToFeed{feed.GetColour{Subscriber: s.index, Session: sess.id, Refusal: o}})
		return
	}
	s.sendOutcome(wallMs, sess, o)
}

// colourArrived sends a refusal that has waited for the tile's current colour.
func (s *Subscriber) colourArrived(wallMs int64, sess *session, m feed.ColourReply) {
	o := unlessOvertaken(m.Refusal, sess.nextTurn)
	if o.Verdict == board.VerdictRefused && m.Known {
		o.Colour, o.TrueColour = m.Colour, true
	}
	s.sendOutcome(wallMs, sess, o)
}

func (s *Subscriber) sendOutcome(wallMs int64, sess *session, o board.PlaceOutcome) {
	if o.Verdict == board.VerdictAccepted || o.Verdict == board.VerdictCharged { // both use up the turn
		sess.nextTurn = max(sess.nextTurn, o.NextTurn)
	}
	s.countIfTooEarly(wallMs, sess, &o)
	s.sendOrQueue(sess, wire.Prepare(&wire.Placed{PlaceOutcome: o}))
}

// unlessOvertaken returns the outcome, or "unknown" for a refusal whose turn has been used since.
//
// The acceptance of a retry can overtake the refusal of the first copy: while the refusal waits for the feed, or on the
// way from two owners of the shard. The late refusal must not contradict the acceptance (I3).
func unlessOvertaken(o board.PlaceOutcome, nextTurn uint64) board.PlaceOutcome {
	// o.Turn is the turn that the client asked for. o.NextTurn is the turn that the user actor expected, or 0 if the
	// actor did not know.
	turnIsUsed := o.NextTurn != 0 && o.NextTurn < nextTurn && o.Turn < nextTurn
	if o.Verdict == board.VerdictRefused && turnIsUsed {
		return user.UnknownInsteadOf(o, o.Colour)
	}
	return o
}

// sendStatus sends a user's status to a session. A status also answers the session's registration with its user's
// actor.
//
// While a shard moves, two nodes may run it, so a status can be older than the session's last placement. sendStatus
// drops such a status, because the client would reuse a turn number and be refused. If that leaves a registration
// unanswered, a later Tick retries it.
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
