package past

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/placed-board/placed/transport/internal/params"
	"github.com/placed-board/placed/transport/internal/respond"
	"github.com/placed-board/placed/transport/internal/slowcache"
)

// spanResponse has the times of the first and the last placement in Unix milliseconds. Both are 0 on an unused board.
type spanResponse struct {
	FirstMs int64 `json:"first_ms"`
	LastMs  int64 `json:"last_ms"`
	// Event is the number of the current event. Its atlas is under /archive/ while the board is closed.
	Event int `json:"event"`
	// PreviousEvent is the number of the last finished event, so that pages can show its ending.
	// It is left out once the current event has a placement, and if the finished one is hidden.
	PreviousEvent int `json:"previous_event,omitempty"`
}

// GetSpan answers GET /api/v1/past/{epoch} with the times of the first and the last placement.
func (a *API) GetSpan(w http.ResponseWriter, r *http.Request) error {
	if err := a.checkEpoch(r); err != nil {
		return err
	}
	if _, err := params.Query(r); err != nil { // the route takes no parameters
		return err
	}
	return a.times.Serve(w, r, spanKey, respond.JSON, a.computeSpan)
}

func (a *API) computeSpan(ctx context.Context) (slowcache.Response, error) {
	firstMs, lastMs, hasPlacements, err := a.deps.Source.Span(ctx)
	if err != nil {
		return slowcache.Response{}, err
	}
	finished, err := a.deps.Events.FinishedEvents(ctx)
	if err != nil {
		return slowcache.Response{}, err
	}
	previous := len(finished) // events are numbered from 1
	span := spanResponse{FirstMs: firstMs, LastMs: lastMs, Event: previous + 1}
	if !hasPlacements && previous > 0 && !finished[previous-1].Hidden {
		span.PreviousEvent = previous
	}
	body, err := json.Marshal(span)
	return slowcache.Response{Body: body}, err
}
