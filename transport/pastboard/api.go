// Package pastboard serves the board's past: the board at an earlier time, the times for a film, and heat maps.
// The public never sees what was rolled back or belongs to a hidden event; the staff gets unfiltered boards too.
//
// A past board is settled once no placement of its time can still arrive. Only a job, such as a rollback, can then
// change it. The rule (history.Rule) decides from the jobs which placements are public. Its version is part of the
// cache keys of boards and heat maps. The span is the time from the first placement to the last.
//
// Begin with API.GetBoard.
package pastboard

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/pastcache"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Source answers questions about the board's past. Times are Unix milliseconds. Its methods may take minutes.
type Source interface {
	pastcache.Source
	pastcache.Folder

	// Span returns the times of the first and the last placement. ok is false if there are no placements.
	Span(ctx context.Context) (firstMs, lastMs int64, ok bool, err error)
	// FilmTimes returns up to limit ascending times. They divide a period into parts that have about the same number
	// of public placements.
	FilmTimes(ctx context.Context, fromMs, toMs int64, limit int) ([]int64, error)
	// Heat counts users' public placements between two times, in squares of shrink by shrink tiles of an area.
	Heat(ctx context.Context, fromMs, toMs int64, area board.Rect, shrink int) (*board.Heat, error)
	// UnfilteredBoardAt visits the painted chunks of the board at a time, including what was rolled back.
	// It visits those in the area, and maybe some around it.
	UnfilteredBoardAt(
		ctx context.Context, atMs int64, area board.Rect, visit func(board.PastChunk),
	) (settled bool, err error)
}

// Events knows the board's finished events, and the current one once it has closed.
type Events interface {
	// FinishedEvents returns the events before the current one, oldest first.
	FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error)
	// ClosedSettings returns the settings that belong to the current event, or nil unless that has closed.
	ClosedSettings(ctx context.Context) (*board.Settings, error)
	// HiddenAt reports whether the board may show a hidden event at a time in Unix milliseconds.
	HiddenAt(ctx context.Context, atMs int64) (bool, error)
}

// Deps are the dependencies of an API.
type Deps struct {
	Source   Source
	Events   Events
	Meter    *limit.Meter
	Epoch    func() uint64
	Settings func() board.SettingsRecord
	Log      *slog.Logger

	Memory  memlimit.Limit // sizes the caches. While memory is short, new past boards and heat maps get "busy"
	Timeout time.Duration  // how long a request waits for its answer
}

// How many past boards and heat maps may wait while one is computed; see slowcache.Config.QueueMax.
const (
	queueMax     = 32
	heatQueueMax = 2
)

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps   Deps
	stored *pastcache.Cache // draws the public boards, and keeps them as files

	// Each of these caches has a queue of its own, so that the three kinds of work do not wait for each other.
	boards   *slowcache.Cache[boardKey]
	times    *slowcache.Cache[timesKey]
	heatMaps *slowcache.Cache[heatKey]
}

// timesKey identifies a response in API.times.
type timesKey int

const (
	spanKey timesKey = iota
	filmKey
	fineFilmKey
	timesKeys = iota // how many there are
)

// boardKey identifies a response in API.boards.
type boardKey struct {
	board  pastcache.Key
	rule   int  // the version of the rule
	gunzip bool // the stored board is gzip, which the client does not take
}

// New returns an API.
func New(deps Deps) *API {
	bytesMax := int(deps.Memory.ResponseCacheBytes())
	return &API{
		deps:   deps,
		stored: pastcache.New(deps.Source, deps.Source, deps.Epoch, deps.Log),
		boards: slowcache.New[boardKey](slowcache.Config{
			QueueMax: queueMax,
			BytesMax: bytesMax,
			Timeout:  deps.Timeout,
			Meter:    deps.Meter,
		}),
		times: slowcache.New[timesKey](slowcache.Config{
			QueueMax: timesKeys,
			Timeout:  deps.Timeout,
			Meter:    deps.Meter,
		}),
		heatMaps: slowcache.New[heatKey](slowcache.Config{
			QueueMax: heatQueueMax,
			BytesMax: bytesMax,
			Timeout:  deps.Timeout,
			Meter:    deps.Meter,
		}),
	}
}

// Warnings returns sentences for the status about the files of the stored boards.
func (a *API) Warnings() []string { return a.stored.Warnings() }

// Worker returns the work of updating the stored boards after a job.
// While busy reports true, it deletes outdated boards instead of drawing them again.
func (a *API) Worker(busy func() bool) worker.Worker { return a.stored.Worker(busy) }

// checkEpoch returns 404 unless the path has this board's epoch.
// The path includes the epoch because caches keep responses, and another board may replace this one.
func (a *API) checkEpoch(r *http.Request) error {
	epoch := params.EpochText(a.deps.Epoch())
	if r.PathValue("epoch") != epoch {
		return problem.New(problem.NotFound, "this is the board of epoch "+epoch)
	}
	return nil
}

// ruleVersion returns the version of the rule. It changes with each new job, and when the host opens an area.
func (a *API) ruleVersion(r *http.Request) (int, error) {
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	rule, err := a.deps.Source.RuleVersion(ctx)
	if err != nil {
		return 0, problem.Store(err)
	}
	return rule, nil
}
