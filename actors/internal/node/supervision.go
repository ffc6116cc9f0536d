package node

import (
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// Limits of restarts.
const (
	// After a panic, an actor restarts at once. After more than RestartsBeforePause panics within restartsWithinMs, the
	// restart waits for restartPauseMs.
	RestartsBeforePause = 10
	restartsWithinMs    = 10_000
	restartPauseMs      = 1000
)

// supervision restarts an actor after a panic, with a fresh core that loads from the store. It never stops an actor for
// good, because messages to a missing shard or region would never get an answer.
type supervision struct{}

// HandleFailure implements actor.SupervisorStrategy.
func (supervision) HandleFailure(
	_ *actor.ActorSystem, supervisor actor.Supervisor, child *actor.PID, stats *actor.RestartStatistics, _, _ any,
) {
	stats.Fail()
	crashLoop := stats.NumberOfFailures(restartsWithinMs*time.Millisecond) > RestartsBeforePause
	if crashLoop {
		stats.Reset()
		time.AfterFunc(restartPauseMs*time.Millisecond, func() { supervisor.RestartChildren(child) })
		return
	}
	supervisor.RestartChildren(child)
}

// observedActor records the panics of a shell.
type observedActor struct {
	shell  actor.Actor
	name   string
	panics *Panics
}

// Receive implements actor.Actor.
func (a *observedActor) Receive(ctx actor.Context) {
	defer a.panics.Observe(a.name)
	a.shell.Receive(ctx)
}
