package actors

import (
	"errors"
	"maps"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/test/kit/testmetric"
)

// readyNow reads from the metrics whether a node is ready, and each reason why not.
func readyNow(t *testing.T, n *testNode) (ready float64, missing map[string]float64) {
	t.Helper()
	return testmetric.Value(t, n.registry, "placed_ready", ""), testmetric.Series(t, n.registry, "placed_not_ready")
}

func TestReadyMetrics(t *testing.T) {
	data := mem.NewData()
	withNode(t, mem.NewShared(data), nil, func(n *testNode) {
		allZero := map[string]float64{}
		for _, reason := range []string{
			"blocks", "shards", "store", "space", "leapt", "clock", "store_here", "cut", "stranger", "slow", "unstable",
			"draining",
		} {
			allZero[reason] = 0
		}
		want := func(what string, ready float64, reasons ...string) {
			t.Helper()
			all := maps.Clone(allZero)
			for _, reason := range reasons {
				all[reason] = 1
			}
			if got, missing := readyNow(t, n); got != ready || !maps.Equal(missing, all) {
				t.Errorf("%s: ready %v, missing %v; want %v for %v", what, got, missing, ready, reasons)
			}
		}
		want("a node that serves", 1)
		data.SetHealth(store.Health{FreeBytes: 1 << 20, LowSpace: true})
		eventually(t, "not ready", func() bool { return !n.Readiness().Ready })
		want("a nearly full disk", 0, "space")
		data.SetHealth(store.Health{Err: errors.New("away")})
		eventually(t, "the store's error", func() bool { _, missing := readyNow(t, n); return missing["store"] == 1 })
		want("an unreachable store", 0, "store")
		data.SetHealth(store.Health{FreeBytes: 1 << 40})
		eventually(t, "ready", func() bool { return n.Readiness().Ready })
		n.node.Draining.Store(true)
		want("a node that drains", 0, "draining")
		n.node.Draining.Store(false)
		want("after the drain", 1)
	})
}
