//go:build integration && unix

package system

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
)

// scenario is a sequence of faults on a cluster under load. Short ones run in `make test-processes`, all of them in `make system-test`.
type scenario struct {
	name     string
	short    bool
	parallel bool // it mostly waits, so others may run at the same time
	run      func(*trial)
}

// scenariosByPart has all scenarios, under the part of `make system-test` that runs them.
var scenariosByPart = map[string][]scenario{
	"processes":    slices.Concat(ownerScenarios, processScenarios),
	"network":      slices.Concat(networkScenarios, edgeScenarios, overloadScenarios),
	"cassandra":    storeScenarios,
	"upgrades":     upgradeScenarios,
	"kubernetes":   kubernetesScenarios,
	"table":        quickCells(),
	"table-ring":   ringCells(),
	"table-shared": sharedScenarios(),
}

var (
	long         = os.Getenv("PLACED_SYSTEM_LONG") != ""
	onlyPart     = os.Getenv("PLACED_SYSTEM_PART")
	onlyScenario = os.Getenv("PLACED_SYSTEM_SCENARIO")
)

// trial is one run of a scenario.
//
// A scenario starts with begin, or with beginOn if it builds its own cluster. It injects each fault between tr.fault and the function that
// this returns, checks progress with awaitUsers or awaitEveryone, and ends with finish.
type trial struct {
	t            *testing.T
	name         string
	stores       *tableStores // shared by all trials
	cluster      *testCluster
	storm        *storm // set under mu by stormOn
	began        time.Time
	stopResizing func() // set by startResizing; may be nil

	mu      sync.Mutex // guards what follows
	faults  []faultNote
	notes   []string
	checked bool
	// bounded is whether the trial also checked queues and memory under load (I7); finish does not.
	bounded bool
	// figures is the trial's row in the fault table, if it has checked I10.
	figures string
	// sharedFigures is its row in the table of shared overloads, if it has checked I11.
	sharedFigures string
}

// faultNote is a fault and when it was, as time since the trial began.
type faultNote struct {
	what     string
	from, to time.Duration // to is 0 while it lasts
}

// defaultLoad is the load of most scenarios, for a board made with defaultFlags.
func defaultLoad() workload {
	return workload{users: 24, mirrors: 6, area: board.Rect{Width: 300, Height: 250}, colours: 16, attack: 0.1, contested: 6, impatient: 0.1}
}

// defaultFlags make a board of nine blocks on which people place often.
var defaultFlags = []string{"--width", "300", "--height", "250", "--cooldown", "200ms"}

// begin starts a cluster with defaultFlags and o.flags, and a storm on it. It returns when every user has placed a tile.
func (tr *trial) begin(o setup, l workload) {
	tr.t.Helper()
	o.flags = append(slices.Clone(defaultFlags), o.flags...)
	tr.beginOn(startCluster(tr.t, o), l)
}

// beginOn is like begin, for a cluster that is already running.
func (tr *trial) beginOn(c *testCluster, l workload) {
	tr.t.Helper()
	tr.cluster = c
	tr.stormOn(c.nodes, l)
}

// stormOn starts the storm on the given nodes, and returns when every user has placed a tile.
func (tr *trial) stormOn(nodes []*node, l workload) {
	tr.t.Helper()
	s := startStormOn(tr.t, nodes, l)
	tr.mu.Lock()
	tr.storm = s
	tr.mu.Unlock()
	s.awaitEveryone()
}

// fault records the start of a fault. Calling end records its end.
func (tr *trial) fault(format string, a ...any) (end func()) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	i := len(tr.faults)
	tr.faults = append(tr.faults, faultNote{what: fmt.Sprintf(format, a...), from: time.Since(tr.began)})
	tr.t.Logf("%s: %s", tr.faults[i].from.Round(time.Millisecond), tr.faults[i].what)
	return func() {
		tr.mu.Lock()
		defer tr.mu.Unlock()
		tr.faults[i].to = time.Since(tr.began)
	}
}

// note puts a figure or a remark into the report.
func (tr *trial) note(format string, a ...any) {
	tr.mu.Lock()
	defer tr.mu.Unlock()
	tr.notes = append(tr.notes, fmt.Sprintf(format, a...))
	tr.t.Log(tr.notes[len(tr.notes)-1])
}

// finish ends the trial. Every user must place again (I9), and every running node must agree with the answers that users got.
func (tr *trial) finish() *journals {
	tr.t.Helper()
	if tr.stopResizing != nil {
		tr.stopResizing()
	}
	tr.storm.awaitEveryone()
	j := tr.storm.finishOn(tr.cluster)
	tr.checkLinearizable(j)
	tr.checked = true
	return j
}

// checkAborted checks the journals of a trial that gave up, for example because a user was stuck. They often show the cause.
func (tr *trial) checkAborted() {
	if tr.checked || tr.storm == nil {
		return
	}
	tr.storm.cancel()
	tr.storm.closeSessions()
	tr.storm.stop()
	for _, n := range tr.cluster.running() {
		n.kill()
	}
	j := tr.cluster.journals()
	j.checkAnswers(tr.t, tr.storm.recorder)
	j.checkCooldowns(tr.t, tr.storm.recorder)
}

// checkLinearizable checks that the history of every user and of every tile that was read is linearizable.
func (tr *trial) checkLinearizable(j *journals) {
	tr.t.Helper()
	var faults []span
	for _, n := range tr.faults {
		s := span{from: tr.began.Add(n.from)}
		if n.to > 0 {
			s.to = tr.began.Add(n.to)
		}
		faults = append(faults, s)
	}
	begin := time.Now()
	h := historiesOf(tr.storm.recorder, j, faults)
	wrong, operations := h.check(linearizeTimeout)
	for _, w := range wrong {
		tr.storm.violated(w.invariant, "%s", w.why)
	}
	tr.note("Histories of %d users and %d tiles with %d operations (%d reads went unanswered), checked in %v; %d are wrong.",
		len(h.users), len(h.tiles), operations, tr.storm.recorder.failedReads, time.Since(begin).Round(time.Millisecond), len(wrong))
}

// chooseScenarios returns the scenarios that the environment asks for. By default, those are the short ones.
func chooseScenarios(t *testing.T) (chosen []scenario) {
	pattern, err := regexp.Compile("^(" + onlyScenario + ")$")
	if err != nil {
		t.Fatalf("the scenario must be a name or a regular expression: %v", err)
	}
	var names []string
	for _, part := range slices.Sorted(maps.Keys(scenariosByPart)) {
		for _, s := range scenariosByPart[part] {
			names = append(names, s.name)
			wanted := s.short || long
			switch {
			case onlyScenario != "":
				wanted = pattern.MatchString(s.name)
			case onlyPart != "":
				wanted = part == onlyPart
			}
			if wanted {
				chosen = append(chosen, s)
			}
		}
	}
	if len(chosen) == 0 {
		t.Fatalf("no scenario fits %q; there are: %s", cmp.Or(onlyScenario, onlyPart), strings.Join(names, ", "))
	}
	return chosen
}

// TestFaults is the campaign.
func TestFaults(t *testing.T) {
	t.Parallel()
	chosen := chooseScenarios(t)
	report := newCampaignReport(t)
	t.Cleanup(report.end)
	stores := &tableStores{t: t}
	for i, s := range chosen {
		t.Run(s.name, func(t *testing.T) {
			if s.parallel {
				t.Parallel()
			}
			tr := &trial{t: t, name: s.name, stores: stores, began: time.Now()}
			t.Logf("scenario %d of %d", i+1, len(chosen))
			defer report.add(tr)
			defer report.saveLogs(tr)
			defer tr.progress()()
			defer tr.checkAborted()
			s.run(tr)
			if !tr.checked {
				t.Error("the scenario did not call finish")
			}
		})
	}
}

func (tr *trial) must(err error) {
	tr.t.Helper()
	if err != nil {
		tr.t.Fatal(err)
	}
}

// number returns a node's position in the cluster, starting at 1.
func (tr *trial) number(n *node) int { return slices.Index(tr.cluster.nodes, n) + 1 }

// awaitRecovery waits until all nodes that run see each other, and everybody places.
func (tr *trial) awaitRecovery() {
	tr.t.Helper()
	nodes := tr.cluster.running()
	for _, n := range nodes {
		tr.cluster.awaitMembers(n, len(nodes))
	}
	tr.storm.awaitEveryone()
}
