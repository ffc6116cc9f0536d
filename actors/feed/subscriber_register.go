package feed

import (
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
)

// A signed-in session registers with its user's actor, to be notified of bans and of placements from the user's other sessions. Its own placements
// are answered without that.

// registerSpreadMs is the time over which a crowd registers with a new owner. Each registration costs the owner a read from the store, and
// placements must not queue behind all of them.
const registerSpreadMs = 120_000

// registration is the state of one session's registration.
type registration struct {
	sentMs    int64 // when the unanswered request was sent; 0 if there is none
	answered  bool  // the client has received its turn at least once
	forgotten bool  // the shard has lost the registration
}

func (s *Subscriber) register(wallMs int64, sess *session) {
	sess.registration.sentMs, sess.registration.forgotten = max(wallMs, 1), false
	s.emit(ToShard{User: sess.user, Message: user.RegisterSession{User: sess.user, Session: s.ref(sess)}})
}

// registerAgain handles a shard that has lost its registrations.
func (s *Subscriber) registerAgain(wallMs int64, shard int) {
	for _, sess := range s.order {
		switch {
		case sess.user == "" || sess.user.Shard() != shard:
		case s.rateLimited(sess):
			sess.registration.forgotten = true
		default:
			s.register(wallMs, sess)
		}
	}
}

// rateLimited reports whether a session's registration is rate-limited. Its first registration never is.
func (s *Subscriber) rateLimited(sess *session) bool {
	return sess.registration.answered && len(s.order) > s.crowd
}

// registerDue sends this tick's share of forgotten registrations, and retries those without an answer.
func (s *Subscriber) registerDue(wallMs int64) {
	share := 1 + len(s.order)*SubscriberTickMs/registerSpreadMs
	s.eachSession(func(sess *session) {
		r := sess.registration
		due := r.forgotten || r.sentMs != 0 && partition.Elapsed(wallMs, r.sentMs, HeartbeatMs)
		switch {
		case due && !s.rateLimited(sess):
			s.register(wallMs, sess)
		case due && share > 0:
			share--
			s.register(wallMs, sess)
		}
	})
}
