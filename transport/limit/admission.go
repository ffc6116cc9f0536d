package limit

import (
	"context"
	"sync"
	"time"
)

const (
	// admittedPerRound is how many requests may begin while the scheduler goes once through the goroutines that are ready to run.
	admittedPerRound = 64
	// overloadRounds is for how many rounds a request holds its slot during a lasting overload. Fewer requests then begin in each
	// round, so rounds get shorter. Removals and rankings need that: they read row after row, and each read can cost a round.
	overloadRounds = 8
	// admissionWaitMax is how long a request waits to be admitted. It is then refused.
	admissionWaitMax = 500 * time.Millisecond

	// An overload counts as a spike until it has lasted spikeMax. It ends when no request has been refused for that long.
	spikeMax = 3 * time.Second
	// spikeRetry is the wait that a refusal advises during a spike.
	spikeRetry = time.Second
	// overloadRetry is the advised wait after that. It is so long that the page does not retry, which would multiply the load.
	overloadRetry = 10 * time.Second
)

// Admission lets requests begin only as fast as the processors finish earlier work.
//
// Without it, all requests of an overloaded node compete for the processors, and each takes seconds. So do moderation and
// background work. With it, the surplus waits in a queue, where it costs nothing.
//
// A request holds a slot only while it waits for a processor. So slow clients and a slow store cannot use up the slots.
type Admission struct {
	slots chan struct{}
	yield func() // returns when the goroutines that are ready to run have had their turn

	mu                        sync.Mutex // guards the fields below
	firstRefusal, lastRefusal time.Time  // of the newest overload
}

// NewAdmission returns an Admission. yield is normally runtime.Gosched.
func NewAdmission(yield func()) *Admission {
	return &Admission{slots: make(chan struct{}, admittedPerRound), yield: yield}
}

// Admit waits until a request may begin. If that takes too long, or ctx ends, it returns how long the client should wait before a retry.
func (a *Admission) Admit(ctx context.Context) (retryAfter time.Duration, admitted bool) {
	select {
	case a.slots <- struct{}{}: // the usual case needs no timer
	default:
		timeout := time.NewTimer(admissionWaitMax)
		defer timeout.Stop()
		select {
		case a.slots <- struct{}{}:
		case <-timeout.C:
			return a.refuse(time.Now()), false
		case <-ctx.Done():
			return spikeRetry, false
		}
	}
	for range a.rounds(time.Now()) {
		a.yield()
	}
	<-a.slots
	return 0, true
}

// rounds returns for how many of the scheduler's rounds a request holds its slot.
func (a *Admission) rounds(now time.Time) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.isLasting(now) {
		return overloadRounds
	}
	return 1
}

func (a *Admission) refuse(now time.Time) (retryAfter time.Duration) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if now.Sub(a.lastRefusal) > spikeMax {
		a.firstRefusal = now
	}
	a.lastRefusal = now
	if a.isLasting(now) {
		return overloadRetry
	}
	return spikeRetry
}

// isLasting reports whether an overload is still going on, and has lasted longer than a spike. The caller holds a.mu.
func (a *Admission) isLasting(now time.Time) bool {
	return now.Sub(a.lastRefusal) <= spikeMax && a.lastRefusal.Sub(a.firstRefusal) > spikeMax
}

// Full reports whether a new request would have to wait in the queue.
func (a *Admission) Full() bool { return len(a.slots) == cap(a.slots) }
