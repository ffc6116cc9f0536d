package model

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"github.com/placed-board/placed/client"
)

const (
	// stepsPerSeed is how many random steps a seed has. Its scene adds about ten.
	stepsPerSeed = 40
	// waitLimit is how long the node may take to agree with the model. Then the seed fails.
	waitLimit = 30 * time.Second
)

// Node is the node under test. Its board must be new, have FirstSize and no cooldown.
type Node interface {
	// Start stops the node if it runs, starts it, and returns where players and operators reach it.
	Start() (publicURL string, admin *client.Admin, _ error)
	// Restore stops the node, and restores a backup.
	Restore(Restore) error
	// HasContinuousBackup reports whether Restore can do without an archive. Its timer never fires during a game.
	HasContinuousBackup() bool
	// EmptyContinuousBackup deletes all copies, if there are any.
	EmptyContinuousBackup() error
	// CopyDisk stops the node, and returns a copy of its folder "board".
	CopyDisk() (string, error)
	// SetDiskBack stops the node, and replaces its folder "board" by such a copy.
	SetDiskBack(disk string) error
	// SolveCaptcha returns the token of a solved captcha.
	SolveCaptcha() string
	// CrashAfter lets the store take this many more writes. It loses all later ones, until the next Start.
	CrashAfter(writes int)
	// Crashed reports whether the store has lost a write.
	Crashed() bool
}

// Restore says what to restore, and where.
type Restore struct {
	Archive   []byte    // nil for the continuous backup
	At        time.Time // of a copy in that; zero for the newest
	Unsent    bool      // the server is lost, so the node sends nothing when it stops
	OverBoard bool      // otherwise the store is empty. Without an archive, so is the whole data directory
	Exact     bool
}

// Step is an action with the random numbers for its choices.
// An action chooses among what exists, so every list of steps can be played.
type Step struct {
	action action
	dice   []int
}

// Moves reports whether the step takes the board to an empty store.
func (s Step) Moves() bool { return s.action.name == "move" }

// NeedsContinuousBackup reports whether the step does nothing on a node without one.
func (s Step) NeedsContinuousBackup() bool {
	return slices.Contains([]string{"restore --at", "lose the server", "rehearse"}, s.action.name)
}

// Steps returns the steps of a seed from 1 up, without the actions that have one of these names.
func Steps(seed int, without ...string) []Step {
	var weighted []action
	for _, a := range actions {
		weighted = append(weighted, slices.Repeat([]action{a}, a.weight)...)
	}
	steps := rapid.Custom(func(t *rapid.T) (steps []Step) {
		// rapid prefers the first items of a list. After a shuffle, each seed has its own favourite actions.
		choice := rapid.SampledFrom(rapid.Permutation(weighted).Draw(t, "order"))
		dice := rapid.SliceOfN(rapid.IntRange(0, 1<<16), 8, 8)
		for range stepsPerSeed {
			steps = append(steps, Step{choice.Draw(t, "action"), dice.Draw(t, "dice")})
		}
		return steps
	}).Example(seed)
	return filter(withScene(steps, seed), func(s Step) bool { return !slices.Contains(without, s.action.name) })
}

// Shorten leaves out each step that a failure does not need. It returns the error of the shortest list.
func Shorten(steps []Step, err error, play func([]Step) error) error {
	for before := len(steps) + 1; len(steps) < before; {
		before = len(steps)
		for i := range slices.Backward(steps) {
			shorter := slices.Delete(slices.Clone(steps), i, i+1)
			if shorterErr := play(shorter); shorterErr != nil {
				steps, err = shorter, shorterErr
			}
		}
	}
	return err
}

// game is one run of some steps.
type game struct {
	model

	ctx   context.Context
	node  Node
	url   string
	admin *client.Admin
	pause time.Duration

	now   int64   // when the current action began
	times []int64 // of all actions so far
	dice  []int   // what is left for the current action
	story []string

	backups, copies, disks []snapshot

	seconds []int64 // at which the past is compared
	stream  listener

	watcher string // the token with which visitors see a private board

	protectedAt   int64 // when the last protection was made
	crashIsComing bool
	lastCrash     int64 // when the node last lost writes
}

// failure is the panic value that ends a game, or one attempt of a reader.
type failure struct{ error }

func check(err error) {
	if err != nil {
		panic(failure{err})
	}
}

func must[T any](v T, err error) T {
	check(err)
	return v
}

// try returns the error that f has passed to check or must.
func try(f func()) (err error) {
	defer func() {
		r := recover()
		if failed, ok := r.(failure); ok {
			err = failed.error
		} else if r != nil {
			panic(r)
		}
	}()
	f()
	return nil
}

// Play runs steps against a node and the model. Its error lists the actions, and says where the two differ.
// pause is the time between two actions. It must be enough for a change to reach an edge, and at least 2 ms.
func Play(ctx context.Context, node Node, steps []Step, pause time.Duration) error {
	g := &game{ctx: ctx, node: node, pause: pause}
	g.settings = []settings{{size: FirstSize}}
	err := try(func() {
		g.startNewEpoch()
		g.watcher = g.signUpAs("Watcher")
		for range 3 {
			g.play(Step{action: action{run: (*game).join}})
		}
		for _, step := range steps {
			g.play(step)
		}
		g.play(Step{action: action{run: (*game).look}})
	})
	if err != nil {
		return fmt.Errorf("%s\n%w", strings.Join(g.story, "\n"), err)
	}
	return nil
}

func (g *game) play(step Step) {
	g.dice = step.dice
	g.nextMoment()
	step.action.run(g)
	g.revealSurprises()
	g.awaitJobs()
}

// nextMoment begins an action. All that the node does for it has a time between g.now and that of the next action.
func (g *game) nextMoment() {
	time.Sleep(g.pause)
	g.recoverFromCrash()
	g.now = time.Now().UnixMilli()
	g.times = append(g.times, g.now)
}

// tell adds the current action to the story.
func (g *game) tell(format string, args ...any) {
	g.story = append(g.story, fmt.Sprintf("%3d. ", g.number(g.now))+fmt.Sprintf(format, args...))
}

// number returns the number that the story gives to the action at a time.
func (g *game) number(at int64) int {
	return len(filter(g.times, func(t int64) bool { return t <= at }))
}

// roll returns a random number below n.
func (g *game) roll(n int) int {
	die := g.dice[0]
	g.dice = append(slices.Clone(g.dice[1:]), die/n)
	return die % n
}

// pick returns a random item, or the zero value if there is none.
func pick[T any](g *game, list []T) (item T) {
	if len(list) > 0 {
		item = list[len(list)-1-g.roll(len(list))] // small numbers are more likely, and so are new items
	}
	return item
}

// eventually repeats f until it passes, and starts the node again whenever it has crashed.
func (g *game) eventually(f func()) {
	deadline := time.Now().Add(waitLimit)
	for wait := 10 * time.Millisecond; ; wait = min(4*wait, 2*time.Second) {
		err := try(f)
		if !g.recoverFromCrash() && (err == nil || time.Now().After(deadline)) {
			check(err)
			return
		}
		time.Sleep(wait)
	}
}

func (g *game) start() {
	var err error
	g.url, g.admin, err = g.node.Start()
	check(err)
	g.crashIsComing = false
	g.eventually(func() { g.get("/readyz") })
}

// recoverFromCrash starts the node again if it has crashed, and reports whether it has.
func (g *game) recoverFromCrash() bool {
	if !g.node.Crashed() {
		return false
	}
	g.tell("the node crashes, and starts again")
	g.lastCrash = g.now
	g.start()
	return true
}

// awaitJobs waits until the node has carried out all decisions.
func (g *game) awaitJobs() {
	g.eventually(func() {
		for _, r := range g.removals {
			if state := must(g.admin.Removal(g.ctx, r.id)).State; state != "done" && state != "undone" {
				check(fmt.Errorf("the removal of %s is still %s", r.player.name, state))
			}
		}
		for _, job := range must(g.admin.Jobs(g.ctx)) {
			if !job.Done {
				check(fmt.Errorf("this job does not finish: %+v", job))
			}
		}
	})
}
