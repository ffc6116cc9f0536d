package pastboard

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/placed-board/placed/board"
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
	// Closed is left out unless the current event has placements, and has closed.
	Closed *closedEvent `json:"closed,omitempty"`
}

// closedEvent is what pages need to draw an event's ending. The live settings may be those of the next event already.
type closedEvent struct {
	Title   string     `json:"title"`
	LogoID  string     `json:"logo_id,omitempty"`
	Area    board.Rect `json:"area"`    // of the final picture
	Colours []uint32   `json:"colours"` // 0xRRGGBB, by board.Colour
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
	if hasPlacements {
		span.Closed, err = a.readClosedEvent(ctx)
		if err != nil {
			return slowcache.Response{}, err
		}
	}
	body, err := json.Marshal(span)
	return slowcache.Response{Body: body}, err
}

// readClosedEvent describes the current event. It returns nil unless that has closed.
func (a *API) readClosedEvent(ctx context.Context) (*closedEvent, error) {
	settings, err := a.deps.Events.ClosedSettings(ctx)
	if settings == nil || err != nil {
		return nil, err
	}
	closed := &closedEvent{Title: settings.Title, LogoID: settings.LogoID, Area: settings.Shown()}
	for _, entry := range settings.Palette {
		closed.Colours = append(closed.Colours, entry.RGB)
	}
	return closed, nil
}
