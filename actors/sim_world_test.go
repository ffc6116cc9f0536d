package actors

// The simulation runs the real actors of several nodes, shells and cores, under one seeded scheduler on a store in memory. Nothing runs
// in parallel, and the seed is the only source of time and randomness. So a failing seed replays exactly:
//
//	go test ./actors -run TestSimSeed -sim.seed=N
//
// sim_world_test.go    scheduler, time, network
// sim_env_test.go      what replaces protoactor, goroutines and timers
// sim_node_test.go     a node
// sim_net_test.go      between the nodes: views and packets
// sim_store_test.go    the store, and how it answers
// sim_client_test.go   users and their sessions
// sim_mirror_test.go   what a session knows of the board
// sim_faults_test.go   crashes, two owners, wrong clocks
// sim_clocks_test.go   nodes with different clocks that contest the shards
// sim_operator_test.go settings, bans, jobs
// sim_check_test.go    what must hold at every commit
// sim_answers_test.go  what must hold at every answer
// sim_settle_test.go   what must hold once the faults have stopped
// sim_mutants_test.go  code broken on purpose

import (
	"fmt"
	"math/rand/v2"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/cluster"
	"github.com/placed-board/placed/store/mem"
)

// scenario holds the size and the fault rates of one seed.
type scenario struct {
	nodes       int
	users       int
	steps       int
	slotsMax    int
	subscribers int
	crowd       int // viewers of one subscriber above which its writes are paced
	speed       int // most messages and events per step; at a low speed, mailboxes fill up

	// Probabilities per message that may cross nodes.
	lose, repeat, late, veryLate float64

	// Probabilities per call of the store.
	storeUnknown float64 // a commit times out, applied or not
	storeLate    float64 // a commit times out, and is applied later
	storeRival   float64 // another owner commits too
	storeSlow    float64 // the call takes up to 2 s
	storeFail    float64 // the call returns an error

	// Probabilities per step. world.faults and world.passTime show what they trigger.
	wrongView, cut, drain, pause, outage                    float64
	crashActor, crashNode, crashFeed, reload, retireRegions float64
	settings, ban, job, idle, snapshot                      float64
	stall, reconnect, clockShift, timeJump, health          float64

	skewedClock  float64 // per node: its clock is seconds off
	slowActor    float64 // per actor: it rarely gets to run
	staleRequest float64 // per request of a user to its shard: it arrives again after a reload

	// Only contested seeds set these (see sim_clocks_test.go).
	skewsMs       []int64 // per node: how far its clock is ahead
	claim, status float64 // per step: a node claims all shards and regions, or sends its status
	noTurn        float64 // per placement: it names no turn, in addition to the usual tenth
	retryAccepted float64 // per accepted placement: the user sends it again
}

// simFailure is what a check panics with.
type simFailure struct{ invariant, what string }

// world is everything that one seed runs.
type world struct {
	seed             uint64
	rand             *rand.Rand
	scenario         scenario
	nowMs            int64
	step             int
	quiet            bool  // faults have stopped
	lastPlacementsMs int64 // when users make their last placements
	stored           *mem.Data
	storeDown        bool // the store answers nothing
	storeUpAtMs      int64
	nodes            []*simNode
	zombies          []*simNode // old processes that keep running beside their successors
	formerMembers    []cluster.Member
	hops             int // how often the current message has crossed the network
	events           []simEvent
	mailboxes        int        // how many were made
	ready            []*mailbox // mailboxes with messages; sorted, so that map iteration in the product cannot change a run
	running          *simActor  // the actor that is handling a message
	tasks            []*simTask
	task             *simTask // the task that is running
	clients          []*simClient
	shards           []int // the shards in use; the last one is the ops shard
	check            *checker
	bans             []*simBan
	jobs             []*simJob

	tracing bool
	trace   []string
}

// simEvent runs once, at atMs or later.
type simEvent struct {
	atMs int64
	what string
	run  func()
}

// mailbox holds the messages of one actor. It keeps their order and loses none.
type mailbox struct {
	w       *world
	n       *simNode // nil if the mailbox belongs to no node
	name    string
	queue   []any
	receive func(any)
	number  int
	listed  bool
	closed  bool
	slow    float64 // the probability that the scheduler skips it
}

func (w *world) newMailbox(n *simNode, name string, receive func(any)) *mailbox {
	w.mailboxes++
	b := &mailbox{number: w.mailboxes, w: w, n: n, name: name, receive: receive}
	if w.faultHappens(w.scenario.slowActor) {
		b.slow = 0.8 + 0.19*w.rand.Float64()
	}
	return b
}

// put adds a message to the mailbox, unless its process has ended. Sessions have no process.
func (b *mailbox) put(m any) {
	if b.closed || b.n != nil && !b.n.up {
		return
	}
	b.queue = append(b.queue, b.w.withHops(m))
	if !b.listed {
		b.listed = true
		i, _ := slices.BinarySearchFunc(b.w.ready, b, (*mailbox).compare)
		b.w.ready = slices.Insert(b.w.ready, i, b)
	}
}

func (b *mailbox) compare(o *mailbox) int { return b.number - o.number }

func (b *mailbox) close() { b.closed, b.queue = true, nil }

// deliver handles the oldest message.
func (b *mailbox) deliver() {
	w, m := b.w, b.queue[0]
	b.queue, w.hops = slices.Delete(b.queue, 0, 1), 0
	if h, ok := m.(relayed); ok {
		m, w.hops = h.message, h.hops
	}
	if w.tracing {
		w.log("%s gets %T%+v", b.name, m, m)
	}
	b.receive(m)
	w.hops = 0
}

// deliverFrom delivers a message from w.ready[i].
func (w *world) deliverFrom(i int) {
	b := w.ready[i]
	if len(b.queue) <= 1 {
		b.listed, w.ready = false, slices.Delete(w.ready, i, i+1)
	}
	if len(b.queue) > 0 {
		b.deliver()
	}
}

func (w *world) log(format string, args ...any) {
	if w.tracing {
		w.trace = append(w.trace, fmt.Sprintf("%5d %7d ", w.step, w.nowMs)+shorten(fmt.Sprintf(format, args...)))
	}
}

func shorten(s string) string {
	s = strings.ReplaceAll(s, "github.com/placed-board/placed/", "")
	if len(s) > 300 {
		s = s[:300] + "..."
	}
	return s
}

func (w *world) fail(invariant, format string, args ...any) {
	panic(simFailure{invariant, fmt.Sprintf(format, args...)})
}

// faultHappens reports whether a fault with this probability happens now: never once the world is quiet.
func (w *world) faultHappens(p float64) bool { return !w.quiet && p > 0 && w.rand.Float64() < p }

func (w *world) chance(p float64) bool { return w.rand.Float64() < p }

// between returns a number from a to b.
func (w *world) between(a, b int64) int64 { return a + w.rand.Int64N(b-a+1) }

func (w *world) after(ms int64, what string, run func()) {
	w.events = append(w.events, simEvent{w.nowMs + ms, what, run})
}

// delay returns a random latency for a message.
func (w *world) delay() int64 {
	switch {
	case w.quiet:
		return 0 // any delay would last a whole step of the quiet phase, and look like clock skew
	case w.chance(0.6):
		return w.between(0, 5)
	case w.faultHappens(w.scenario.late):
		return w.between(100, 4000)
	case w.faultHappens(w.scenario.veryLate):
		return w.between(4000, 40_000)
	}
	return w.between(0, 60)
}

// send carries a message that may cross nodes: it may be lost, repeated, delayed, and overtaken by others.
func (w *world) send(what string, deliver func()) {
	if w.faultHappens(w.scenario.lose) {
		w.log("lost: %s", what)
		return
	}
	w.after(w.delay(), what, deliver)
	if w.faultHappens(w.scenario.repeat) {
		w.after(w.delay(), what, deliver)
	}
}

// runRandomEvent tries a few random events, and runs the first one that is due.
func (w *world) runRandomEvent() {
	for try := 0; try < 6 && len(w.events) > 0; try++ {
		if i := w.rand.IntN(len(w.events)); w.events[i].atMs <= w.nowMs {
			w.runEvent(i)
			return
		}
	}
}

func (w *world) runEvent(i int) {
	e := w.events[i]
	last := len(w.events) - 1
	w.events[i] = w.events[last]
	w.events[last] = simEvent{}
	w.events = w.events[:last]
	w.log("event: %s", e.what)
	e.run()
}

// run runs the phase with faults, then lets the world settle.
func (w *world) run() {
	for w.step = 0; w.step < w.scenario.steps; w.step++ {
		w.passTime()
		for range 1 + w.rand.IntN(w.scenario.speed) {
			w.work()
		}
		w.tickSome()
		w.clientsAct()
		w.faults()
		w.check.bounds(w)
	}
	w.settle()
}

func (w *world) passTime() {
	switch {
	case w.faultHappens(w.scenario.timeJump):
		w.nowMs += w.between(500, 15_000)
	case w.chance(0.5):
		w.nowMs += w.between(1, 20)
	}
}

// work lets one actor handle a message, or one event happen.
func (w *world) work() {
	if n := len(w.ready); n > 0 && w.chance(0.7) {
		if i := w.rand.IntN(n); !w.faultHappens(w.ready[i].slow) && (w.ready[i].n == nil || !w.ready[i].n.isPaused()) {
			w.deliverFrom(i)
		}
		return
	}
	w.runRandomEvent()
}

// runUntilIdle works until nothing is left to do at this moment.
func (w *world) runUntilIdle() {
	for n := 0; ; n++ {
		if n > 200_000 {
			w.fail("stuck", "work never ends: %d mailboxes, %d events", len(w.ready), len(w.events))
		}
		if k := len(w.ready); k > 0 {
			w.deliverFrom(w.rand.IntN(k))
			continue
		}
		due := slices.IndexFunc(w.events, func(e simEvent) bool { return e.atMs <= w.nowMs })
		if due < 0 {
			return
		}
		w.runEvent(due)
	}
}

// simResult tells how a seed ended.
type simResult struct {
	failure    *simFailure
	stack      string
	trace      []string
	placements int
}

// runSeed runs one seed, and recovers panics of its checks and of the cores.
func runSeed(seed uint64, tracing bool) (result simResult) {
	w := newWorld(seed, tracing)
	defer w.stopTasks()
	defer func() {
		if p := recover(); p != nil {
			f, ok := p.(simFailure)
			if !ok {
				f = simFailure{"panic", fmt.Sprint(p)}
				result.stack = string(debug.Stack())
			}
			result.failure = &f
		}
		result.trace = w.trace
		result.placements = w.check.placements
	}()
	w.run()
	return result
}

// newWorld makes the world of a seed at its start.
func newWorld(seed uint64, tracing bool) *world {
	w := &world{
		seed: seed, rand: rand.New(rand.NewPCG(seed, 0x706c6163)), tracing: tracing,
		nowMs: 1_000_000, stored: mem.NewData(),
	}
	w.scenario = w.drawScenario()
	w.check = newChecker(w)
	w.chooseShards()
	w.createBoard()
	for i := range w.scenario.nodes {
		w.nodes = append(w.nodes, newSimNode(w, i))
	}
	for _, n := range w.nodes {
		n.serving = true
		n.start()
	}
	for _, n := range w.nodes {
		n.setTrueView()
	}
	w.makeClients()
	return w
}

// drawScenario draws the fault rates of a seed. Each kind of fault is on or off, so that some seeds test it alone.
func (w *world) drawScenario() scenario {
	if w.seed%simContestedEvery == 0 {
		return w.drawContestedScenario()
	}
	p := func(most float64) float64 {
		if w.chance(0.4) {
			return 0
		}
		return most * w.rand.Float64()
	}
	return scenario{
		nodes: []int{1, 1, 1, 2, 2, 3, 3, 4}[w.rand.IntN(8)], users: 2 + w.rand.IntN(5), steps: 150 + w.rand.IntN(600), slotsMax: 1 + w.rand.IntN(4),
		lose: p(0.2), repeat: p(0.2), late: p(0.2), veryLate: p(0.02), subscribers: 1 + w.rand.IntN(2),
		crowd: w.rand.IntN(6), speed: []int{5, 15, 40}[w.rand.IntN(3)],
		wrongView: p(0.03), cut: p(0.004), drain: p(0.004), pause: p(0.006), skewedClock: p(0.2),
		storeUnknown: p(0.2), storeLate: p(0.2), storeRival: p(0.03), storeSlow: p(0.3), storeFail: p(0.1), outage: p(0.004),
		crashActor: p(0.02), crashNode: p(0.004), crashFeed: p(0.003),
		reload: p(0.01), clockShift: p(0.01), settings: p(0.02), ban: p(0.01),
		job: p(0.005), idle: p(0.05), snapshot: p(0.02),
		stall: p(0.05), reconnect: p(0.02), timeJump: p(0.02), staleRequest: p(0.5), retireRegions: p(0.02), health: p(0.01), slowActor: p(0.4),
	}
}

// simNames are user names by shard.
var simNames = func() map[int][]board.UserID {
	names := map[int][]board.UserID{}
	for i := range 2000 {
		id := board.UserID(fmt.Sprintf("u%d", i))
		names[id.Shard()] = append(names[id.Shard()], id)
	}
	return names
}()
