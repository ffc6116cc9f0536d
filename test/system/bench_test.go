//go:build integration && unix

package system

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// benchTimeout is the timeout of one short bench command.
const benchTimeout = 4 * time.Minute

// TestBenchOverCassandra runs the bench commands that need Cassandra. It ignores their figures, since the machine may be busy.
func TestBenchOverCassandra(t *testing.T) {
	t.Parallel()
	bench, err := testprogram.Build(filepath.Join(t.TempDir(), "bench"), "github.com/placed-board/placed/bench")
	if err != nil {
		t.Fatal(err)
	}
	storm := []string{"--users", "50", "--listeners", "3", "--warmup", "500ms"}
	for name, c := range map[string]struct {
		args    []string
		figures []string
	}{
		"cluster": {
			append([]string{"cluster", "--nodes", "2", "--pairs", "1", "--rate", "50", "--storm-time", "1s"}, storm...),
			[]string{"serverCPUUsPerPlacementOneNode", "serverCPUUsPerPlacement", "crossNodeRatio"},
		},
		"acks": {
			append([]string{"storm", "--store", "cassandra", "--latency-limits", "--pairs", "1", "--rate", "40", "--cooldown-aware", "--duration", "1s"}, storm...),
			[]string{"ackP99Ns", "twoInsertsP99Ns", "ackToInsertsRatio"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			report := runBench(t, bench, append(c.args, "--placed", placedBinary, "--cassandra-hosts", cassandratest.SharedAddr(t), "--keyspace", cassandratest.NewKeyspace())...)
			for _, figure := range c.figures {
				if report.Figures[figure] <= 0 {
					t.Errorf("%s is %v, want more than 0", figure, report.Figures[figure])
				}
			}
		})
	}
}

// runBench runs a bench command and returns its report. A broken invariant fails the test, but a missed performance limit does not.
func runBench(t *testing.T, bench string, args ...string) *measure.Report {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), benchTimeout)
	defer cancel()
	results := filepath.Join(t.TempDir(), "results.json")
	out, runErr := exec.CommandContext(ctx, bench, append(args, "--results", results)...).CombinedOutput()
	body, err := os.ReadFile(results)
	if err != nil {
		t.Fatalf("%v: %v, %v\n%s", args, runErr, err, out)
	}
	report := &measure.Report{}
	testjson.Decode(t, body, report)
	for _, check := range report.Checks {
		if check.Invariant && check.Outcome != measure.Pass {
			t.Errorf("%+v\n%s", check, out)
		}
	}
	return report
}
