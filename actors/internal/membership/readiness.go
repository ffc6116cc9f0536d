package membership

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// notReady is a reason why a node is not ready. It is also a label value of placed_not_ready.
type notReady string

const (
	reasonBlocksLoading      notReady = "blocks"     // blocks are loading
	reasonShardsLoading      notReady = "shards"     // shards are loading
	reasonStoreFails         notReady = "store"      // the store fails or cannot be reached
	reasonDiskFull           notReady = "space"      // the store's disk is nearly full
	reasonClockJumped        notReady = "leapt"      // the wall clock jumped ahead and is not trusted yet
	reasonClockOff           notReady = "clock"      // the clock differs from the other nodes' clocks
	reasonStoreFailsOnlyHere notReady = "store_here" // the store fails here, but works for other nodes
	reasonCutOff             notReady = "cut"        // the other nodes are out of reach, or refuse this node
	reasonLostTieBreak       notReady = "stranger"   // nodes outside this node's cluster take the players
	reasonSlow               notReady = "slow"       // the node is much slower than the other nodes
	reasonUnstable           notReady = "unstable"   // the node keeps losing its peers, or panicking
	reasonDraining           notReady = "draining"   // the node is about to stop
)

// notReadyReasons lists every reason.
var notReadyReasons = []notReady{
	reasonBlocksLoading, reasonShardsLoading, reasonStoreFails, reasonDiskFull, reasonClockJumped,
	reasonClockOff, reasonStoreFailsOnlyHere, reasonCutOff, reasonLostTieBreak, reasonSlow, reasonUnstable,
	reasonDraining,
}

// Readiness reports whether the node is ready for placements, and if not, why. The constants of notReady are the
// possible reasons.
//
// This is the answer of the plain /readyz. A load balancer's check uses duty.TakePlayers instead, which more findings
// affect, such as Crashing.
func (h *Health) Readiness() board.Readiness {
	r := board.Readiness{Reasons: []string{}}
	h.eachNotReady(func(_ notReady, text string) { r.Reasons = append(r.Reasons, text) })
	r.Ready = len(r.Reasons) == 0
	return r
}

// eachNotReady calls visit with each reason why the node is not ready, and a sentence for operators.
func (h *Health) eachNotReady(visit func(reason notReady, text string)) {
	report := func(reason notReady, format string, a ...any) { visit(reason, fmt.Sprintf(format, a...)) }
	loadingBlocks := h.node.Loading.Count()
	health := h.storeHealth()
	loadingShards := 0
	for i := range board.Shards {
		if h.node.Shards.Get(i).Version == 0 && h.router.OwnsShard(i) {
			loadingShards++ // a shard reports a settings version only once it has loaded
		}
	}
	if loadingBlocks > 0 {
		report(reasonBlocksLoading, "%d blocks are loading", loadingBlocks)
	}
	if loadingShards > 0 {
		report(reasonShardsLoading, "%d shards are loading", loadingShards)
	}
	if h.node.Draining.Load() {
		report(reasonDraining, "draining")
	}
	_, trusted := h.node.Clock.Now()
	condition := h.current().condition
	condition.EachNotReady(func(label, text string) { visit(notReady(label), text) })
	if h.node.Role == node.RoleEdge {
		// An edge stays ready without its owner's store. Otherwise a load balancer would drop all edges at once.
		return
	}
	if health.Err != nil {
		report(reasonStoreFails, "store: %v", health.Err)
	} else if health.LowSpace {
		report(reasonDiskFull, "store: only %d MiB are free: new placements are refused", health.FreeBytes>>20)
	}
	clockWrong := condition.HasAny(fitness.ClockOff)
	switch {
	case !trusted && clockWrong:
		report(reasonClockJumped,
			"clock: the wall clock leapt ahead and is not trusted yet: this node owns nothing until then")
	case !trusted:
		report(reasonClockJumped, "clock: the wall clock leapt ahead and is not trusted yet")
	case clockWrong:
		report(reasonClockOff,
			"clock: more than %d ms from the other nodes' clocks: this node owns nothing until that is fixed",
			user.MaxClockSkewMs)
	}
}

// These metrics show the readiness at the time of a scrape. Every reason is always exported, with the value 0 or 1.
var (
	readyMetric = prometheus.NewDesc("placed_ready",
		"1 while the node serves placements, as /readyz says, else 0.", nil, nil)
	notReadyMetric = prometheus.NewDesc("placed_not_ready",
		"1 while this keeps the node from serving placements.", []string{"reason"}, nil)
)

// Describe implements prometheus.Collector.
func (h *Health) Describe(descs chan<- *prometheus.Desc) {
	descs <- readyMetric
	descs <- notReadyMetric
}

// Collect implements prometheus.Collector.
func (h *Health) Collect(metrics chan<- prometheus.Metric) {
	reasons := map[notReady]float64{}
	h.eachNotReady(func(reason notReady, _ string) { reasons[reason] = 1 })
	ready := 1.0
	if len(reasons) > 0 {
		ready = 0
	}
	metrics <- prometheus.MustNewConstMetric(readyMetric, prometheus.GaugeValue, ready)
	for _, reason := range notReadyReasons {
		metrics <- prometheus.MustNewConstMetric(notReadyMetric, prometheus.GaugeValue, reasons[reason], string(reason))
	}
}
