package pastboard

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
)

// How many past boards a page needs at most, besides the first and the last. All pages ask for the same ones.
const (
	// filmTimesMax is for the page's film. It is below slowcache.EntriesMax, so even a node that cannot store
	// past boards as files can keep a whole film.
	filmTimesMax = 16
	// fineTimesMax is for the slider of the page's history, which stops at each time.
	fineTimesMax = 64
)

// GetFilmTimes answers GET /api/v1/past/{epoch}/film?fine=1 with the times of the boards that make up a film.
// With fine=1, it returns more times.
func (a *API) GetFilmTimes(w http.ResponseWriter, r *http.Request) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	query, err := params.Query(r, "fine")
	if err != nil {
		return err
	}
	fine, err := query.Flag("fine")
	if err != nil {
		return err
	}
	key := filmKey
	timesMax := filmTimesMax
	if fine {
		key = fineFilmKey
		timesMax = fineTimesMax
	}
	return a.times.Serve(w, r, key, respond.JSON, func(ctx context.Context) (slowcache.Response, error) {
		times, err := a.filmTimes(ctx, timesMax)
		if err != nil {
			return slowcache.Response{}, err
		}
		body, err := json.Marshal(map[string][]int64{"times_ms": times})
		return slowcache.Response{Body: body}, err
	})
}

// filmTimes returns ascending times on the grid of StepMs.
// The first is before the event's first placement, and all are before its last.
func (a *API) filmTimes(ctx context.Context, timesMax int) ([]int64, error) {
	if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
		return nil, err
	}
	firstMs, lastMs, hasPlacements, err := a.deps.Source.Span(ctx)
	if err != nil {
		return nil, err
	}
	if !hasPlacements {
		return []int64{}, nil // not null in JSON
	}
	between, err := a.deps.Source.FilmTimes(ctx, firstMs, lastMs, timesMax)
	if err != nil {
		return nil, err
	}

	startMs := roundUpToStep(firstMs) - StepMs
	hidden, err := a.deps.Events.HiddenAt(ctx, startMs)
	if err != nil {
		return nil, err
	}
	if hidden { // that second still belongs to the event before
		startMs += StepMs
	}
	times := []int64{startMs}
	for _, atMs := range between {
		times = append(times, roundUpToStep(atMs))
	}
	times = slices.Compact(times)
	endMs := min(lastMs, time.Now().UnixMilli())
	return slices.DeleteFunc(times, func(atMs int64) bool { return atMs >= endMs }), nil
}

func roundUpToStep(atMs int64) int64 { return (atMs + StepMs - 1) / StepMs * StepMs }
