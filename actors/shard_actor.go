package actors

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/crashpoint"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// shardActor is the shell around shard.Shard: it passes messages to that core, and carries out the core's effects. It
// is the parent of the user actors.
type shardActor struct {
	*shells
	index int
	core  *shard.Shard
	users map[board.UserID]*child
	// parked holds the sessions of users who have no actor at the moment (see shard_children.go).
	parked map[board.UserID]*parkedUser

	spawned   uint64     // how many user actors were spawned
	refusal   board.Code // the code of the last HealthChanged that the core got
	sweptMs   int64      // when sweepIdle last looked for idle user actors
	holdsSlot bool       // the core has a store slot, and has not used or dropped it yet

	// Only the ops shard uses these (see shard_jobs.go).
	jobRead shard.Effect // a NeedChunk or NeedPlan that has not been started yet, or nil
	// jobsAwaitSettings is a settings version, or 0 if there is no wait. jobRead waits until every user shard has
	// reached this version, and has no pending placement from older settings.
	jobsAwaitSettings uint64
	settledMs         int64 // when that wait ended, on the monotonic clock
}

func newShardActor(index int, s *shells) *shardActor {
	return &shardActor{
		index: index, shells: s, users: map[board.UserID]*child{}, parked: map[board.UserID]*parkedUser{},
	}
}

// Receive implements actor.Actor.
func (a *shardActor) Receive(ctx actor.Context) {
	wallMs, clockTrusted := a.node.Clock.Now()
	if _, isTick := ctx.Message().(shard.Tick); !isTick {
		a.active.shards.record() // keeps the shards' timer at its fast rate
	}
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = shard.New(a.index, a.node.Self, a.node.Rules(), a.node.Env.Random, a.shardRowsMax)
		a.generations[a.index].Store(a.core.Generation())
		a.viewChanged(ctx, wallMs, shard.ViewChanged{Owned: a.router.OwnsShard(a.index)})
		a.execute(ctx, wallMs, a.core.Receive(wallMs, shard.Tick{}))
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("shard").Inc()
		if a.router.OwnsShard(a.index) {
			a.node.Shards.Set(envelope.ShardStatus{Shard: a.index}) // version 0 means "loading"
		}
		a.router.ToSubscribers(subscriber.RegisterAgain{Shard: a.index}) // the restart loses the registered sessions
		a.node.Users.Add(-int64(len(a.users)))                           // children end with their parent
		if a.holdsSlot {
			a.store.ReleaseSlot()
		}
	case shard.ViewChanged:
		a.viewChanged(ctx, wallMs, m)
	case router.ProcessResumed:
		a.execute(ctx, wallMs, a.core.ProcessResumed(wallMs))
	case user.Addressed: // for one of the shard's users
		a.updateHealth(ctx, wallMs, clockTrusted)
		a.routeToUser(ctx, wallMs, m)
	case parkedRow:
		a.answerParked(ctx, wallMs, m)
	case router.GetUnfinished:
		m.Reply(a.core.Unfinished())
	case user.IdleReply:
		a.stopIfIdle(ctx, m)
	case user.Effect: // from one of the shard's users
		a.updateHealth(ctx, wallMs, clockTrusted)
		a.execute(ctx, wallMs, a.core.HandleUserRequest(wallMs, m))
	case shard.Tick:
		a.updateHealth(ctx, wallMs, clockTrusted)
		a.sweepIdle(ctx, wallMs)
		a.readForJob(ctx.Self())
		a.reportDelays()
		effects := a.core.Receive(wallMs, m)
		a.node.Metrics.Resends.Add(float64(countSent(effects))) // whatever a tick sends is a resend
		a.execute(ctx, wallMs, effects)
	case shard.Message:
		if _, ok := m.(shard.SlotGranted); ok {
			a.holdsSlot = true
		}
		if _, ok := m.(shard.StartJob); ok {
			a.jobsAwaitSettings = a.node.Rules().Version() // the job waits for placements made under older settings
		}
		a.updateHealth(ctx, wallMs, clockTrusted)
		generation := a.core.Generation()
		a.execute(ctx, wallMs, a.core.Receive(wallMs, m))
		// A core that loses a conflict starts a new generation, and forwards requests to the winner for a while. If the
		// winner has left the cluster, the core should reload at once instead.
		// An unload without a conflict also starts a generation. Winner is then empty.
		if a.core.Generation() != generation && a.router.IsGone(a.core.Winner()) {
			a.execute(ctx, wallMs, a.core.StopYielding(wallMs))
		}
	}
}

// routeToUser forwards a user's message to the shard's owner, answers it without a user actor, or gives it to the core.
func (a *shardActor) routeToUser(ctx actor.Context, wallMs int64, m user.Addressed) {
	forwarded := a.router.ForwardIfNotOwner(a.index, m)
	if forwarded {
		return
	}
	if a.users[m.User] == nil {
		handled := a.handleWithoutActor(ctx, m)
		if handled {
			return
		}
	}
	a.execute(ctx, wallMs, a.core.DeliverToUser(wallMs, m.User, m.Message))
}

// viewChanged tells the core of a membership change, and forgets the parked sessions of nodes that have left.
func (a *shardActor) viewChanged(ctx actor.Context, wallMs int64, m shard.ViewChanged) {
	a.jobsAwaitSettings = a.node.Rules().Version() // this node may now continue a job that another node began
	a.execute(ctx, wallMs, a.core.ViewChanged(wallMs, m))
	for userID := range a.parked {
		a.forgetParked(userID, func(s user.SessionRef) bool { return !a.router.Ownership.Alive(s.Node) })
	}
}

// reportDelays passes the core's measurements on to the node, where operators read them.
func (a *shardActor) reportDelays() {
	if delays := a.core.TakeDelays(); delays != nil {
		monoMs := a.node.MonoMs()
		a.node.Delays.Add(monoMs, delays)
	}
}

// countSent counts the placements that the effects send to regions.
func countSent(effects []shard.Effect) int {
	n := 0
	for _, effect := range effects {
		if e, ok := effect.(shard.SendPlacements); ok {
			n += len(e.Message.Placements)
		}
	}
	return n
}

// updateHealth tells the core when the node starts or stops accepting placements.
func (a *shardActor) updateHealth(ctx actor.Context, wallMs int64, clockTrusted bool) {
	refusal := a.health.Refusal()
	if !clockTrusted {
		refusal = board.CodeClock
	}
	if refusal != a.refusal {
		a.refusal = refusal
		a.execute(ctx, wallMs, a.core.Receive(wallMs, shard.HealthChanged{Refusal: refusal}))
	}
}

// execute carries out the core's effects.
func (a *shardActor) execute(ctx actor.Context, wallMs int64, effects []shard.Effect) {
	self, env := ctx.Self(), a.node.Env
	for _, effect := range effects {
		switch e := effect.(type) {
		case shard.TellUser:
			a.tell(ctx, wallMs, e.User, e.Message)
		case shard.TellUsers:
			a.tellAll(ctx, wallMs, e.Message)
			if m, ok := e.Message.(user.Reload); ok {
				a.generations[a.index].Store(m.Generation)
				a.node.Metrics.Reloads.WithLabelValues("shard").Inc()
			}
		case shard.SendPlacements:
			a.router.ToBlock(e.Message.Block, region.ApplyPlacements(e.Message))
		case shard.Load:
			a.store.LoadShard(self, a.index, e.Generation)
		case shard.ReadRow:
			a.store.ReadRow(self, e.Generation, e.User)
		case shard.ScanRows:
			a.store.ScanRows(self, a.index, e)
		case shard.TakeSlot:
			a.store.TakeSlot(func() { env.Send(self, shard.SlotGranted{}) })
		case shard.DropSlot:
			a.holdsSlot = false
			a.store.ReleaseSlot()
		case shard.MakeCommit:
			if e.Removes {
				a.crash(crashpoint.BeforeRemoval) // does nothing, except in crash tests
			}
			a.holdsSlot = false
			attempt := e.Commit.Head.Attempt
			a.store.Commit(e.Commit, func(r store.Result) {
				env.Send(self, shard.CommitDone{Attempt: attempt, Result: r})
			})
		case shard.ForwardToWinner:
			a.router.ToShardAt(e.Address, a.index, user.Addressed{User: e.User, Message: e.Message})
		case shard.NeedSettings:
			a.router.NeedSettings(e.Version)
		case shard.StopUsers:
			for userID := range a.users {
				a.stopUser(ctx, userID)
			}
			clear(a.parked)
		case shard.TellNewOwner:
			a.router.TellNewOwner(a.index)
		case shard.SettingsApplied:
			a.node.Shards.Set(envelope.ShardStatus{
				Shard: e.Shard, Version: e.Version, PendingWithOldSettings: e.PendingWithOldSettings,
			})
		case shard.NeedChunk, shard.NeedPlan:
			a.jobRead = e
			a.readForJob(self)
		case shard.ReportProblem:
			a.node.Metrics.Problems.Inc()
			a.node.Log.Error("stored data could not be used", "what", e.What, "error", e.Err)
		}
	}
}

// shardName returns the name of a shard actor. The IDs of its user actors begin with this name; see userOf.
func shardName(index int) string { return fmt.Sprintf("shard-%d", index) }
