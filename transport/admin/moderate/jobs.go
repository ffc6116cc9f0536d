package moderate

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// JobRunner clears rectangles, and lists the jobs.
type JobRunner interface {
	// Clear starts a job that sets a rectangle to colour 0.
	Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error)
	// PlanClear says what Clear would do now.
	PlanClear(ctx context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error)
	// Jobs returns the latest jobs, the newest first.
	Jobs(ctx context.Context) ([]board.Job, error)
}

// Jobs starts rollbacks and clears, and lists the jobs.
type Jobs struct {
	Runner     JobRunner
	Moderation *moderation.Service
	Board      Board
	Names      naming.Directory
	Users      *staff.UserFinder
	Log        *slog.Logger
}

// Routes returns the routes of jobs.
func (h *Jobs) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/jobs", Role: route.Moderator, Handle: h.getJobs},
		{Method: "POST", Path: "/clear", Role: route.Operator, Handle: h.postClear},
		{
			Method: "POST", Path: "/rollback", Role: route.Moderator,
			Timeout: staff.SearchTimeout, Handle: h.postRollback,
		},
	}
}

func (h *Jobs) getJobs(w http.ResponseWriter, r *http.Request) error {
	jobs, err := h.Runner.Jobs(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), h.Names, naming.Namer.Job, jobs))
}

// clearRequest is the body of POST /clear.
type clearRequest struct {
	Rect   *board.Rect `json:"rect"`
	DryRun bool        `json:"dry_run"`
	staff.Authorship
}

// postClear starts a job that clears a rectangle, and answers 202 with it. A dry run gets 200 with the plan.
func (h *Jobs) postClear(w http.ResponseWriter, r *http.Request) error {
	var body clearRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if body.Rect == nil || !body.Rect.Valid() {
		return invalidRect()
	}
	if body.DryRun {
		plan, err := h.Runner.PlanClear(r.Context(), *body.Rect, body.By, body.Why)
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, plan)
	}
	job, err := h.Runner.Clear(r.Context(), *body.Rect, body.By, body.Why)
	if err != nil {
		return err
	}
	h.Log.Info("clearing", "job", job.ID, "rect", *body.Rect, "by", body.By, "why", body.Why)
	return httpjson.Write(w, http.StatusAccepted, job)
}

// rollbackRequest is the body of POST /rollback. It either undoes a job, or selects the placements to revert.
// A selection needs SinceMs, and at least one of User, Users and Rect.
type rollbackRequest struct {
	User  string   `json:"user"`  // added to Users
	Users []string `json:"users"` // at most board.JobUsersMax
	selection
	Undo string `json:"undo"` // the ID of a job
	staff.Confirmation
}

// painters returns the names of the users whose placements are reverted.
func (b *rollbackRequest) painters() []string {
	if b.User == "" {
		return moderation.Distinct(b.Users)
	}
	return moderation.Distinct(append([]string{b.User}, b.Users...))
}

func (b *rollbackRequest) validate() error {
	painterCount := len(b.painters())
	if b.Undo != "" {
		hasSelection := b.selection != selection{}
		if painterCount > 0 || hasSelection {
			return staff.BadRequestf("undo names a job and takes nothing else")
		}
		return nil
	}
	if painterCount > board.JobUsersMax {
		return staff.BadRequestf("%d users: at most %d in one job", painterCount, board.JobUsersMax)
	}
	if painterCount == 0 && b.Rect == nil {
		return staff.BadRequestf("users, a rect or both are needed, or undo")
	}
	return b.selection.validate()
}

// postRollback starts a rollback, and answers 202 with its job. A dry run gets 200 with a RollbackPreview.
func (h *Jobs) postRollback(w http.ResponseWriter, r *http.Request) error {
	var body rollbackRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if err := body.validate(); err != nil {
		return err
	}
	wanted, err := h.rollbackJob(r.Context(), &body)
	if err != nil {
		return err
	}
	request := moderation.RollbackRequest{Job: wanted, MayUndoStamp: route.CallerOf(r).Has(route.Host)}
	if *body.DryRun {
		return h.previewRollback(w, r, request)
	}
	job, err := h.Moderation.Rollback(r.Context(), request)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), h.Names, naming.Namer.Job, job))
}

// rollbackJob returns the job that a valid request asks for.
func (h *Jobs) rollbackJob(ctx context.Context, body *rollbackRequest) (board.Job, error) {
	job := board.Job{
		Undoes:  body.Undo,
		SinceMs: body.SinceMs,
		UntilMs: body.UntilMs,
		Rect:    board.Everywhere(),
		By:      body.By,
		Why:     body.Why,
	}
	if body.Rect != nil {
		job.Rect = *body.Rect
	}
	var users []board.UserID
	for _, name := range body.painters() {
		user, err := h.Users.ResolvePainter(ctx, name)
		if err != nil {
			return board.Job{}, err
		}
		users = append(users, user)
	}
	users = moderation.Distinct(users) // two names may stand for one user
	if len(users) > 0 {
		job.User = users[0] // the API has both fields
		job.Users = board.NewUserList(users...)
	}
	return job, nil
}

// RollbackPreview is the answer to a dry run.
type RollbackPreview struct {
	board.RollbackPlan
	PNG []byte `json:"png,omitempty"` // the result, within the rectangle RollbackPlan.Picture
}

// previewRollback answers a dry run.
func (h *Jobs) previewRollback(w http.ResponseWriter, r *http.Request, request moderation.RollbackRequest) error {
	plan, err := h.Moderation.PlanRollback(r.Context(), request)
	if err != nil {
		return err
	}
	preview, err := drawPlan(r, h.Board, &plan)
	if err != nil {
		return err
	}
	plan.Job = staff.WithNames(r.Context(), h.Names, naming.Namer.Job, plan.Job)
	plan.Picture = preview.Picture
	plan.Shrink = preview.Shrink
	return httpjson.Write(w, http.StatusOK, RollbackPreview{RollbackPlan: plan, PNG: preview.PNG})
}
