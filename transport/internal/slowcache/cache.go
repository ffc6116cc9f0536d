// Package slowcache caches responses that are slow to compute, such as past boards and pictures.
// A cache runs one computation at a time; concurrent requests share it, and it continues if they disconnect.
//
// Begin with Cache.Get. serve.go has the part that speaks HTTP.
package slowcache

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/limit"
)

const (
	// EntriesMax bounds the cached responses. Beyond it, the least recently used one is evicted.
	EntriesMax = 24
	// unsettledTTL is the lifetime of a response that may still change.
	unsettledTTL = 4 * time.Second
	// addressesQueued is how many addresses it takes to fill the queue. So one address cannot lock out the others.
	addressesQueued = 2
	// computeTimeout ends the context of one computation.
	computeTimeout = 2 * time.Minute
)

// ErrBusy says that the queue of computations is full.
var ErrBusy = errors.New("transport: busy computing other responses")

// Config holds the bounds of a Cache.
type Config struct {
	// QueueMax is how many computations of one address may wait for its first one. Its further requests get ErrBusy.
	// The whole queue holds those of addressesQueued addresses.
	QueueMax int
	// BytesMax optionally bounds the size of the cached responses.
	// Beyond it, the least recently used ones are evicted, but never the newest.
	BytesMax int

	// Timeout is how long Await and Serve wait for a response.
	Timeout time.Duration
	// Meter charges the computations that Await and Serve start.
	Meter *limit.Meter
}

// Response is the result of a computation. Only Body is required. Nobody may change its bytes.
type Response struct {
	Body    []byte
	Settled bool   // it can never change for its key, so it does not expire
	Shrink  int    // of a picture of the board; see picture.View
	Hash    uint64 // of Body, for an ETag

	SkipGzip bool   // Body is sent as it is, so the cache does not compress it
	Gzipped  []byte // Body as gzip, if that is smaller. The cache sets it
}

// ComputeFunc computes a response.
type ComputeFunc func(context.Context) (Response, error)

// entry is a response that is cached, being computed, or waiting for its turn.
type entry[K comparable] struct {
	key   K
	payer limit.Payer
	done  chan struct{} // closed when the fields below are final

	response   Response
	err        error
	computedAt time.Time
}

func (e *entry[K]) isDone() bool {
	select {
	case <-e.done:
		return true
	default:
		return false
	}
}

// isStale reports whether an entry that is done has failed or expired.
func (e *entry[K]) isStale() bool {
	expired := !e.response.Settled && time.Since(e.computedAt) > unsettledTTL
	return e.err != nil || expired
}

func (e *entry[K]) bytes() int { return len(e.response.Body) + len(e.response.Gzipped) }

// Cache keeps responses by a key of type K. It is safe for concurrent use.
type Cache[K comparable] struct {
	cfg     Config
	running sync.Mutex // held during a computation

	mu      sync.Mutex  // guards the fields below
	entries []*entry[K] // the least recently used first
	pending int         // computations that run or wait
}

// New returns an empty cache.
func New[K comparable](cfg Config) *Cache[K] { return &Cache[K]{cfg: cfg} }

// Get returns a cached response, or computes it. The error is that of compute or ctx, or ErrBusy.
// Nobody pays for the computation, so visitors must not be able to choose among many keys.
func (c *Cache[K]) Get(ctx context.Context, key K, compute ComputeFunc) (Response, error) {
	return c.get(ctx, key, limit.Payer{}, compute)
}

func (c *Cache[K]) get(ctx context.Context, key K, payer limit.Payer, compute ComputeFunc) (Response, error) {
	e, err := c.findOrStart(key, payer, compute)
	if err != nil {
		return Response{}, err
	}
	select {
	case <-e.done:
		return e.response, e.err
	case <-ctx.Done():
		return Response{}, ctx.Err()
	}
}

// findOrStart returns the entry of a key, and marks it as the most recently used.
// If there is none, or only a stale one, it starts a computation, if the payer has the budget.
func (c *Cache[K]) findOrStart(key K, payer limit.Payer, compute ComputeFunc) (*entry[K], error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.entries, func(e *entry[K]) bool { return e.key == key })
	if i >= 0 {
		found := c.entries[i]
		c.entries = slices.Delete(c.entries, i, i+1)
		if !found.isDone() || !found.isStale() {
			c.entries = append(c.entries, found)
			return found, nil
		}
	}
	if err := payer.Admit(); err != nil {
		return nil, err
	}
	if !c.hasRoomFor(payer) {
		return nil, ErrBusy
	}
	c.pending++
	started := &entry[K]{key: key, payer: payer, done: make(chan struct{})}
	c.entries = append(c.entries, started)
	go c.fill(started, compute)
	return started, nil
}

// hasRoomFor reports whether the queue takes another computation of a payer. The caller holds mu.
func (c *Cache[K]) hasRoomFor(payer limit.Payer) bool {
	own := 0
	for _, e := range c.entries {
		if e.payer == payer && !e.isDone() {
			own++
		}
	}
	ownMax := 1 + c.cfg.QueueMax
	return own < ownMax && c.pending < addressesQueued*ownMax
}

// fill waits for its turn, and computes the response of an entry.
func (c *Cache[K]) fill(e *entry[K], compute ComputeFunc) {
	c.running.Lock()
	defer c.running.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), computeTimeout)
	defer cancel()
	endWork := e.payer.Begin()
	e.err = worker.Catch(func() (err error) { // a panic becomes an error
		e.response, err = compute(ctx)
		return err
	})
	if !e.response.SkipGzip {
		e.response.Gzipped = respond.CompressIfSmaller(e.response.Body)
	}
	endWork()

	c.mu.Lock()
	defer c.mu.Unlock()
	e.computedAt = time.Now()
	c.pending--
	close(e.done)
	if len(c.entries)-c.pending > EntriesMax {
		oldest := slices.IndexFunc(c.entries, (*entry[K]).isDone)
		c.entries = slices.Delete(c.entries, oldest, oldest+1)
	}
	if c.cfg.BytesMax > 0 {
		c.evictBeyondBytesMax(e)
	}
}

// evictBeyondBytesMax evicts responses other than newest until the rest fit. The caller holds mu and running.
func (c *Cache[K]) evictBeyondBytesMax(newest *entry[K]) {
	total := 0
	for _, e := range c.entries {
		total += e.bytes()
	}
	var kept []*entry[K]
	for _, e := range c.entries {
		evictable := e != newest && e.bytes() > 0 // an empty entry may still wait for its turn
		if evictable && total > c.cfg.BytesMax {
			total -= e.bytes()
			continue
		}
		kept = append(kept, e)
	}
	c.entries = kept
}
