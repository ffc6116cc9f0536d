package rehearsal

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

// The limits within which a machine carries an event.
const (
	acceptedMin     = 0.99 // of the planned placements
	memoryGrowthMax = 1.1  // from the second third of the rehearsal to the last
	recoveryMax     = 15 * time.Second
	pastP99Max      = 2 * time.Second
	openingP50Max   = 500 * time.Millisecond
	screenP99Max    = 500 * time.Millisecond
)

// requestLog has the latencies and failures of all requests other than placements.
type requestLog struct {
	mu     sync.Mutex
	byName map[string]*requestKind
}

type requestKind struct {
	latencies *measure.Recorder
	failed    faults
}

// timed sends a request and records its result.
func (r *run) timed(name string, send func() error) error {
	begin := time.Now()
	err := send()
	r.record(name, begin, time.Now(), err)
	return err
}

// record adds a request, unless the kill excuses it.
func (r *run) record(name string, begin, end time.Time, err error) {
	if r.duringOutage(begin, end) {
		return
	}
	r.requests.mu.Lock()
	defer r.requests.mu.Unlock()
	kind := r.requests.byName[name]
	if kind == nil {
		kind = &requestKind{latencies: measure.NewRecorder()}
		r.requests.byName[name] = kind
	}
	if err != nil {
		kind.failed.add("%v", err)
		return
	}
	kind.latencies.Record(0, end.Sub(begin))
}

// addFigures adds everything but the checks of correctness to the report.
func (r *run) addFigures(report *measure.Report) {
	table := report.AddTable("answers, apart from the outage", measure.SummaryColumns("request", "failed"))
	r.addPlacements(report, table)
	for _, name := range slices.Sorted(maps.Keys(r.requests.byName)) {
		kind := r.requests.byName[name]
		summary := kind.latencies.Summary()
		table.AddSummary(name, summary, kind.failed.count)
		if name == pastRequest {
			report.Figures["pastP99Ns"] = float64(summary.P99)
			report.AddChecks(measure.Within("p99 of a past board", summary.P99, pastP99Max))
		}
		if name == openingRequest {
			report.Figures["openingFailures"] = float64(kind.failed.count)
		}
		if name == openingRequest && summary.Count > 0 {
			report.Figures["openingP50Ns"] = float64(summary.P50)
			report.AddChecks(measure.Within("median of "+openingRequest, summary.P50, openingP50Max))
		}
		if name == screenRequest {
			report.Figures["screenP99Ns"] = float64(summary.P99)
			report.AddChecks(measure.Within("p99 "+screenRequest, summary.P99, screenP99Max))
		}
		if name != streamRequest && name != screenRequest && name != busyRequest {
			check := measure.AtMost("failures of "+name, float64(kind.failed.count), 0, "%.0f")
			check.Detail = kind.failed.first
			report.AddChecks(check)
		}
	}
	r.addOutage(report)
	r.addRecoveries(report)
	r.addHealth(report)
}

func (r *run) addPlacements(report *measure.Report, table *measure.Table) {
	answers, lags := measure.NewRecorder(), measure.NewRecorder()
	planned, accepted := 0, 0
	for n, result := range r.placements {
		if due := r.dueOf(n); !r.duringOutage(due, due.Add(result.waited)) {
			planned++
			answers.Record(0, result.waited)
			lags.Record(0, result.lag)
			if result.sequence != 0 {
				accepted++
			}
		}
	}
	summary := answers.Summary()
	table.AddSummary("a placement", summary, planned-accepted)
	report.Figures["accepted"], report.Figures["answerP99Ns"] = float64(accepted), float64(summary.P99)
	schedule := measure.Within("p99 of the load generator's own delay", lags.Summary().P99, measure.LagP99Max)
	if schedule.Outcome != measure.Pass {
		schedule.Outcome = measure.Invalid
	}
	report.AddChecks(
		measure.AtLeast("accepted / planned placements", float64(accepted)/float64(max(planned, 1)), acceptedMin, "%.4f"),
		measure.Within("p99 of a placement's answer", summary.P99, measure.AnswerP99Max),
		schedule,
	)
}

// addOutage reports the placements that the kill excuses. They have no limit, but the audit includes them.
func (r *run) addOutage(report *measure.Report) {
	if r.killedAt.IsZero() {
		return
	}
	answers := measure.NewRecorder()
	failed := 0
	for n, result := range r.placements {
		if due := r.dueOf(n); r.duringOutage(due, due.Add(result.waited)) {
			answers.Record(0, result.waited)
			if result.sequence == 0 {
				failed++
			}
		}
	}
	table := report.AddTable("answers during the outage", measure.SummaryColumns("request", "failed"))
	table.AddSummary("a placement", answers.Summary(), failed)
}

func (r *run) addRecoveries(report *measure.Report) {
	table := report.AddTable("waits", []string{"for", "longest s"})
	if outage := r.readyAt.Sub(r.killedAt).Round(time.Millisecond); r.victimStaysDead() {
		const name = "the other nodes' takeover after " + afterKill
		table.Add(name, fmt.Sprintf("%.1f", outage.Seconds()))
		report.AddChecks(measure.Within(name, outage, recoveryMax))
	} else if r.has(Kill) {
		table.Add("the node after "+afterKill, fmt.Sprintf("%.1f", outage.Seconds()))
	}
	if took, ok := r.recovered["rankings after "+afterKill]; ok {
		report.Figures["rankingsAfterKillNs"] = float64(took)
	}
	for _, name := range slices.Sorted(maps.Keys(r.recovered)) {
		took := r.recovered[name].Round(time.Millisecond)
		table.Add(name, fmt.Sprintf("%.1f", took.Seconds()))
		if !strings.HasSuffix(name, afterFirstStart) {
			report.AddChecks(measure.Within(name, took, recoveryMax))
		}
	}
}
