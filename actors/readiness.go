package actors

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// notReady is a reason why a node is not ready. It is also a label value of placed_not_ready.
type notReady string

const (
	reasonBlocksLoading    notReady = "blocks"     // blocks are loading
	reasonShardsLoading    notReady = "shards"     // shards are loading
	reasonStoreFails       notReady = "store"      // the store fails or cannot be reached
	reasonDiskFull         notReady = "space"      // the store's disk is nearly full
	reasonClockJumped      notReady = "leapt"      // the wall clock jumped ahead and is not trusted yet
	reasonClockOff         notReady = "clock"      // the clock differs from the other nodes' clocks
	reasonStoreUnreachable notReady = "store_here" // the store fails here, but works for other nodes
	reasonIsolated         notReady = "cut"        // messages do not get through to enough of the others
	reasonNonMember        notReady = "stranger"   // a node outside the cluster writes to the board
	reasonDraining         notReady = "draining"
)

// notReadyReasons lists every reason.
var notReadyReasons = []notReady{
	reasonBlocksLoading, reasonShardsLoading, reasonStoreFails, reasonDiskFull, reasonClockJumped,
	reasonClockOff, reasonStoreUnreachable, reasonIsolated, reasonNonMember, reasonDraining,
}

// Readiness reports whether the node can serve: its shards and blocks are loaded, its clock is trusted, and the store accepts writes.
func (s *System) Readiness() board.Readiness {
	r := board.Readiness{Reasons: []string{}}
	s.eachNotReady(func(_ notReady, text string) { r.Reasons = append(r.Reasons, text) })
	r.Ready = len(r.Reasons) == 0
	return r
}

// eachNotReady calls visit with each reason why the node is not ready, and a sentence for operators.
func (s *System) eachNotReady(visit func(reason notReady, text string)) {
	report := func(reason notReady, format string, a ...any) { visit(reason, fmt.Sprintf(format, a...)) }
	s.state.mu.Lock()
	blocks, shards, health := len(s.state.missingBlocks), 0, s.state.health
	for i, version := range s.state.shardSettings {
		if version == 0 && s.router.ownsShard(i) {
			shards++
		}
	}
	s.state.mu.Unlock()
	if blocks > 0 {
		report(reasonBlocksLoading, "%d blocks are loading", blocks)
	}
	if shards > 0 {
		report(reasonShardsLoading, "%d shards are loading", shards)
	}
	if s.draining.Load() {
		report(reasonDraining, "draining")
	}
	if s.config.Role == RoleEdge {
		return // it stays ready without its owner; otherwise a load balancer would empty all edges at once
	}
	if health.Err != nil {
		report(reasonStoreFails, "store: %v", health.Err)
	} else if health.LowSpace {
		report(reasonDiskFull, "store: only %d MiB are free: new placements are refused", health.FreeBytes>>20)
	}
	clockWrong := s.clockWrong.Load()
	switch _, trusted := s.clock.now(); {
	case !trusted && clockWrong:
		report(reasonClockJumped, "clock: the wall clock leapt ahead and is not trusted yet: this node owns nothing until then")
	case !trusted:
		report(reasonClockJumped, "clock: the wall clock leapt ahead and is not trusted yet")
	case clockWrong:
		report(reasonClockOff, "clock: more than %d ms from the other nodes' clocks: this node owns nothing until that is fixed", user.MaxClockSkewMs)
	}
	if s.storeFailing.Load() {
		report(reasonStoreUnreachable, "store: other nodes reach it: this node owns nothing until it does")
	}
	if s.isCutOff() {
		report(reasonIsolated, "messages reach too few of the other nodes: this node owns nothing")
	}
	if _, mono := s.config.Clock.Read(); s.nonMemberAtMs.Load() != 0 && mono-s.nonMemberAtMs.Load() < nonMemberMs {
		report(reasonNonMember, "node %s writes to this board and is no member: nodes of one board have to join each other", *s.nonMemberAddress.Load())
	}
}

// readyMetrics exports the reasons of /readyz at the time of a scrape. Every reason is exported from the start, with 0 or 1.
type readyMetrics struct {
	system  *System
	ready   *prometheus.Desc
	reasons *prometheus.Desc
}

func newReadyMetrics(s *System) *readyMetrics {
	return &readyMetrics{
		s, prometheus.NewDesc("placed_ready", "1 while the node serves placements, as /readyz says, else 0.", nil, nil),
		prometheus.NewDesc("placed_not_ready", "1 while this keeps the node from serving placements.", []string{"reason"}, nil),
	}
}

// Describe implements prometheus.Collector.
func (r *readyMetrics) Describe(descs chan<- *prometheus.Desc) {
	descs <- r.ready
	descs <- r.reasons
}

// Collect implements prometheus.Collector.
func (r *readyMetrics) Collect(metrics chan<- prometheus.Metric) {
	reasons := map[notReady]float64{}
	r.system.eachNotReady(func(reason notReady, _ string) { reasons[reason] = 1 })
	ready := 1.0
	if len(reasons) > 0 {
		ready = 0
	}
	metrics <- prometheus.MustNewConstMetric(r.ready, prometheus.GaugeValue, ready)
	for _, reason := range notReadyReasons {
		metrics <- prometheus.MustNewConstMetric(r.reasons, prometheus.GaugeValue, reasons[reason], string(reason))
	}
}
