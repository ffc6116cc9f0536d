//go:build unix

package system_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"
)

// mutantTimeout bounds one run of a scenario with a mutant.
const mutantTimeout = 6 * time.Minute

// ownerScenarios move partitions back and forth between nodes.
var ownerScenarios = []scenario{
	{name: "owners change", run: ownersChange},
	{name: "unknown nodes", run: unknownNodes},
}

// ownersChange pauses a node until others take over its partitions, resumes it, and finally kills it.
func ownersChange(tr *trial) {
	tr.begin(setup{}, defaultLoad())
	tr.startResizing(time.Second)
	first, third := tr.cluster.nodes[0], tr.cluster.nodes[2]
	for range 2 {
		endFault := tr.fault("SIGSTOP of a node until the others take over")
		third.signal(syscall.SIGSTOP)
		tr.cluster.awaitMembers(first, clusterNodes-1)
		tr.storm.awaitUsersNotOn(third)
		third.signal(syscall.SIGCONT)
		tr.cluster.awaitMembers(third, clusterNodes)
		endFault()
		tr.storm.awaitEveryone()
	}
	endFault := tr.fault("kill -9 of a node")
	third.kill()
	tr.storm.awaitUsersNotOn(third)
	third.start()
	endFault()
	tr.cluster.awaitMembers(first, clusterNodes)
	tr.finish()
}

// unknownNodes runs two nodes that share a store but no cluster, so each believes that it owns everything. Then one restarts as a
// member.
func unknownNodes(tr *trial) {
	c := startCluster(tr.t, setup{nodes: 1, flags: defaultFlags})
	first, second := c.nodes[0], c.startNonMember()
	endFault := tr.fault("two nodes do not know of each other")
	l := defaultLoad()
	l.attack = 0.3
	tr.beginOn(c, l)
	tr.storm.awaitAccepted(conflictPlacements)
	second.stop()
	second.flags[slices.Index(second.flags, "--join")+1] = c.gossip[0]
	second.start()
	c.awaitMembers(first, 2)
	endFault()
	tr.finish()
}

// conflictPlacements is the length of that conflict, in placements.
const conflictPlacements = 600

// mutants lists the builds with one rule broken (testdata/mutants). Each names a scenario, which must report one of the listed
// invariants.
var mutants = []struct {
	name, scenario string
	violated       []string
}{
	{"fence", "unknown nodes", []string{"I1", "I2", "I3"}},
	{"early", "killed node", []string{"I2", "I3"}}, // a lost placement, or an acceptance that was not final
	{"gap", "owners change", []string{"I5"}},
	{"stale", "owners change", []string{"I1", "I3"}},
	{"room", "overload", []string{"I7"}},
}

var violatedInReport = regexp.MustCompile(`(I\d) \*\*violated\*\*`)

// TestMutants proves that the campaign can fail: each mutant has to be caught by an invariant, and the scenarios pass with
// the same build when nothing is broken. Each runs in a process of its own, so that its failure is not this test's.
func TestMutants(t *testing.T) {
	if os.Getenv("PLACED_SYSTEM_MUTANTS") == "" {
		t.Skip("this is make system-mutants")
	}
	host := sharedHost(t)
	var baselines []string
	for _, m := range mutants {
		if !slices.Contains(baselines, m.scenario) {
			baselines = append(baselines, m.scenario)
			t.Run("none: "+m.scenario, func(t *testing.T) {
				if found, passed, output := tryMutant(t, host, "", m.scenario); !passed || len(found) > 0 {
					t.Errorf("passed is %v, violated %v, without a mutant:\n%s", passed, found, tail(output, 4000))
				}
			})
		}
		t.Run(m.name, func(t *testing.T) {
			found, passed, output := tryMutant(t, host, m.name, m.scenario)
			caught := slices.ContainsFunc(found, func(i string) bool { return slices.Contains(m.violated, i) })
			if passed || !caught {
				t.Errorf("the mutant survived: passed is %v, violated %v, want one of %v:\n%s", passed, found, m.violated, tail(output, 4000))
			}
			t.Logf("scenario %q found violated: %s", m.scenario, strings.Join(found, ", "))
		})
	}
}

// tryMutant runs a scenario with a mutant and returns the invariants that it found violated.
func tryMutant(t *testing.T, host, mutant, scenario string) (violated []string, passed bool, output string) {
	t.Helper()
	report := filepath.Join(t.TempDir(), "report.md")
	ctx, cancel := context.WithTimeout(t.Context(), mutantTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestFaults$", "-test.v", "-test.timeout="+mutantTimeout.String())
	cmd.Env = append(os.Environ(), "PLACED_SYSTEM_MUTANT="+mutant, "PLACED_SYSTEM_SCENARIO="+scenario, "PLACED_SYSTEM_CASSANDRA="+host,
		"PLACED_SYSTEM_REPORT="+report, "PLACED_SYSTEM_BINARIES="+binaries, "PLACED_SYSTEM_MUTANTS=")
	out, err := cmd.CombinedOutput()
	text, readErr := os.ReadFile(report)
	if readErr != nil {
		t.Fatalf("no report: %v\n%s", readErr, tail(string(out), 4000))
	}
	for _, found := range violatedInReport.FindAllStringSubmatch(string(text), -1) {
		if !slices.Contains(violated, found[1]) {
			violated = append(violated, found[1])
		}
	}
	return violated, err == nil, string(out)
}
