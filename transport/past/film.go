package past

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/slowcache"
	"github.com/placed-board/placed/transport/problem"
)

// filmTimesMax is how many past boards the page's film needs at most, besides the first and the last.
// All pages ask for the same ones. They fit into slowcache.EntriesMax, for a node that cannot store them.
const filmTimesMax = 16

// fineTimesMax is the same for the page's history, whose slider stops at each time.
const fineTimesMax = 64

// GetFilmTimes answers GET /api/v1/past/{epoch}/film with the times of the boards from which a page makes a film.
func (a *API) GetFilmTimes(w http.ResponseWriter, r *http.Request) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	query, err := params.Query(r, "fine")
	if err != nil {
		return err
	}
	key, limit := slowcache.Key{What: "film"}, filmTimesMax
	if fine, ok := query["fine"]; ok {
		if fine != "1" {
			return problem.New(problem.BadRequest, "send fine=1, or leave it out")
		}
		key, limit = slowcache.Key{What: "fine film"}, fineTimesMax
	}
	return a.past.Serve(w, r, key, "application/json", func(ctx context.Context) (slowcache.Response, error) {
		times, err := a.filmTimes(ctx, limit)
		if err != nil {
			return slowcache.Response{}, err
		}
		body, err := json.Marshal(map[string][]int64{"times_ms": times})
		return slowcache.Response{Body: body}, err
	})
}

// filmTimes returns times for which past boards exist. The first is before the event's first placement, and all are before its last.
func (a *API) filmTimes(ctx context.Context, limit int) ([]int64, error) {
	if err := slowcache.CheckMemory(a.deps.Memory); err != nil {
		return nil, err
	}
	firstMs, lastMs, used, err := a.deps.Source.Span(ctx)
	if err != nil || !used {
		return []int64{}, err
	}
	paced, err := a.deps.Source.FilmTimes(ctx, firstMs, lastMs, limit)
	if err != nil {
		return nil, err
	}
	roundUp := func(atMs int64) int64 { return (atMs + StepMs - 1) / StepMs * StepMs }
	times := []int64{roundUp(firstMs) - StepMs}
	hidden, err := a.deps.Events.HiddenAt(ctx, times[0])
	if hidden { // that second still belongs to the event before
		times[0] += StepMs
	}
	for _, atMs := range paced {
		times = append(times, roundUp(atMs))
	}
	endMs := min(lastMs, time.Now().UnixMilli())
	return slices.DeleteFunc(slices.Compact(times), func(atMs int64) bool { return atMs >= endMs }), err
}
