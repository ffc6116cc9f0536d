package router

import (
	"context"
	"time"

	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// remoteRequestTimeout is how long a request to another node waits for its answer.
const remoteRequestTimeout = 5 * time.Second

const (
	// waiterBit is set in the session ID of a waiter, and clear in the ID of a real session.
	waiterBit wire.SessionID = 1 << 63
	// banBit is also set if the waiter has sent a ban. A user actor answers bans and placements with the same message,
	// but only placements count in the metrics.
	banBit wire.SessionID = 1 << 62
)

// waiter holds the callback of a request that waits for an actor's answer. Only the callback for the expected kind of
// answer is set. The callback must not block.
type waiter struct {
	outcome func(board.PlaceOutcome)
	status  func(board.UserStatus)
	tile    func(region.TileState)
	jobs    func(envelope.JobsReply)

	forBan bool // the outcome answers a ban, not a placement
}

// Answer delivers an outcome to a session or waiter on any node. It counts a placement's outcome in the metrics.
func (r *Router) Answer(to user.SessionRef, outcome board.PlaceOutcome) {
	if to.Session&banBit == 0 {
		r.node.Metrics.CountAnswer(&outcome)
	}
	if to.Node == r.node.Self.Address {
		r.reserved.answer(to.Session, outcome)
	}
	r.toSession(to, subscriber.Answered{Session: to.Session, Outcome: outcome})
}

// RefuseUnsent refuses a request of a local session that never went through Place. So it settles no reservation.
func (r *Router) RefuseUnsent(to user.SessionRef, request board.PlaceRequest, code board.Code) {
	refusal := Refusal(request, code, 0)
	r.node.Metrics.CountAnswer(&refusal)
	r.toSession(to, subscriber.Answered{Session: to.Session, Outcome: refusal})
}

// Status delivers a user's status to a session or waiter on any node.
func (r *Router) Status(to user.SessionRef, status board.UserStatus) {
	r.toSession(to, subscriber.StatusChanged{Session: to.Session, Status: status})
}

func (r *Router) toSession(to user.SessionRef, message subscriber.Message) {
	if to.Node != r.node.Self.Address {
		r.send(to.Node, "subscriber", envelope.ToSession{To: to.Session, Message: message})
		return
	}
	r.toLocalSession(to.Session, message)
}

// toLocalSession delivers a message to a session or waiter of this node. It first records the answer to a placement,
// which may turn a refusal into "unknown" (see remotePlacements.recordAnswer).
func (r *Router) toLocalSession(to wire.SessionID, message subscriber.Message) {
	if m, ok := message.(subscriber.Answered); ok && to&banBit == 0 {
		m.Outcome = r.recordAnswer(to, m.Outcome)
		message = m
	}
	if to&waiterBit == 0 {
		r.ToSubscriber(r.SubscriberOf(to), message)
		return
	}
	found, ok := r.waiters.Load(to)
	if !ok {
		return // the request has ended
	}
	w := found.(waiter)
	switch m := message.(type) {
	case subscriber.Answered:
		if w.outcome != nil {
			w.outcome(m.Outcome)
		}
	case subscriber.StatusChanged:
		if w.status != nil {
			w.status(m.Status)
		}
	default: // nothing else answers a request
	}
}

// addWaiter registers a request and returns the address for its answer. The caller must call removeWaiter.
func (r *Router) addWaiter(w waiter) user.SessionRef {
	id := r.NewSessionID() | waiterBit
	if w.forBan {
		id |= banBit
	}
	r.waiters.Store(id, w)
	return user.SessionRef{Node: r.node.Self.Address, Session: id}
}

func (r *Router) removeWaiter(ref user.SessionRef) {
	r.waiters.Delete(ref.Session)
	r.ForgetSession(ref.Session)
}

// addExpiringWaiter registers a request for a caller that returns before the answer, and so cannot call removeWaiter.
// The waiter is removed after remoteRequestTimeout.
func (r *Router) addExpiringWaiter(w waiter) user.SessionRef {
	ref := r.addWaiter(w)
	r.node.Env.After(remoteRequestTimeout, func() { r.removeWaiter(ref) })
	return ref
}

// NewSessionID returns an ID that this node has not used.
func (r *Router) NewSessionID() wire.SessionID { return wire.SessionID(r.lastSession.Add(1)) }

// finishWaiter removes a waiter, and calls answer with it. It does nothing if the waiter is already gone.
func (r *Router) finishWaiter(to user.SessionRef, answer func(waiter)) {
	w, ok := r.waiters.LoadAndDelete(to.Session)
	if ok {
		answer(w.(waiter))
	}
}

// ForgetSession drops what the router knows of a session that has ended.
func (r *Router) ForgetSession(id wire.SessionID) {
	r.remote.forget(id)
	if r.reserved.isWaiting(id) { // only the answer tells whether the request has spent its tile
		r.node.Env.After(remoteRequestTimeout, func() { r.reserved.giveUp(id) })
	}
	r.node.Answers.Forget(r.node.MonoMs(), id)
}

// AwaitOutcome calls send with an address for the answer, and waits until a user actor answers there or ctx ends.
func (r *Router) AwaitOutcome(ctx context.Context, send func(replyTo user.SessionRef)) (board.PlaceOutcome, error) {
	var to user.SessionRef
	defer func() { r.removeWaiter(to) }()
	return node.Ask(ctx, func(reply func(board.PlaceOutcome)) {
		to = r.addWaiter(waiter{outcome: reply})
		send(to)
	})
}

// AwaitBan sends a ban to the user's actor, and waits until that actor answers or ctx ends. It sets ban.ReplyTo.
func (r *Router) AwaitBan(ctx context.Context, ban user.SetBan) (board.PlaceOutcome, error) {
	defer func() { r.removeWaiter(ban.ReplyTo) }()
	return node.Ask(ctx, func(reply func(board.PlaceOutcome)) {
		ban.ReplyTo = r.addWaiter(waiter{outcome: reply, forBan: true})
		r.ToUser(ban.User, ban)
	})
}

// AwaitStatus returns a user's status. A user actor sends its status to each session that registers, so AwaitStatus
// briefly registers a waiter as a session.
func (r *Router) AwaitStatus(ctx context.Context, userID board.UserID) (board.UserStatus, error) {
	var to user.SessionRef
	defer func() {
		r.ToUser(userID, user.ForgetSession{User: userID, Session: to})
		r.removeWaiter(to)
	}()
	return node.Ask(ctx, func(reply func(board.UserStatus)) {
		to = r.addWaiter(waiter{status: reply})
		r.ToUser(userID, user.RegisterSession{User: userID, Session: to})
	})
}

// recordAnswer records the answer to a placement of a local session, and returns the outcome that the client gets.
func (r *Router) recordAnswer(to wire.SessionID, outcome board.PlaceOutcome) board.PlaceOutcome {
	if r.node.Network != nil {
		outcome = r.remote.recordAnswer(to, outcome)
	}
	r.node.Answers.Count(r.node.MonoMs(), to, &outcome)
	return outcome
}
