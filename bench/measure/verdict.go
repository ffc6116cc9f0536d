package measure

import (
	"fmt"
	"io"
	"time"
)

// Exit codes of bench.
const (
	ExitPass    = 0 // every check passed
	ExitFail    = 1 // a check failed, or the command could not run
	ExitUsage   = 2 // unknown flag or invalid value
	ExitInvalid = 3 // the generator fell behind: the figures say nothing about the server
)

// Outcome of one check.
type Outcome string

// Outcomes. An invalid check is about the generator, never about the server.
const (
	Pass    Outcome = "PASS"
	Fail    Outcome = "FAIL"
	Invalid Outcome = "INVALID"
)

// Check is one verdict line.
type Check struct {
	Name    string  `json:"name"`
	Outcome Outcome `json:"outcome"`
	Value   string  `json:"value"`            // measured, with its unit
	Limit   string  `json:"limit"`            // the threshold for Value
	Detail  string  `json:"detail,omitempty"` // for people: first examples of what is wrong
	// Invariant marks a check of correctness. A generator that was late makes figures worthless, but a broken invariant
	// stays broken.
	Invariant bool `json:"invariant"`
}

// Zero is a check of correctness: count must be 0. detail describes the first offenders.
func Zero(name string, count int, detail string) Check {
	return Check{Name: name, Outcome: outcomeOf(count == 0), Value: fmt.Sprint(count), Limit: "0", Detail: detail, Invariant: true}
}

// AtLeast is a check of a figure with a lower limit. format prints both, such as "%.2f".
func AtLeast(name string, value, limit float64, format string) Check {
	return Check{Name: name, Outcome: outcomeOf(value >= limit), Value: fmt.Sprintf(format, value), Limit: "at least " + fmt.Sprintf(format, limit)}
}

// AtMost is a check of a figure with an upper limit. format prints both.
func AtMost(name string, value, limit float64, format string) Check {
	return Check{Name: name, Outcome: outcomeOf(value <= limit), Value: fmt.Sprintf(format, value), Limit: "at most " + fmt.Sprintf(format, limit)}
}

// Within is a check of a duration with an upper limit.
func Within(name string, value, limit time.Duration) Check {
	return Check{Name: name, Outcome: outcomeOf(value <= limit), Value: value.String(), Limit: "at most " + limit.String()}
}

// noLimit is the Check.Limit of a plain figure.
const noLimit = "no limit"

// Plain is a figure without a limit, because users would not notice it. The output shows it without a verdict.
// The file of results lists it as passed, because scripts look for it among the checks.
func Plain(name string, value float64) Check {
	return Check{Name: name, Outcome: Pass, Value: fmt.Sprintf("%.3f", value), Limit: noLimit}
}

// Verdict returns the outcome for people to read. A plain figure has none.
func (c Check) Verdict() Outcome {
	if c.Limit == noLimit {
		return ""
	}
	return c.Outcome
}

// AnswerP99Max limits the time to a placement's answer, whatever else the node does. Players notice a longer wait.
const AnswerP99Max = 250 * time.Millisecond

// AnswerP99 checks the median of some runs' p99 of acknowledgements. during says what else happened in those runs.
func AnswerP99(during string, p99sNs []float64) Check {
	name := fmt.Sprintf("acknowledgement p99 %s, median of %d", during, len(p99sNs))
	return Within(name, time.Duration(Median(p99sNs)), AnswerP99Max)
}

// NotMeasured returns a failed check for a figure that the run could not measure.
func NotMeasured(name, limit, why string) Check {
	return Check{Name: name, Outcome: Fail, Value: "not measured", Limit: limit, Detail: why}
}

func outcomeOf(ok bool) Outcome {
	if ok {
		return Pass
	}
	return Fail
}

// A run is valid only if the generator kept its schedule.
const (
	LagP99Max    = 50 * time.Millisecond // from the time an event could be sent until it was
	SentShareMin = 0.95                  // sent / planned, the warm-up left out of both
)

// Schedule checks that the generator kept the plan: INVALID when the 99th percentile of its own lateness is above
// LagP99Max or when less than SentShareMin of the planned events were sent. Doublers do not count: see ActDouble.
func Schedule(latencies *Latencies) Check {
	plan := latencies.plan
	planned := 0
	for event := range plan.Events() {
		if plan.Measured(event.At) && event.Act != ActDouble {
			planned++
		}
	}
	return ScheduleOf(latencies, planned)
}

// ScheduleOf is like Schedule for a replayed history. planned is the number of events in the measured time.
func ScheduleOf(latencies *Latencies, planned int) Check {
	return schedule(planned, latencies.MeasuredSent(), latencies.Lag.Summary())
}

func schedule(planned int, sent int64, lag Summary) Check {
	share := 0.0
	if planned > 0 {
		share = float64(sent) / float64(planned)
	}
	check := Check{
		Name: "generator kept its schedule", Outcome: Pass,
		Value: fmt.Sprintf("lag p99 %v, sent %.1f%%", lag.P99, share*100),
		Limit: fmt.Sprintf("at most %v, at least %.0f%%", LagP99Max, SentShareMin*100),
	}
	if share < SentShareMin || lag.P99 > LagP99Max {
		check.Outcome = Invalid
		check.Detail = "the generator fell behind; the latencies of this run are not the server's"
	}
	return check
}

// ExitCode returns the exit code for the checks. A broken invariant takes precedence over a late generator, and that over a missed
// limit. A run without checks fails.
func ExitCode(checks []Check) int {
	code := ExitPass
	if len(checks) == 0 {
		return ExitFail
	}
	for _, check := range checks {
		switch {
		case check.Outcome == Fail && check.Invariant:
			return ExitFail
		case check.Outcome == Invalid:
			code = ExitInvalid
		case check.Outcome == Fail && code == ExitPass:
			code = ExitFail
		}
	}
	return code
}

// printChecks writes one line per check.
func printChecks(out io.Writer, checks []Check) {
	width := 0
	for _, check := range checks {
		width = max(width, len(check.Name))
	}
	for _, check := range checks {
		fmt.Fprintf(out, "%-7s  %-*s  %s  (%s)\n", check.Verdict(), width, check.Name, check.Value, check.Limit)
		if check.Detail != "" {
			fmt.Fprintf(out, "         %s\n", check.Detail)
		}
	}
}
