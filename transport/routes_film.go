package transport

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// filmTimesMax is how many past boards the page's film needs at most, besides the first and the last.
// All pages ask for the same ones. They fit into pastEntriesMax, for a node that cannot store them.
const filmTimesMax = 16

// fineTimesMax is the same for the page's history, whose slider stops at each time.
const fineTimesMax = 64

// getFilmTimes answers GET /api/v1/past/{epoch}/film with the times of the boards from which a page makes a film.
func (s *Server) getFilmTimes(w http.ResponseWriter, r *http.Request) error {
	if err := s.checkEpoch(r); err != nil {
		return err
	}
	query, err := readQuery(r, "fine")
	if err != nil {
		return err
	}
	key, limit := slowKey{what: "film"}, filmTimesMax
	if fine, ok := query["fine"]; ok {
		if fine != "1" {
			return problem.New(problem.BadRequest, "send fine=1, or leave it out")
		}
		key, limit = slowKey{what: "fine film"}, fineTimesMax
	}
	return s.serveSlow(w, r, &s.past, key, "application/json", func(ctx context.Context) (slowResponse, error) {
		times, err := s.filmTimes(ctx, limit)
		if err != nil {
			return slowResponse{}, err
		}
		body, err := json.Marshal(map[string][]int64{"times_ms": times})
		return slowResponse{body: body}, err
	})
}

// filmTimes returns times for which past boards exist. The first is before the event's first placement, and all are before its last.
func (s *Server) filmTimes(ctx context.Context, limit int) ([]int64, error) {
	if err := s.checkMemory(); err != nil {
		return nil, err
	}
	firstMs, lastMs, used, err := s.deps.Past.Span(ctx)
	if err != nil || !used {
		return []int64{}, err
	}
	paced, err := s.deps.Past.FilmTimes(ctx, firstMs, lastMs, limit)
	if err != nil {
		return nil, err
	}
	roundUp := func(atMs int64) int64 { return (atMs + pastStepMs - 1) / pastStepMs * pastStepMs }
	times := []int64{roundUp(firstMs) - pastStepMs}
	hidden, err := s.deps.Archive.HiddenAt(ctx, times[0])
	if hidden { // that second still belongs to the event before
		times[0] += pastStepMs
	}
	for _, atMs := range paced {
		times = append(times, roundUp(atMs))
	}
	endMs := min(lastMs, time.Now().UnixMilli())
	return slices.DeleteFunc(slices.Compact(times), func(atMs int64) bool { return atMs >= endMs }), err
}
