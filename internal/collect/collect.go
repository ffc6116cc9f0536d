// Package collect raises GOGC under load, so that garbage collections stay about five seconds apart.
//
// Go collects when as much again has been allocated as was alive. A node keeps little alive (30 MB) and allocates as much in
// a second of 5,000 placements; each collection then costs 20 to 40 ms during which everybody waits longer. Here the room for
// garbage follows the rate of allocation, within a bound, and goes back when the storm is over.
package collect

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
	lookEvery  = time.Second
	looks      = 5
	growthMax  = 25  // percent of what is alive, over as many looks
	percentMin = 100 // Go's own: as much again as is alive
)

// Config is what collections are to be like while much is allocated, and for how much memory.
type Config struct {
	Apart       time.Duration // from one collection to the next
	HeadroomMax int64         // bytes of garbage; as much as is alive may be there in any case
}

// DefaultConfig is that of a node, whose collections then take less than a hundredth of the time, even in a storm.
func DefaultConfig() Config { return Config{Apart: 5 * time.Second, HeadroomMax: 256 << 20} }

// Names of runtime/metrics.
const (
	metricLive      = "/gc/heap/live:bytes"   // by the last collection
	metricAllocated = "/gc/heap/allocs:bytes" // since the start
)

// Pace adjusts the collector's percentage (debug.SetGCPercent) until ctx ends, and sets it back then. Where the environment
// has GOGC it changes nothing. GOMEMLIMIT holds beside it.
func Pace(ctx context.Context, cfg Config) {
	if os.Getenv("GOGC") == "" {
		pace(ctx, cfg, lookEvery)
	}
}

func pace(ctx context.Context, cfg Config, every time.Duration) {
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	defer debug.SetGCPercent(debug.SetGCPercent(percentMin))
	samples := []metrics.Sample{{Name: metricLive}, {Name: metricAllocated}}
	metrics.Read(samples)
	p := pacer{cfg: cfg, percent: percentMin, allocated: samples[1].Value.Uint64(), at: time.Now()}
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			metrics.Read(samples)
			if p.look(samples[0].Value.Uint64(), samples[1].Value.Uint64(), time.Now()) {
				debug.SetGCPercent(p.percent)
				if p.percent == percentMin {
					debug.FreeOSMemory() // the storm's garbage goes back at once, rather than over minutes
				}
			}
		}
	}
}

// pacer follows what is allocated a second, and what is alive.
type pacer struct {
	cfg       Config
	percent   int // in force
	allocated uint64
	at        time.Time
	last      []seen // of the last looks, the newest at the end
}

type seen struct {
	live uint64
	rate float64 // bytes a second
}

// look takes the bytes alive at the last collection and all bytes allocated so far, and reports whether percent has changed. The new value
// follows the last five samples: it rises to their minimum and falls to their maximum, so that short peaks do not count. While much comes to
// stay, as when thousands connect, it does not rise: what stays would be strewn over the pages that the garbage leaves.
func (p *pacer) look(live, allocated uint64, now time.Time) bool {
	rate := float64(allocated-p.allocated) / max(now.Sub(p.at).Seconds(), 1e-3)
	p.allocated, p.at = allocated, now
	p.last = append(p.last, seen{live, rate})
	if len(p.last) > looks {
		p.last = slices.Delete(p.last, 0, 1)
	}
	low, high, grows := math.MaxInt, percentMin, len(p.last) < looks
	for _, s := range p.last {
		want := p.cfg.percent(live, s.rate)
		low, high = min(low, want), max(high, want)
		grows = grows || 100*live > (100+growthMax)*s.live
	}
	next := min(p.percent, high)
	if !grows {
		next = max(next, low)
	}
	if next == p.percent || next > percentMin && 5*max(next-p.percent, p.percent-next) < p.percent {
		return false // it would stop the world for next to nothing
	}
	p.percent = next
	return true
}

// percent returns the percentage at which collections are Apart when rate bytes a second are allocated and live stay.
func (c Config) percent(live uint64, rate float64) int {
	headroom := min(rate*c.Apart.Seconds(), float64(c.HeadroomMax))
	return max(percentMin, int(100*headroom/float64(max(live, 1<<20))))
}
