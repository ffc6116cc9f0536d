package actors

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
)

// rateSeconds is the period over which the rate of a region is averaged.
const rateSeconds = 10

// blockRates count the placements of the last seconds, block by block.
type blockRates struct {
	seconds [rateSeconds]map[board.BlockID]int
	now     int64 // second of the newest entry
}

// add counts placements of a block. second must come from a monotonic clock.
func (r *blockRates) add(second int64, b board.BlockID, placements int) {
	r.advance(second)
	at := &r.seconds[second%rateSeconds]
	if *at == nil {
		*at = map[board.BlockID]int{}
	}
	(*at)[b] += placements
}

// advance drops counts older than rateSeconds.
func (r *blockRates) advance(second int64) {
	for ; r.now < second; r.now++ {
		if second-r.now > rateSeconds {
			r.now = second - rateSeconds
		}
		r.seconds[(r.now+1)%rateSeconds] = nil
	}
}

// perSecond returns the rate of each block that had placements lately.
func (r *blockRates) perSecond(second int64) map[board.BlockID]float64 {
	r.advance(second)
	rates := map[board.BlockID]float64{}
	for _, blocks := range r.seconds {
		for b, n := range blocks {
			rates[b] += float64(n) / rateSeconds
		}
	}
	return rates
}

// regionRatesMax is how many regions a node exports in its metrics: the busiest ones that it owns. A board of ten by ten regions fits;
// without a bound a large one with small regions would fill Prometheus with series.
const regionRatesMax = 100

// regionRates exports the rates of regions at the time of a scrape. Each node exports only its own regions, so none appears twice. It exports
// nothing if the feed does not answer.
type regionRates struct {
	regions func(context.Context) []board.RegionReport
	self    string // address of this node
	desc    *prometheus.Desc
}

func newRegionRates(regions func(context.Context) []board.RegionReport, self string) *regionRates {
	return &regionRates{regions, self, prometheus.NewDesc("placed_region_placements_per_second",
		"Placements of the last seconds in the busiest regions that this node owns, by column and row of the region.", []string{"col", "row"}, nil)}
}

// Describe implements prometheus.Collector.
func (r *regionRates) Describe(descs chan<- *prometheus.Desc) { descs <- r.desc }

// Collect implements prometheus.Collector. Columns and rows have two digits (there are at most 100), so that they sort as text.
func (r *regionRates) Collect(metrics chan<- prometheus.Metric) {
	list := slices.DeleteFunc(r.regions(context.Background()), func(report board.RegionReport) bool { return report.Owner != r.self })
	slices.SortStableFunc(list, func(a, b board.RegionReport) int { return cmp.Compare(b.PerSecond, a.PerSecond) })
	for _, report := range list[:min(len(list), regionRatesMax)] {
		col, row := fmt.Sprintf("%02d", report.Col), fmt.Sprintf("%02d", report.Row)
		metrics <- prometheus.MustNewConstMetric(r.desc, prometheus.GaugeValue, report.PerSecond, col, row)
	}
}
