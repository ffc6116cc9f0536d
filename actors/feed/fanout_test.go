package feed

import (
	"cmp"
	"testing"
)

// fanoutFixture runs a Fanout of 32 subscribers on four processors. Every subscriber asks for a permit at every frame.
type fanoutFixture struct {
	*Fanout
	nowMs    int64
	doneMs   map[int]int64
	quiet    bool // nobody places
	sessions int  // 0 for a large crowd
}

// run lets four minutes pass. It returns the mean time between the writes of the last subscriber, and between frames.
func (r *fanoutFixture) run(t *testing.T, writeMs, pollMs int64) (roundMs, tickMs int64) {
	const runMs = 240_000
	var writes, frames int64
	for range runMs {
		r.nowMs++
		if !r.quiet {
			r.Placed(r.nowMs)
		}
		woken := r.nowMs%pollMs == 0
		if woken && r.Poll(r.nowMs, PollMs) {
			frames++
			for i := range 32 {
				r.Ask(r.nowMs, i)
			}
		}
		for i, doneMs := range r.doneMs {
			if doneMs == r.nowMs {
				r.Done(r.nowMs, i, cmp.Or(r.sessions, 10_000))
				delete(r.doneMs, i)
				woken = true
			}
		}
		if !woken {
			continue
		}
		for _, i := range r.Grant(r.nowMs) {
			if r.doneMs[i] = r.nowMs + writeMs; i == 31 {
				writes++
			}
		}
		if len(r.doneMs) > 2 {
			t.Fatalf("%d subscribers write at a time on four processors", len(r.doneMs))
		}
	}
	return runMs / max(1, writes), runMs / frames
}

// The cases run in order on one node, so each also shows that the node recovers from the one before.
func TestFanoutAdaptsToCrowdAndMachine(t *testing.T) {
	const onTime, late = PollMs, 2 * PollMs
	r := fanoutFixture{Fanout: NewFanout(32, 4), doneMs: map[int]int64{}}
	for _, c := range []struct {
		name            string
		writeMs, pollMs int64
		roundMs, tickMs int64
	}{
		{"a busy machine", 20, late, 7500, 850},
		{"an overloaded machine", 80, late, roundMsMax, 1900},
		{"an idle machine", 20, onTime, 640, TickMs},
		{"writes that take longer than any pause", 2000, late, 32_000, 2000},
		{"quick writes", 1, onTime, TickMs, TickMs},
	} {
		r.run(t, c.writeMs, c.pollMs)
		roundMs, tickMs := r.run(t, c.writeMs, c.pollMs)
		near := func(got, want int64) bool { return got >= want*9/10 && got <= want*11/10 }
		if !near(roundMs, c.roundMs) || !near(tickMs, c.tickMs) {
			t.Errorf("%s: a write every %d ms and a frame every %d ms, want about %d and %d", c.name, roundMs, tickMs, c.roundMs, c.tickMs)
		}
	}
}

// The 2,000 viewers of a busy node must see a tile within half a second.
func TestFanoutKeepsTheRoundsOfASmallCrowdShort(t *testing.T) {
	const writeMs, late = 3, 4 * PollMs
	for sessions, short := range map[int]bool{2000: true, smallCrowd + 1: false} {
		r := fanoutFixture{Fanout: NewFanout(32, 2), doneMs: map[int]int64{}, sessions: sessions}
		if roundMs, _ := r.run(t, writeMs, late); (roundMs <= smallRoundMsMax+TickMs) != short {
			t.Errorf("%d sessions get a write every %d ms", sessions, roundMs)
		}
	}
}

// Viewers would wait up to 16 s for the last tiles of an event, although no placement needs the processors.
func TestFanoutDrainsAtFullSpeedWhenPlacingStops(t *testing.T) {
	const writeMs, late = 80, 2 * PollMs
	r := fanoutFixture{Fanout: NewFanout(32, 4), doneMs: map[int]int64{}}
	r.run(t, writeMs, late)
	r.quiet = true
	if roundMs, tickMs := r.run(t, writeMs, late); roundMs > 32*writeMs/2*11/10 || tickMs > TickMs {
		t.Errorf("got a write every %d ms and a frame every %d ms, want about %d and %d", roundMs, tickMs, 32*writeMs/2, TickMs)
	}
	r.quiet = false
	if roundMs, _ := r.run(t, writeMs, late); roundMs < roundMsMax*9/10 || roundMs > roundMsMax*11/10 {
		t.Errorf("when placing goes on: got a write every %d ms, want about %d", roundMs, roundMsMax)
	}
}

func TestFanoutSkipsPausesForNewSettings(t *testing.T) {
	f := NewFanout(4, 2)
	f.Hurry()
	granted := 0
	for nowMs := int64(0); nowMs < 1000; nowMs += 100 {
		f.Ask(nowMs, granted%4)
		if len(f.Grant(nowMs)) == 0 {
			break
		}
		f.Done(nowMs+100, granted%4, 10_000)
		granted++
	}
	if granted != 5 {
		t.Errorf("%d permits came without a pause, want a round of 4 and the next one", granted)
	}
}

// A saturated node turns viewers away, so it takes a crowd, placements and late polls together.
func TestSaturation(t *testing.T) {
	for _, c := range []struct {
		sessions      int
		lateMs        int64
		placing, want bool
	}{{10_000, 20, true, true}, {smallCrowd, 20, true, false}, {10_000, 2, true, false}, {10_000, 20, false, false}} {
		f := NewFanout(32, 2)
		var nowMs int64
		for range 100 {
			nowMs += PollMs + c.lateMs
			if f.Poll(nowMs, PollMs); c.placing {
				f.Placed(nowMs)
			}
		}
		if f.Saturated(nowMs, c.sessions) != c.want {
			t.Errorf("%+v: got %v", c, !c.want)
		}
	}
}
