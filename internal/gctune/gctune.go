// Package gctune raises GOGC under load, so that garbage collections stay about five seconds apart.
//
// By default, Go collects when the heap has doubled. A node's live heap is small (30 MB), and 5,000 placements a second
// allocate that much every second. Each collection then slows requests for 20 to 40 ms. This package grows the headroom
// with the allocation rate, up to a limit, and shrinks it when the load ends.
//
// A very large heap gets less garbage than Go's default allows.
package gctune

import (
	"context"
	"math"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"
)

const (
	sampleEvery    = time.Second
	windowSamples  = 5
	growthMax      = 25  // percent by which the live heap may grow within the window and still count as steady
	percentDefault = 100 // Go's default GOGC
	percentMin     = 50

	// largeHeapGarbage is how many bytes of garbage a larger live heap gets, unless that is below percentMin. Such a heap
	// mostly holds tiles and the store's cache, which have no pointers and so cost a collection little time.
	largeHeapGarbage = 320 << 20
)

// Config sets the target interval between collections, and the memory to spend on it.
type Config struct {
	Interval    time.Duration // from one collection to the next
	HeadroomMax int64         // limit on garbage, in bytes, where that is more than Go's default
}

// DefaultConfig returns a node's settings. They keep collections under 1% of the time, even under load.
func DefaultConfig() Config { return Config{Interval: 5 * time.Second, HeadroomMax: 256 << 20} }

// Names of runtime/metrics.
const (
	metricLive      = "/gc/heap/live:bytes"   // as of the last collection
	metricAllocated = "/gc/heap/allocs:bytes" // since the start
)

// Pace adjusts the collector's percentage (debug.SetGCPercent) until ctx ends, and then restores it. It does nothing if
// GOGC is set in the environment. GOMEMLIMIT still applies.
func Pace(ctx context.Context, cfg Config) {
	if os.Getenv("GOGC") != "" {
		return
	}
	ticker := time.NewTicker(sampleEvery)
	defer ticker.Stop()
	defer debug.SetGCPercent(debug.SetGCPercent(percentDefault))
	samples := []metrics.Sample{{Name: metricLive}, {Name: metricAllocated}}
	metrics.Read(samples)
	p := pacer{cfg: cfg, percent: percentDefault, allocated: samples[1].Value.Uint64(), at: time.Now()}
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			metrics.Read(samples)
			if p.observe(samples[0].Value.Uint64(), samples[1].Value.Uint64(), time.Now()) {
				debug.SetGCPercent(p.percent)
				if p.percent == percentDefault {
					debug.FreeOSMemory() // the load has ended: return memory now rather than over minutes
				}
			}
		}
	}
}

// pacer tracks the allocation rate and the live heap.
type pacer struct {
	cfg       Config
	percent   int // the current GOGC
	allocated uint64
	at        time.Time
	last      []sample // the latest samples, newest last
}

type sample struct {
	live uint64
	rate float64 // bytes a second
}

// observe takes the live heap and all bytes allocated so far, and reports whether percent has changed. The new value
// follows the last five samples: it rises to their minimum and falls to their maximum, so that short peaks do not
// count. It does not rise while the live heap grows, as when thousands connect: long-lived objects would then fragment
// a larger heap.
func (p *pacer) observe(live, allocated uint64, now time.Time) bool {
	rate := float64(allocated-p.allocated) / max(now.Sub(p.at).Seconds(), 1e-3)
	p.allocated, p.at = allocated, now
	p.last = append(p.last, sample{live, rate})
	if len(p.last) > windowSamples {
		p.last = slices.Delete(p.last, 0, 1)
	}
	low, high, grows := math.MaxInt, 0, len(p.last) < windowSamples
	for _, s := range p.last {
		want := p.cfg.percent(live, s.rate)
		low, high = min(low, want), max(high, want)
		grows = grows || 100*live > (100+growthMax)*s.live
	}
	next := min(p.percent, high)
	if !grows {
		next = max(next, low)
	}
	minor := 5*max(next-p.percent, p.percent-next) < p.percent // under 20%: not worth stopping the world
	if next == p.percent || minor && next > percentDefault {
		return false
	}
	p.percent = next
	return true
}

// percent returns the GOGC that spaces collections by Interval, for a live heap in bytes and an allocation rate in bytes
// per second.
func (c Config) percent(live uint64, rate float64) int {
	headroom := min(rate*c.Interval.Seconds(), float64(c.HeadroomMax))
	liveBytes := float64(max(live, 1<<20))
	headroom = max(headroom, min(liveBytes, largeHeapGarbage))
	return max(percentMin, int(100*headroom/liveBytes))
}
