package feed

// When a node dies, its viewers reconnect to the other nodes. Longer rounds usually make room for them. A node whose
// rounds can hardly grow any more is saturated, and answers first subscriptions one after another. The waiting sessions
// get heartbeats, and can place tiles. They request no repairs yet, so they cost little.
//
// Refusing their connections would cost more, because each refused client comes back again and again.

import (
	"slices"

	"github.com/placed-board/placed/wire"
)

// leftoverEveryMs is the time between two waiting subscriptions once the node is no longer saturated. Answering them
// all at once would saturate the node again.
const leftoverEveryMs = SubscriberTickMs / 2

// admissionQueue holds the sessions whose first subscription waits. Each open session is in it at most once.
type admissionQueue struct {
	sessions []*session // oldest first
	everyMs  int64      // SubscriberTick.SubscribeEveryMs
	creditMs int64      // grows with each tick; a subscription costs everyMs
}

// subscribeOrWait answers a subscription, unless it is the first of its session and the node is saturated.
func (s *Subscriber) subscribeOrWait(wallMs int64, sess *session, m *wire.Subscribe) {
	if s.admission.everyMs > 0 && sess.state == sessionIdle && !sess.hasWaited {
		sess.waitingSubscribe, sess.hasWaited = m, true
		s.admission.sessions = append(s.admission.sessions, sess)
		return
	}
	s.endWait(wallMs, sess) // each subscription gets its own base, in order
	s.subscribe(wallMs, sess, m)
}

// endWait answers the session's waiting subscription, if it has one.
func (s *Subscriber) endWait(wallMs int64, sess *session) {
	if m := sess.waitingSubscribe; m != nil {
		sess.waitingSubscribe = nil
		s.writeBacklogTo(wallMs, sess, withoutHeartbeat)
		s.subscribe(wallMs, sess, m)
	}
}

// admitDue answers as many waiting subscriptions as one tick allows.
func (s *Subscriber) admitDue(wallMs int64) {
	q := &s.admission
	q.sessions = slices.DeleteFunc(q.sessions, func(sess *session) bool { return sess.waitingSubscribe == nil })
	everyMs := q.everyMs
	if everyMs == 0 {
		everyMs = leftoverEveryMs
	}
	q.creditMs = min(q.creditMs, everyMs) + SubscriberTickMs
	for len(q.sessions) > 0 && q.creditMs >= everyMs {
		q.creditMs -= everyMs
		s.endWait(wallMs, q.sessions[0])
		q.sessions = slices.Delete(q.sessions, 0, 1)
	}
}
