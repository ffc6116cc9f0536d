package ranking

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history/ranking/score"
)

// results is all that the requests and the worker share: requests ask for a result, and the worker publishes it.
// It is safe for concurrent use.
type results struct {
	latest atomic.Pointer[result]
	saving atomic.Bool // the worker is writing its file, so it cannot start a round

	asked     atomic.Bool   // a request wants a newer result
	askedAtMs atomic.Int64  // the time of the last request
	wake      chan struct{} // capacity 1; tells the worker to look at asked now
}

// result is the outcome of the rounds so far.
type result struct {
	counts    *score.Counts // nil while loading. Later rounds change them
	countedAt time.Time     // when a round last brought them up to date
	err       error         // of the last round
	endedAt   time.Time     // when the last round ended
	replaced  chan struct{} // closed when there is a newer result
}

func (r *result) loading() bool { return r.counts == nil }

func newResults() *results {
	r := &results{wake: make(chan struct{}, 1)}
	r.latest.Store(&result{replaced: make(chan struct{})})
	return r
}

// await returns the latest result. If that is old, it first asks for a round, and waits for up to rankWait.
func (r *results) await(ctx context.Context) (*result, error) {
	r.askedAtMs.Store(time.Now().UnixMilli())
	timeout := time.NewTimer(rankWait)
	defer timeout.Stop()
	for {
		latest := r.latest.Load()
		if time.Since(latest.endedAt) <= rankEvery {
			return latest, nil
		}
		r.asked.Store(true)
		worker.Wake(r.wake)
		if r.saving.Load() && time.Since(latest.countedAt) < rankExpiry {
			return latest, nil // no round can start now, so waiting would not help
		}
		select {
		case <-latest.replaced:
		case <-timeout.C:
			return r.latest.Load(), nil
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// askedRecently reports whether there was a request within rankExpiry.
func (r *results) askedRecently() bool {
	askedAt := time.UnixMilli(r.askedAtMs.Load())
	return time.Since(askedAt) < rankExpiry
}

// publishCounts ends a successful round.
func (r *results) publishCounts(counts *score.Counts) {
	now := time.Now()
	r.publish(result{counts: counts, countedAt: now, endedAt: now})
}

// publishError ends a failed round. Requests still get the previous counts, if there are any.
func (r *results) publishError(err error) {
	failed := *r.latest.Load()
	failed.err = err
	failed.endedAt = time.Now()
	r.publish(failed)
}

// withdraw stops serving the counts. Requests get "loading" until the next publishCounts.
func (r *results) withdraw() { r.publish(result{}) }

func (r *results) publish(next result) {
	next.replaced = make(chan struct{})
	previous := r.latest.Swap(&next)
	close(previous.replaced)
}
