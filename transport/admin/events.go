package admin

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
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
		{Method: "POST", Path: "/finished-events/{event}", Role: route.Host, Handle: a.postFinishedEvent},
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

// postFinishedEvent answers POST /finished-events/{event} with the corrected event.
func (a *API) postFinishedEvent(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		board.EventCorrection
		authorship
	}
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	if err := body.Validate(); err != nil {
		return badRequestf("%v", err)
	}
	number, _ := strconv.Atoi(r.PathValue("event")) // no event has the number 0
	err := a.deps.Moderation.CorrectEvent(r.Context(), number, body.EventCorrection, body.By, body.Why)
	if errors.Is(err, moderation.ErrNoEvent) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return err
	}
	events, err := a.deps.Events.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events[number-1])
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
