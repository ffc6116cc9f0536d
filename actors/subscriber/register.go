package subscriber

import (
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/user"
)

// A signed-in session registers with its user's actor. The actor answers with the user's status: the number of the next
// placement (the turn), the wait and any ban. It sends the status again after a ban, or a placement from another
// session. A session's own placements are answered even without a registration.

// Limits of registrations for a subscriber with many sessions.
// A registration can cost the shard a read from the store, and many reads at once would delay placements. Registrations
// above a limit wait for a later Tick.
const (
	// firstRegistrationsMax limits the first registrations between two ticks. A first registration is urgent, because
	// its client has no status yet.
	firstRegistrationsMax = 8
	// registerSpreadMs is the time over which renewals are spread. A renewal registers a session that already has a
	// status, for example with a shard's new owner.
	registerSpreadMs = 120_000
)

// registration is the state of one session's registration.
type registration struct {
	sentMs   int64 // when the unanswered request was sent; 0 if there is none
	answered bool  // the client has received a status at least once
	due      bool  // a request waits for a later tick
}

// needsSending reports whether a request waits to be sent, or has been unanswered for so long that it is retried.
func (r registration) needsSending(wallMs int64) bool {
	const retryMs = HeartbeatMs
	timedOut := r.sentMs != 0 && partition.Elapsed(wallMs, r.sentMs, retryMs)
	return r.due || timedOut
}

func (s *Subscriber) register(wallMs int64, sess *session) {
	sess.registration.sentMs = max(wallMs, 1) // 0 would mean "no request"
	sess.registration.due = false
	if !sess.registration.answered {
		s.firstRegistrations++
	}
	s.emit(ToShard{User: sess.user, Message: user.RegisterSession{User: sess.user, Session: s.sessionRef(sess)}})
}

// requestRegistration registers a session now, or leaves that to a later tick.
func (s *Subscriber) requestRegistration(wallMs int64, sess *session) {
	sess.registration.due = true
	s.markUnsettled(sess)
	if s.mayRegisterNow(sess) {
		s.register(wallMs, sess)
	}
}

// mayRegisterNow reports whether a session may register at once. With few sessions, every session may. With many, only
// first registrations may, up to firstRegistrationsMax.
func (s *Subscriber) mayRegisterNow(sess *session) bool {
	// Count sessions, not viewers: a session registers before it subscribes.
	if len(s.order) <= s.paceAboveViewers {
		return true
	}
	return !sess.registration.answered && s.firstRegistrations < firstRegistrationsMax
}

// registerAgain handles a shard that has lost its registrations.
func (s *Subscriber) registerAgain(wallMs int64, shard int) {
	for _, sess := range s.order {
		if sess.user != "" && int(sess.shard) == shard {
			s.requestRegistration(wallMs, sess)
		}
	}
}

// registerDue sends waiting and timed-out registrations, as many as the limits allow in one tick.
func (s *Subscriber) registerDue(wallMs int64) {
	s.firstRegistrations = 0
	renewalsLeft := 1 + len(s.order)*TickMs/registerSpreadMs
	for _, sess := range s.unsettled {
		if !sess.registration.needsSending(wallMs) {
			continue
		}
		switch {
		case s.mayRegisterNow(sess):
			s.register(wallMs, sess)
		case sess.registration.answered && renewalsLeft > 0:
			renewalsLeft--
			s.register(wallMs, sess)
		}
	}
}
