package actors

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/store"
)

// settingsActor is the shell around settings.Writer.
type settingsActor struct {
	*shells
	core *settings.Writer
}

// Receive implements actor.Actor.
func (a *settingsActor) Receive(ctx actor.Context) {
	wallMs, clockTrusted := a.node.Clock.Now()
	_, isTick := ctx.Message().(settings.Tick)
	current := a.node.Settings()
	// Plan lists the changes of settings that operators have scheduled for later.
	hasDeadline := len(current.Plan) > 0 || current.AnnouncementUntilMs > wallMs
	if !isTick || hasDeadline { // a deadline needs ticks at the full rate
		a.active.settings.record()
	}
	switch m := ctx.Message().(type) {
	case *actor.Started:
		a.core = settings.NewWriter(a.node.Self, a.node.Rules(), a.node.Env.Random)
		ctx.Send(ctx.Self(), settings.Tick{}) // runs changes that became due while no node ran
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("settings").Inc()
		ctx.Send(ctx.Self(), settings.Reload{}) // the mailbox outlives the restart
	case settings.Tick:
		if clockTrusted && a.health.MayPlan() && a.node.Role != node.RoleEdge { // edges never run planned changes
			a.execute(ctx, a.core.Receive(wallMs, m))
		} else {
			a.execute(ctx, a.core.Receive(wallMs, settings.SuspendPlans{}))
		}
	case settings.Message:
		a.execute(ctx, a.core.Receive(wallMs, m))
	}
}

func (a *settingsActor) execute(ctx actor.Context, effects []settings.Effect) {
	self, env := ctx.Self(), a.node.Env
	for _, effect := range effects {
		switch e := effect.(type) {
		case settings.MakeCommit:
			attempt := e.Commit.Head.Attempt
			a.store.Commit(e.Commit, func(r store.Result) {
				env.Send(self, settings.CommitDone{Attempt: attempt, Result: r})
			})
		case settings.ReadVersions:
			env.Go(func() {
				records, err := store.ReadSettings(a.node.Ctx, a.node.Store, e.From)
				if err != nil {
					a.node.StoreFailed("read_settings", "settings", err)
					// The core retries as soon as it learns of the failure, so the delay belongs here.
					env.Sleep(partition.LoadRetryMs * time.Millisecond)
				}
				env.Send(self, settings.VersionsRead{Records: records, Failed: err != nil})
			})
		case settings.Announce:
			before := a.node.Settings()
			a.router.ApplySettings(e.Rules)
			a.member.SettingsChanged(before)
		case settings.AnswerChange:
			e.Reply(e.Record, e.Err)
		case settings.PlanStepDone:
			a.reportPlanStep(e)
		}
	}
}

// reportPlanStep counts and logs what happened to a planned change.
func (a *settingsActor) reportPlanStep(e settings.PlanStepDone) {
	switch {
	case e.Step.Dropped != nil: // Dropped is the error that prevented the change
		a.node.Metrics.Plan.WithLabelValues("dropped").Inc()
		a.node.Log.Warn("a planned change of settings is dropped",
			"id", e.Step.Change.ID, "by", e.Step.Change.By, "error", e.Step.Dropped)
	case e.Step.Change.ID == "": // not a planned change: an announcement has expired
		a.node.Metrics.Plan.WithLabelValues("announcement_ended").Inc()
	default:
		a.node.Metrics.Plan.WithLabelValues("carried_out").Inc()
	}
}
