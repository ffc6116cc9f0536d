package actors

import (
	"flag"
	"os"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/placed-board/placed/board"
)

var simSeed = flag.Uint64("sim.seed", 1, "the seed that TestSimSeed replays")

// simSeedsDefault is how many seeds TestSim runs when PLACED_SIM_SEEDS does not say otherwise.
const simSeedsDefault = 200

func simSeeds(t *testing.T) uint64 {
	text := os.Getenv("PLACED_SIM_SEEDS")
	if text == "" {
		return simSeedsDefault
	}
	n, err := strconv.ParseUint(text, 10, 32)
	if err != nil || n == 0 {
		t.Fatalf("PLACED_SIM_SEEDS=%q: want a number of seeds", text)
	}
	return n
}

// firstFailure runs the seeds from 1 to last on all processors, and returns the lowest one that fails, or 0.
func firstFailure(last uint64) (failed uint64, placements int64) {
	var next atomic.Uint64
	var mu sync.Mutex // guards the results
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := next.Add(1); seed <= last; seed = next.Add(1) {
				r := runSeed(seed, false)
				mu.Lock()
				placements += int64(r.placements)
				if r.failure != nil && (failed == 0 || seed < failed) {
					failed = seed
					next.Store(last) // all lower seeds have started already
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	return failed, placements
}

// report replays a failing seed and prints how it came to fail.
func report(t *testing.T, seed uint64) {
	t.Helper()
	r := runSeed(seed, true)
	if r.failure == nil {
		t.Fatalf("seed %d failed, but passed when replayed: the simulation is not deterministic", seed)
	}
	trace := r.trace
	if len(trace) > simTraceMax && os.Getenv("PLACED_SIM_TRACE") != "all" {
		trace = trace[len(trace)-simTraceMax:]
	}
	t.Fatalf("seed %d: %s: %s\n%s\n%s\nreplay: go test ./actors -run 'TestSimSeed$' -sim.seed=%d",
		seed, r.failure.invariant, r.failure.what, strings.Join(trace, "\n"), r.stack, seed)
}

// simTraceMax is how many events are printed of a failing seed; PLACED_SIM_TRACE=all prints every one.
const simTraceMax = 60

// TestSim runs the actors under faults and checks every invariant.
func TestSim(t *testing.T) {
	seeds := simSeeds(t)
	failed, placements := firstFailure(seeds)
	if failed != 0 {
		report(t, failed)
	}
	if placements < int64(seeds) {
		t.Fatalf("%d seeds made only %d placements", seeds, placements)
	}
	t.Logf("%d seeds, %d placements", seeds, placements)
}

// TestSimEndedProcess checks that a killed simulated node handles no queued messages.
func TestSimEndedProcess(t *testing.T) {
	for _, ends := range []bool{false, true} {
		w := newWorld(1, false)
		for w.scenario.nodes > 1 {
			w.stopTasks()
			w = newWorld(w.seed+1, false)
		}
		defer w.stopTasks()
		w.scenario = scenario{nodes: 1, slotsMax: 1} // no other faults
		pass := func() {
			for range 100 {
				w.nowMs += 100
				w.runUntilIdle()
			}
		}
		pass()
		n, c := w.nodes[0], w.clients[0]
		r := c.request(1)
		r.at, r.colour = board.Point{X: 1, Y: 1}, 1
		c.submit(r)
		want := 1
		if ends {
			n.kill()
			want = 0
		}
		pass()
		if w.check.placements != want {
			t.Fatalf("ends %v: %d placements, want %d", ends, w.check.placements, want)
		}
	}
}

// TestSimSeed replays the seed of -sim.seed twice: both runs must have the same events.
func TestSimSeed(t *testing.T) {
	if r := runSeed(*simSeed, false); r.failure != nil {
		report(t, *simSeed)
	}
	first, second := runSeed(*simSeed, true), runSeed(*simSeed, true)
	for i := range min(len(first.trace), len(second.trace)) {
		if simPointers.ReplaceAllString(first.trace[i], "") != simPointers.ReplaceAllString(second.trace[i], "") {
			t.Fatalf("seed %d diverges when replayed:\n%s\n%s", *simSeed, first.trace[i], second.trace[i])
		}
	}
	if len(first.trace) != len(second.trace) {
		t.Fatalf("seed %d takes %d events, and %d when run again", *simSeed, len(first.trace), len(second.trace))
	}
}

// simPointers matches memory addresses, in which two runs may differ.
var simPointers = regexp.MustCompile(`0x[0-9a-f]+`)
