package actors

import (
	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// How answers get back to sessions and to requests that wait.

// waiterBit marks session IDs that stand for a waiting request instead of a session.
const waiterBit wire.SessionID = 1 << 63

// waiter holds the callbacks of a request that waits for an actor's answer, such as an HTTP request. They must not block.
type waiter struct {
	outcome func(board.PlaceOutcome)
	status  func(board.UserStatus)
	tile    func(region.TileState)
	jobs    func(envelope.JobsReply)
}

// answer delivers an outcome to a session or to a waiting request.
func (r *router) answer(to user.SessionRef, outcome board.PlaceOutcome) {
	r.metrics.answer(&outcome)
	r.toSession(to, feed.Answered{Session: to.Session, Outcome: outcome})
}

// status delivers a user's status to a session or to a waiting request.
func (r *router) status(to user.SessionRef, status board.UserStatus) {
	r.toSession(to, feed.StatusChanged{Session: to.Session, Status: status})
}

func (r *router) toSession(to user.SessionRef, message feed.SubscriberMessage) {
	if to.Node != r.node.Address {
		r.send(to.Node, "subscriber", envelope.ToSession{To: to.Session, Message: message})
		return
	}
	r.toLocalSession(to.Session, message)
}

// toLocalSession delivers an answer to a session or a waiting request of this node.
func (r *router) toLocalSession(to wire.SessionID, message feed.SubscriberMessage) {
	if m, ok := message.(feed.Answered); ok && r.network != nil {
		m.Outcome = r.remote.answered(to, m.Outcome)
		message = m
	}
	if to&waiterBit == 0 {
		r.toSubscriber(r.subscriberOf(to), message)
		return
	}
	found, ok := r.waiters.Load(to)
	if !ok {
		return
	}
	switch m := message.(type) {
	case feed.Answered:
		if w := found.(waiter); w.outcome != nil {
			w.outcome(m.Outcome)
		}
	case feed.StatusChanged:
		if w := found.(waiter); w.status != nil {
			w.status(m.Status)
		}
	default: // nothing else answers a request
	}
}

// addWaiter registers a request and returns the address for its answer. The caller must call removeWaiter.
func (r *router) addWaiter(w waiter) user.SessionRef {
	id := r.newSessionID() | waiterBit
	r.waiters.Store(id, w)
	return user.SessionRef{Node: r.node.Address, Session: id}
}

func (r *router) removeWaiter(ref user.SessionRef) {
	r.waiters.Delete(ref.Session)
	r.remote.forget(ref.Session)
}

// addExpiringWaiter is addWaiter for callers that cannot wait. It removes the waiter after remoteRequestTimeout.
func (r *router) addExpiringWaiter(w waiter) user.SessionRef {
	ref := r.addWaiter(w)
	r.env.After(remoteRequestTimeout, func() { r.removeWaiter(ref) })
	return ref
}

func (r *router) newSessionID() wire.SessionID { return wire.SessionID(r.lastSession.Add(1)) }

// answerWaiter passes an answer to the request that waits for it.
func (r *router) answerWaiter(to user.SessionRef, answer func(waiter)) {
	if w, ok := r.waiters.LoadAndDelete(to.Session); ok {
		answer(w.(waiter))
	}
}
