package rehearsal

import (
	"maps"
	"strings"
	"testing"

	"github.com/google/pprof/profile"
)

// Operators decide from this table which feature to turn off. So shared code must count for the feature that called it.
func TestProcessorTimeCountsForItsCause(t *testing.T) {
	const module = "github.com/placed-board/placed/"
	const serve, read = "net/http.(*conn).serve", "github.com/cockroachdb/pebble/v2.(*DB).Get"
	p := &profile.Profile{}
	add := func(samples int64, stack ...string) {
		sample := &profile.Sample{Value: []int64{samples}}
		for _, frame := range stack {
			location := &profile.Location{}
			for name := range strings.SplitSeq(frame, " inlined in ") {
				function := &profile.Function{Name: name}
				p.Function = append(p.Function, function)
				location.Line = append(location.Line, profile.Line{Function: function})
			}
			sample.Location = append(sample.Location, location)
		}
		p.Sample = append(p.Sample, sample)
	}
	add(8, read, module+"transport/placing.(*API).PostPlacement", serve)
	add(4, read+" inlined in "+module+"history/past.(*block).update", serve)
	add(2, "syscall.Read", serve)
	add(1, read)
	add(1, "runtime.findRunnable")

	got := map[string]float64{}
	for row, share := range sharesOf(p) {
		if share > 0 {
			got[costs[row].name] = share * 16
		}
	}
	want := map[string]float64{"placements": 8, "the slider": 4, "HTTP itself": 2, "the store's writes": 1, "Go's scheduler, and the rest": 1}
	if !maps.Equal(got, want) {
		t.Errorf("got the samples %v, want %v", got, want)
	}
}
