//go:build unix

package system_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// scenario is a sequence of faults on a cluster under load. Short ones run in `go test`, all of them in `make system-test`.
type scenario struct {
	name  string
	short bool
	run   func(*trial)
}

// scenarios lists all scenarios: faults of processes, the network, edges and the store, and overload.
var scenarios = slices.Concat(ownerScenarios, processScenarios, networkScenarios, edgeScenarios, storeScenarios, overloadScenarios)

var (
	long         = os.Getenv("PLACED_SYSTEM_LONG") != ""
	onlyScenario = os.Getenv("PLACED_SYSTEM_SCENARIO")
)

// trial is one run of a scenario.
//
// A scenario starts with begin, or with beginOn if it builds its own cluster. It injects each fault between f.fault and the function that
// this returns, checks progress with awaitUsers or awaitEveryone, and ends with finish.
type trial struct {
	t            *testing.T
	name         string
	c            *testCluster
	s            *storm // set under mu by stormOn
	began        time.Time
	stopResizing func() // set by startResizing; may be nil

	mu      sync.Mutex // guards what follows
	faults  []faultNote
	notes   []string
	checked bool
	// bounded is whether the trial also checked queues and memory under load (I7); finish does not.
	bounded bool
}

// faultNote is a fault and when it was, as time since the trial began.
type faultNote struct {
	what     string
	from, to time.Duration // to is 0 while it lasts
}

// usual is the load of most scenarios, for a board made with usualFlags.
func usual() workload {
	return workload{users: 24, mirrors: 6, area: board.Rect{Width: 300, Height: 250}, colours: 16, attack: 0.1, contested: 6, impatient: 0.1}
}

// usualFlags make a board of nine blocks on which people place often.
var usualFlags = []string{"--width", "300", "--height", "250", "--cooldown", "200ms"}

// begin starts a cluster with usualFlags and o.flags, and a storm on it. It returns when every user has placed a tile.
func (f *trial) begin(o setup, l workload) {
	f.t.Helper()
	o.flags = append(slices.Clone(usualFlags), o.flags...)
	f.use(startCluster(f.t, o), l)
}

// use is like begin, for a cluster that is already running.
func (f *trial) use(c *testCluster, l workload) {
	f.t.Helper()
	f.c = c
	f.stormOn(c.list, l)
}

// stormOn starts the storm on the given nodes, and returns when every user has placed a tile.
func (f *trial) stormOn(nodes []*node, l workload) {
	f.t.Helper()
	s := startStormOn(f.t, nodes, l)
	f.mu.Lock()
	f.s = s
	f.mu.Unlock()
	s.awaitEveryone()
}

// fault records the start of a fault. Calling end records its end.
func (f *trial) fault(format string, a ...any) (end func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	i := len(f.faults)
	f.faults = append(f.faults, faultNote{what: fmt.Sprintf(format, a...), from: time.Since(f.began)})
	f.t.Logf("%s: %s", f.faults[i].from.Round(time.Millisecond), f.faults[i].what)
	return func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.faults[i].to = time.Since(f.began)
	}
}

// note puts a figure or a remark into the report.
func (f *trial) note(format string, a ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.notes = append(f.notes, fmt.Sprintf(format, a...))
	f.t.Log(f.notes[len(f.notes)-1])
}

// finish ends the trial. Every user must place again (I9), and every running node must agree with the answers that users got.
func (f *trial) finish() {
	f.t.Helper()
	if f.stopResizing != nil {
		f.stopResizing()
	}
	f.s.awaitEveryone()
	f.linear(f.s.finishOn(f.c))
	f.checked = true
}

// checkAborted checks the journals of a trial that gave up, for example because a user was stuck. They often show the cause.
func (f *trial) checkAborted() {
	if f.checked || f.s == nil {
		return
	}
	f.s.loop()
	f.s.closeSessions()
	f.s.stop()
	for _, n := range f.c.running() {
		n.kill()
	}
	j := f.c.journals()
	j.checkAnswers(f.t, f.s.ledger)
	j.checkCooldowns(f.t, f.s.ledger)
}

// linear checks that the history of every user and of every tile that was read is linearizable.
func (f *trial) linear(j *journals) {
	f.t.Helper()
	var faults []span
	for _, n := range f.faults {
		s := span{from: f.began.Add(n.from)}
		if n.to > 0 {
			s.to = f.began.Add(n.to)
		}
		faults = append(faults, s)
	}
	begin := time.Now()
	h := historiesOf(f.s.ledger, j, faults)
	wrong, operations := h.check(linearWithin)
	for _, w := range wrong {
		f.s.violated(w.invariant, "%s", w.why)
	}
	f.note("Histories of %d users and %d tiles with %d operations (%d reads went unanswered), checked in %v; %d are wrong.",
		len(h.users), len(h.tiles), operations, f.s.ledger.missed, time.Since(begin).Round(time.Millisecond), len(wrong))
}

// TestFaults is the campaign.
func TestFaults(t *testing.T) {
	t.Parallel()
	chosen := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool {
		if onlyScenario != "" {
			return s.name != onlyScenario
		}
		return !s.short && !long
	})
	if onlyScenario != "" && len(chosen) == 0 {
		var names []string
		for _, s := range scenarios {
			names = append(names, s.name)
		}
		t.Fatalf("no scenario %q; there are: %s", onlyScenario, strings.Join(names, ", "))
	}
	report := newCampaignReport(t)
	for i, s := range chosen {
		t.Run(s.name, func(t *testing.T) {
			f := &trial{t: t, name: s.name, began: time.Now()}
			t.Logf("scenario %d of %d", i+1, len(chosen))
			defer report.add(f)
			defer f.progress()()
			defer f.checkAborted()
			s.run(f)
			if !f.checked {
				t.Error("the scenario did not call finish")
			}
		})
	}
	report.end()
}
