package actors

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
)

// registerGauges registers the metrics that are computed at the time of a scrape.
func (s *System) registerGauges(r prometheus.Registerer) {
	gauge := func(name, help string, read func() float64) {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help}, read))
	}
	counter := func(name, help string, read func(subscriber.Counters) int64) {
		r.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{Name: name, Help: help}, func() float64 {
			return float64(read(s.node.Subscribers.Total()))
		}))
	}
	r.MustRegister(newRegionRates(s.Operator.Regions, s.node.Self.Address), s.health)
	gauge("placed_user_actors", "User actors alive.", func() float64 { return float64(s.node.Users.Load()) })
	gauge("placed_regions", "Region actors alive.", func() float64 { return float64(len(s.router.AllRegions())) })
	gauge("placed_blocks", "Blocks loaded.", func() float64 { return float64(s.node.Blocks.Load()) })
	gauge("placed_online", "People connected.", func() float64 { return float64(s.Reader.Online()) })
	gauge("placed_clock_ahead_seconds", "How far this node's clock is ahead of the median of the members'.",
		func() float64 { return float64(s.health.ClockAheadMs()) / 1000 })
	gauge("placed_store_queue_depth", "Partitions that wait for a store slot.",
		func() float64 { return float64(s.store.Slots().Queued) })
	gauge("placed_config_cooldown_seconds", "Cooldown of the newest settings.",
		func() float64 { return float64(s.node.Settings().CooldownMs) / 1000 })
	gauge("placed_board_width", "Width of the board in tiles.",
		func() float64 { return float64(s.node.Settings().Width) })
	gauge("placed_board_height", "Height of the board in tiles.",
		func() float64 { return float64(s.node.Settings().Height) })
	gauge("placed_ws_lagging_sessions", "Sessions that wait for their sockets.",
		func() float64 { return float64(s.node.Subscribers.Total().Lagging) })
	counter("placed_ws_lags_total", "Times that a session's socket was full.",
		func(c subscriber.Counters) int64 { return c.Lags })
	counter("placed_ws_recoveries_total", "Times that a lagging session caught up.",
		func(c subscriber.Counters) int64 { return c.Recoveries })
	// The names of the next two metrics use other terms: a note is a reply to a client, and a resync is a repair.
	counter("placed_ws_notes_dropped_total", "Answers dropped because a socket stayed full.",
		func(c subscriber.Counters) int64 { return c.RepliesDropped })
	counter("placed_resync_requests_total", "Repairs asked for by clients.",
		func(c subscriber.Counters) int64 { return c.Repairs })
	// A resume is an attempt to continue a client's subscription from the last frame that the client got.
	counter("placed_resumes_total", "Resumes asked for by clients.",
		func(c subscriber.Counters) int64 { return c.Resumes })
}

// regionRatesMax is how many of its busiest regions a node exports as metrics. That covers a board of ten by ten
// regions. Without a limit, a large board with small regions would create too many series in Prometheus.
const regionRatesMax = 100

// regionRates exports the rates of regions at the time of a scrape. Each node exports only its own regions, so none
// appears twice. It exports nothing if the feed does not answer.
type regionRates struct {
	regions func(context.Context) []board.RegionReport
	self    string // address of this node
	desc    *prometheus.Desc
}

func newRegionRates(regions func(context.Context) []board.RegionReport, self string) *regionRates {
	desc := prometheus.NewDesc("placed_region_placements_per_second",
		"Placements of the last seconds in the busiest regions that this node owns, by column and row of the region.",
		[]string{"col", "row"}, nil)
	return &regionRates{regions: regions, self: self, desc: desc}
}

// Describe implements prometheus.Collector.
func (r *regionRates) Describe(descs chan<- *prometheus.Desc) { descs <- r.desc }

// Collect implements prometheus.Collector. Columns and rows have two digits (there are at most 100), so that they sort
// as text.
func (r *regionRates) Collect(metrics chan<- prometheus.Metric) {
	ownedElsewhere := func(report board.RegionReport) bool { return report.Owner != r.self }
	list := slices.DeleteFunc(r.regions(context.Background()), ownedElsewhere)
	slices.SortStableFunc(list, func(a, b board.RegionReport) int { return cmp.Compare(b.PerSecond, a.PerSecond) })
	for _, report := range list[:min(len(list), regionRatesMax)] {
		col, row := fmt.Sprintf("%02d", report.Col), fmt.Sprintf("%02d", report.Row)
		metrics <- prometheus.MustNewConstMetric(r.desc, prometheus.GaugeValue, report.PerSecond, col, row)
	}
}
