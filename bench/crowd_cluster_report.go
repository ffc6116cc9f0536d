package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/baseline"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

// Limits of a crowd on a cluster.
const (
	clusterAnswerP99Max = 5 * time.Second
	clusterScreenP99Max = 20 * time.Second
	clusterFullRateMax  = time.Minute // from the kill until the full rate is back
)

// crowdSample has the counters of a run at one moment. The figures of a phase are differences of two samples.
type crowdSample struct {
	at                               time.Time
	viewers                          baseline.SinkStats
	cluster                          func() clusterCounts // waits for the nodes' metrics
	placements                       load.Result
	losses                           int // connections of players and listeners that broke
	nodesCPU, cassandraCPU, benchCPU time.Duration
}

// sampleAt watches the viewers until a time, and then reads all counters.
func (r *clusterCrowd) sampleAt(ctx context.Context, at time.Time) (crowdSample, error) {
	if err := r.watch(ctx, at, nil); err != nil {
		return crowdSample{}, err
	}
	viewers, err := r.sinks.Stats(ctx)
	sample := crowdSample{
		at: time.Now(), viewers: viewers, placements: r.placing.Result(),
		losses:   int(r.players.Losses() + r.listeners.Stats().Losses),
		nodesCPU: r.server.cpu(), cassandraCPU: cpuOf(r.cassandra), benchCPU: cpuOf(append(r.sinks.PIDs(), os.Getpid())),
	}
	sample.cluster = sync.OnceValue(func() clusterCounts { return r.monitor.counts(ctx) })
	go sample.cluster()
	return sample, err
}

// cpuOf returns the processor time that some processes have used so far.
func cpuOf(pids []int) (total time.Duration) {
	for _, pid := range pids {
		used, _ := measure.ProcessCPU(pid)
		total += used
	}
	return total
}

// count is like total, for a whole number.
func (r *clusterCrowd) count(key, name string, n int) {
	r.report.Figures[key] = float64(n)
	r.totals.Add(name, n)
}

// breakDown records the total of some counters, and lists them below it.
func (r *clusterCrowd) breakDown(key, name string, counts measure.Counts) {
	r.count(key, name, counts.Total())
	for _, part := range counts.Names() {
		r.totals.Add("  "+part, counts[part])
	}
}

// reportPhase begins the table of a phase, with the figures that all phases have. Their keys begin with prefix.
func (r *clusterCrowd) reportPhase(title, prefix string, before, after crowdSample) clusterChange {
	r.totals = r.report.AddTable(title, []string{"figure", "result"})
	change := after.cluster().since(before.cluster())
	refusals := measure.Counts{}
	for code, n := range after.placements.Refused {
		if added := n - before.placements.Refused[code]; added > 0 {
			refusals[code] = int(added)
		}
	}
	r.breakDown(prefix+"Refusals", "refusals, retries included", refusals)
	r.count(prefix+"Unknown", `answers "unknown"`, int(after.placements.Unknown-before.placements.Unknown))
	failedJoins := after.viewers.Failures.Minus(before.viewers.Failures)
	r.breakDown(prefix+"FailedRequests", "failed requests", change.failures.Plus(failedJoins))
	r.breakDown(prefix+"Dropped", "viewers dropped", after.viewers.ClosedFor.Minus(before.viewers.ClosedFor))
	return change
}

func (r *clusterCrowd) reportSteady(before, after crowdSample) {
	start := crowdSample{cluster: func() clusterCounts { return clusterCounts{} }}
	r.reportPhase("while the viewers connect, and during the warm-up", "setUp", start, before)
	r.count("setUpFaults", "faults named", len(before.cluster().faults))

	change := r.reportPhase("steady phase", "steady", before, after)
	length := after.at.Sub(before.at)
	accepted := float64(after.placements.Totals.Accepted - before.placements.Totals.Accepted)
	deliveries := float64(after.viewers.Deliveries - before.viewers.Deliveries)
	r.total("placementsPerSecond", "accepted placements/s", accepted/length.Seconds())
	r.total("secondsBetweenFrames", "seconds between deliveries to a viewer",
		quotient(float64(r.Sessions)*length.Seconds(), deliveries))
	r.total("crowdCores", "cores used by all nodes", quotient(after.nodesCPU-before.nodesCPU, length))
	r.total("cassandraCores", "cores used by Cassandra", quotient(after.cassandraCPU-before.cassandraCPU, length))
	r.total("benchCores", "cores used by bench", quotient(after.benchCPU-before.benchCPU, length))
	r.total("requestsPerPlacement", "requests to Cassandra per accepted placement",
		quotient(float64(change.requests.Total()), accepted))
	for _, purpose := range change.requests.Names() {
		if each := quotient(float64(change.requests[purpose]), accepted); each >= 0.005 {
			r.totals.Add("  "+purpose, fmt.Sprintf("%.2f", each))
		}
	}
	checkNone(r.report, "viewersMissing", "viewers missing at the start", r.Sessions-before.viewers.Connected, "")
	checkNone(r.report, "steadyDropped", "viewers dropped", after.viewers.Closed-before.viewers.Closed, "")
	checkNone(r.report, "playersDropped", "players and listeners dropped", after.losses-before.losses, "")
	change.checkCalm(r.report, "")
}

func (r *clusterCrowd) reportKill(before, after crowdSample, back *recovery) {
	change := r.reportPhase("after the kill", "kill", before, after)
	r.count("killViews", "new views, summed over the nodes", change.views)
	r.count("killFaults", "faults named", len(change.faults))
	r.count("killRequests", "requests to Cassandra", change.requests.Total())
	for _, purpose := range change.requests.Names() {
		if 100*change.requests[purpose] >= change.requests.Total() {
			r.totals.Add("  "+purpose, change.requests[purpose])
		}
	}
	r.reportReturn(before, after, back)
	others := after.viewers.ClosedAt.Minus(before.viewers.ClosedAt)
	delete(others, r.server.addresses()[r.killed])
	checkNone(r.report, "killDroppedElsewhere", "kill: other nodes' viewers dropped", others.Total(), "")
	checkNone(r.report, "killMissing", "kill: viewers that did not come back", r.Sessions-after.viewers.Connected, "")
	const name = "kill: time until the full rate is back"
	if !back.rateIsBack() {
		why := fmt.Sprintf("the rate was still too low after %v", back.slowUntil.Round(time.Second))
		r.report.AddChecks(measure.NotMeasured(name, fmt.Sprint("at most ", clusterFullRateMax), why))
		return
	}
	r.report.Figures["fullRateSeconds"] = back.slowUntil.Seconds()
	r.report.AddChecks(measure.Within(name, back.slowUntil.Round(time.Millisecond), clusterFullRateMax))
}

// reportOutage checks invariant I11: the crowd's return may slow the board down, and must do nothing else.
func (r *clusterCrowd) reportOutage(before, after crowdSample, back *recovery) {
	change := r.reportPhase("after the outage", "outage", before, after)
	r.reportReturn(before, after, back)
	r.total("fullRateSeconds", "seconds until the full rate is back", back.slowUntil.Seconds())
	again := after.viewers.Closed - before.viewers.Closed - before.viewers.Connected
	checkNone(r.report, "outageDroppedAgain", "outage: viewers dropped again", again, "")
	checkNone(r.report, "outageMissing", "outage: viewers that did not come back", r.Sessions-after.viewers.Connected, "")
	checkNone(r.report, "outagePlayersDropped", "outage: players and listeners dropped", after.losses-before.losses, "")
	change.checkCalm(r.report, "outage: ")
}

// reportReturn adds what the return of the viewers has cost.
func (r *clusterCrowd) reportReturn(before, after crowdSample, back *recovery) {
	r.count("repeatedFrames", "frames repeated for returning viewers", after.viewers.Repeated-before.viewers.Repeated)
	r.count("repairedChunks", "chunks repaired for returning viewers", after.viewers.Repaired-before.viewers.Repaired)
	r.total("ackAfterFaultSeconds", "seconds to an acknowledgement, p99",
		r.answers.PercentileFrom(before.at.Sub(r.placing.Start()), 99).Seconds())
	if back.viewersBack > 0 {
		r.total("reconnectSeconds", "seconds until all viewers are back", back.viewersBack.Seconds())
	}
}

// reportLatencies reports on the placements that were due in the steady phase, however late they were accepted.
func (r *clusterCrowd) reportLatencies() {
	answers := r.placing.Latencies.Response.Summary()
	screens := r.listeners.Screens(r.placing.Ledger, load.FanoutConfig{
		Start: r.placing.Start(), From: r.Window, To: r.Window + r.Duration,
		Listener: func(i int) bool { return i%r.Nodes != r.killed },
	})
	r.latencies.AddSummary("acknowledgement, from the scheduled time", answers)
	r.latencies.AddSummary("placement to screen, from the send", screens)
	r.latencies.AddSummary("generator's own lag", r.placing.Latencies.Lag.Summary())
	r.report.Figures["ackP50Seconds"] = answers.P50.Seconds()
	r.report.Figures["screenP50Seconds"] = screens.P50.Seconds()
	offered := r.Rate * r.Duration.Seconds()
	r.atLeast("acceptedRatio", "accepted / planned placements", float64(answers.Count)/offered, crowdAcceptedMin)
	if answers.Count == 0 {
		return
	}
	r.atMost("ackP99Seconds", "acknowledgement p99, seconds", answers.P99.Seconds(), clusterAnswerP99Max.Seconds())
	r.atMost("screenP99Seconds", "placement to screen p99, seconds",
		screens.P99.Seconds(), clusterScreenP99Max.Seconds())
}
