package main

import (
	"github.com/placed-board/placed/internal/load"
	"github.com/placed-board/placed/internal/measure"
)

// curves holds a storm's per-second figures.
type curves struct{ offered, accepted, refused, fanout measure.Timeline }

// newCurves returns curves that the storm records into.
func newCurves(s *load.Storm) *curves {
	c := &curves{}
	s.Latencies.Offered, s.Latencies.Accepted, s.Refused = &c.offered, &c.accepted, &c.refused
	return c
}

// charts returns the charts of the HTML report.
func (c *curves) charts() []*measure.Chart {
	percentiles := func(l *measure.Timeline) []measure.Line {
		return []measure.Line{{Name: "p50", Points: l.Percentile(50)}, {Name: "p99", Points: l.Percentile(99)}, {Name: "max", Points: l.Percentile(100)}}
	}
	return []*measure.Chart{
		{Title: "Rate", Unit: "placements per second", Lines: []measure.Line{
			{Name: "offered", Points: c.offered.Rate()}, {Name: "accepted", Points: c.accepted.Rate()}, {Name: "refused", Points: c.refused.Rate()},
		}},
		{Title: "Acknowledgement, from the scheduled time", Unit: "ms, logarithmic", Log: true, Lines: percentiles(&c.accepted)},
		{Title: "Fan-out: from the send to the arrival at listeners", Unit: "ms, logarithmic", Log: true, Lines: percentiles(&c.fanout)},
	}
}
