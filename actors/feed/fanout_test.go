package feed

import (
	"cmp"
	"testing"
)

// fanoutFixture runs a Fanout of 32 subscribers. Every subscriber asks for a permit at every frame.
type fanoutFixture struct {
	*Fanout
	nowMs    int64
	sinceMs  map[int]int64 // when each running write began
	sessions int           // 0 for a large crowd
}

func newFanoutFixture(processors int) *fanoutFixture {
	return &fanoutFixture{Fanout: NewFanout(32, processors), sinceMs: map[int]int64{}}
}

// run lets runMs pass. It returns the mean time between the writes of the last subscriber, and between frames.
func (r *fanoutFixture) run(t *testing.T, runMs, writeMs, pollMs int64) (roundMs, tickMs int64) {
	var frames, rounds, lastMs, sumMs int64
	for range runMs {
		r.nowMs++
		woken := r.nowMs%pollMs == 0
		if woken && r.Poll(r.nowMs, PollMs, cmp.Or(r.sessions, 10_000)) {
			frames++
			for i := range 32 {
				r.Ask(i)
			}
		}
		if ended := r.endWrites(writeMs); !woken && !ended {
			continue
		}
		for _, i := range r.Grant(r.nowMs) {
			r.sinceMs[i] = r.nowMs
			if i == 31 && lastMs != 0 {
				rounds++
				sumMs += r.nowMs - lastMs
			}
			if i == 31 {
				lastMs = r.nowMs
			}
		}
		if len(r.sinceMs) > 2 {
			t.Fatalf("%d subscribers write at a time on four processors", len(r.sinceMs))
		}
	}
	return sumMs / max(1, rounds), runMs / frames
}

func (r *fanoutFixture) endWrites(writeMs int64) (ended bool) {
	for i, sinceMs := range r.sinceMs {
		if tookMs := r.nowMs - sinceMs; tookMs >= writeMs {
			r.Done(r.nowMs, i, tookMs)
			delete(r.sinceMs, i)
			ended = true
		}
	}
	return ended
}

const (
	fanoutRunMs     = 240_000
	onTime, tooLate = PollMs, 2 * PollMs // times between polls
)

// The cases run in order on one node, so each also shows that the node recovers from the one before.
func TestFanoutAdaptsToCrowdAndMachine(t *testing.T) {
	r := newFanoutFixture(4)
	for _, c := range []struct {
		name            string
		writeMs, pollMs int64
		roundMs, tickMs int64
	}{
		{"a busy machine", 20, tooLate, 7000, 880},
		{"an overloaded machine", 80, tooLate, RoundMsMax, 2000},
		{"an idle machine", 20, onTime, 640, TickMs},
		{"writes that take longer than any round", 2000, tooLate, 32_000, 2000},
		{"quick writes", 1, onTime, TickMs, TickMs},
	} {
		r.run(t, fanoutRunMs, c.writeMs, c.pollMs)
		roundMs, tickMs := r.run(t, fanoutRunMs, c.writeMs, c.pollMs)
		near := func(got, want int64) bool { return got >= want*9/10 && got <= want*11/10 }
		if !near(roundMs, c.roundMs) || !near(tickMs, c.tickMs) {
			t.Errorf("%s: a write every %d ms and a frame every %d ms, want about %d and %d", c.name, roundMs, tickMs, c.roundMs, c.tickMs)
		}
	}
}

// The slowest screens lag by the longest round, so one interrupted write must not cause a long pause.
func TestFanoutKeepsItsBeatWhenAWriteIsInterrupted(t *testing.T) {
	r := newFanoutFixture(4)
	r.run(t, fanoutRunMs, 5, tooLate)
	usualMs := r.roundMs
	r.nowMs += 250
	r.Done(r.nowMs, 0, 250)
	r.Poll(r.nowMs, PollMs, 10_000)
	if r.roundMs > 1.2*usualMs {
		t.Errorf("one slow write has lengthened the rounds from %.0f to %.0f ms, want at most a fifth", usualMs, r.roundMs)
	}
}

// The 2,000 viewers of a busy node must see a tile within half a second.
func TestFanoutKeepsTheRoundsOfASmallCrowdShort(t *testing.T) {
	const writeMs, late = 3, 4 * PollMs
	for sessions, short := range map[int]bool{2000: true, SmallCrowd + 1: false} {
		r := newFanoutFixture(2)
		r.sessions = sessions
		if roundMs, _ := r.run(t, fanoutRunMs, writeMs, late); (roundMs <= smallRoundMsMax+TickMs) != short {
			t.Errorf("%d sessions get a write every %d ms", sessions, roundMs)
		}
	}
}

// Viewers must not lag for long after an overload has ended (I11).
func TestFanoutRecoversFromAnOverload(t *testing.T) {
	r := newFanoutFixture(4)
	r.run(t, fanoutRunMs, 80, tooLate)
	r.run(t, 15_000, 3, onTime)
	if roundMs, _ := r.run(t, 5000, 3, onTime); roundMs == 0 || roundMs > 500 {
		t.Errorf("15 s after rounds of 16 s, a write comes every %d ms, want at most 500", roundMs)
	}
}
