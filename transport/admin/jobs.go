package admin

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/picture"
	"github.com/placed-board/placed/transport/problem"
)

// rollbackRequest is the body of POST /admin/v1/rollback. Either Undo names a job, or SinceMs and at least one of User, Users and Rect
// select the placements to revert.
type rollbackRequest struct {
	User    string      `json:"user"`  // added to Users
	Users   []string    `json:"users"` // at most board.JobUsersMax
	Rect    *board.Rect `json:"rect"`
	SinceMs int64       `json:"since_ms"` // Unix milliseconds
	Undo    string      `json:"undo"`
	DryRun  *bool       `json:"dry_run"` // required
	By      string      `json:"by"`
	Why     string      `json:"why"`
}

// RollbackPreview is the answer to a dry run.
type RollbackPreview struct {
	board.RollbackPlan
	PNG []byte `json:"png,omitempty"` // the result within the rectangle; none when that is too large
}

// postRollback answers a dry run with 200 and what would happen; else it starts the job and answers 202 with it.
func (a *API) postRollback(w http.ResponseWriter, r *http.Request) {
	var body rollbackRequest
	if p := httpjson.Read(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	settings := a.deps.Board.Settings().Settings
	job, p := body.job(r, settings.Bounds())
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	users := job.Users.Users()
	for i := range users {
		var err error
		if users[i], err = a.resolveUser(r.Context(), users[i]); err != nil {
			a.problems.WriteError(w, r, err)
			return
		}
	}
	if users = distinct(users); len(users) > 0 { // two short names may stand for one user
		job.User, job.Users = users[0], board.NewUserList(users...)
	}
	if *body.DryRun {
		plan, err := a.deps.Operations.PlanRollback(r.Context(), job)
		response := RollbackPreview{RollbackPlan: plan}
		if err == nil {
			response.PNG, err = picture.PNG(plan.Picture, plan.Colours, settings.Palette)
		}
		if err != nil {
			a.searchFailed(w, r, err)
			return
		}
		httpjson.Write(w, http.StatusOK, response)
		return
	}
	job, err := a.deps.Operations.Rollback(r.Context(), job)
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	a.log.Info("rolling back", "job", job.ID, "users", job.Users.Users(), "rect", job.Rect, "since_ms", job.SinceMs, "undoes", job.Undoes,
		"by", job.By, "why", job.Why)
	httpjson.Write(w, http.StatusAccepted, job)
}

// job validates the request and returns its job.
func (b *rollbackRequest) job(r *http.Request, bounds board.Rect) (board.Job, *problem.Problem) {
	by, why, p := authorAndReason(r, b.By, b.Why)
	if p != nil {
		return board.Job{}, p
	}
	job := board.Job{Undoes: b.Undo, SinceMs: b.SinceMs, Rect: bounds, By: by, Why: why}
	bad := func(format string, a ...any) (board.Job, *problem.Problem) {
		return job, problem.New(problem.BadRequest, fmt.Sprintf(format, a...))
	}
	users := b.Users
	if b.User != "" {
		users = append([]string{b.User}, users...)
	}
	users = distinct(users)
	switch {
	case b.DryRun == nil:
		return bad("dry_run is needed: true to see what would happen, false to do it")
	case b.Undo != "" && (len(users) > 0 || b.Rect != nil || b.SinceMs != 0):
		return bad("undo names a job and takes nothing else")
	case b.Undo != "":
		return job, nil
	case len(users) > board.JobUsersMax:
		return bad("%d users: at most %d in one job", len(users), board.JobUsersMax)
	case len(users) == 0 && b.Rect == nil:
		return bad("users, a rect or both are needed, or undo")
	case b.SinceMs <= 0:
		return bad("since_ms is needed: Unix milliseconds in the past")
	case b.Rect != nil && !b.Rect.Valid():
		return bad("rect must have a width and height of at least 1 and lie within 0..%d", board.SideMax-1)
	}
	if b.Rect != nil {
		job.Rect = *b.Rect
	}
	found := make([]board.UserID, len(users))
	for i, name := range users {
		var err error
		if found[i], err = names.Existing(name); err != nil {
			return job, problem.New(problem.UserName, fmt.Sprintf("%q: %v", name, err))
		}
	}
	job.Users = board.NewUserList(found...)
	return job, nil
}

// distinct returns a list without repetitions, in the same order.
func distinct[T comparable](list []T) []T {
	var out []T
	for _, v := range list {
		if !slices.Contains(out, v) {
			out = append(out, v)
		}
	}
	return out
}

// clearRequest is the body of POST /admin/v1/clear.
type clearRequest struct {
	Rect   *board.Rect `json:"rect"`
	DryRun bool        `json:"dry_run"`
	By     string      `json:"by"`
	Why    string      `json:"why"`
}

// postClear answers a dry run with 200 and what would happen; else it starts a job that clears a rectangle, and answers 202 with it.
func (a *API) postClear(w http.ResponseWriter, r *http.Request) {
	var body clearRequest
	if p := httpjson.Read(w, r, BodyBytesMax, &body); p != nil {
		a.problems.Write(w, p)
		return
	}
	by, why, p := authorAndReason(r, body.By, body.Why)
	if p == nil && (body.Rect == nil || !body.Rect.Valid()) {
		p = problem.New(problem.BadRequest, fmt.Sprintf("rect must have a width and height of at least 1 and lie within 0..%d", board.SideMax-1))
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if body.DryRun {
		plan, err := a.deps.Operations.PlanClear(r.Context(), *body.Rect, by, why)
		if err != nil {
			a.problems.WriteError(w, r, err)
			return
		}
		httpjson.Write(w, http.StatusOK, plan)
		return
	}
	job, err := a.deps.Operations.Clear(r.Context(), *body.Rect, by, why)
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	a.log.Info("clearing", "job", job.ID, "rect", *body.Rect, "by", by, "why", why)
	httpjson.Write(w, http.StatusAccepted, job)
}

func (a *API) getJobs(w http.ResponseWriter, r *http.Request) {
	jobs, err := a.deps.Operations.Jobs(r.Context())
	if err != nil {
		a.problems.WriteError(w, r, err)
		return
	}
	httpjson.Write(w, http.StatusOK, append([]board.Job{}, jobs...))
}
