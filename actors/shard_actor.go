package actors

import (
	"fmt"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// getUnfinished asks for Shard.Unfinished.
type getUnfinished struct{ reply func(int) }

// shardActor is the shell around user.Shard: it carries messages in, and effects out. It is the parent of the user actors.
type shardActor struct {
	index int
	sys   *System
	core  *user.Shard
	users map[board.UserID]*child
	// parked holds the sessions of users who have no actor at the moment (see shard_children.go).
	parked map[board.UserID][]user.SessionRef

	spawned   uint64     // how many user actors were spawned
	refusal   board.Code // the code of the last HealthChanged that the core got
	sweptMs   int64      // when sweepIdle last looked for idle user actors
	holdsSlot bool       // the core has a store slot, and has not used or dropped it yet
}

func newShardActor(index int, sys *System) *shardActor {
	return &shardActor{index: index, sys: sys, users: map[board.UserID]*child{}, parked: map[board.UserID][]user.SessionRef{}}
}

// Receive implements actor.Actor.
func (a *shardActor) Receive(ctx actor.Context) {
	wallMs, trusted := a.sys.clock.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = user.NewShard(a.index, a.sys.node, a.sys.router.rules.Load(), a.sys.env.Random)
		a.sys.generations[a.index].Store(a.core.Generation())
		a.viewChanged(ctx, wallMs, user.ViewChanged{Owned: a.sys.router.ownsShard(a.index)})
		a.execute(ctx, wallMs, a.core.Receive(wallMs, user.ShardTick{}))
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("shard").Inc()
		a.sys.router.toSubscribers(feed.RegisterAgain{Shard: a.index})
		a.sys.users.Add(-int64(len(a.users))) // children end with their parent
		if a.holdsSlot {
			a.sys.storeIO.slots.release()
		}
	case user.ViewChanged:
		a.viewChanged(ctx, wallMs, m)
	case processResumed:
		a.execute(ctx, wallMs, a.core.ProcessResumed(wallMs))
	case user.Addressed: // for one of the shard's users
		a.updateHealth(ctx, wallMs, trusted)
		if a.sys.router.forwardIfNotOwner(a.index, m) {
			return
		}
		if a.users[m.User] == nil && a.handleWithoutActor(ctx, m) {
			return
		}
		a.execute(ctx, wallMs, a.core.DeliverToUser(wallMs, m.User, m.Message))
	case parkedRow:
		a.answerParked(ctx, wallMs, m)
	case getUnfinished:
		m.reply(a.core.Unfinished())
	case user.IdleReply:
		a.stopIfIdle(ctx, m)
	case user.Effect: // from one of the shard's users
		a.updateHealth(ctx, wallMs, trusted)
		a.execute(ctx, wallMs, a.core.HandleUserRequest(wallMs, m))
	case user.ShardTick:
		a.updateHealth(ctx, wallMs, trusted)
		a.sweepIdle(ctx, wallMs)
		effects := a.core.Receive(wallMs, m)
		a.sys.metrics.resends.Add(float64(countSent(effects))) // whatever a tick sends is a resend
		a.execute(ctx, wallMs, effects)
	case user.ShardMessage:
		if _, ok := m.(user.ShardSlotGranted); ok {
			a.holdsSlot = true
		}
		a.updateHealth(ctx, wallMs, trusted)
		generation := a.core.Generation()
		a.execute(ctx, wallMs, a.core.Receive(wallMs, m))
		if a.core.Generation() != generation && a.sys.winnerIsGone(a.core.Winner()) { // it has lost a conflict to a node that has left
			a.execute(ctx, wallMs, a.core.StopYielding(wallMs))
		}
	}
}

// viewChanged handles a membership change.
func (a *shardActor) viewChanged(ctx actor.Context, wallMs int64, m user.ViewChanged) {
	a.execute(ctx, wallMs, a.core.ViewChanged(wallMs, m))
	for userID := range a.parked {
		a.forgetParked(userID, func(s user.SessionRef) bool { return !a.sys.router.ownership.Alive(s.Node) })
	}
}

// countSent counts the placements that the effects send to regions.
func countSent(effects []user.ShardEffect) int {
	n := 0
	for _, effect := range effects {
		if e, ok := effect.(user.SendPlacements); ok {
			n += len(e.Message.Placements)
		}
	}
	return n
}

// updateHealth tells the core when the node starts or stops accepting placements.
func (a *shardActor) updateHealth(ctx actor.Context, wallMs int64, trusted bool) {
	refusal := a.sys.currentRefusal()
	if !trusted || a.sys.clockWrong.Load() {
		refusal = board.CodeClock
	}
	if refusal != a.refusal {
		a.refusal = refusal
		a.execute(ctx, wallMs, a.core.Receive(wallMs, user.HealthChanged{Refusal: refusal}))
	}
}

// execute carries out the core's effects.
func (a *shardActor) execute(ctx actor.Context, wallMs int64, effects []user.ShardEffect) {
	self, env, sys := ctx.Self(), a.sys.env, a.sys
	for _, effect := range effects {
		switch e := effect.(type) {
		case user.TellUser:
			a.tell(ctx, wallMs, e.User, e.Message)
		case user.TellUsers:
			for userID := range a.users {
				a.tell(ctx, wallMs, userID, e.Message)
			}
			if m, ok := e.Message.(user.Reload); ok {
				sys.generations[a.index].Store(m.Generation)
				sys.metrics.reloads.WithLabelValues("shard").Inc()
			}
		case user.SendPlacements:
			sys.router.toBlock(e.Message.Block, region.ApplyPlacements(e.Message))
		case user.LoadShard:
			env.Go(func() { env.Send(self, sys.storeIO.loadShard(a.index, e.Generation)) })
		case user.ReadRow:
			sys.storeIO.call(sys.storeIO.rowReads, self, func() any { return sys.storeIO.readRow(e.Generation, e.User) })
		case user.TakeShardSlot:
			sys.storeIO.slots.take(func() { env.Send(self, user.ShardSlotGranted{}) })
		case user.DropShardSlot:
			a.holdsSlot = false
			sys.storeIO.slots.release()
		case user.MakeShardCommit:
			if e.Removes {
				sys.storeIO.crash(CrashBeforeRemoval)
			}
			a.holdsSlot = false
			attempt := e.Commit.Head.Attempt
			sys.storeIO.commit(e.Commit, func(r store.Result) { env.Send(self, user.ShardCommitDone{Attempt: attempt, Result: r}) })
		case user.ForwardToWinner:
			sys.router.toShardAt(e.Address, a.index, user.Addressed{User: e.User, Message: e.Message})
		case user.ShardNeedsSettings:
			sys.needSettings(e.Version)
		case user.StopUsers:
			for userID := range a.users {
				a.stop(ctx, userID)
			}
			clear(a.parked)
		case user.TellNewOwner:
			sys.router.tellNewOwner(a.index)
		case user.SettingsApplied:
			sys.recordShardSettings(e)
		case user.NeedChunk:
			if sys.blocksLoading() > 0 {
				continue // the feed would report a chunk that is still loading as empty; the core retries
			}
			reply := func(i region.ChunkImage) { env.Send(self, user.ChunkRead{Chunk: i.Chunk, Tiles: i.Tiles}) }
			sys.router.toFeed(feed.GetTiles{Chunk: e.Chunk, Reply: reply})
		case user.NeedRollbackPlan:
			env.Go(func() { env.Send(self, sys.storeIO.planChunk(e)) })
		case user.ReportProblem:
			sys.reportProblem(e.What, e.Err)
		}
	}
}

// shardName returns the name of a shard actor. userOf parses it.
func shardName(index int) string { return fmt.Sprintf("shard-%d", index) }
