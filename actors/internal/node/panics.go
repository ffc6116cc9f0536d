package node

import (
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"
)

// panicLogEvery is the least time between two log lines about panics at the same place in the code.
const panicLogEvery = time.Minute

// panicSite identifies a kind of panic by its innermost calls. The program's code bounds the number of sites.
type panicSite [6]uintptr

// panicRecord says what has been logged about one panicSite.
type panicRecord struct {
	loggedAt time.Time
	unlogged int
}

// Panics counts and logs the panics of a node's actors. It is safe for concurrent use.
type Panics struct {
	log   *slog.Logger
	count atomic.Int64

	mu    sync.Mutex // guards sites
	sites map[panicSite]panicRecord
}

// NewPanics returns a Panics that writes to log.
func NewPanics(log *slog.Logger) *Panics {
	return &Panics{log: log, sites: map[panicSite]panicRecord{}}
}

// Count returns how often an actor has panicked since the node started.
func (p *Panics) Count() int64 { return p.count.Load() }

// Observe records a panic of the named actor, and lets the panic continue to the actor's supervisor. Defer it in
// Receive. A supervisor cannot log the stack, because it may run on another goroutine.
func (p *Panics) Observe(actor string) {
	reason := recover()
	if reason == nil {
		return
	}
	p.count.Add(1)
	var site panicSite
	const ownFrames = 3 // Callers, Observe, and the runtime's panic
	runtime.Callers(ownFrames, site[:])
	if times := p.add(site); times > 0 {
		p.log.Error("actor panicked",
			"actor", actor, "reason", fmt.Sprint(reason), "times", times, "stack", string(debug.Stack()))
	}
	panic(reason)
}

// add counts a panic. If a log line is due, it returns the number of panics since the last line, and otherwise 0.
func (p *Panics) add(site panicSite) (times int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	record := p.sites[site]
	record.unlogged++
	if time.Since(record.loggedAt) >= panicLogEvery {
		times = record.unlogged
		record = panicRecord{loggedAt: time.Now()}
	}
	p.sites[site] = record
	return times
}
