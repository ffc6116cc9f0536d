// Package past serves the board's past: the board at an earlier time, the times for a film, and heat maps.
// The public never sees what was rolled back or belongs to a hidden event; the staff gets unfiltered boards too.
//
// A past board is settled once no placement of its time can still arrive. Only a job, such as a rollback, can then
// change it. The rule decides from the jobs which placements are public, and its version is part of each cache key.
//
// Begin with API.GetBoard.
package past

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/pastboard"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
)

// Source answers questions about the board's past. Its methods may take minutes.
type Source interface {
	// Span returns the times of the first and the last placement in Unix milliseconds; ok is false when there are none.
	Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error)
	// FilmTimes returns up to limit ascending times that divide a period into parts with about as many public placements.
	FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error)
	// Heat counts users' public placements between two times, in squares of shrink by shrink tiles of an area.
	Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error)
	pastboard.Source
	pastboard.Folder
	UnfilteredPast
}

// Events knows the board's finished events.
type Events interface {
	// FinishedEvents returns the events before the current one, oldest first.
	FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error)
	// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
	HiddenAt(ctx context.Context, atMs int64) (bool, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Source   Source
	Events   Events
	Clients  *limit.Clients
	Epoch    func() uint64
	Settings func() board.SettingsRecord

	Memory  memlimit.Limit // sizes the caches. While memory is short, new past boards and heat maps get "busy"
	Timeout time.Duration  // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps       Deps
	pastBoards *pastboard.Cache
	past       *slowcache.Cache // the queue of pastBoards, and its newest results
	heat       *slowcache.Cache // separate, so that heat maps and past boards do not wait for each other
}

// New returns an API.
func New(deps Deps) *API {
	bytesMax := int(deps.Memory.ResponseCacheBytes())
	return &API{
		deps:       deps,
		pastBoards: pastboard.New(deps.Source, deps.Source, deps.Epoch),
		past:       &slowcache.Cache{QueueMax: pastQueueMax, BytesMax: bytesMax, Clients: deps.Clients, Timeout: deps.Timeout},
		heat:       &slowcache.Cache{BytesMax: bytesMax, Clients: deps.Clients, Timeout: deps.Timeout},
	}
}

// Worker returns the work of updating the stored boards after a job.
// While busy reports true, it deletes outdated boards instead of drawing them again.
func (a *API) Worker(busy func() bool) worker.Worker { return a.pastBoards.Worker(busy) }
