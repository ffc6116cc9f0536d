// Package slowcache caches responses that are slow to compute.
package slowcache

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of a Cache.
const (
	EntriesMax  = 24              // cached responses; the least recently used is evicted
	pastTTL     = 4 * time.Second // lifetime of a response that may still change
	pastTimeout = 2 * time.Minute // to compute one response
	Cost        = 20              // requests that an answer counts as, for the limit of an address
	RetryMs     = 2000            // retry hint in a "busy" response
)

// ErrNotLoaded says that a response needs a part of the board that is still loading.
var ErrNotLoaded = errors.New("transport: the board is not loaded")

// ErrBusy says that a response is being computed and the queue is full.
var ErrBusy = errors.New("transport: busy computing other responses")

// Key identifies a cached response.
type Key struct {
	What  string
	At    int64
	View  picture.View
	Rule  int    // see Past.RuleVersion; 0 for a response that does not depend on it
	Names uint64 // Server.nameChanges, for a response that has names

	Unpacked bool // a past board for a client that does not take gzip
}

// Response is the result of a computation.
type Response struct {
	Body    []byte
	Settled bool // it can never change for its key
	Shrink  int  // of a picture or a past board; see picture.View

	Hash    uint64 // of a past board; see pastboard.Info
	Encoded bool   // body is sent as it is, so it needs no gzipped copy
}

// ComputeFunc computes a response.
type ComputeFunc func(context.Context) (Response, error)

// Entry is a cached response. It is complete and immutable once done is closed.
type Entry struct {
	Response
	key        Key
	done       chan struct{}
	Gzip       []byte // the body compressed; nil where that gains nothing
	err        error
	computedAt time.Time
}

// Cache caches responses that are slow to compute: past boards, heat maps, areas of the board, link previews and attachments.
// Reading journals may take seconds, so concurrent requests share one computation, which continues if they disconnect.
// One computation runs at a time.
type Cache struct {
	QueueMax int            // computations that may wait for the running one; further requests get "busy". 0 lets none wait
	BytesMax int            // of the cached responses; the least recently used are evicted, but not the newest. 0 means no bound
	Clients  *limit.Clients // Serve charges them
	Timeout  time.Duration  // how long Serve and Await wait

	running sync.Mutex // held during a computation

	mu      sync.Mutex // guards the fields below
	entries []*Entry
	pending int // computations that run or wait
}

// Get returns a cached response or computes it. The error is that of compute or ctx, or ErrBusy.
func (c *Cache) Get(ctx context.Context, key Key, compute ComputeFunc) (*Entry, error) {
	c.mu.Lock()
	entry := c.find(key, time.Now())
	if entry == nil {
		if c.pending > c.QueueMax {
			c.mu.Unlock()
			return nil, ErrBusy
		}
		c.pending++
		entry = &Entry{key: key, done: make(chan struct{})}
		c.entries = append(c.entries, entry)
		go c.fill(entry, compute)
	}
	c.mu.Unlock()
	select {
	case <-entry.done:
		return entry, entry.err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// find returns the cached response and marks it as recently used. It drops a stale or failed one. The caller holds mu.
func (c *Cache) find(key Key, now time.Time) *Entry {
	i := slices.IndexFunc(c.entries, func(entry *Entry) bool { return entry.key == key })
	if i < 0 {
		return nil
	}
	entry := c.entries[i]
	c.entries = slices.Delete(c.entries, i, i+1)
	select {
	case <-entry.done:
		if entry.err != nil || !entry.Settled && now.Sub(entry.computedAt) > pastTTL {
			return nil
		}
	default: // still being computed
	}
	c.entries = append(c.entries, entry)
	return entry
}

// fill waits for its turn and computes a response.
func (c *Cache) fill(entry *Entry, compute ComputeFunc) {
	c.running.Lock()
	defer c.running.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), pastTimeout)
	defer cancel()
	entry.err = worker.Catch(func() (err error) {
		entry.Response, err = compute(ctx)
		return err
	})
	if !entry.Encoded {
		entry.Gzip = respond.CompressIfSmaller(entry.Body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	entry.computedAt = time.Now()
	c.pending--
	close(entry.done)
	if len(c.entries)-c.pending > EntriesMax {
		i := slices.IndexFunc(c.entries, func(entry *Entry) bool { return !entry.computedAt.IsZero() })
		c.entries = slices.Delete(c.entries, i, i+1)
	}
	c.evictBeyondBytesMax(entry)
}

// evictBeyondBytesMax evicts responses other than newest until the rest fit. The caller holds mu and running.
func (c *Cache) evictBeyondBytesMax(newest *Entry) {
	size := func(entry *Entry) int { return len(entry.Body) + len(entry.Gzip) }
	excess := -c.BytesMax
	for _, entry := range c.entries {
		excess += size(entry)
	}
	for i := 0; c.BytesMax > 0 && excess > 0 && i < len(c.entries); {
		if entry := c.entries[i]; entry == newest || size(entry) == 0 { // an empty one may still wait for its turn
			i++
		} else {
			excess, c.entries = excess-size(entry), slices.Delete(c.entries, i, i+1)
		}
	}
}

// Serve serves a cached response or computes it.
func (c *Cache) Serve(w http.ResponseWriter, r *http.Request, key Key, mediaType string, compute ComputeFunc) error {
	if err := c.Clients.TakeCost(r, Cost); err != nil {
		return err
	}
	entry, err := c.Await(r, key, compute)
	if err != nil {
		return err
	}
	respond.SetShrink(w.Header(), entry.Shrink)
	w.Header().Set("Cache-Control", respond.CacheSlow)
	respond.Negotiated(w, r, mediaType, "", entry.Body, entry.Gzip)
	return nil
}

// Await returns a cached response or computes it. The error is a problem.
func (c *Cache) Await(r *http.Request, key Key, compute ComputeFunc) (*Entry, error) {
	ctx, cancel := context.WithTimeout(r.Context(), c.Timeout)
	defer cancel()
	entry, err := c.Get(ctx, key, compute)
	timedOut := err != nil && ctx.Err() != nil && r.Context().Err() == nil
	switch {
	case errors.Is(err, ErrBusy), timedOut:
		return nil, problem.Refusal(board.CodeBusy, RetryMs)
	case errors.Is(err, ErrNotLoaded):
		return nil, problem.Refusal(board.CodeLoading, 0)
	case err != nil:
		return nil, problem.From(err)
	}
	return entry, nil
}

// CheckMemory answers "busy" while memory is short. Call it before work that needs much of it.
func CheckMemory(memory memlimit.Limit) error {
	if memory.Short() {
		return problem.Refusal(board.CodeBusy, RetryMs)
	}
	return nil
}
