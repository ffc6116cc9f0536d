package replica

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/store"
)

// simServer is a machine with a disk. It runs at most one process.
type simServer struct {
	number  int
	disk    *simDisk
	clock   time.Duration // how far its clock is ahead
	process *simProcess   // nil while it is down
	sender  *Sender       // of its last process
}

func (s *simServer) String() string { return fmt.Sprint("server ", s.number) }

// simProcess is a running node, or an operator's command if it has no server.
type simProcess struct {
	world  *simWorld
	server *simServer
	cancel func() // ends the rounds, and waits for them

	frozenUntil time.Time
	calls       map[string][]time.Time // of the last day, by kind
	uploaded    map[string]bool        // the labels of its files, and its runs with a base
	writtenAt   time.Time              // of its last change
	protections int                    // since its start
}

func (p *simProcess) awaitThaw(ctx context.Context) error {
	unlock := p.world.lock()
	wait := time.Until(p.frozenUntil)
	unlock()
	if wait > 0 {
		worker.Sleep(ctx, wait)
	}
	return ctx.Err()
}

func (w *simWorld) start(s *simServer) {
	p := &simProcess{world: w, server: s, calls: map[string][]time.Time{}, uploaded: map[string]bool{}, writtenAt: time.Now()}
	s.process, s.disk.process, s.disk.feed = p, p, nil
	s.disk.endRuns()
	s.disk.write(1 + w.random.Uint64N(70)) // a starting node takes its shards over
	var err error
	s.sender, err = NewSender(Config{
		Store: s.disk, Bucket: simBucket{w, p}, Epoch: s.disk.epoch, Every: w.every, Log: quiet,
		RestoredAt: s.disk.restoredAt,
		IsUrgent:   func(*store.Commit) bool { return true }, // the disk has no commits; see simWorld.protect
		Describe:   func(context.Context) *Summary { return &Summary{Title: s.String()} },
		Now:        func() time.Time { return time.Now().Add(s.clock) },
	})
	w.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for p.awaitThaw(ctx) == nil {
			_ = s.sender.Round(ctx) // the status has the error
			s.sender.Wait(ctx)
		}
	}()
	p.cancel = func() {
		cancel()
		<-done
	}
}

func (s *simServer) crash() {
	s.process.cancel()
	s.process = nil
}

// stop returns the error that decides the node's exit code.
func (s *simServer) stop() error {
	s.crash()
	s.disk.write(3)
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return s.sender.LastRound(ctx)
}

// The bounds of docs/contributing/backup-rules.md, for one process.
const (
	listingsAnHour    = 150 // and one for every checkIntervals intervals
	basesAnHour       = 30  // attempts
	newRunsAnHour     = 12
	requestsOfIdleDay = 300
)

// count checks the bounds on requests. The caller holds the world's mutex.
func (p *simProcess) count(kind, name string) {
	w := p.world
	if p.server == nil || p.server.process != p { // a command, or the last round
		return
	}
	intervals := int(time.Hour / w.every)
	switch {
	case kind == "list":
		p.limit("listings", time.Hour, listingsAnHour+intervals/checkIntervals)
	case kind == "put" && strings.HasSuffix(name, kindBase):
		p.limit("bases", time.Hour, basesAnHour)
	case kind == "put" && !strings.HasSuffix(name, kindFile):
		p.limit("logs", time.Hour, 2*(intervals+p.earlyLogsAnHour())+basesAnHour) // each may fail once
	case kind != "put":
		p.limit(kind+" of "+name, time.Hour, listingsAnHour)
	}
	// The old copies of an idle board are gone after ten days.
	if time.Since(p.writtenAt) > 10*day && time.Since(w.touchedAt) > 10*day {
		p.limit("requests of an idle board", day, requestsOfIdleDay)
	}
}

func (p *simProcess) limit(what string, period time.Duration, most int) {
	times := append(p.calls[what], time.Now())
	for time.Since(times[0]) >= period {
		times = times[1:]
	}
	p.calls[what] = times
	if len(times) > most {
		p.world.violate("bounds", "%v: %d %s in %v", p.server, len(times), what, period)
	}
}

// stored checks the bounds on bytes. The caller holds the world's mutex.
func (p *simProcess) stored(name string) {
	w := p.world
	o, _ := parseObject(bucketObject(name))
	if o.kind == kindBase && !p.uploaded[o.run] && p.server.process == p {
		p.uploaded[o.run] = true
		p.limit("runs with a base", time.Hour, newRunsAnHour)
	}
	if o.kind != kindFile {
		return
	}
	label := o.label
	if p.uploaded[label] && w.losses == 0 && !w.hasRivals {
		w.violate("bounds", "%v sends %s again, although the bucket has it", p.server, o.label)
	}
	p.uploaded[label] = true
}
