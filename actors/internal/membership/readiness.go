package membership

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/internal/fitness"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/board"
)

// These are the label values of placed_not_ready that name no fault. Package fitness has those of the faults.
const (
	reasonBlocksLoading = "blocks"   // blocks are loading
	reasonShardsLoading = "shards"   // shards are loading
	reasonStoreFails    = "store"    // the store fails or cannot be reached
	reasonDiskFull      = "space"    // the store's disk is nearly full
	reasonDraining      = "draining" // the node is about to stop
)

// Readiness reports whether the node is ready for placements, and if not, why.
//
// This is the answer of the plain /readyz. A load balancer's check uses duty.TakePlayers instead, which more findings
// affect, such as Crashing.
func (h *Health) Readiness() board.Readiness {
	r := board.Readiness{Reasons: []string{}}
	h.eachNotReady(func(_, text string) { r.Reasons = append(r.Reasons, text) })
	r.Ready = len(r.Reasons) == 0
	return r
}

// eachNotReady calls visit with each reason why the node is not ready, and a sentence for operators.
func (h *Health) eachNotReady(visit func(reason, text string)) {
	report := func(reason, format string, a ...any) { visit(reason, fmt.Sprintf(format, a...)) }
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
	h.node.Clock.Now() // makes the clock notice a jump, so that current decides again
	condition := h.current().condition
	if h.node.Role == node.RoleEdge {
		// An edge stays ready whatever happens to its owner's store or clock. Otherwise a load balancer would drop all
		// edges at once.
		condition &^= fitness.ClockJumped | fitness.ClockOff
		condition.EachNotReady(visit)
		return
	}
	if condition.HasAny(fitness.ClockJumped) {
		condition &^= fitness.ClockOff // name only the cause
	}
	condition.EachNotReady(visit)
	if health.Err != nil {
		report(reasonStoreFails, "store: %v", health.Err)
	} else if health.LowSpace {
		report(reasonDiskFull, "store: only %d MiB are free: new placements are refused", health.FreeBytes>>20)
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
	reasons := map[string]float64{
		reasonBlocksLoading: 0, reasonShardsLoading: 0, reasonStoreFails: 0, reasonDiskFull: 0, reasonDraining: 0,
	}
	const allFindings = ^fitness.Condition(0)
	allFindings.EachNotReady(func(reason, _ string) { reasons[reason] = 0 })
	ready := 1.0
	h.eachNotReady(func(reason, _ string) { reasons[reason], ready = 1, 0 })
	metrics <- prometheus.MustNewConstMetric(readyMetric, prometheus.GaugeValue, ready)
	for reason, value := range reasons {
		metrics <- prometheus.MustNewConstMetric(notReadyMetric, prometheus.GaugeValue, value, reason)
	}
}
