package actors

import (
	"iter"
	"math"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
)

// simEnv is the environment of a simulated node. The seed decides which actor or task runs next.
type simEnv struct{ n *simNode }

func (e simEnv) Random() uint64 { return e.n.w.rand.Uint64() }

func (e simEnv) After(d time.Duration, f func()) { e.n.later(d.Milliseconds(), "timer", f) }

func (e simEnv) Sleep(d time.Duration) bool {
	e.n.sleep(d.Milliseconds(), "sleep ends")
	return true
}

// Spawn leaves out shards without simulated users, to save time.
func (e simEnv) Spawn(name string, producer actor.Producer) *actor.PID {
	n, shell := e.n, producer()
	if s, ok := shell.(*shardActor); ok && !slices.Contains(n.w.shards, s.index) {
		n.sys.node.Shards.Set(envelope.ShardStatus{Shard: s.index, Version: math.MaxInt32}) // so that no job waits for it
		return nil
	}
	a := n.newActor(name, producer)
	switch shell.(type) {
	case *shardActor:
		n.shards = append(n.shards, a)
	case *regionActor:
		n.regions = append(n.regions, a)
		a.start()
	case *subscriberActor:
		n.subscribers = append(n.subscribers, a)
	case *feedActor:
		n.feed = a
	case *settingsActor:
		n.writer = a
	}
	return a.pid
}

// Send also loses and delays messages within a node, if they are of a kind that their sender must be able to repeat.
func (e simEnv) Send(to *actor.PID, message any) {
	n, w := e.n, e.n.w
	a := n.actors[to]
	if a == nil {
		return
	}
	switch m := message.(type) {
	case user.Addressed, region.ApplyPlacements, shard.PlacementsConfirmed, feed.PlacementsPublished, feed.BlockImages, region.GetImages, subscriber.Answered, subscriber.StatusChanged, shard.ChunkPlanned:
		if !n.arriving {
			w.check.sent(m)
			w.send("message", func() { a.mailbox.put(m) })
			return
		}
	case subscriber.FromFeed:
		if _, isAnswer := m.Message.(feed.ColourReply); isAnswer && !n.arriving {
			w.send("message", func() { a.mailbox.put(m) })
			return
		}
	case feed.GetTiles:
		w.check.jobReads(w.running)
	case subscriber.RegisterAgain:
		if !slices.Contains(w.shards, m.Shard) {
			return
		}
	}
	a.mailbox.put(message)
}

// simActor runs one real shell, and is its actor.Context. Methods that no shell calls are left out.
type simActor struct {
	actor.Context
	n        *simNode
	pid      *actor.PID
	producer actor.Producer
	shell    actor.Actor
	mailbox  *mailbox
	message  any
	parent   *simActor
	children []*simActor
	poisoned []*simActor // children that stop after this message

	settingsAtJob uint64 // of the ops shard: the node's settings version when the last job was requested
}

func (n *simNode) newActor(name string, producer actor.Producer) *simActor {
	a := &simActor{n: n, pid: actor.NewPID(n.node.Address, name), producer: producer}
	a.mailbox = n.w.newMailbox(n, n.node.Address+"/"+name, a.receive)
	n.actors[a.pid] = a
	return a
}

func (a *simActor) Message() any              { return a.message }
func (a *simActor) Self() *actor.PID          { return a.pid }
func (a *simActor) Parent() *actor.PID        { return a.parent.pid }
func (a *simActor) Send(to *actor.PID, m any) { a.n.actors[to].mailbox.put(m) }

// SpawnNamed starts a user actor; there are no other children.
func (a *simActor) SpawnNamed(_ *actor.Props, name string) (*actor.PID, error) {
	c := a.n.newActor(a.pid.Id+"/"+name, a.n.sys.newUserActor)
	c.parent, a.children = a, append(a.children, c)
	c.start()
	return c.pid, nil
}

func (a *simActor) Poison(pid *actor.PID) {
	a.Send(pid, &actor.PoisonPill{})
	if pid != a.pid {
		a.poisoned = append(a.poisoned, a.n.actors[pid])
	}
}

func (a *simActor) start() {
	a.shell = a.producer()
	a.receive(&actor.Started{})
}

func (a *simActor) receive(m any) {
	if _, ok := m.(*actor.PoisonPill); ok {
		a.stop()
		return
	}
	w, outer := a.n.w, a.n.w.running
	w.running, a.message = a, m
	if ban, ok := m.(user.SetBan); ok {
		w.bans[ban.ReplyTo.Session-simBanSession].copies++
	}
	if place, ok := m.(user.PlaceTile); ok {
		w.check.requestReceived(a, place.Request.Nonce)
	}
	if _, ok := m.(shard.StartJob); ok {
		a.settingsAtJob = a.n.rules().Version()
	}
	a.shell.Receive(a)
	w.running = outer
	w.check.handled(a)
	a.stopPoisoned()
	if request, ok := m.(user.RequestPlacement); ok && w.faultHappens(w.scenario.staleRequest) {
		w.repeatAfterReload(a, request)
	}
}

// stopPoisoned lets poisoned children finish before their parent's next message, as the inline dispatcher does.
func (a *simActor) stopPoisoned() {
	slices.SortFunc(a.poisoned, func(x, y *simActor) int { return x.mailbox.compare(y.mailbox) })
	for _, c := range a.poisoned {
		for len(c.mailbox.queue) > 0 {
			c.mailbox.deliver()
		}
	}
	a.poisoned = nil
}

func (a *simActor) stop() {
	a.receive(&actor.Stopping{})
	a.receive(&actor.Stopped{})
	a.mailbox.close()
	delete(a.n.actors, a.pid)
	siblings := &a.n.regions
	if a.parent != nil {
		siblings = &a.parent.children
	}
	*siblings = slices.DeleteFunc(*siblings, func(o *simActor) bool { return o == a })
}

// restart does what protoactor does after a panic.
func (a *simActor) restart() {
	a.receive(&actor.Restarting{})
	for len(a.children) > 0 {
		a.children[0].stop()
	}
	a.start()
}

// simTask stands for a goroutine. It is a coroutine, so it runs only while the scheduler waits for it.
type simTask struct {
	run    func()
	sealer coreInstance // the core whose commit it sends
	next   func() (struct{}, bool)
	yield  func(struct{}) bool
	stop   func()
}

// taskStopped is the panic that unwinds a waiting task at the end of a seed.
type taskStopped struct{}

// Go runs f until it first waits. It reuses finished tasks, because new stacks are slow.
func (e simEnv) Go(f func()) {
	w := e.n.w
	i := slices.IndexFunc(w.tasks, func(t *simTask) bool { return t.run == nil })
	if i < 0 {
		t := new(simTask)
		t.next, t.stop = iter.Pull(t.loop)
		i, w.tasks = len(w.tasks), append(w.tasks, t)
	}
	w.tasks[i].run = f
	w.resume(w.tasks[i])
}

func (t *simTask) loop(yield func(struct{}) bool) {
	defer func() {
		if p := recover(); p != nil && p != (taskStopped{}) {
			panic(p)
		}
	}()
	t.yield = yield
	for more := true; more; more = yield(struct{}{}) {
		t.run()
		t.run, t.sealer = nil, coreInstance{}
	}
}

// wait suspends the task until resume is called.
func (t *simTask) wait() {
	if !t.yield(struct{}{}) {
		panic(taskStopped{})
	}
}

func (w *world) resume(t *simTask) {
	outer := w.task
	w.task = t
	t.next()
	w.task = outer
}

func (w *world) stopTasks() {
	for _, t := range w.tasks {
		t.stop()
	}
}

// sleep suspends the running task. It does not return if the node ends meanwhile.
func (n *simNode) sleep(ms int64, what string) {
	t := n.w.task
	n.later(ms, what, func() { n.w.resume(t) })
	t.wait()
}
