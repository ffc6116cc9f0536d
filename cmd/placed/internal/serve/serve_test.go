package serve

import (
	"runtime"
	"testing"
)

// TestSmallMachinesGetMoreThreads: with too few threads, placements wait behind long work.
func TestSmallMachinesGetMoreThreads(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, tc := range []struct {
		store, variable string
		cores, want     int
	}{
		{store: "pebble", cores: 2, want: 4},
		{store: "cassandra", cores: 2, want: 6},
		{store: "pebble", cores: 8, want: 8},
		{store: "pebble", variable: "2", cores: 2, want: 2},
	} {
		t.Setenv("GOMAXPROCS", tc.variable)
		runtime.GOMAXPROCS(tc.cores)
		var c Command
		c.Store = tc.store
		c.useEnoughThreads()
		if got := runtime.GOMAXPROCS(0); got != tc.want {
			t.Errorf("%+v: got %d threads", tc, got)
		}
	}
}
