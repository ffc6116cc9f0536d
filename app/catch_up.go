package app

import (
	"context"
	"sync"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
)

// catchUpWaitMax is how long a request waits for the store in CatchUp. After that, the node answers from the memory
// that it has. So hosts still see the settings and the warnings while the store is down.
const catchUpWaitMax = 2 * time.Second

// CatchUp makes the node's memory include every change that any node has confirmed before the call: the settings, the
// journal of people, the groups and the jobs. The HTTP server calls it for the staff, who must read their own writes.
// The caller continues with the returned context. It is safe for concurrent use.
//
// It reports no error. If a read fails, the memory is as old as it is for players, and the workers warn of that.
func (s *Services) CatchUp(ctx context.Context) context.Context {
	waiting, cancel := context.WithTimeout(ctx, catchUpWaitMax)
	defer cancel()
	var reads []<-chan struct{}
	for _, refresher := range s.refreshers {
		reads = append(reads, refresher.request())
	}
	for _, done := range reads {
		select {
		case <-done:
		case <-waiting.Done():
		}
	}
	return history.WithLatestJobs(ctx) // few requests need the jobs, so they are read on first use
}

// newRefreshers returns a refresher for each journal that a node keeps in memory, if other nodes can write to it.
func (s *Services) newRefreshers(cfg *Config) []*refresher {
	if !cfg.Store.Capabilities().Shared {
		return nil
	}
	return []*refresher{{read: cfg.Reader.RefreshSettings}, {read: s.People.Refresh}, {read: s.Groups.Refresh}}
}

// refresher lets concurrent requests share the reads of one journal. It runs one read at a time.
// A request cannot use the running read, which may have begun before the change that the request must see.
// So all requests that arrive during one read share the next one.
type refresher struct {
	read func(context.Context) error // must return when the node stops

	mu      sync.Mutex
	running bool
	began   time.Time     // of the running read
	next    chan struct{} // closes when the next read has ended; nil if nobody waits for it
}

// request returns a channel that closes when a read has ended that began after the call.
// If the running read has taken longer than catchUpWaitMax, the store is stuck, and the channel is closed already.
func (r *refresher) request() <-chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.running && time.Since(r.began) > catchUpWaitMax {
		closed := make(chan struct{})
		close(closed)
		return closed
	}
	if r.next == nil {
		r.next = make(chan struct{})
	}
	if !r.running {
		r.running, r.began = true, time.Now()
		go r.run()
	}
	return r.next
}

// run reads until nobody waits.
func (r *refresher) run() {
	for done := r.takeNext(); done != nil; done = r.takeNext() {
		_ = worker.Catch(func() error { return r.read(context.Background()) }) // see CatchUp
		close(done)
	}
}

// takeNext begins the next read, and returns its channel. It returns nil if nobody waits.
func (r *refresher) takeNext() chan struct{} {
	r.mu.Lock()
	defer r.mu.Unlock()
	done := r.next
	r.next = nil
	r.running, r.began = done != nil, time.Now()
	return done
}
