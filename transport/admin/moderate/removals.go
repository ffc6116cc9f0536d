package moderate

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/moderation"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// removalBytesMax bounds the body of a removal. A larger one is refused.
// It leaves room for board.RemovalUsersMax users with long names.
const removalBytesMax = 1 << 20

// Extent knows the board's extent: the area of all tiles, including those that were hidden when the board shrank.
type Extent interface {
	// ClipToExtent returns the part of a rectangle that lies in the extent.
	ClipToExtent(ctx context.Context, r board.Rect) (board.Rect, error)
}

// Removals starts, shows and undoes removals. It also shows the people whom one would hit.
type Removals struct {
	Moderation *moderation.Service
	Board      Board
	Extent     Extent
	Names      naming.Directory
	Users      *staff.UserFinder
}

// Routes returns the routes of removals.
func (h *Removals) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/removals", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.postRemoval},
		{
			Method: "POST", Path: "/pictures", Role: route.Moderator, Timeout: staff.SearchTimeout,
			StoresNothing: true, Handle: h.postPictures,
		},
		{Method: "GET", Path: "/removals/{id}", Role: route.Moderator, Handle: h.getRemoval},
		{
			Method: "POST", Path: "/removals/{id}/undo", Role: route.Moderator,
			Timeout: staff.SearchTimeout, Handle: h.postUndo,
		},
	}
}

// removalRequest is the body of POST /removals.
type removalRequest struct {
	Users []string `json:"users"` // exact names or IDs
	selection
	BanUntilMs   int64  `json:"ban_until_ms"`  // Unix milliseconds; none: ban nobody
	Reason       string `json:"reason"`        // what the banned users read
	CloseNetwork string `json:"close_network"` // a network to close to newcomers
	staff.Confirmation
}

// validate checks the request, apart from its names and its network. extent is the board with its hidden tiles.
func (b *removalRequest) validate(extent board.Rect) error {
	if len(b.Users) == 0 {
		return staff.BadRequestf("users is needed: the names or IDs of those to remove")
	}
	if len(b.Users) > board.RemovalUsersMax {
		return staff.BadRequestf("%d users are too many: remove at most %d at a time",
			len(b.Users), board.RemovalUsersMax)
	}
	if err := b.selection.validate(); err != nil {
		return err
	}
	switch {
	case b.SinceMs > time.Now().UnixMilli():
		return staff.BadRequestf("since_ms must be in the past")
	case b.Rect != nil && !b.Rect.Overlaps(extent):
		return staff.BadRequestf("rect does not lie on the board")
	case b.BanUntilMs != 0 && !staff.InFuture(b.BanUntilMs):
		return staff.BadRequestf("ban_until_ms must be in the future. Leave it out to ban nobody")
	}
	return checkBanTexts(b.Why, b.Reason)
}

// scope returns what a valid request does to each of its users.
func (b *removalRequest) scope(extent board.Rect) board.RemovalScope {
	rect := extent
	if b.Rect != nil {
		rect = b.Rect.Intersect(extent)
	}
	return board.RemovalScope{
		Rect:       rect,
		SinceMs:    b.SinceMs,
		UntilMs:    b.UntilMs,
		BanUntilMs: b.BanUntilMs,
		Reason:     b.Reason,
		Network:    b.CloseNetwork,
	}
}

// postRemoval stores a removal, and answers 202 with it. A dry run gets 200 with the plan.
func (h *Removals) postRemoval(w http.ResponseWriter, r *http.Request) error {
	var body removalRequest
	if err := staff.ReadLargeChange(w, r, removalBytesMax, &body); err != nil {
		return err
	}
	extent, err := h.Extent.ClipToExtent(r.Context(), board.Everywhere())
	if err != nil {
		return err
	}
	if err := body.validate(extent); err != nil {
		return err
	}
	users, err := h.Users.ResolveExactPainters(r.Context(), body.Users)
	if err != nil {
		return err
	}

	request := moderation.RemovalRequest{Users: users, Scope: body.scope(extent), By: body.By, Why: body.Why}
	if *body.DryRun {
		plan, err := h.Moderation.PlanRemoval(r.Context(), request)
		if err != nil {
			return removalProblem(err)
		}
		return h.writePlan(w, r, plan)
	}
	removal, err := h.Moderation.Remove(r.Context(), request)
	if err != nil {
		return removalProblem(err)
	}
	return h.writeRemoval(w, r, http.StatusAccepted, removal)
}

func (h *Removals) getRemoval(w http.ResponseWriter, r *http.Request) error {
	removal, err := h.Moderation.Removal(r.Context(), r.PathValue("id"))
	if err != nil {
		return removalProblem(err)
	}
	return h.writeRemoval(w, r, http.StatusOK, removal)
}

// postUndo stores the undo of a removal, and answers 202 with the removal. A dry run gets 200 with the plan.
func (h *Removals) postUndo(w http.ResponseWriter, r *http.Request) error {
	var body staff.Confirmation
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	id := r.PathValue("id")
	if *body.DryRun {
		plan, err := h.Moderation.PlanRemovalUndo(r.Context(), id)
		if err != nil {
			return removalProblem(err)
		}
		return h.writePlan(w, r, plan)
	}
	removal, err := h.Moderation.UndoRemoval(r.Context(), id, body.By, body.Why)
	if err != nil {
		return removalProblem(err)
	}
	return h.writeRemoval(w, r, http.StatusAccepted, removal)
}

func (h *Removals) writeRemoval(w http.ResponseWriter, r *http.Request, status int, removal board.Removal) error {
	return httpjson.Write(w, status, staff.WithNames(r.Context(), h.Names, naming.Namer.Removal, removal))
}

// writePlan answers with a plan and its picture.
func (h *Removals) writePlan(w http.ResponseWriter, r *http.Request, plan moderation.RemovalPlan) error {
	preview, err := drawPlan(r, h.Board, &plan.Jobs)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, board.RemovalPlan{
		Removal: staff.WithNames(r.Context(), h.Names, naming.Namer.Removal, plan.Removal),
		LeftOut: staff.ListWithNames(r.Context(), h.Names, naming.Namer.User, plan.LeftOut),
		Hidden:  plan.Jobs.Hidden,
		Groups:  plan.Groups,
		Proxy:   plan.Proxy,
		Size:    plan.Jobs.Size,
		Preview: preview,
	})
}

// removalProblem turns the error for an unknown removal into a 404. It returns other errors as they are.
func removalProblem(err error) error {
	if errors.Is(err, moderation.ErrNoRemoval) {
		return problem.New(problem.NotFound, err.Error())
	}
	return err
}
