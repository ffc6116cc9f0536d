package gctune

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"testing/synctest"
	"time"
)

func TestPercent(t *testing.T) {
	for _, c := range []struct {
		name string
		live uint64
		rate float64
		want int
	}{
		{"a quiet node", 30 << 20, 1 << 20, 100},
		{"a storm: five seconds of it are 150 MiB", 30 << 20, 30 << 20, 500},
		{"headroom at its limit", 32 << 20, 1 << 30, 800},
		{"a large live heap keeps Go's default", 300 << 20, 1 << 30, 100},
		{"a very large one gets 320 MiB", 500 << 20, 1 << 30, 64},
		{"but no less than half its size", 1 << 30, 1 << 30, 50},
		{"nothing has been collected yet", 0, 1 << 20, 500},
	} {
		if got := DefaultConfig().percent(c.live, c.rate); got != c.want {
			t.Errorf("%s: %d%%, want %d%%", c.name, got, c.want)
		}
	}
}

// TestPacerIgnoresFluctuations: GOGC changes when load starts and ends, not with every fluctuation.
func TestPacerIgnoresFluctuations(t *testing.T) {
	p := newTestPacer()
	if p.observe(windowSamples-1, 30, 30) || !p.observe(1, 30, 30) || p.percent != 500 {
		t.Errorf("load starts: got %d%%, want one change to 500%%", p.percent)
	}
	if p.observe(1, 30, 32) || p.observe(1, 30, 28) || p.observe(windowSamples-1, 30, 0) || p.observe(1, 30, 30) || p.percent != 500 {
		t.Errorf("load fluctuates: got %d%%, want a steady 500%%", p.percent)
	}
	if p.observe(windowSamples-1, 30, 0) || !p.observe(1, 30, 0) || p.percent != percentDefault {
		t.Errorf("load ends: got %d%%, want one change to 100%%", p.percent)
	}
}

// TestPacerWaitsWhileHeapGrows: GOGC stays low while the live heap grows, however much is allocated.
func TestPacerWaitsWhileHeapGrows(t *testing.T) {
	p := newTestPacer()
	for live := uint64(30); live < 100; live += 5 {
		if p.observe(1, live, 60) {
			t.Fatalf("GOGC changed to %d%% while the heap was growing (%d MiB)", p.percent, live)
		}
	}
	if !p.observe(windowSamples, 100, 60) || p.percent != 256 {
		t.Errorf("steady heap: got %d%%, want 256%%", p.percent)
	}
}

// testPacer is a pacer with a fake clock.
type testPacer struct {
	pacer

	now time.Time
	mib uint64 // allocated
}

func newTestPacer() *testPacer {
	now := time.Unix(1000, 0)
	return &testPacer{pacer: pacer{cfg: DefaultConfig(), percent: percentDefault, at: now}, now: now}
}

// observe takes samples a second apart. Each has live MiB of live heap and newMiB of new allocations.
func (p *testPacer) observe(times int, live, newMiB uint64) (changed bool) {
	for range times {
		p.now, p.mib = p.now.Add(time.Second), p.mib+newMiB
		changed = p.pacer.observe(live<<20, p.mib<<20, p.now) || changed
	}
	return changed
}

// sink stops the compiler from optimizing the allocations away.
var sink []byte

// TestPace checks that the runtime's GOGC rises under real allocation, and falls afterwards.
//
// Time is virtual, so each sample sees a known allocation. The rest of the process has a live heap of less than 1 MiB.
// It would need 16 MiB to cross a limit of this test.
func TestPace(t *testing.T) {
	const liveBytes, bytesPerSecond = 16 << 20, 32 << 20
	t.Setenv("GOGC", "")
	synctest.Test(t, func(t *testing.T) {
		live := make([]byte, liveBytes)
		go Pace(t.Context(), DefaultConfig())
		synctest.Wait()
		for range windowSamples {
			sink = make([]byte, bytesPerSecond)
			sink = nil
			runtime.GC() // updates the figure of the live heap
			time.Sleep(sampleEvery)
			synctest.Wait()
		}
		if got := gogc(); got < 500 || got > 1010 {
			t.Errorf("in a storm: got %d%%, want nearly 1000%%: 160 MiB of garbage for 16 MiB in use", got)
		}
		time.Sleep(windowSamples * sampleEvery)
		synctest.Wait()
		if got := gogc(); got != percentDefault {
			t.Errorf("when all is quiet: got %d%%, want %d%%", got, percentDefault)
		}
		runtime.KeepAlive(live)
	})
}

// gogc returns the runtime's GOGC.
func gogc() uint64 {
	sample := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}
