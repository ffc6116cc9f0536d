package limit

import (
	"net/netip"
	"sync"
	"time"
)

// client is what one address (or prefix) has used up. Guarded by the table's mutex.
type client struct {
	key    netip.Prefix
	conns  int
	tokens Bucket
}

// clientTable is a bounded table of clients. An idle client with a full bucket can be evicted.
// If no entry can be evicted, new clients share one. So the table stays bounded, and every client stays limited.
type clientTable struct {
	clientsMax int
	window     time.Duration // time to refill an empty bucket

	mu       sync.Mutex // guards the fields below
	limit    int        // tokens of a bucket
	clients  map[netip.Prefix]*client
	overflow client
}

// sweepMax is how many entries of a full table are checked to find room for a new one.
const sweepMax = 64

func newClientTable(clientsMax int, window time.Duration) *clientTable {
	return &clientTable{clientsMax: clientsMax, window: window, clients: map[netip.Prefix]*client{}}
}

// get returns the entry of key. The caller holds mu.
func (t *clientTable) get(key netip.Prefix, now time.Time) *client {
	if p, ok := t.clients[key]; ok {
		return p
	}
	if len(t.clients) >= t.clientsMax {
		checked := 0
		for k, p := range t.clients { // in random order
			if p.conns == 0 && p.tokens.full(now) {
				delete(t.clients, k)
			}
			checked++
			if checked == sweepMax {
				break
			}
		}
		if len(t.clients) >= t.clientsMax {
			return &t.overflow
		}
	}
	p := &client{key: key}
	t.clients[key] = p
	return p
}

// take takes cost tokens of a client that gets limit tokens in each window.
func (t *clientTable) take(key netip.Prefix, now time.Time, cost, limit int) (time.Duration, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if limit != t.limit {
		t.setLimit(limit, now)
	}
	return t.get(key, now).tokens.Take(now, cost, t.window/time.Duration(limit), limit)
}

// setLimit resizes all buckets. The caller holds mu.
// Each client keeps its count of used tokens, so a higher limit helps at once.
func (t *clientTable) setLimit(limit int, now time.Time) {
	scale := float64(t.limit) / float64(limit)
	for _, p := range t.clients {
		p.tokens.stretch(now, scale, t.window)
	}
	t.overflow.tokens.stretch(now, scale, t.window)
	t.limit = limit
}

// connect counts a connection and returns the entry to release and how many connections it has now.
func (t *clientTable) connect(key netip.Prefix, now time.Time) (*client, int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.get(key, now)
	p.conns++
	return p, p.conns
}

func (t *clientTable) release(p *client, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p.conns--
	if p != &t.overflow && p.conns == 0 && p.tokens.full(now) && t.clients[p.key] == p {
		delete(t.clients, p.key)
	}
}
