package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
	"github.com/placed-board/placed/test/kit/cassandratest"
	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
	"github.com/placed-board/placed/wire"
)

// TestMain lets the test binary act as the helper processes that commands start.
func TestMain(m *testing.M) {
	helpers := []string{echoArgs[0], sinkArgs[0], visitorsArgs[0]}
	if len(os.Args) > 1 && slices.Contains(helpers, os.Args[1]) {
		main()
	}
	code := m.Run()
	_ = cassandratest.RemoveShared()
	os.Exit(code)
}

// bench runs a command line and returns its exit code and output.
func bench(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code = run(t.Context(), args, &out, &errs)
	return code, out.String(), errs.String()
}

// benchReport runs a command line and returns its JSON report. A broken invariant fails the test. A missed limit does not, since the
// machine may be busy.
func benchReport(t *testing.T, args ...string) (report measure.Report, stdout, stderr string) {
	t.Helper()
	results := filepath.Join(t.TempDir(), "results.json")
	code, stdout, stderr := bench(t, append(args, "--results", results)...)
	t.Logf("exit code %d\n%s%s", code, stdout, stderr)
	body := testfile.Read(t, results)
	testjson.Decode(t, body, &report)
	for _, check := range report.Checks {
		if check.Invariant && check.Outcome != measure.Pass {
			t.Errorf("%s: %s %s", check.Name, check.Value, check.Detail)
		}
	}
	return report, stdout, stderr
}

// wantChecks checks that the report has a check with each name.
func wantChecks(t *testing.T, report measure.Report, names ...string) {
	t.Helper()
	for _, name := range names {
		if !slices.ContainsFunc(report.Checks, func(c measure.Check) bool { return c.Name == name }) {
			t.Errorf("the report lacks the check %q", name)
		}
	}
}

// wantFigures checks that the report has a positive value for each key.
func wantFigures(t *testing.T, report measure.Report, keys ...string) {
	t.Helper()
	for _, key := range keys {
		if got := report.Figures[key]; got <= 0 {
			t.Errorf("%s = %v, want more than 0", key, got)
		}
	}
}

func TestUsageErrorsAreOneLineAndCode2(t *testing.T) {
	for _, args := range [][]string{
		{"strom"},
		{},
		{"crowd", "--nodes", "7"},
		{"crowd", "--store", "cassandra"},
		{"storm", "--overload", "10"},
		{"storm", "--user", "5"},
		{"storm", "--users", "many"},
		{"storm", "--duration", "0s"},
		{"storm", "--duration", "-1s"},
		{"storm", "--listeners", "-1"},
		{"storm", "--users", "1000000"},
		{"storm", "--store", "sqlite"},
		{"storm", "--hot-rect", "0,0,400"},
		{"storm", "--hot-rect", "0,0,400,300,1"},
		{"storm", "--hot-rect", "0,0,0,300"},
		{"crowd", "--sessions", "0"},
		{"crowd", "--edges=-1"},
		{"crowd", "--sessions", "2000000000", "--edges", "0"},
		{"loss", "--kills", "0"},
		{"loss", "--ban-kills=-1"},
		{"rehearsal", "--side", "150"},
		{"rehearsal", "--rate", "1640"},
		{"rehearsal", "--parts", "all"},
		{"sweep", "--scale", "0"},
		{"sweep", "--side", "250"},
		{"sweep", "--quiet=-1s"},
		{"people", "--claim-rate", "0"},
		{"replay"},
		{"replay", "no-such-file.csv"},
		{"replay", "main.go", "--speed", "0"},
		{"replay", "main.go", "--sessions", "0"},
		{"storm", "--pairs", "2", "--report", "x.html"},
		{"cluster", "--nodes", "1"},
		{"cluster", "--rate", "0"},
		{"storm", "--nodes", "3"},
		{"storm", "--store", "cassandra", "--latency-limits", "--closed-loop"},
		{"watchers", "--watchers", "0"},
		{"watchers", "--duration", "10s"},
		{"watchers", "--restarts", "--caches", "none"},
		{"people", "--names", "9"},
		{"people", "--parts", "all"},
	} {
		code, stdout, stderr := bench(t, args...)
		if code != measure.ExitUsage || strings.Count(strings.TrimSpace(stderr), "\n") != 0 || !strings.HasPrefix(stderr, "bench: ") || stdout != "" {
			t.Errorf("bench %s: exit code %d, output %q, message %q; want 2 and one line", strings.Join(args, " "), code, stdout, stderr)
		}
	}
}

func TestHelpListsTheOperatorsCommandsFirstAndNoHelpers(t *testing.T) {
	code, stdout, _ := bench(t, "--help")
	if code != measure.ExitPass {
		t.Fatalf("exit code %d", code)
	}
	var got []string
	headingOrCommand := regexp.MustCompile(`(?m)^(?:Commands for| ) ([a-z][a-z-]*)`)
	for _, match := range headingOrCommand.FindAllStringSubmatch(stdout, -1) {
		got = append(got, match[1])
	}
	want := strings.Fields(`operators rehearsal storm crowd watchers
		developers sweep replay loss cluster people import generate`)
	if !slices.Equal(got, want) {
		t.Errorf("got the headings and commands %q, want %q", got, want)
	}
}

func TestUnreachableServerFailsWithAMessage(t *testing.T) {
	code, _, stderr := bench(t, "storm", "--url", "http://127.0.0.1:1", "--results", "")
	if code != measure.ExitFail || !strings.Contains(stderr, "http://127.0.0.1:1") {
		t.Errorf("exit code %d, message %q; want 1 and the address", code, stderr)
	}
}

func TestMergeChecksKeepsFailures(t *testing.T) {
	passed, broken := measure.Zero("extra tiles", 0, ""), measure.Zero("extra tiles", 2, "user 1")
	other := measure.Zero("sequence gaps", 0, "")
	merged := mergeChecks([][]measure.Check{{passed, other}, {broken, other}, {passed, other}})
	if len(merged) != 2 || merged[0].Outcome != measure.Fail || !strings.Contains(merged[0].Detail, "run 2 of 3: user 1") || merged[1].Outcome != measure.Pass {
		t.Errorf("got %+v, want the failure of run 2, then a pass", merged)
	}
}

func TestClientFrame(t *testing.T) {
	message := wire.AppendClient(nil, &wire.Subscribe{Whole: true})
	frame := baseline.ClientFrame(message)
	if frame[0] != 0x82 || frame[1] != 0x80|byte(len(message)) || !bytes.Equal(frame[2:6], make([]byte, 4)) || !bytes.Equal(frame[6:], message) {
		t.Errorf("frame % x of message % x", frame, message)
	}
}

// TestGenerateIsDeterministic: equal seeds give equal histories.
func TestGenerateIsDeterministic(t *testing.T) {
	_, one, _ := bench(t, "generate", "--out", "-", "--rows", "1000", "--users", "50")
	_, two, _ := bench(t, "generate", "--out", "-", "--rows", "1000", "--users", "50")
	_, other, _ := bench(t, "generate", "--out", "-", "--rows", "1000", "--users", "50", "--seed", "2")
	if one != two || one == other || strings.Count(one, "\n") != 1001 {
		t.Errorf("got histories of %d, %d and %d bytes; want 1001 lines, and only the first two equal", len(one), len(two), len(other))
	}
}

// TestStormCountsCPUPastTheLastAnswer: in a light storm, the last answer comes long before the measured time ends. Here the server uses
// one core all the time, and nobody places.
func TestStormCountsCPUPastTheLastAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		flags, began := lightStorm(1, time.Minute), time.Now()
		s := load.New(load.Config{Events: slices.Values([]measure.Event{})})
		run := &stormRun{flags: &flags}
		err := run.sendLoad(t.Context(), func() time.Duration { return time.Since(began) }, s, &load.Sessions{}, stormOptions{})
		if err != nil || run.serverCPU != flags.Duration {
			t.Errorf("got %v of CPU time and error %v, want %v", run.serverCPU, err, flags.Duration)
		}
	})
}
