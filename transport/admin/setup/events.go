package setup

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// EventArchive lists the board's finished events.
type EventArchive interface {
	// FinishedEvents returns the events before the current one, oldest first.
	FinishedEvents(ctx context.Context) ([]board.FinishedEvent, error)
}

// Events handles the routes of this file.
type Events struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Board      Board
	Archive    EventArchive
}

// Routes returns the table of routes.
func (a *Events) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/finished-events", Role: route.Moderator, Handle: a.getFinishedEvents},
		{Method: "POST", Path: "/finished-events/{event}", Role: route.Host, Handle: a.postFinishedEvent},
		{Method: "POST", Path: "/next-event", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.postNextEvent},
	}
}

func (a *Events) getFinishedEvents(w http.ResponseWriter, r *http.Request) error {
	events, err := a.Archive.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events)
}

// postFinishedEvent answers POST /finished-events/{event} with the corrected event.
func (a *Events) postFinishedEvent(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		board.EventCorrection
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	if err := body.Validate(); err != nil {
		return staff.BadRequestf("%v", err)
	}
	number, _ := strconv.Atoi(r.PathValue("event")) // no event has the number 0
	err := a.Moderation.CorrectEvent(r.Context(), number, body.EventCorrection, body.By, body.Why)
	if errors.Is(err, moderation.ErrNoEvent) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return err
	}
	events, err := a.Archive.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events[number-1])
}

// postNextEvent answers POST /next-event with the job that clears the board.
func (a *Events) postNextEvent(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Ends int `json:"ends"`
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	job, err := a.Moderation.EndEvent(r.Context(), body.Ends, body.By, body.Why)
	if errors.Is(err, board.ErrConflict) {
		return conflict(r, a.Board, a.Registry)
	}
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), a.Registry, naming.Namer.Job, job))
}
