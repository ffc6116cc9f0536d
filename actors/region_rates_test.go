package actors

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testmetric"
)

// gatherRates returns what the collector exports, by "col,row".
func gatherRates(t *testing.T, c prometheus.Collector) map[string]float64 {
	t.Helper()
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(c)
	return testmetric.Series(t, registry, "placed_region_placements_per_second")
}

// TestRegionRates: a node exports the rate of each of its regions, idle ones included.
func TestRegionRates(t *testing.T) {
	withNode(t, mem.New(), nil, func(n *testNode) {
		n.wantAccepted(n.place("ann", 0, 1, 250, 150))
		<-time.After(time.Second)
		rates := gatherRates(t, newRegionRates(n.Regions, "alone"))
		if len(rates) != 9 || rates["02,01"] != 1.0/RateSeconds || rates["00,00"] != 0 {
			t.Errorf("got %v, want 9 rates, with one placement in region 02,01", rates)
		}
		if rates := gatherRates(t, newRegionRates(n.Regions, "another")); len(rates) != 0 {
			t.Errorf("got %v, want no rates from a node that owns nothing", rates)
		}
	})
}

// TestRegionRatesAreBounded: a node with very many regions exports only the busiest.
func TestRegionRatesAreBounded(t *testing.T) {
	var list []board.RegionReport
	for i := range 10_000 {
		owner := "a"
		if i%2 == 1 {
			owner = "b"
		}
		list = append(list, board.RegionReport{Col: i % 100, Row: i / 100, Owner: owner, PerSecond: float64(i)})
	}
	rates := gatherRates(t, newRegionRates(func(context.Context) []board.RegionReport { return list }, "b"))
	if len(rates) != regionRatesMax {
		t.Fatalf("got %d rates, want %d", len(rates), regionRatesMax)
	}
	for i := 9_999; i >= 9_801; i -= 2 {
		if rates[fmt.Sprintf("%02d,%02d", i%100, i/100)] != float64(i) {
			t.Errorf("region %d is missing", i)
		}
	}
}

func TestBlockRates(t *testing.T) {
	var r blockRates
	r.add(100, 1, 20)
	r.add(101, 1, 10)
	r.add(101, 2, 5)
	if got := r.perSecond(101); got[1] != 3 || got[2] != 0.5 {
		t.Errorf("got %v, want rates 3 and 0.5", got)
	}
	if got := r.perSecond(110); got[1] != 1 || got[2] != 0.5 {
		t.Errorf("after the first second expired: got %v, want rates 1 and 0.5", got)
	}
	if got := r.perSecond(1 << 40); len(got) != 0 {
		t.Errorf("much later: got %v, want no rates", got)
	}
}
