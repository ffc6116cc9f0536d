package moderate

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// JobRunner changes many tiles at once. A plan is a dry run: it says what the job would do now.
type JobRunner interface {
	// Clear starts a job that sets a rectangle to colour 0.
	Clear(ctx context.Context, rect board.Rect, by, why string) (board.Job, error)
	PlanClear(ctx context.Context, rect board.Rect, by, why string) (board.RollbackPlan, error)
	PlanStamp(ctx context.Context, stamp *board.Stamp, by, why string) (board.RollbackPlan, error)
	// ClipToExtent returns the part of a rectangle that lies on the board or on its hidden tiles.
	ClipToExtent(ctx context.Context, r board.Rect) (board.Rect, error)
	// Jobs returns the latest jobs, the newest first.
	Jobs(ctx context.Context) ([]board.Job, error)
}

// Jobs handles the routes of this file.
type Jobs struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Log        *slog.Logger
	Board      Board
	Users      *staff.UserFinder
	Operations JobRunner
}

// Routes returns the table of routes.
func (a *Jobs) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/rollback", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.postRollback},
		{Method: "POST", Path: "/clear", Role: route.Operator, Handle: a.postClear},
		{Method: "GET", Path: "/jobs", Role: route.Moderator, Handle: a.getJobs},
	}
}

// rollbackRequest is the body of POST /rollback. Either Undo names a job, or SinceMs and at least one of User, Users and Rect
// select the placements to revert.
type rollbackRequest struct {
	User  string   `json:"user"`  // added to Users
	Users []string `json:"users"` // at most board.JobUsersMax
	selection
	Undo string `json:"undo"`
	staff.Confirmation
}

// selection is the area and the period of a rollback or a removal.
type selection struct {
	Rect    *board.Rect `json:"rect"`     // none: the whole board, with its hidden tiles
	SinceMs int64       `json:"since_ms"` // Unix milliseconds
	UntilMs int64       `json:"until_ms"` // none: now
}

var rectFault = fmt.Sprintf("rect must have a width and height of at least 1 and lie within 0..%d", board.SideMax-1)

// fault returns why a selection is invalid, or "".
func (s *selection) fault() string {
	switch {
	case s.SinceMs <= 0:
		return "since_ms is needed: Unix milliseconds in the past"
	case s.UntilMs != 0 && s.UntilMs < s.SinceMs:
		return "until_ms must not be before since_ms"
	case s.Rect != nil && !s.Rect.Valid():
		return rectFault
	}
	return ""
}

// RollbackPreview is the answer to a dry run.
type RollbackPreview struct {
	board.RollbackPlan
	PNG []byte `json:"png,omitempty"` // the result within Picture
}

// postRollback answers a dry run with 200 and what would happen; else it starts the job and answers 202 with it.
func (a *Jobs) postRollback(w http.ResponseWriter, r *http.Request) error {
	var body rollbackRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	job, err := body.job()
	if err != nil {
		return err
	}
	var users []board.UserID
	for _, name := range body.names() {
		user, err := a.Users.ResolvePainter(r.Context(), name, a.Users.ResolveKnownUser)
		if err != nil {
			return err
		}
		users = append(users, user)
	}
	if users = moderation.Distinct(users); len(users) > 0 { // two names may stand for one user
		job.User, job.Users = users[0], board.NewUserList(users...)
	}
	request := moderation.RollbackRequest{Job: job, MayUndoStamp: route.CallerOf(r).Has(route.Host)}
	if *body.DryRun {
		plan, err := a.Moderation.PlanRollback(r.Context(), request)
		if err != nil {
			return err
		}
		preview, err := drawPlan(r, a.Board, &plan)
		if err != nil {
			return err
		}
		plan.Job = staff.WithNames(r.Context(), a.Registry, naming.Namer.Job, plan.Job)
		plan.Picture, plan.Shrink = preview.Picture, preview.Shrink
		return httpjson.Write(w, http.StatusOK, RollbackPreview{plan, preview.PNG})
	}
	if job, err = a.Moderation.Rollback(r.Context(), request); err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), a.Registry, naming.Namer.Job, job))
}

// names returns the names of the users whose placements are reverted.
func (b *rollbackRequest) names() []string {
	if b.User != "" {
		return moderation.Distinct(append([]string{b.User}, b.Users...))
	}
	return moderation.Distinct(b.Users)
}

// job validates the request and returns its job, still without users.
func (b *rollbackRequest) job() (board.Job, error) {
	job := board.Job{Undoes: b.Undo, SinceMs: b.SinceMs, UntilMs: b.UntilMs, Rect: board.Everywhere(), By: b.By, Why: b.Why}
	users := b.names()
	switch {
	case b.Undo != "" && (len(users) > 0 || b.selection != selection{}):
		return job, staff.BadRequestf("undo names a job and takes nothing else")
	case b.Undo != "":
		return job, nil
	case len(users) > board.JobUsersMax:
		return job, staff.BadRequestf("%d users: at most %d in one job", len(users), board.JobUsersMax)
	case len(users) == 0 && b.Rect == nil:
		return job, staff.BadRequestf("users, a rect or both are needed, or undo")
	case b.fault() != "":
		return job, staff.BadRequestf("%s", b.fault())
	}
	if b.Rect != nil {
		job.Rect = *b.Rect
	}
	return job, nil
}

// clearRequest is the body of POST /clear.
type clearRequest struct {
	Rect   *board.Rect `json:"rect"`
	DryRun bool        `json:"dry_run"`
	staff.Authorship
}

// postClear answers a dry run with 200 and what would happen; else it starts a job that clears a rectangle, and answers 202 with it.
func (a *Jobs) postClear(w http.ResponseWriter, r *http.Request) error {
	var body clearRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	if body.Rect == nil || !body.Rect.Valid() {
		return staff.BadRequestf("%s", rectFault)
	}
	if body.DryRun {
		plan, err := a.Operations.PlanClear(r.Context(), *body.Rect, body.By, body.Why)
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, plan)
	}
	job, err := a.Operations.Clear(r.Context(), *body.Rect, body.By, body.Why)
	if err != nil {
		return err
	}
	a.Log.Info("clearing", "job", job.ID, "rect", *body.Rect, "by", body.By, "why", body.Why)
	return httpjson.Write(w, http.StatusAccepted, job)
}

func (a *Jobs) getJobs(w http.ResponseWriter, r *http.Request) error {
	jobs, err := a.Operations.Jobs(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, naming.Namer.Job, jobs))
}
