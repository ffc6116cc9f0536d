package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/store"
)

// settingsActor is the shell around settings.Writer.
type settingsActor struct {
	sys  *System
	core *settings.Writer
}

// Receive implements actor.Actor.
func (a *settingsActor) Receive(ctx actor.Context) {
	wallMs, trusted := a.sys.guard.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = settings.NewWriter(a.sys.node, a.sys.router.rules.Load(), a.sys.env.Random)
		ctx.Send(ctx.Self(), settings.Tick{}) // runs changes that became due while no node ran
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("settings").Inc()
	case settings.Tick:
		if trusted && a.sys.config.Role != RoleEdge { // planned changes follow the owner's clock
			a.do(ctx, a.core.Receive(wallMs, m))
		}
	case settings.Message:
		a.do(ctx, a.core.Receive(wallMs, m))
	}
}

func (a *settingsActor) do(ctx actor.Context, effects []settings.Effect) {
	self, env, sys := ctx.Self(), a.sys.env, a.sys
	for _, effect := range effects {
		switch e := effect.(type) {
		case settings.MakeCommit:
			attempt := e.Commit.Head.Attempt
			sys.storeIO.commit(e.Commit, func(r store.Result) {
				env.Send(self, settings.CommitDone{Attempt: attempt, Result: r})
			})
		case settings.ReadVersions:
			env.Go(func() {
				records, err := readSettings(sys.ctx, sys.store, e.From)
				if err != nil {
					sys.storeIO.failed("read_settings", "settings", err)
					env.Sleep(partition.LoadRetryMs * time.Millisecond) // the core retries at once
				}
				env.Send(self, settings.VersionsRead{Records: records, Failed: err != nil})
			})
		case settings.Announce:
			sys.announce(e.Rules)
		case settings.AnswerChange:
			e.Reply(e.Record, e.Err)
		case settings.PlanStepDone:
			sys.planStep(e)
		}
	}
}
