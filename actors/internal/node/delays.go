package node

import (
	"sync"

	"github.com/placed-board/placed/actors/shard"
)

// RateSeconds is the period over which a region's placement rate and waiting times are averaged.
const RateSeconds = 10

// RecentDelays sums how long the placements of this node's shards have waited for each block, in the last RateSeconds.
type RecentDelays struct {
	mu sync.Mutex // guards seconds
	// seconds is a ring buffer with one slot for each second.
	seconds [RateSeconds]struct {
		second int64 // the second that the slot holds now, on the monotonic clock
		delays shard.BlockDelays
	}
}

// Add adds the delays of one shard.
func (r *RecentDelays) Add(monoMs int64, delays shard.BlockDelays) {
	r.mu.Lock()
	defer r.mu.Unlock()
	second := monoMs / 1000
	slot := &r.seconds[second%RateSeconds]
	if slot.second != second || slot.delays == nil {
		slot.second, slot.delays = second, shard.BlockDelays{}
	}
	slot.delays.Add(delays)
}

// Sum returns a new map with all recent delays.
func (r *RecentDelays) Sum(monoMs int64) shard.BlockDelays {
	r.mu.Lock()
	defer r.mu.Unlock()
	sum := shard.BlockDelays{}
	for _, slot := range r.seconds {
		if monoMs/1000-slot.second < RateSeconds {
			sum.Add(slot.delays)
		}
	}
	return sum
}
