package main

import (
	"fmt"
	"time"

	"github.com/placed-board/placed/bench/measure"
)

// Limits of a crowd. Ratios compare figures of one run. If a raw round takes 1.35 s, an acknowledgement may take
// 80 ms at p50 and 310 ms at p99.
const (
	crowdAcceptedMin     = 0.99 // accepted / planned placements
	crowdAckP50Max       = 0.06 // acknowledgement latency / a raw round (one raw send to every session)
	crowdAckP99Max       = 0.23
	crowdAckAfterKillMax = 2   // the same for the p99 after an edge is killed
	crowdScreenMax       = 5   // p99 from placement to screen / a raw round
	crowdAfterKillMin    = 0.9 // accepted rate: after an edge is killed / before
	crowdSessionKiBMax   = 8
	rushWaitMax          = 15 * time.Second // until the slowest visitor has the board
)

// total records a figure without a limit. key is its name in the file of results.
func (r *crowdRun) total(key, name string, value float64) {
	r.report.Figures[key] = value
	r.totals.Add(name, fmt.Sprintf("%.2f", value))
}

func (r *crowdRun) atMost(key, name string, value, limit float64) {
	if value <= 0 {
		r.report.AddChecks(measure.NotMeasured(name, fmt.Sprint("at most ", limit), "the run was too small or too short for this figure"))
		return
	}
	r.report.Figures[key] = value
	r.report.AddChecks(measure.AtMost(name, value, limit, "%.3f"))
}

func (r *crowdRun) atLeast(key, name string, value, limit float64) {
	r.report.Figures[key] = value
	r.report.AddChecks(measure.AtLeast(name, value, limit, "%.3f"))
}

// quotient returns a/b, or 0 if b was not measured.
func quotient[T ~int64 | ~float64](a, b T) float64 {
	if b == 0 {
		return 0
	}
	return float64(a) / float64(b)
}

func (r *crowdRun) reportPlacements() {
	sessionSeconds := float64(r.Sessions) * r.Duration.Seconds()
	r.total("placementsPerSecond", "accepted placements/s", r.crowded.result.PerSecond)
	r.total("secondsBetweenFrames", "seconds between deliveries to a session", quotient(sessionSeconds, float64(r.received.deliveries)))
	r.total("bytesPerSessionSecond", "bytes/s to a session", float64(r.received.bytes)/sessionSeconds)
	r.total("quietCores", "cores used by all nodes, no crowd", quotient(r.quiet.serverCPU, r.Window))
	r.total("crowdCores", "cores used by all nodes, crowd", quotient(r.crowded.serverCPU, r.Duration))
	quiet, crowded := r.quiet.latencies.Response.Summary(), r.crowded.latencies.Response.Summary()
	r.total("ackP50Ratio", "acknowledgement p50: crowd / no crowd", quotient(crowded.P50, quiet.P50))
	r.total("ackP99Ratio", "acknowledgement p99: crowd / no crowd", quotient(crowded.P99, quiet.P99))
	r.report.AddChecks(measure.Schedule(r.crowded.latencies))
	r.atLeast("acceptedRatio", "accepted / planned placements", r.crowded.result.PerSecond/r.Rate, crowdAcceptedMin)
}

// reportDeliveries attributes all CPU time that the crowd adds to its deliveries.
func (r *crowdRun) reportDeliveries(rawNs float64) {
	addedNs := float64(r.crowded.serverCPU) - float64(r.quiet.serverCPU)*quotient(r.Duration, r.Window)
	deliveryNs, roundNs := addedNs/float64(r.received.deliveries), rawNs*float64(r.Sessions)
	r.total("deliveryUs", "CPU time of a delivery, us", deliveryNs/1e3)
	// Busy nodes batch their other work and get cheaper at it, so the difference above is a lower bound. This is the upper one.
	r.total("deliveryAllInUs", "the same with all other work of the nodes, us", float64(r.crowded.serverCPU)/float64(r.received.deliveries)/1e3)
	r.total("rawSendUs", "CPU time of a raw send, us", rawNs/1e3)
	r.total("rawRoundSeconds", "seconds of a raw round over all sessions", roundNs/1e9)
	acks := r.crowded.latencies.Response.Summary()
	r.atMost("ackP50Rounds", "acknowledgement p50 / raw round", quotient(float64(acks.P50), roundNs), crowdAckP50Max)
	r.atMost("ackP99Rounds", "acknowledgement p99 / raw round", quotient(float64(acks.P99), roundNs), crowdAckP99Max)
	if r.Edges > 1 {
		r.atMost("ackAfterKillRounds", "acknowledgement p99 after an edge is killed / raw round", quotient(float64(r.ackAfterKill), roundNs), crowdAckAfterKillMax)
	}
	r.atMost("screenRatio", "placement to screen p99 / raw round", quotient(float64(r.crowded.fanout.P99), roundNs), crowdScreenMax)
	if ratio := quotient(deliveryNs, rawNs); ratio > 0 { // a small crowd can add less than the noise
		r.report.Figures["deliveryRatio"] = ratio
		r.report.AddChecks(measure.Plain("CPU time: delivery / raw send", ratio))
	}
}
