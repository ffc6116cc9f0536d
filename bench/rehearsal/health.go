package rehearsal

import (
	"context"
	"sync"
	"time"

	"github.com/placed-board/placed/bench/internal/target"
	"github.com/placed-board/placed/bench/load"
	"github.com/placed-board/placed/bench/measure"
)

const (
	sampleEvery = 250 * time.Millisecond
	logEvery    = 30 * time.Second
)

// health has what the nodes, and the programs that they need, use during the rehearsal.
// Only Linux tells memory and processor time, so those figures stay 0 elsewhere.
type health struct {
	mu        sync.Mutex // held while the processes are sampled, or a node restarts
	nodes     map[*target.Node]*usage
	cassandra map[int]*usage // by process ID
	balancer  usage
	requests  map[string]int // to Cassandra, by purpose; nil for another store
}

// usage is one program's use of memory and processor time. It continues across a restart.
type usage struct {
	peak     int64         // of resident memory, in bytes
	thirds   [3]int64      // the most resident memory in each third of the rehearsal
	cpu      time.Duration // used since the first sample
	cpuTotal time.Duration // of the running process, at the last sample
	sampled  bool
}

// sample reads the figures of a process, and returns its resident memory.
func (u *usage) sample(pid, third int) int64 {
	resident, _ := measure.ProcessRSS(pid)
	peak, _ := measure.ProcessPeakRSS(pid)
	u.peak = max(u.peak, peak)
	u.thirds[third] = max(u.thirds[third], resident)
	if total, err := measure.ProcessCPU(pid); err == nil {
		if u.sampled {
			u.cpu += total - u.cpuTotal
		}
		u.cpuTotal = total
		u.sampled = true
	}
	return resident
}

// prepareHealth lists the processes to sample.
func (r *run) prepareHealth(ctx context.Context) {
	h := &r.health
	h.nodes = map[*target.Node]*usage{}
	for _, node := range r.node.Nodes() {
		h.nodes[node] = new(usage)
	}
	if !r.onCassandra() {
		return
	}
	h.requests = map[string]int{}
	h.cassandra = map[int]*usage{}
	for _, pid := range target.CassandraPIDs(ctx, r.Node.CassandraHosts) {
		h.cassandra[pid] = new(usage)
	}
}

// watchHealth samples the processes until the rehearsal's end.
func (r *run) watchHealth(ctx context.Context) error {
	if err := measure.TimerWait(ctx, r.start); err != nil {
		return err
	}
	logged := r.start
	for passed := time.Duration(0); passed < r.Duration; passed = time.Since(r.start) {
		resident := r.sampleHealth(int(3 * passed / r.Duration))
		if time.Since(logged) >= logEvery {
			logged = logged.Add(logEvery)
			r.Logf("after %v, placed uses %d MiB", passed.Round(time.Second), resident>>20)
		}
		if err := load.Sleep(ctx, sampleEvery); err != nil {
			return err
		}
	}
	return nil
}

// sampleHealth samples every process once. It returns the resident memory of all nodes together.
func (r *run) sampleHealth(third int) (resident int64) {
	h := &r.health
	h.mu.Lock()
	defer h.mu.Unlock()
	for node, used := range h.nodes {
		resident += used.sample(node.PID(), third)
	}
	for pid, used := range h.cassandra {
		used.sample(pid, third)
	}
	if r.balancer != nil {
		h.balancer.sample(r.balancer.PID(), third)
	}
	return resident
}

// The signs for countRequests. A node counts from its own start, so the rehearsal's share is a difference.
const (
	beforePlay = -1
	afterPlay  = +1
)

// countRequests adds the nodes' counters of requests to Cassandra, with a sign. Calls must not overlap.
func (h *health) countRequests(ctx context.Context, sign int, nodes ...*target.Node) error {
	if h.requests == nil {
		return nil
	}
	for _, node := range nodes {
		counts, err := node.CassandraPurposes(ctx)
		if err != nil {
			return err
		}
		for purpose, count := range counts {
			h.requests[purpose] += sign * count
		}
	}
	return nil
}

// restart starts a killed node, and waits until it is ready.
func (h *health) restart(ctx context.Context, node *target.Node) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.nodes[node].cpuTotal = 0
	return node.Start(ctx)
}
