package actors

import (
	"fmt"
	"maps"
	"slices"
	"strconv"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// How a shard starts and stops its user actors. Most people only watch or wait for their turn, and an actor costs 1.5
// KiB. So the shard stops the actors of idle users. It parks their sessions, which means that it keeps the sessions in
// a map until the user needs an actor again.

// idleSweepMs is the time between two searches for idle user actors. userIdleMs is how long an actor must be unused
// before it may be stopped.
const (
	idleSweepMs = 1_000
	userIdleMs  = 10_000
)

// parkedReadsMax limits the queued row reads for parked sessions; each new session queues one read. At the limit, a new
// session gets a user actor instead, which reads only once for all sessions of its user. The limit is reached only if
// people keep reconnecting while the store hangs.
const parkedReadsMax = 1 << 17

// actorReadsMax limits the queued row reads for user actors; each new actor queues one read. At the limit, placements
// that need a new actor are refused as busy.
const actorReadsMax = 1024

// child is a running user actor.
type child struct {
	pid      *actor.PID
	messages uint64 // how many messages tell has sent to the actor; see stopIfIdle
	usedMs   int64  // when the last of those messages was sent
}

// parkedUser is a connected user without an actor.
type parkedUser struct {
	sessions []user.SessionRef
	reads    int // how many calls of readForParked have no answer yet
	// inCooldown says that the user was waiting for a turn when the sessions got their last status. New settings may
	// change that wait.
	inCooldown bool
}

// tell sends a message to a user's actor. If there is none, it spawns one and gives it the parked sessions.
func (a *shardActor) tell(ctx actor.Context, wallMs int64, userID board.UserID, m user.Message) {
	c := a.users[userID]
	if c == nil {
		c = &child{pid: a.spawn(ctx, userID)}
		a.users[userID] = c
		a.node.Users.Add(1)
		if parked := a.parked[userID]; parked != nil {
			delete(a.parked, userID)
			for _, session := range parked.sessions {
				c.messages++
				ctx.Send(c.pid, user.RegisterSession{User: userID, Session: session, Rules: a.node.Rules()})
			}
		}
	}
	c.messages++
	c.usedMs = wallMs
	ctx.Send(c.pid, m)
}

// tellAll sends SettingsChanged or Reload to all user actors. Parked users who wait for a turn get a new status, as
// they would from their actor.
func (a *shardActor) tellAll(ctx actor.Context, wallMs int64, m user.Message) {
	for userID := range a.users {
		a.tell(ctx, wallMs, userID, m)
	}
	changed, isSettingsChange := m.(user.SettingsChanged)
	for _, userID := range slices.Sorted(maps.Keys(a.parked)) { // in order, so that a simulation can be replayed
		parked := a.parked[userID]
		if !parked.inCooldown {
			continue
		}
		row, cached := a.core.CachedRow(userID)
		if !cached || !isSettingsChange {
			parked.inCooldown = false // until the answer, so that repeated reloads do not pile up reads
			a.readForParked(ctx, userID, parked, slices.Clone(parked.sessions)...)
			continue
		}
		status := user.Status(wallMs, userID, &row, changed.Rules, a.node.Self)
		for _, session := range parked.sessions {
			a.router.Status(session, status)
		}
	}
}

// spawn starts a user's actor. The actor reads the user's ID from its own name, so all user actors can share one
// actor.Props. The name also contains a counter, because a stopped actor's name stays taken until its mailbox is empty.
func (a *shardActor) spawn(ctx actor.Context, userID board.UserID) *actor.PID {
	a.spawned++
	pid, err := ctx.SpawnNamed(a.userProps, strconv.FormatUint(a.spawned, 10)+"/"+string(userID))
	if err != nil {
		panic(fmt.Sprintf("actors: spawn user %q: %v", userID, err)) // cannot happen: the name is unique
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
			ctx.Send(c.pid, user.CheckIdle{MessageCount: c.messages})
		}
	}
}

// stopIfIdle stops an idle user actor, and parks its sessions. If the shard has sent the actor a message since
// CheckIdle, the reply is outdated and the actor stays.
func (a *shardActor) stopIfIdle(ctx actor.Context, m user.IdleReply) {
	if c := a.users[m.User]; c != nil && m.Idle && c.messages == m.MessageCount {
		if len(m.Sessions) > 0 {
			a.parked[m.User] = &parkedUser{sessions: m.Sessions, inCooldown: m.InCooldown}
		} else {
			a.core.UserLeft(m.User)
		}
		a.stopUser(ctx, m.User)
	}
}

// parkedRow contains the row of a user without an actor, read for some of their sessions.
// From: the store, or the shard itself.
type parkedRow struct {
	parked   *parkedUser
	sessions []user.SessionRef
	read     shard.RowRead
}

// handleWithoutActor tries to handle a message without starting the user's actor, and reports whether it did. It parks
// or forgets a session, and refuses a placement during overload.
func (a *shardActor) handleWithoutActor(ctx actor.Context, m user.Addressed) bool {
	switch message := m.Message.(type) {
	case user.PlaceTile:
		if a.store.QueuedRowReads() < actorReadsMax {
			return false
		}
		a.router.Answer(message.ReplyTo, router.Refusal(message.Request, board.CodeBusy, user.BusyRetryMs))
		return true
	case user.ForgetSession:
		a.forgetParked(m.User, func(s user.SessionRef) bool { return s == message.Session })
		return true
	case user.RegisterSession:
		parked := a.parked[m.User]
		if parked == nil {
			parked = &parkedUser{}
		}
		known := slices.Contains(parked.sessions, message.Session)
		if known && parked.reads > 0 {
			return true // the session has asked again because the store is slow, and more reads would make that worse
		}
		// Leave the rare cases to a user actor: a lost answer, or a limit that is reached.
		if known || len(parked.sessions) >= user.SessionsMax || a.store.QueuedSessionReads() >= parkedReadsMax {
			return false
		}
		parked.sessions = append(parked.sessions, message.Session)
		a.parked[m.User] = parked
		a.readForParked(ctx, m.User, parked, message.Session)
		return true
	default: // everything else needs the actor
	}
	return false
}

// readForParked gets a parked user's row from the cache or the store. answerParked then sends the status.
func (a *shardActor) readForParked(
	ctx actor.Context, userID board.UserID, parked *parkedUser, sessions ...user.SessionRef,
) {
	parked.reads++
	wrap := func(read shard.RowRead) any { return parkedRow{parked: parked, sessions: sessions, read: read} }
	if row, cached := a.core.CachedRow(userID); cached {
		ctx.Send(ctx.Self(), wrap(shard.RowRead{Generation: a.core.Generation(), User: userID, Row: row}))
		return
	}
	a.store.ReadRowForSession(ctx.Self(), a.core.Generation(), userID, wrap)
}

// answerParked sends parked sessions their user's status. It leaves the sessions to a user actor if the read failed,
// the row may be outdated, or the user is banned.
func (a *shardActor) answerParked(ctx actor.Context, wallMs int64, m parkedRow) {
	m.parked.reads--
	userID := m.read.User
	status := user.Status(a.core.Now(wallMs), userID, &m.read.Row, a.node.Rules(), a.node.Self)
	needsActor := m.read.Failed || m.read.Generation != a.core.Generation() || status.BannedUntil != 0
	for _, session := range m.sessions {
		switch {
		case a.parked[userID] != m.parked || !slices.Contains(m.parked.sessions, session):
			// During the read, the session has ended or a user actor has taken it over.
		case needsActor:
			a.forgetParked(userID, func(s user.SessionRef) bool { return s == session })
			register := user.RegisterSession{User: userID, Session: session}
			a.execute(ctx, wallMs, a.core.DeliverToUser(wallMs, userID, register))
		default:
			m.parked.inCooldown = status.WaitMs > 0
			a.core.SessionRowRead(m.read)
			a.router.Status(session, status)
		}
	}
}

// forgetParked forgets the matching sessions of a user that has no actor.
func (a *shardActor) forgetParked(userID board.UserID, match func(user.SessionRef) bool) {
	parked := a.parked[userID]
	if parked == nil {
		return
	}
	parked.sessions = slices.DeleteFunc(parked.sessions, match)
	if len(parked.sessions) == 0 {
		delete(a.parked, userID)
		a.core.UserLeft(userID)
	}
}

// stopUser stops a user's actor, once the actor has handled the messages in its mailbox.
func (a *shardActor) stopUser(ctx actor.Context, userID board.UserID) {
	if c := a.users[userID]; c != nil {
		delete(a.users, userID)
		a.node.Users.Add(-1)
		ctx.Poison(c.pid)
	}
}
