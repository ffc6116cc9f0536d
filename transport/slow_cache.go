package transport

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// Bounds of a slowCache.
const (
	pastEntriesMax = 24              // cached responses; the least recently used is evicted
	pastTTL        = 4 * time.Second // lifetime of a response that may still change
	pastTimeout    = 2 * time.Minute // to compute one response
	pastRetryMs    = 2000            // retry hint in a "busy" response
)

// errNotLoaded says that a response needs a part of the board that is still loading.
var errNotLoaded = errors.New("transport: the board is not loaded")

// errSlowBusy says that a response is being computed and the queue is full.
var errSlowBusy = errors.New("transport: busy computing other responses")

// slowKey identifies a cached response.
type slowKey struct {
	what  string
	at    int64
	view  picture.View
	rule  int    // see Past.RuleVersion; 0 for a response that does not depend on it
	names uint64 // Server.nameChanges, for a response that has names

	unpacked bool // a past board for a client that does not take gzip
}

// slowResponse is the result of a computation.
type slowResponse struct {
	body    []byte
	settled bool // it can never change for its key
	shrink  int  // of a picture or a past board; see picture.View

	hash    uint64 // of a past board; see pastboard.Info
	encoded bool   // body is sent as it is, so it needs no gzipped copy
}

// computeFunc computes a response.
type computeFunc func(context.Context) (slowResponse, error)

// slowEntry is a cached response. It is complete and immutable once done is closed.
type slowEntry struct {
	slowResponse
	key        slowKey
	done       chan struct{}
	gzip       []byte // the body compressed; nil where that gains nothing
	err        error
	computedAt time.Time
}

// slowCache caches responses that are slow to compute: past boards, heat maps, areas of the board, link previews and attachments.
// Reading journals may take seconds, so concurrent requests share one computation, which continues if they disconnect.
// One computation runs at a time.
type slowCache struct {
	queueMax int        // computations that may wait for the running one; further requests get "busy". 0 lets none wait
	bytesMax int        // of the cached responses; the least recently used are evicted, but not the newest. 0 means no bound
	running  sync.Mutex // held during a computation

	mu      sync.Mutex // guards the fields below
	entries []*slowEntry
	pending int // computations that run or wait
}

// get returns a cached response or computes it. The error is that of compute or ctx, or errSlowBusy.
func (c *slowCache) get(ctx context.Context, key slowKey, compute computeFunc) (*slowEntry, error) {
	c.mu.Lock()
	entry := c.find(key, time.Now())
	if entry == nil {
		if c.pending > c.queueMax {
			c.mu.Unlock()
			return nil, errSlowBusy
		}
		c.pending++
		entry = &slowEntry{key: key, done: make(chan struct{})}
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
func (c *slowCache) find(key slowKey, now time.Time) *slowEntry {
	i := slices.IndexFunc(c.entries, func(entry *slowEntry) bool { return entry.key == key })
	if i < 0 {
		return nil
	}
	entry := c.entries[i]
	c.entries = slices.Delete(c.entries, i, i+1)
	select {
	case <-entry.done:
		if entry.err != nil || !entry.settled && now.Sub(entry.computedAt) > pastTTL {
			return nil
		}
	default: // still being computed
	}
	c.entries = append(c.entries, entry)
	return entry
}

// fill waits for its turn and computes a response.
func (c *slowCache) fill(entry *slowEntry, compute computeFunc) {
	c.running.Lock()
	defer c.running.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), pastTimeout)
	defer cancel()
	entry.err = worker.Catch(func() (err error) {
		entry.slowResponse, err = compute(ctx)
		return err
	})
	if !entry.encoded {
		entry.gzip = compressIfSmaller(entry.body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	entry.computedAt = time.Now()
	c.pending--
	close(entry.done)
	if len(c.entries)-c.pending > pastEntriesMax {
		i := slices.IndexFunc(c.entries, func(entry *slowEntry) bool { return !entry.computedAt.IsZero() })
		c.entries = slices.Delete(c.entries, i, i+1)
	}
	c.evictBeyondBytesMax(entry)
}

// evictBeyondBytesMax evicts responses other than newest until the rest fit. The caller holds mu and running.
func (c *slowCache) evictBeyondBytesMax(newest *slowEntry) {
	size := func(entry *slowEntry) int { return len(entry.body) + len(entry.gzip) }
	excess := -c.bytesMax
	for _, entry := range c.entries {
		excess += size(entry)
	}
	for i := 0; c.bytesMax > 0 && excess > 0 && i < len(c.entries); {
		if entry := c.entries[i]; entry == newest || size(entry) == 0 { // an empty one may still wait for its turn
			i++
		} else {
			excess, c.entries = excess-size(entry), slices.Delete(c.entries, i, i+1)
		}
	}
}

// serveSlow serves a cached response or computes it.
func (s *Server) serveSlow(w http.ResponseWriter, r *http.Request, cache *slowCache, key slowKey, mediaType string, compute computeFunc) error {
	if err := s.clients.TakeCost(r, pastCost); err != nil {
		return err
	}
	entry, err := s.awaitSlow(r, cache, key, compute)
	if err != nil {
		return err
	}
	setShrink(w.Header(), entry.shrink)
	w.Header().Set("Cache-Control", cacheSlow)
	writeNegotiated(w, r, mediaType, "", entry.body, entry.gzip)
	return nil
}

// awaitSlow returns a cached response or computes it. The error is a problem.
func (s *Server) awaitSlow(r *http.Request, cache *slowCache, key slowKey, compute computeFunc) (*slowEntry, error) {
	ctx, cancel := s.readContext(r)
	defer cancel()
	entry, err := cache.get(ctx, key, compute)
	timedOut := err != nil && ctx.Err() != nil && r.Context().Err() == nil
	switch {
	case errors.Is(err, errSlowBusy), timedOut:
		return nil, problem.Refusal(board.CodeBusy, pastRetryMs)
	case errors.Is(err, errNotLoaded):
		return nil, problem.Refusal(board.CodeLoading, 0)
	case err != nil:
		return nil, problem.From(err)
	}
	return entry, nil
}
