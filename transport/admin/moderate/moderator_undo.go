package moderate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// ModeratorUndo handles the routes of this file.
type ModeratorUndo struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Board      Board
	Users      *staff.UserFinder
}

// Routes returns the table of routes.
func (a *ModeratorUndo) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/moderators/undo", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.postModeratorUndo},
	}
}

// postModeratorUndo answers a dry run with 200 and what would happen; else it stores the undo and answers 202 with its counts.
func (a *ModeratorUndo) postModeratorUndo(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		User    string `json:"user"`
		SinceMs int64  `json:"since_ms"`
		staff.Confirmation
	}
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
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
	if err := staff.CheckOutranks(r, a.Registry, moderator); err != nil {
		return err
	}
	request := board.BulkAction{Moderator: moderator, SinceMs: body.SinceMs, By: body.By, Why: body.Why}
	if *body.DryRun {
		undo, jobs, err := a.Moderation.PlanModeratorUndo(r.Context(), request)
		if err == nil {
			undo.Preview, err = drawPlan(r, a.Board, &jobs)
		}
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), a.Registry, naming.Namer.ModeratorUndo, undo))
	}
	undo, err := a.Moderation.UndoModerator(r.Context(), request)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusAccepted, staff.WithNames(r.Context(), a.Registry, naming.Namer.ModeratorUndo, undo))
}

// resolveStaff returns the user with this name if they have ever had a role. Operators record any name that they like, so a player's name
// in the log does not mean that the player has acted.
func (a *ModeratorUndo) resolveStaff(ctx context.Context, name string) (board.UserID, error) {
	if err := a.Registry.Refresh(ctx); err != nil {
		return "", err
	}
	user, err := a.Users.ResolveKnownUser(ctx, name)
	if err != nil && !errors.Is(err, board.ErrRefused) {
		return "", err
	}
	if err != nil || !a.Registry.HadRole(user) {
		return "", fmt.Errorf("%w: nobody called %.60q has been a moderator or host. Undo an operator's actions one by one in the log", board.ErrRefused, name)
	}
	return user, nil
}
