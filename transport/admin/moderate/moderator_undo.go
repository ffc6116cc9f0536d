package moderate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// ModeratorUndo undoes everything that one moderator or host has done since some time.
type ModeratorUndo struct {
	Moderation *moderation.Service
	Board      Board
	Registry   *people.Service
	Users      *staff.UserFinder
}

// Routes returns the route of the undo.
func (h *ModeratorUndo) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/moderators/undo", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.postUndo},
	}
}

// postUndo stores the undo, and answers 202 with its counts. A dry run gets 200 with the counts and a picture.
func (h *ModeratorUndo) postUndo(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		User    string `json:"user"`
		SinceMs int64  `json:"since_ms"`
		staff.Confirmation
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if body.SinceMs <= 0 || body.SinceMs > time.Now().UnixMilli() {
		return problem.New(problem.BadRequest, "since_ms is needed: Unix milliseconds in the past")
	}
	moderator, err := h.resolveModerator(r.Context(), body.User)
	if err != nil {
		return err
	}
	if body.By == string(moderator) { // a repeated request would undo this undo
		return problem.New(problem.Forbidden,
			"you cannot undo all of your own actions. Undo them one by one in the log")
	}
	if err := staff.CheckOutranks(r, h.Registry, moderator); err != nil {
		return err
	}

	request := board.BulkAction{Moderator: moderator, SinceMs: body.SinceMs, By: body.By, Why: body.Why}
	if *body.DryRun {
		return h.preview(w, r, request)
	}
	undo, err := h.Moderation.UndoModerator(r.Context(), request)
	if err != nil {
		return err
	}
	undo = staff.WithNames(r.Context(), h.Registry.Directory, naming.Namer.ModeratorUndo, undo)
	return httpjson.Write(w, http.StatusAccepted, undo)
}

// preview answers a dry run.
func (h *ModeratorUndo) preview(w http.ResponseWriter, r *http.Request, request board.BulkAction) error {
	undo, plan, err := h.Moderation.PlanModeratorUndo(r.Context(), request)
	if err != nil {
		return err
	}
	undo.Preview, err = drawPlan(r, h.Board, &plan)
	if err != nil {
		return err
	}
	undo = staff.WithNames(r.Context(), h.Registry.Directory, naming.Namer.ModeratorUndo, undo)
	return httpjson.Write(w, http.StatusOK, undo)
}

// resolveModerator returns the user with this name if they have ever had a role.
// It refuses any other name, even one in the log: an operator can act under any name, also under a player's.
func (h *ModeratorUndo) resolveModerator(ctx context.Context, name string) (board.UserID, error) {
	user, err := h.Users.Resolve(ctx, name)
	unknown := errors.Is(err, board.ErrRefused)
	if err != nil && !unknown {
		return "", err
	}
	if unknown || !h.Registry.Roles.HadRole(user) {
		return "", fmt.Errorf("%w: nobody called %.60q has been a moderator or host. "+
			"Undo an operator's actions one by one in the log", board.ErrRefused, name)
	}
	return user, nil
}
