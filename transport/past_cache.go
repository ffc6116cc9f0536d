package transport

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// Bounds of a pastCache.
const (
	pastKept    = 24               // cached responses; the least recently used is evicted
	pastFresh   = 10 * time.Second // lifetime of a response that may still change
	pastTimeout = 2 * time.Minute  // to compute one response
	pastRetryMs = 2000             // retry hint in a "busy" response
)

// errPastBusy says that a response is being computed and the queue is full.
var errPastBusy = errors.New("transport: busy computing other responses")

// pastKey names an answer about the past.
type pastKey struct {
	what string
	at   int64
}

// pastMaker computes a response. settled reports that it can never change.
type pastMaker func(context.Context) (body []byte, settled bool, err error)

// pastAnswer is a cached response. It is complete and immutable once done is closed.
type pastAnswer struct {
	key     pastKey
	done    chan struct{}
	body    []byte
	gzip    []byte // the same compressed; nil where that gains nothing
	settled bool
	err     error
	made    time.Time
}

// pastCache caches responses about the past.
// Reading journals may take seconds, so concurrent requests share one computation, which continues if they disconnect.
// One computation runs at a time.
type pastCache struct {
	queueMax int        // computations that may wait for the running one; further requests get "busy"
	running  sync.Mutex // held during a computation

	mu      sync.Mutex // guards the fields below
	answers []*pastAnswer
	making  int // computations that run or wait
}

// get returns a cached response or computes it. The error is that of maker or ctx, or errPastBusy.
func (c *pastCache) get(ctx context.Context, key pastKey, maker pastMaker) (*pastAnswer, error) {
	c.mu.Lock()
	a := c.find(key, time.Now())
	if a == nil {
		if c.making > c.queueMax {
			c.mu.Unlock()
			return nil, errPastBusy
		}
		c.making++
		a = &pastAnswer{key: key, done: make(chan struct{})}
		c.answers = append(c.answers, a)
		if len(c.answers) > pastKept {
			c.answers = slices.Delete(c.answers, 0, 1)
		}
		go c.fill(a, maker)
	}
	c.mu.Unlock()
	select {
	case <-a.done:
		return a, a.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// find returns the cached response and marks it as recently used. It drops a stale or failed one. The caller holds mu.
func (c *pastCache) find(key pastKey, now time.Time) *pastAnswer {
	i := slices.IndexFunc(c.answers, func(a *pastAnswer) bool { return a.key == key })
	if i < 0 {
		return nil
	}
	a := c.answers[i]
	c.answers = slices.Delete(c.answers, i, i+1)
	select {
	case <-a.done:
		if a.err != nil || !a.settled && now.Sub(a.made) > pastFresh {
			return nil
		}
	default: // still being made
	}
	c.answers = append(c.answers, a)
	return a
}

// fill waits for its turn and computes a response.
func (c *pastCache) fill(a *pastAnswer, maker pastMaker) {
	c.running.Lock()
	defer c.running.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), pastTimeout)
	defer cancel()
	a.body, a.settled, a.err = maker(ctx)
	if packed, err := compress(a.body); err == nil && len(packed) < len(a.body)*9/10 {
		a.gzip = packed
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	a.made = time.Now()
	c.making--
	close(a.done)
}
