package actors

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// How a shard starts and stops its user actors. Most people only watch, and an actor costs 1.5 KiB. So the shard stops the actors of idle
// users and parks their sessions: it keeps them in a map until the user needs an actor again.

// idleSweepMs is the time between two searches for idle user actors. userIdleMs is how long an actor must be unused before it may be stopped.
const (
	idleSweepMs = 5_000
	userIdleMs  = 10_000
)

// Each new parked session queues one row read. When parkedReadsMax reads wait, new sessions get a user actor instead, which reads only once
// for each user. That happens only if people keep reconnecting while the store hangs.
const parkedReadsMax = 1 << 17

// child is a running user actor. messages counts the messages to it, so that it is never stopped while one is on its way.
type child struct {
	pid      *actor.PID
	messages uint64
	usedMs   int64
}

// tell sends a message to a user's actor. If there is none, it spawns one and gives it the parked sessions.
func (a *shardActor) tell(ctx actor.Context, wallMs int64, userID board.UserID, m user.Message) {
	c := a.users[userID]
	if c == nil {
		c = &child{pid: a.spawn(ctx, userID)}
		a.users[userID] = c
		a.node.Users.Add(1)
		for _, session := range a.parked[userID] {
			c.messages++
			ctx.Send(c.pid, user.RegisterSession{User: userID, Session: session, Rules: a.node.Rules()})
		}
		delete(a.parked, userID)
	}
	c.messages++
	c.usedMs = wallMs
	ctx.Send(c.pid, m)
}

// spawn starts a user's actor. Its name contains the user, so that all user actors share one set of props. It also contains a number, because
// the name of a stopped actor stays taken until its mailbox is empty.
func (a *shardActor) spawn(ctx actor.Context, userID board.UserID) *actor.PID {
	a.spawned++
	pid, err := ctx.SpawnNamed(a.userProps, strconv.FormatUint(a.spawned, 10)+"/"+string(userID))
	if err != nil {
		panic(fmt.Sprintf("actors: spawn user %q: %v", userID, err)) // a number is used twice
	}
	return pid
}

// sweepIdle asks unused user actors whether they can be stopped.
func (a *shardActor) sweepIdle(ctx actor.Context, wallMs int64) {
	if !partition.Elapsed(wallMs, a.sweptMs, idleSweepMs) {
		return
	}
	a.sweptMs = wallMs
	for _, c := range a.users {
		if wallMs-c.usedMs >= userIdleMs {
			ctx.Send(c.pid, user.CheckIdle{MessageCount: c.messages, Rules: a.node.Rules()})
		}
	}
}

// stopIfIdle stops a user actor that is idle, unless a message has been sent to it since it was asked.
func (a *shardActor) stopIfIdle(ctx actor.Context, m user.IdleReply) {
	if c := a.users[m.User]; c != nil && m.Idle && c.messages == m.MessageCount {
		if len(m.Sessions) > 0 {
			a.parked[m.User] = m.Sessions
		}
		a.stop(ctx, m.User)
	}
}

// parkedRow contains the row of a user without an actor, read for a new session. From: the store.
type parkedRow struct {
	user    board.UserID
	session user.SessionRef
	read    user.RowRead
}

// handleWithoutActor handles messages that need no actor: a session of an idle user that starts or ends.
func (a *shardActor) handleWithoutActor(ctx actor.Context, m user.Addressed) bool {
	switch message := m.Message.(type) {
	case user.ForgetSession:
		a.forgetParked(m.User, func(s user.SessionRef) bool { return s == message.Session })
		return true
	case user.RegisterSession:
		parked := a.parked[m.User]
		if len(parked) >= user.SessionsMax || slices.Contains(parked, message.Session) || a.store.QueuedSessionReads() >= parkedReadsMax {
			return false
		}
		a.parked[m.User] = append(parked, message.Session)
		a.store.ReadRowForSession(ctx.Self(), a.core.Generation(), m.User, func(read user.RowRead) any {
			return parkedRow{user: m.User, session: message.Session, read: read}
		})
		return true
	default: // everything else needs the actor
	}
	return false
}

// answerParked sends a session its user's status. A user who has to wait or is banned gets an actor, which sends the status
// instead, and again when the settings change.
func (a *shardActor) answerParked(ctx actor.Context, wallMs int64, m parkedRow) {
	if !slices.Contains(a.parked[m.user], m.session) {
		return // it has left, or an actor knows it now
	}
	status := user.Status(a.core.Now(wallMs), m.user, &m.read.Row, a.node.Rules(), a.node.Self)
	if !m.read.Failed && status.BannedUntil == 0 && status.WaitMs == 0 {
		a.router.Status(m.session, status)
		return
	}
	a.forgetParked(m.user, func(s user.SessionRef) bool { return s == m.session })
	a.execute(ctx, wallMs, a.core.DeliverToUser(wallMs, m.user, user.RegisterSession{User: m.user, Session: m.session}))
}

// forgetParked forgets the matching sessions of a user that has no actor.
func (a *shardActor) forgetParked(userID board.UserID, match func(user.SessionRef) bool) {
	left := slices.DeleteFunc(a.parked[userID], match)
	if len(left) == 0 {
		delete(a.parked, userID)
		return
	}
	a.parked[userID] = left
}

func (a *shardActor) stop(ctx actor.Context, userID board.UserID) {
	if c := a.users[userID]; c != nil {
		delete(a.users, userID)
		a.node.Users.Add(-1)
		ctx.Poison(c.pid)
	}
}
