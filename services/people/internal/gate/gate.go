// Package gate limits how many claims of names a node writes at once, and how many may wait.
//
// Begin with Gate.Run.
package gate

import (
	"context"
	"errors"
	"hash/maphash"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/journal"
)

const (
	// atOnce is how many claims a node writes at once. The store's other commit slots stay free for placements.
	atOnce = 16
	// WaitingMax is how many claims may wait or run. More are refused with board.ErrRegistryBusy.
	WaitingMax = 1024
	// floodWarnEvery is how often the log warns of such refusals.
	floodWarnEvery = time.Minute
)

// Gate limits the claims of a node. Those with the same key run one after the other,
// so one visitor cannot reserve many names at once.
type Gate struct {
	log      *slog.Logger
	seed     maphash.Seed
	slots    [atOnce]chan struct{} // each is a lock, with capacity 1
	inside   atomic.Int64          // claims that wait or run
	warnedMs atomic.Int64
}

// New returns a gate that warns in the log when it refuses claims.
func New(log *slog.Logger) *Gate {
	g := &Gate{log: log, seed: maphash.MakeSeed()}
	for i := range g.slots {
		g.slots[i] = make(chan struct{}, 1)
	}
	return g
}

// Run waits for the key's slot, and calls f.
// Once f has begun, it gets journal.CommitTimeout even if ctx ends, because it may be half done.
func (g *Gate) Run(ctx context.Context, key string, f func(context.Context) error) error {
	inside := g.inside.Add(1)
	defer g.inside.Add(-1)
	if inside > WaitingMax {
		return g.refuse()
	}
	slot := g.slots[maphash.String(g.seed, key)%atOnce]
	select {
	case slot <- struct{}{}:
		defer func() { <-slot }()
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.Canceled) { // a visitor who hangs up is no sign of overload
			return board.ErrRegistryBusy
		}
		return g.refuse()
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), journal.CommitTimeout)
	defer cancel()
	return f(ctx)
}

// refuse returns board.ErrRegistryBusy, and logs a warning if one is due.
func (g *Gate) refuse() error {
	nowMs := time.Now().UnixMilli()
	lastMs := g.warnedMs.Load()
	due := nowMs-lastMs >= floodWarnEvery.Milliseconds()
	if due && g.warnedMs.CompareAndSwap(lastMs, nowMs) {
		g.log.Warn("players choose names faster than the store can save them, so some are told to try again. " +
			"If this lasts, check the store, lower --sign-ins-per-hour, or set a room code")
	}
	return board.ErrRegistryBusy
}
