package membership

import (
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/actors/internal/fitness"
)

const (
	// timerProbeMs is how long the node sleeps to see whether it wakes up on time.
	timerProbeMs = 250
	// samplesKept is the number of measurements that recentDelays keeps.
	samplesKept = 5
)

// WatchTimers measures how late this node's timers fire, until the node stops. Without a cluster, it returns at once.
//
// Late timers show a lack of processor time. The probes of the store show that lack too, but too late, because a very
// slow node completes few probes.
func (h *Health) WatchTimers() {
	if h.node.Network == nil {
		return
	}
	for {
		dueMs := h.node.MonoMs() + timerProbeMs
		if !h.node.Env.Sleep(timerProbeMs * time.Millisecond) {
			return
		}
		h.timerLagMs.add(h.node.MonoMs() - dueMs)
	}
}

// recentDelays keeps the newest measurements of a delay, in milliseconds.
// Missing measurements count as 0. It is safe for concurrent use.
type recentDelays struct {
	mu      sync.Mutex // guards the fields below
	samples [samplesKept]int64
	oldest  int // the index of the sample that add overwrites next
}

func (m *recentDelays) add(sample int64) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.samples[m.oldest] = sample
	m.oldest = (m.oldest + 1) % samplesKept
}

func (m *recentDelays) summary() fitness.Delays {
	m.mu.Lock()
	defer m.mu.Unlock()
	sorted := m.samples // copies the array
	slices.Sort(sorted[:])
	return fitness.Delays{MinMs: sorted[0], MedianMs: sorted[samplesKept/2], MaxMs: sorted[samplesKept-1]}
}
