package admin

import (
	"context"
	"errors"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// Events lists the board's finished events.
type Events interface {
	// FinishedEvents returns the events before the current one, oldest first.
	FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error)
}

func (a *API) eventRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/finished-events", Role: route.Moderator, Handle: a.getFinishedEvents},
		{Method: "POST", Path: "/next-event", Role: route.Host, Timeout: searchTimeout, Handle: a.postNextEvent},
	}
}

func (a *API) getFinishedEvents(w http.ResponseWriter, r *http.Request) error {
	events, err := a.deps.Events.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events)
}

// postNextEvent answers POST /next-event with the job that clears the board.
func (a *API) postNextEvent(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Ends int `json:"ends"`
		authorship
	}
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	job, err := a.deps.Moderation.EndEvent(r.Context(), body.Ends, body.By, body.Why)
	if errors.Is(err, board.ErrConflict) {
		return a.conflict(r)
	}
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, withNames(r.Context(), a, naming.Namer.Job, job))
}
