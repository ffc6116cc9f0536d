package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/store"
)

// settingsActor is the shell around SettingsWriter.
type settingsActor struct {
	sys  *System
	core *SettingsWriter
}

// Receive implements actor.Actor.
func (a *settingsActor) Receive(ctx actor.Context) {
	wallMs, trusted := a.sys.guard.now()
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = NewSettingsWriter(a.sys.node, a.sys.router.rules.Load(), a.sys.env.Random)
		ctx.Send(ctx.Self(), SettingsTick{}) // runs changes that became due while no node ran
	case *actor.Restarting:
		a.sys.metrics.restarts.WithLabelValues("settings").Inc()
	case SettingsTick:
		if trusted && a.sys.config.Role != RoleEdge { // planned changes follow the owner's clock
			a.do(ctx, a.core.Receive(wallMs, m))
		}
	case SettingsMessage:
		a.do(ctx, a.core.Receive(wallMs, m))
	}
}

func (a *settingsActor) do(ctx actor.Context, effects []SettingsEffect) {
	self, env, sys := ctx.Self(), a.sys.env, a.sys
	for _, effect := range effects {
		switch e := effect.(type) {
		case MakeSettingsCommit:
			attempt := e.Commit.Head.Attempt
			sys.storeIO.commit(e.Commit, false, func(r store.Result) {
				env.Send(self, SettingsCommitDone{Attempt: attempt, Result: r})
			})
		case ReadSettings:
			env.Go(func() {
				records, err := readSettings(sys.ctx, sys.store, e.From)
				if err != nil {
					sys.storeIO.failed("read_settings", "settings", err)
					env.Sleep(LoadRetryMs * time.Millisecond) // the core retries at once
				}
				env.Send(self, SettingsRead{Records: records, Failed: err != nil})
			})
		case AnnounceSettings:
			sys.announce(e.Rules)
		case AnswerChange:
			e.Reply(e.Record, e.Err)
		case PlanStepDone:
			sys.planStep(e)
		}
	}
}
