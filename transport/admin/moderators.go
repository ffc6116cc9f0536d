package admin

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) roleRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/moderators", Role: route.Host, Handle: a.getModerators},
		{Method: "POST", Path: "/moderators/undo", Role: route.Host, Timeout: searchTimeout, Handle: a.postModeratorUndo},
		{Method: "POST", Path: "/moderators", Role: route.Host, Handle: a.postModerator},
	}
}

// getModerators answers GET /moderators.
func (a *API) getModerators(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, a.withLinks(r, a.deps.Registry.Moderators(r.Context())))
}

// postModerator answers POST /moderators with the entry of the name. Other nodes follow within a second.
func (a *API) postModerator(w http.ResponseWriter, r *http.Request) error {
	request, err := a.readRoleRequest(w, r)
	if err != nil {
		return err
	}
	entry, err := a.deps.Registry.SetRole(r.Context(), request)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("role changed", "user", entry.Name, "role", entry.Role, "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusOK, a.withLinks(r, []board.NameEntry{entry})[0])
}

func (a *API) readRoleRequest(w http.ResponseWriter, r *http.Request) (q board.RoleRequest, err error) {
	if err = httpjson.Read(w, r, BodyBytesMax, &q); err != nil {
		return q, err
	}
	if owner, _ := a.deps.Registry.Owner(r.Context(), board.Name(q.Name)); owner.ID == "" { // an owner's name may have an older spelling
		name, err := names.Choose(string(q.Name))
		if err != nil {
			return q, problem.New(problem.UserName, err.Error())
		}
		q.Name = board.UserID(name)
	}
	if q.ExpiresMs != 0 && !inFuture(q.ExpiresMs) {
		return q, problem.New(problem.BadRequest, "expires_ms must be in the future. Leave it out for a role that never expires")
	}
	check := a.checkNotSelf
	if q.NewLink {
		check = a.checkNoHost
	}
	if err = check(r, string(q.Name)); err != nil {
		return q, err
	}
	q.By, q.Why, err = authorAndReason(r, q.By, q.Why)
	return q, err
}

// postModeratorUndo answers a dry run with 200 and what would happen; else it stores the undo and answers 202 with its counts.
func (a *API) postModeratorUndo(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		User    string `json:"user"`
		SinceMs int64  `json:"since_ms"`
		confirmation
	}
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	if body.SinceMs <= 0 || body.SinceMs > time.Now().UnixMilli() {
		return problem.New(problem.BadRequest, "since_ms is needed: Unix milliseconds in the past")
	}
	moderator, err := a.resolveStaff(r.Context(), body.User)
	if err != nil {
		return err
	}
	if body.By == string(moderator) { // repeating the request would reverse it
		return problem.New(problem.Forbidden, "you cannot undo all of your own actions. Undo them one by one in the log")
	}
	if err := a.checkOutranks(r, moderator); err != nil {
		return err
	}
	request := board.BulkAction{Moderator: moderator, SinceMs: body.SinceMs, By: body.By, Why: body.Why}
	if *body.DryRun {
		undo, jobs, err := a.deps.Moderation.PlanModeratorUndo(r.Context(), request)
		if err == nil {
			undo.Preview, err = a.drawPlan(r, &jobs)
		}
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, withNames(r.Context(), a, naming.Namer.ModeratorUndo, undo))
	}
	undo, err := a.deps.Moderation.UndoModerator(r.Context(), request)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, withNames(r.Context(), a, naming.Namer.ModeratorUndo, undo))
}

// resolveStaff returns the user with this name if they have ever had a role. Operators record any name that they like, so a player's name
// in the log does not mean that the player has acted.
func (a *API) resolveStaff(ctx context.Context, name string) (board.UserID, error) {
	if err := a.deps.Registry.Refresh(ctx); err != nil {
		return "", err
	}
	user, err := a.resolveKnownUser(ctx, name)
	if err != nil && !errors.Is(err, board.ErrRefused) {
		return "", err
	}
	if err != nil || !a.deps.Registry.HadRole(user) {
		return "", fmt.Errorf("%w: nobody called %.60q has been a moderator or host. Undo an operator's actions one by one in the log", board.ErrRefused, name)
	}
	return user, nil
}
