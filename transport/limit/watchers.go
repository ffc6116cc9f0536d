package limit

import (
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// Limits of the pages that poll the live feed, which are called watchers.
const (
	// An address has a second bucket for seconds and chunks, so that watching leaves its placements alone.
	// That bucket has readsFactor times the rate of the first, and holds readsWindow's worth.
	// By default, 500 pages can load 100 chunks each at once. More get 429.
	readsFactor = 5
	readsWindow = 10 * time.Second

	// A trusted proxy that asks for at most cacheRequestsMax seconds in cacheWindow is taken for a cache.
	// No other limit applies to those requests. Its further requests count as direct polling.
	cacheRequestsMax = 100
	cacheWindow      = 10 * time.Second

	// In each second, a node serves directFactor times Config.DirectWatchersMax direct requests, so that watchers
	// can catch up. More get "busy".
	directFactor = 2
	// spareConnections is how many connections watchers may hold on a node with all its sessions.
	// That is half of its spare files.
	spareConnections = 500
	// directRetryMs is how long a refused watcher has to wait.
	directRetryMs = 5000
)

// directWatchers is what the watchers without a cache have used of the node.
type directWatchers struct {
	connections atomic.Int64 // open ones that have polled

	mu       sync.Mutex // guards requests
	requests Bucket
}

// TakeRead is TakeRequest for the larger bucket of seconds and chunks.
func (l *Clients) TakeRead(w http.ResponseWriter, r *http.Request) error {
	return l.take(w, r, func(client *Conn) (time.Duration, bool) {
		perSecond := readsFactor * l.requestsPerSecond()
		perWindow := int64(perSecond) * int64(readsWindow/time.Second)
		// A bucket counts in whole nanoseconds, so it cannot hold more tokens than its window has.
		burst := int(min(perWindow, 1e9))
		wait, ok := l.reads.take(client.Prefix(), time.Now(), 1, burst)
		if !ok {
			l.refusalLog.record(Requests, perSecond, client.Addr)
		}
		return wait, ok
	})
}

// TakeSecond is TakeRead for a second that the node can serve.
// It also limits the watchers of the whole node, unless a cache asks.
// sessions is the number of websocket sessions, which need open files too.
func (l *Clients) TakeSecond(w http.ResponseWriter, r *http.Request, sessions int) error {
	conn, now := l.Of(r), time.Now()
	if conn.proxy != nil {
		conn = conn.proxy
		if _, ok := l.caches.take(conn.Prefix(), now, 1, cacheRequestsMax); ok {
			return nil
		}
	}
	if err := l.TakeRead(w, r); err != nil {
		return err
	}
	allowed := min(l.cfg.DirectWatchersMax, spareConnections+l.cfg.SessionsMax-sessions)
	if conn.countAsWatcher() > allowed {
		conn.releaseWatcher() // at once, so that the watchers within the limit are not refused meanwhile
		w.Header().Set("Connection", "close")
	} else if l.direct.take(now, directFactor*l.cfg.DirectWatchersMax) {
		return nil
	}
	l.refusalLog.record(DirectWatchers, allowed, nil)
	return problem.Refusal(board.CodeBusy, directRetryMs)
}

func (d *directWatchers) take(now time.Time, perSecond int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	_, ok := d.requests.Take(now, 1, time.Second/time.Duration(perSecond), perSecond)
	return ok
}

// countAsWatcher counts the connection among those of the watchers, once and until it closes.
// It returns how many connections they have.
func (c *Conn) countAsWatcher() int {
	connections := &c.clients.direct.connections
	if c.Conn == nil || c.watcher.Swap(true) { // a stand-in without a socket is never closed
		return int(connections.Load())
	}
	count := connections.Add(1)
	if c.closed.Load() {
		c.releaseWatcher()
	}
	return int(count)
}

func (c *Conn) releaseWatcher() {
	if c.watcher.Swap(false) {
		c.clients.direct.connections.Add(-1)
	}
}
