package setup

import (
	"context"
	"errors"
	"net/http"
	"strconv"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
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

// Events ends the current event, and lists and corrects the finished ones. Events are numbered from 1.
type Events struct {
	Archive    EventArchive
	Moderation *moderation.Service
	Board      Board
	Names      naming.Directory
}

// Routes returns the routes of events.
func (h *Events) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/finished-events", Role: route.Moderator, Handle: h.getFinished},
		{Method: "POST", Path: "/finished-events/{event}", Role: route.Host, Handle: h.postCorrection},
		{Method: "POST", Path: "/next-event", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.postNextEvent},
	}
}

func (h *Events) getFinished(w http.ResponseWriter, r *http.Request) error {
	events, err := h.Archive.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events)
}

// postCorrection answers POST /finished-events/{event} with the corrected event.
func (h *Events) postCorrection(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		board.EventCorrection
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if err := body.Validate(); err != nil {
		return problem.New(problem.BadRequest, err.Error())
	}
	number, _ := strconv.Atoi(r.PathValue("event")) // any other text gives 0, which no event has
	err := h.Moderation.CorrectEvent(r.Context(), number, body.EventCorrection, body.By, body.Why)
	if errors.Is(err, moderation.ErrNoEvent) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return err
	}
	events, err := h.Archive.FinishedEvents(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, events[number-1])
}

// postNextEvent answers POST /next-event with the job that clears the board.
func (h *Events) postNextEvent(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Ends int `json:"ends"` // the number of the current event, so that a repeated request cannot end the next one
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	job, err := h.Moderation.StartNextEvent(r.Context(), body.Ends, body.By, body.Why)
	if errors.Is(err, board.ErrConflict) {
		return outdatedSettings(r.Context(), h.Board, h.Names)
	}
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), h.Names, naming.Namer.Job, job))
}
