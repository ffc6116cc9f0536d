package limit

import (
	"net/netip"
	"sync"
	"time"
)

// peer is what one address (or prefix) has used up. Guarded by the table's mutex.
type peer struct {
	key    netip.Prefix
	conns  int
	tokens Bucket
}

// peerTable is a bounded table of peers. An idle peer with a full bucket can be evicted. If no entry can be evicted, new peers
// share one: the table stays bounded, and every peer stays limited.
type peerTable struct {
	peersMax int
	window   time.Duration // time to refill an empty bucket

	mu       sync.Mutex // guards the fields below
	limit    int        // tokens of a bucket
	peers    map[netip.Prefix]*peer
	overflow peer
}

// sweepMax is how many entries of a full table are checked to find room for a new one.
const sweepMax = 64

func newPeerTable(peersMax int, window time.Duration) *peerTable {
	return &peerTable{peersMax: peersMax, window: window, peers: map[netip.Prefix]*peer{}}
}

// get returns the entry of key. The caller holds mu.
func (t *peerTable) get(key netip.Prefix, now time.Time) *peer {
	if p, ok := t.peers[key]; ok {
		return p
	}
	if len(t.peers) >= t.peersMax {
		checked := 0
		for k, p := range t.peers { // in random order
			if p.conns == 0 && p.tokens.full(now) {
				delete(t.peers, k)
			}
			if checked++; checked == sweepMax {
				break
			}
		}
		if len(t.peers) >= t.peersMax {
			return &t.overflow
		}
	}
	p := &peer{key: key}
	t.peers[key] = p
	return p
}

// take takes cost tokens of a peer that gets limit tokens in each window.
func (t *peerTable) take(key netip.Prefix, now time.Time, cost, limit int) (time.Duration, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if limit != t.limit {
		t.setLimit(limit, now)
	}
	return t.get(key, now).tokens.Take(now, cost, t.window/time.Duration(limit), limit)
}

// setLimit resizes all buckets. Each peer keeps its count of used tokens, so a higher limit helps at once. The caller holds mu.
func (t *peerTable) setLimit(limit int, now time.Time) {
	scale := float64(t.limit) / float64(limit)
	for _, p := range t.peers {
		p.tokens.stretch(now, scale, t.window)
	}
	t.overflow.tokens.stretch(now, scale, t.window)
	t.limit = limit
}

// connect counts a connection and returns the entry to release and how many connections it has now.
func (t *peerTable) connect(key netip.Prefix, now time.Time) (*peer, int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := t.get(key, now)
	p.conns++
	return p, p.conns
}

func (t *peerTable) release(p *peer, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p.conns--
	if p != &t.overflow && p.conns == 0 && p.tokens.full(now) && t.peers[p.key] == p {
		delete(t.peers, p.key)
	}
}
