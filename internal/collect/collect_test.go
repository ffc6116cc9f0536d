package collect

import (
	"context"
	"runtime/metrics"
	"testing"
	"time"
)

// within bounds the waits of these tests on a busy machine.
const within = 30 * time.Second

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		name string
		live uint64
		rate float64
		want int
	}{
		{"a quiet node", 30 << 20, 1 << 20, 100},
		{"a storm: five seconds of it are 150 MiB", 30 << 20, 30 << 20, 500},
		{"a storm beyond the bound", 32 << 20, 1 << 30, 800},
		{"much is alive: the bound is less than Go's own", 1 << 30, 1 << 30, 100},
		{"nothing has been collected yet", 0, 1 << 20, 500},
	} {
		if got := DefaultConfig().percent(c.live, c.rate); got != c.want {
			t.Errorf("%s: %d%%, want %d%%", c.name, got, c.want)
		}
	}
}

// TestPacerIgnoresFluctuations: GOGC changes when load starts and ends, not with every fluctuation.
func TestPacerIgnoresFluctuations(t *testing.T) {
	p := newPaced()
	if p.observe(windowSamples-1, 30, 30) || !p.observe(1, 30, 30) || p.percent != 500 {
		t.Errorf("%d%% as the storm begins", p.percent)
	}
	if p.observe(1, 30, 32) || p.observe(1, 30, 28) || p.observe(windowSamples-1, 30, 0) || p.observe(1, 30, 30) || p.percent != 500 {
		t.Errorf("%d%% in the storm and in a lull of some seconds", p.percent)
	}
	if p.observe(windowSamples-1, 30, 0) || !p.observe(1, 30, 0) || p.percent != percentMin {
		t.Errorf("%d%% after the storm", p.percent)
	}
}

// TestPacerWaitsWhileHeapGrows: GOGC stays low while the live heap grows, however much is allocated.
func TestPacerWaitsWhileHeapGrows(t *testing.T) {
	p := newPaced()
	for live := uint64(30); live < 100; live += 5 {
		if p.observe(1, live, 60) {
			t.Fatalf("%d%% while %d MiB are alive and more to come", p.percent, live)
		}
	}
	if !p.observe(windowSamples, 100, 60) || p.percent != 256 {
		t.Errorf("%d%% when as much is alive for some seconds", p.percent)
	}
}

// paced is a pacer with a clock of its own.
type paced struct {
	pacer

	now time.Time
	mib uint64 // allocated
}

func newPaced() *paced {
	now := time.Unix(1000, 0)
	return &paced{pacer: pacer{cfg: DefaultConfig(), percent: percentMin, at: now}, now: now}
}

// observe takes samples a second apart, each with live MiB of live heap and more MiB of new
// allocations.
func (p *paced) observe(times int, live, more uint64) (changed bool) {
	for range times {
		p.now, p.mib = p.now.Add(time.Second), p.mib+more
		changed = p.pacer.observe(live<<20, p.mib<<20, p.now) || changed
	}
	return changed
}

// kept stops the compiler from optimizing the allocations away.
var kept []byte

// TestPace sees the runtime's own percentage follow real allocation, and go back.
func TestPace(t *testing.T) {
	t.Setenv("GOGC", "")
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		pace(ctx, DefaultConfig(), 10*time.Millisecond)
	}()
	percent := func() uint64 {
		sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(sample)
		return sample[0].Value.Uint64()
	}
	await(t, "the percentage to rise in a storm", func() bool {
		for range 16 {
			kept = make([]byte, 1<<20)
		}
		return percent() > 2*percentMin
	})
	kept = nil
	await(t, "the percentage to fall when all is quiet", func() bool { return percent() == percentMin })
	cancel()
	<-ended
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(within); !done(); <-tick.C {
		if time.Now().After(deadline) {
			t.Fatalf("waited %v for %s", within, what)
		}
	}
}
