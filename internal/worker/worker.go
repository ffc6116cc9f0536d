// Package worker runs the background work of a node.
//
// A service provides a function that does one round of its work. A Group calls that function in a loop.
// When rounds fail, the Group logs the outage once and exports it as a metric. It also recovers from panics.
// Long rounds call Pause, so that they do not slow placements.
package worker

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"runtime/debug"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/placed-board/placed/internal/fileerr"
	"github.com/placed-board/placed/internal/upkeep"
)

const (
	// After a panic, a worker pauses for panicPauseMin. The pause doubles with each panic in a row, up to panicPauseMax.
	panicPauseMin = time.Second
	panicPauseMax = time.Minute
	// panicWarnedFor is how long the status mentions a panic. A panic is a bug, even if the next round succeeds.
	panicWarnedFor = time.Hour
)

// Worker describes one kind of background work.
type Worker struct {
	// Name labels the metrics, such as "rankings".
	Name string
	// Outage tells operators what it means that rounds fail, such as "the rankings are not updated".
	// A worker whose Round returns no errors needs none.
	Outage string
	// Round does the work once. It must return soon after ctx ends.
	Round func(ctx context.Context) error
	// Reset discards the state that a panic in Round may have damaged. It is optional.
	Reset func()
	// StoresRequests says that Round stores what people have asked for. The writes of other workers are upkeep, which
	// does not start the backup of a restored board.
	StoresRequests bool
	// AlwaysWarns says that the excuse of the group does not apply: see Group.SetExcuse.
	AlwaysWarns bool
	// YieldsTo returns a number that grows when the board changes. It is optional. While it grows, Pause slows Round.
	YieldsTo func() uint64
	// YieldsFor is how long one round may yield. The round then finishes at full speed. 0 means no limit.
	YieldsFor time.Duration

	// Delay is the wait before the first round.
	Delay time.Duration
	// The next round starts when a ticker with the period Every fires, or when Wake receives.
	// Without either, it starts at once, so Round itself must wait for work.
	Every time.Duration
	Wake  <-chan struct{}
}

// Group runs the workers of one node. It is safe for concurrent use.
type Group struct {
	log     *slog.Logger
	failing *prometheus.GaugeVec
	panics  *prometheus.CounterVec

	isDraining atomic.Bool
	excuse     atomic.Pointer[func(context.Context) bool] // see SetExcuse; may be nil

	mu      sync.Mutex // guards started, and the outcomes in it
	started []*running
}

// running is a worker that has started.
type running struct {
	Worker
	stop      func()
	failure   error // of the last round; nil if that failure was excused
	lastPanic time.Time
}

// NewGroup returns a group without workers. metrics may be nil.
func NewGroup(log *slog.Logger, metrics prometheus.Registerer) *Group {
	g := &Group{
		log: log,
		failing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "placed_worker_failing", Help: "1 if the last round of a background worker failed, else 0.",
		}, []string{"worker"}),
		panics: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "placed_worker_panics_total", Help: "Panics after which a background worker was restarted.",
		}, []string{"worker"}),
	}
	if metrics != nil {
		metrics.MustRegister(g.failing, g.panics)
	}
	return g
}

// Start runs a worker on its own goroutine. stop ends the worker and waits for it. It may be called more than once.
func (g *Group) Start(w Worker) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithValue(context.Background(), nameKey{}, w.Name))
	if !w.StoresRequests {
		ctx = upkeep.Mark(ctx)
	}
	var done sync.WaitGroup
	r := &running{Worker: w, stop: func() {
		cancel()
		done.Wait()
	}}
	g.failing.WithLabelValues(w.Name).Set(0)
	g.panics.WithLabelValues(w.Name).Add(0)
	done.Go(func() { g.run(ctx, r) })
	g.mu.Lock()
	defer g.mu.Unlock()
	g.started = append(g.started, r)
	return r.stop
}

type nameKey struct{}

// Name returns the name of the worker whose round has this context, or "".
func Name(ctx context.Context) string {
	name, _ := ctx.Value(nameKey{}).(string)
	return name
}

// StartAll is Start for several workers. stop ends the last one first.
func (g *Group) StartAll(workers ...Worker) (stop func()) {
	var stops []func()
	for _, w := range workers {
		stops = append(stops, g.Start(w))
	}
	return func() {
		for _, stop := range slices.Backward(stops) {
			stop()
		}
	}
}

// NoteDrain tells the group that the node has begun to stop. Workers then lose their tasks to other nodes,
// so a round without an error no longer ends an outage.
func (g *Group) NoteDrain() { g.isDraining.Store(true) }

// SetExcuse sets the function that tells whether a new failure has a cause that is reported elsewhere, such as an
// outage of the store. Such a failure appears only in the metrics. The group asks again after each failed round, until
// it reports a failure. The function may block the worker for a moment.
func (g *Group) SetExcuse(excuse func(context.Context) bool) { g.excuse.Store(&excuse) }

// Stop ends all workers and waits for them. The newest stops first, because it may use older ones.
func (g *Group) Stop() {
	g.mu.Lock()
	started := slices.Clone(g.started)
	g.mu.Unlock()
	for _, r := range slices.Backward(started) {
		r.stop()
	}
}

// Warnings returns a sentence for each worker whose last round failed, or that panicked recently.
func (g *Group) Warnings() (warnings []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, r := range g.started {
		if r.failure != nil {
			warnings = append(warnings, fmt.Sprintf("%s: %v", r.Outage, r.failure))
		}
		if time.Since(r.lastPanic) < panicWarnedFor {
			warnings = append(warnings, fmt.Sprintf(
				"the background worker %q crashed at %s and was restarted. This is a bug: report it with the node's log",
				r.Name, r.lastPanic.UTC().Format("15:04 UTC")))
		}
	}
	return warnings
}

// run repeats the rounds of a worker until ctx ends.
func (g *Group) run(ctx context.Context, r *running) {
	Sleep(ctx, r.Delay)
	ticks := time.Tick(r.Every) // nil for 0
	for pause := panicPauseMin; ctx.Err() == nil; {
		err := Catch(func() error { return r.Round(withPacer(ctx, &r.Worker)) })
		if errors.Is(err, ErrPanic) {
			g.recoverFrom(r, err)
			Sleep(ctx, pause)
			pause = min(2*pause, panicPauseMax)
			continue
		}
		if ctx.Err() != nil {
			return
		}
		pause = panicPauseMin
		g.record(ctx, r, err)
		if ticks != nil || r.Wake != nil {
			select {
			case <-ctx.Done():
			case <-ticks:
			case <-r.Wake:
			}
		}
	}
}

// recoverFrom reports a panic, and resets the worker.
func (g *Group) recoverFrom(r *running, err error) {
	g.log.Error("a background worker crashed and restarts", "worker", r.Name, "error", err)
	g.panics.WithLabelValues(r.Name).Inc()
	g.mu.Lock()
	r.lastPanic = time.Now()
	g.mu.Unlock()
	if r.Reset != nil {
		r.Reset()
	}
}

// record keeps the outcome of a round. It logs the beginning and the end of an outage.
func (g *Group) record(ctx context.Context, r *running, err error) {
	if err == nil && g.isDraining.Load() {
		return
	}
	wasFailing := r.failure != nil // only this goroutine changes it
	if err == nil {
		g.failing.WithLabelValues(r.Name).Set(0)
	} else {
		g.failing.WithLabelValues(r.Name).Set(1)
	}
	if err != nil && !wasFailing && g.isExcused(ctx, r) {
		return
	}
	err = fileerr.Explain(err)
	g.mu.Lock()
	r.failure = err
	g.mu.Unlock()
	switch {
	case err != nil && !wasFailing:
		g.log.Warn(r.Outage+"; retrying", "worker", r.Name, "error", err)
	case err == nil && wasFailing:
		g.log.Info("a background worker works again", "worker", r.Name)
	}
}

func (g *Group) isExcused(ctx context.Context, r *running) bool {
	excuse := g.excuse.Load()
	return excuse != nil && !r.AlwaysWarns && (*excuse)(ctx)
}

// Sleep waits for d, or until ctx ends. It returns false if ctx has ended.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// Wake signals a channel of capacity 1, such as Worker.Wake. It never blocks: a signal that is still waiting is enough.
func Wake(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// ErrPanic is wrapped by the error that Catch returns after a panic.
var ErrPanic = errors.New("panic")

// Catch calls f. It returns a panic in f as an error that wraps ErrPanic and has the stack.
// Code that starts a goroutine of its own uses it, because a panic there would end the process.
func Catch(f func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = fmt.Errorf("%w: %v\n%s", ErrPanic, value, debug.Stack())
		}
	}()
	return f()
}
