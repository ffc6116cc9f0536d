package node

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"time"

	"github.com/asynkron/protoactor-go/actor"
)

// Environment runs the actors of a node and their background work. Actors start no goroutine or timer by other means.
// So the simulation can supply its own Environment, and replay a whole cluster from a seed.
type Environment interface {
	// Spawn starts a top-level actor. After a panic, producer makes its replacement.
	Spawn(name string, producer actor.Producer) *actor.PID
	// Send adds a message to a mailbox. It never blocks.
	Send(to *actor.PID, message any)
	// After calls f after d.
	After(d time.Duration, f func())
	// Go runs f in the background, where it may call the store and Sleep.
	Go(f func())
	// Sleep waits for d. It returns false if the node stops first.
	Sleep(d time.Duration) bool
	// Random returns a number for IDs and jitter.
	Random() uint64
}

// Process is the Environment of a real node: protoactor, goroutines and the machine's timers.
type Process struct {
	actors  *actor.ActorSystem
	workers *workers
	panics  *Panics
	stopped <-chan struct{}
}

// NewProcess returns an Environment whose Sleep ends when stopped is closed.
func NewProcess(panics *Panics, stopped <-chan struct{}) *Process {
	quiet := actor.WithLoggerFactory(func(*actor.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) })
	return &Process{
		actors:  actor.NewActorSystem(quiet),
		workers: newWorkers(),
		panics:  panics,
		stopped: stopped,
	}
}

// Spawn implements Environment.
func (p *Process) Spawn(name string, producer actor.Producer) *actor.PID {
	observed := func() actor.Actor { return &observedActor{producer(), name, p.panics} }
	props := actor.PropsFromProducer(observed,
		actor.WithGuardian(supervision{}), actor.WithSupervisor(supervision{}), actor.WithDispatcher(p.workers))
	pid, err := p.actors.Root.SpawnNamed(props, name)
	if err != nil {
		panic(fmt.Sprintf("actors: spawn %s: %v", name, err)) // a name is used twice
	}
	return pid
}

// Send implements Environment.
func (p *Process) Send(to *actor.PID, message any) { p.actors.Root.Send(to, message) }

// After implements Environment.
func (*Process) After(d time.Duration, f func()) { time.AfterFunc(d, f) }

// Go implements Environment.
func (p *Process) Go(f func()) { p.workers.Schedule(f) }

// Random implements Environment.
func (*Process) Random() uint64 { return rand.Uint64() }

// Sleep implements Environment.
func (p *Process) Sleep(d time.Duration) bool {
	select {
	case <-p.stopped:
		return false
	case <-time.After(d):
		return true
	}
}

// Hold calls f, and lets no actor run until f has returned. So f can spawn actors that need each other. Call Hold
// before the first actor is spawned.
func (p *Process) Hold(f func()) {
	p.workers.startup.Add(1)
	defer p.workers.startup.Done()
	f()
}

// Shutdown stops the given actors, then the goroutines that ran them.
func (p *Process) Shutdown(pids []*actor.PID) {
	for _, pid := range pids {
		p.actors.Root.Stop(pid)
	}
	p.actors.Shutdown()
	p.workers.close()
}
