package measure

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

func TestScheduleIsInvalidWhenTheGeneratorWasLate(t *testing.T) {
	for _, test := range []struct {
		name    string
		planned int
		sent    int64
		lagP99  time.Duration
		want    Outcome
	}{
		{"on time", 1000, 1000, time.Millisecond, Pass},
		{"at both limits", 1000, 950, 50 * time.Millisecond, Pass},
		{"lag above the limit", 1000, 1000, 50*time.Millisecond + 1, Invalid},
		{"too few sent", 1000, 949, time.Millisecond, Invalid},
		{"nothing planned", 0, 0, 0, Invalid},
	} {
		if got := schedule(test.planned, test.sent, Summary{P99: test.lagP99}); got.Outcome != test.want {
			t.Errorf("%s: %s, want %s", test.name, got.Outcome, test.want)
		}
	}
}

func TestScheduleCountsOnlyTheMeasuredPart(t *testing.T) {
	plan := PlanConfig{Rate: 100, Warmup: time.Second, Duration: time.Second, Users: 1, Width: 1, Height: 1, Colours: 1}
	send := func(skip time.Duration) Check {
		latencies := NewLatencies(plan)
		for event := range plan.Events() {
			if event.At >= skip {
				latencies.Sent(0, event.At, 0, event.At+time.Millisecond)
			}
		}
		return Schedule(latencies)
	}
	if got := send(time.Second); got.Outcome != Pass {
		t.Errorf("only the warm-up is unsent: %s, want PASS", got.Outcome)
	}
	if got := send(1200 * time.Millisecond); got.Outcome != Invalid {
		t.Errorf("80%% sent: %s, want INVALID", got.Outcome)
	}
}

func TestExitCode(t *testing.T) {
	passed, figure := AtLeast("rate", 2, 1, "%.0f"), AtLeast("rate", 0, 1, "%.0f")
	broken := Zero("extra tiles", 1, "user 3")
	late := Check{Outcome: Invalid}
	for _, test := range []struct {
		name   string
		checks []Check
		want   int
	}{
		{"nothing checked", nil, ExitFail},
		{"all pass", []Check{passed, Zero("extra tiles", 0, "")}, ExitPass},
		{"a missed limit", []Check{passed, figure}, ExitFail},
		{"a late generator", []Check{late, passed}, ExitInvalid},
		{"a late generator excuses a missed limit", []Check{figure, late}, ExitInvalid},
		{"a late generator does not excuse a broken invariant", []Check{late, broken, passed}, ExitFail},
	} {
		if got := ExitCode(test.checks); got != test.want {
			t.Errorf("%s: exit code %d, want %d", test.name, got, test.want)
		}
	}
}

func TestLimitsAreInclusive(t *testing.T) {
	for _, test := range []struct {
		check Check
		want  Outcome
	}{
		{AtLeast("", 0.45, 0.45, "%.2f"), Pass},
		{AtLeast("", 0.4499, 0.45, "%.2f"), Fail},
		{AtMost("", 4.5, 4.5, "%.1f"), Pass},
		{AtMost("", 4.51, 4.5, "%.2f"), Fail},
		{Within("", time.Second, time.Second), Pass},
		{Within("", time.Second+1, time.Second), Fail},
		{Zero("", 0, ""), Pass},
		{Zero("", 1, ""), Fail},
		{NotMeasured("", "1", ""), Fail},
	} {
		if test.check.Outcome != test.want {
			t.Errorf("%s against %s: %s, want %s", test.check.Value, test.check.Limit, test.check.Outcome, test.want)
		}
	}
}

func TestReportPrintsTablesAndChecksAndWritesJSON(t *testing.T) {
	report := NewReport("bench storm --seed 7", time.Unix(1_000_000, 0))
	report.Figures["placementsPerSecond"] = 333
	table := report.AddTable("placements", SummaryColumns("latency"))
	table.AddSummary("response", Summary{Count: 12, P50: 1500 * time.Microsecond})
	report.AddChecks(Zero("extra tiles", 2, "user 9: turns 3 and 4"))
	path := filepath.Join(t.TempDir(), "results.json")
	var out bytes.Buffer
	code, err := report.Finish(&out, path)
	if err != nil || code != ExitFail {
		t.Fatalf("exit code %d, error %v; want 1 and none", code, err)
	}
	for _, want := range []string{"latency    n  p50 ms", "response  12   1.500", "FAIL     extra tiles  2  (0)", "user 9: turns 3 and 4"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("output lacks %q:\n%s", want, out.String())
		}
	}
	body := testfile.Read(t, path)
	var read Report
	testjson.Decode(t, body, &read)
	if read.Figures["placementsPerSecond"] != 333 || read.ExitCode != ExitFail || len(read.Checks) != 1 || read.Checks[0].Outcome != Fail {
		t.Fatalf("results.json came back as %+v", read)
	}
}

func TestMedian(t *testing.T) {
	values := []float64{5, 1, 4}
	if got := Median(values); got != 4 {
		t.Errorf("median %v, want 4", got)
	}
	if values[0] != 5 {
		t.Error("the caller's values were sorted")
	}
	if got := Median([]float64{1, 2, 3, 10}); got != 2.5 {
		t.Errorf("median %v, want 2.5", got)
	}
	if got := Median(nil); got != 0 {
		t.Errorf("median of nothing %v, want 0", got)
	}
}

// A figure without a limit must neither fail a run nor look as if it had passed something.
func TestPlainFiguresHaveNoVerdict(t *testing.T) {
	ratio := Plain("ratio", 99)
	quick := AnswerP99("beside readers", []float64{1e6, 250e6, 900e6})
	slow := AnswerP99("beside readers", []float64{1e6, 251e6, 900e6})
	if ratio.Verdict() != "" || quick.Verdict() != Pass || slow.Verdict() != Fail {
		t.Errorf("got the verdicts %q, %q and %q", ratio.Verdict(), quick.Verdict(), slow.Verdict())
	}
	if code := ExitCode([]Check{ratio, quick}); code != ExitPass {
		t.Errorf("got the exit code %d", code)
	}
}
