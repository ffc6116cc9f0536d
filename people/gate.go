package people

import (
	"context"
	"hash/maphash"
	"log/slog"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/journal"
)

const (
	// claimsAtOnce is how many claims a node writes at once. The store's other commit slots stay free for placements.
	claimsAtOnce = 16
	// claimsWaitingMax is how many claims may wait or run. More are refused with board.ErrRegistryBusy.
	claimsWaitingMax = 1024
	// floodWarnEvery is how often the log says so.
	floodWarnEvery = time.Minute
	// readsAtOnce is how many rows one request reads or reserves at once.
	readsAtOnce = 16
)

// gate limits the claims of a node. Those with the same key run one after the other, so one visitor cannot reserve many names at once.
type gate struct {
	log      *slog.Logger
	seed     maphash.Seed
	slots    [claimsAtOnce]chan struct{} // capacity 1 each
	inside   atomic.Int64
	warnedMs atomic.Int64
}

func newGate(log *slog.Logger) *gate {
	g := &gate{log: log, seed: maphash.MakeSeed()}
	for i := range g.slots {
		g.slots[i] = make(chan struct{}, 1)
	}
	return g
}

// run waits for the key's slot, and calls f. Once f has begun, it gets journal.CommitTimeout even if ctx ends, because it may be half done.
func (g *gate) run(ctx context.Context, key string, f func(context.Context) error) error {
	defer g.inside.Add(-1)
	if g.inside.Add(1) > claimsWaitingMax {
		return g.refuse()
	}
	slot := g.slots[maphash.String(g.seed, key)%claimsAtOnce]
	select {
	case slot <- struct{}{}:
		defer func() { <-slot }()
	case <-ctx.Done():
		return g.refuse()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), journal.CommitTimeout)
	defer cancel()
	return f(ctx)
}

func (g *gate) refuse() error {
	nowMs, lastMs := time.Now().UnixMilli(), g.warnedMs.Load()
	if nowMs-lastMs >= floodWarnEvery.Milliseconds() && g.warnedMs.CompareAndSwap(lastMs, nowMs) {
		g.log.Warn("players choose names faster than the store can save them, so some are told to try again. " +
			"If this lasts, check the store, lower --sign-ins-per-hour, or set a room code")
	}
	return board.ErrRegistryBusy
}

// forEach calls f for 0 to n-1, readsAtOnce at a time. It stops at the first error, and returns it.
func forEach(n int, f func(i int) error) error {
	group, untilError := errgroup.WithContext(context.Background())
	group.SetLimit(readsAtOnce)
	for i := 0; i < n && untilError.Err() == nil; i++ {
		group.Go(func() error { return f(i) })
	}
	return group.Wait()
}
