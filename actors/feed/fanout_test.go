package feed

import (
	"reflect"
	"testing"

	"pgregory.net/rapid"
)

// fanoutRig runs a Fanout of ten subscribers on four processors.
type fanoutRig struct {
	*Fanout
	nowMs int64
}

func newFanoutRig() *fanoutRig {
	r := &fanoutRig{Fanout: NewFanout(10, 4, func() uint64 { return 0 })}
	r.nextFrame(PollMs, false)
	return r
}

// nextFrame polls until a frame is due, and returns the time since the previous one.
func (r *fanoutRig) nextFrame(pollMs int64, urgent bool) int64 {
	before := r.startMs
	for !r.Poll(r.nowMs, urgent) {
		r.nowMs += pollMs
	}
	return r.nowMs - before
}

// round writes a frame in roundMs, and returns the most subscribers that wrote at a time.
func (r *fanoutRig) round(sessions int, roundMs int64) (most int) {
	r.Broadcast(FrameMade{})
	r.nowMs += roundMs
	for writing := len(r.Release()); writing > 0; writing += len(r.Release()) - 1 {
		most = max(most, writing)
		r.Done(r.nowMs, sessions/10)
	}
	return most
}

// The cases run in order on one node, so each also shows that the node recovers from the one before.
func TestFanoutAdaptsToCrowdAndMachine(t *testing.T) {
	const onTime, late = PollMs, 5 * PollMs
	r := newFanoutRig()
	for _, c := range []struct {
		name            string
		sessions        int
		roundMs, pollMs int64
		writers         int
		intervalMs      int64
	}{
		{"a crowd with quick rounds", 2000, 20, onTime, 2, TickMs},
		{"a crowd on a busy machine", 16_000, 200, late, 2, 200 + 200*paceFactorMax},
		{"a crowd on an idle machine", 16_000, 200, onTime, 2, 200 + 200*paceFactorMin},
		{"very slow rounds", 16_000, 3000, late, 2, 3000 + pauseMsMax},
		{"few sessions on a busy machine", CrowdSessions, 50, late, 10, TickMs},
	} {
		var writers int
		var intervalMs int64
		for range 50 {
			writers = r.round(c.sessions, c.roundMs)
			intervalMs = r.nextFrame(c.pollMs, false)
		}
		if writers != c.writers || intervalMs != c.intervalMs {
			t.Errorf("%s: %d writers and a frame every %d ms, want %d and %d", c.name, writers, intervalMs, c.writers, c.intervalMs)
		}
	}
}

func TestFanoutJittersThePause(t *testing.T) {
	for random, want := range map[uint64]int64{0: 1000, 200: 800, 500: 500, 501: 1000} {
		p := newPace()
		if got := p.pauseAfter(1000, random); got != want {
			t.Errorf("random number %d gives a pause of %d ms, want %d", random, got, want)
		}
	}
}

func TestFanoutMakesUrgentFramesRightAfterTheRound(t *testing.T) {
	r := newFanoutRig()
	r.round(16_000, 1000)
	if ms := r.nextFrame(PollMs, true); ms != 1000 {
		t.Errorf("new settings waited %d ms for a round of 1000 ms", ms)
	}
}

func TestFanoutServesAWaitingSessionNext(t *testing.T) {
	r := newFanoutRig()
	r.round(16_000, 200)
	r.Broadcast(FrameMade{Tick: 2})
	r.Release()
	r.Hold(9, Answered{})
	r.Done(r.nowMs, 0)
	want := []Batch{{Subscriber: 9, Messages: []SubscriberMessage{FrameMade{Tick: 2}, Answered{}}}}
	if got := r.Release(); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// A repair that overtook a frame would put tiles on a client's board twice. A frame during a round would pile up in front of answers.
func TestFanoutKeepsTheFeedsOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		r := newFanoutRig()
		var want, got [10][]SubscriberMessage
		writing := 0
		release := func() {
			for _, b := range r.Release() {
				got[b.Subscriber] = append(got[b.Subscriber], b.Messages...)
				writing++
			}
		}
		for step := range uint64(100) {
			r.nowMs += pauseMsMax
			due := r.Poll(r.nowMs, rapid.Bool().Draw(t, "urgent"))
			switch {
			case due != (writing == 0):
				t.Fatalf("due is %v while %d subscribers write", due, writing)
			case due:
				if !reflect.DeepEqual(got, want) {
					t.Fatalf("subscribers got %v, want %v", got, want)
				}
				r.Broadcast(FrameMade{Tick: step})
				for i := range want {
					want[i] = append(want[i], FrameMade{Tick: step})
				}
			case rapid.Bool().Draw(t, "reply"):
				i, reply := rapid.IntRange(0, 9).Draw(t, "subscriber"), RepairMade{Ask: step}
				want[i] = append(want[i], reply)
				if !r.Hold(i, reply) {
					got[i] = append(got[i], reply)
				}
			default:
				r.Done(r.nowMs, rapid.IntRange(0, CrowdSessions).Draw(t, "sessions"))
				writing--
			}
			release()
		}
	})
}
