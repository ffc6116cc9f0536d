//go:build integration && campaign && unix

package system

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testlog"
)

// mutantTimeout bounds one run of a scenario with a mutant.
const mutantTimeout = 6 * time.Minute

// mutants lists the builds with one rule broken (testdata/mutants). Each names a scenario, which must report one of the listed
// invariants.
var mutants = []struct {
	name, scenario string
	violated       []string
}{
	{"no-condition", "unknown nodes", []string{"I1", "I2", "I3"}},
	{"early-ack", "killed node", []string{"I2", "I3"}}, // a lost placement, or an acceptance that was not final
	{"gaps-ignored", "owners change", []string{"I5"}},
	{"stale-row", "owners change", []string{"I1", "I3"}},
	{"no-limits", "overload", []string{"I7"}},
	{"no-avoiding", "ring, Cassandra: cut from peers", []string{"I10"}},
	{"all-leave", "node: wrong join", []string{"I10"}},
	{"early-plans", "node: clock ahead", []string{"I10"}},
	{"stale-readers", "node: cut from store", []string{"I10"}},
}

var violatedInReport = regexp.MustCompile(`(I\d+) \*\*violated\*\*`)

// TestMutants proves that the campaign can fail: each mutant has to be caught by an invariant, and the scenarios pass with
// the same build when nothing is broken. Each runs in a process of its own, so that its failure is not this test's.
func TestMutants(t *testing.T) {
	host := cassandratest.SharedAddr(t)
	var baselines []string
	for _, m := range mutants {
		if !slices.Contains(baselines, m.scenario) {
			baselines = append(baselines, m.scenario)
			t.Run("none: "+m.scenario, func(t *testing.T) {
				if found, passed, output := tryMutant(t, host, "", m.scenario); !passed || len(found) > 0 {
					t.Errorf("passed is %v, violated %v, without a mutant:\n%s", passed, found, testlog.Tail(output, 4000))
				}
			})
		}
		t.Run(m.name, func(t *testing.T) {
			found, passed, output := tryMutant(t, host, m.name, m.scenario)
			caught := slices.ContainsFunc(found, func(i string) bool { return slices.Contains(m.violated, i) })
			if passed || !caught {
				t.Errorf("the mutant survived: passed is %v, violated %v, want one of %v:\n%s", passed, found, m.violated, testlog.Tail(output, 4000))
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
	cmd.Env = append(os.Environ(), "PLACED_SYSTEM_MUTANT="+mutant, "PLACED_SYSTEM_SCENARIO="+scenario, cassandratest.SharedVariable+"="+host,
		"PLACED_SYSTEM_REPORT="+report, "PLACED_SYSTEM_BINARIES="+binaries)
	out, err := cmd.CombinedOutput()
	text, readErr := os.ReadFile(report)
	if readErr != nil {
		t.Fatalf("no report: %v\n%s", readErr, testlog.Tail(string(out), 4000))
	}
	for _, found := range violatedInReport.FindAllStringSubmatch(string(text), -1) {
		if !slices.Contains(violated, found[1]) {
			violated = append(violated, found[1])
		}
	}
	return violated, err == nil, string(out)
}
