package moderate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Removals handles the routes of this file.
type Removals struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Board      Board
	Users      *staff.UserFinder
	Operations JobRunner
}

// Routes returns the table of routes.
func (a *Removals) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/removals", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.postRemoval},
		{Method: "GET", Path: "/removals/{id}", Role: route.Moderator, Handle: a.getRemoval},
		{Method: "POST", Path: "/removals/{id}/undo", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.postRemovalUndo},
	}
}

// Bounds of removals.
const (
	removalBytesMax = 1 << 20 // of the request body, which fits board.RemovalUsersMax long names. A larger one is refused
	lookupsAtOnce   = 32      // names that a request looks up in parallel
)

// removalRequest is the body of POST /removals.
type removalRequest struct {
	Users []string `json:"users"` // exact names or IDs
	selection
	BanUntilMs   int64  `json:"ban_until_ms"`
	Reason       string `json:"reason"`
	CloseNetwork string `json:"close_network"`
	staff.Confirmation
}

// scope validates the request, apart from its names and its network. extent is the board with its hidden tiles.
func (b *removalRequest) scope(extent board.Rect) (board.RemovalScope, error) {
	scope := board.RemovalScope{Rect: extent, SinceMs: b.SinceMs, UntilMs: b.UntilMs, BanUntilMs: b.BanUntilMs, Reason: b.Reason, Network: b.CloseNetwork}
	switch {
	case len(b.Users) == 0:
		return scope, staff.BadRequestf("users is needed: the names or IDs of those to remove")
	case len(b.Users) > board.RemovalUsersMax:
		return scope, staff.BadRequestf("%d users are too many: remove at most %d at a time", len(b.Users), board.RemovalUsersMax)
	case b.fault() != "":
		return scope, staff.BadRequestf("%s", b.fault())
	case b.SinceMs > time.Now().UnixMilli():
		return scope, staff.BadRequestf("since_ms must be in the past")
	case b.Rect != nil && !b.Rect.Overlaps(extent):
		return scope, staff.BadRequestf("rect does not lie on the board")
	case b.BanUntilMs != 0 && !staff.InFuture(b.BanUntilMs):
		return scope, staff.BadRequestf("ban_until_ms must be in the future. Leave it out to ban nobody")
	}
	if b.Rect != nil {
		scope.Rect = b.Rect.Intersect(extent)
	}
	return scope, checkBanTexts(b.Why, b.Reason)
}

// postRemoval answers a dry run with 200 and what would happen; else it stores the removal and answers 202 with it.
func (a *Removals) postRemoval(w http.ResponseWriter, r *http.Request) error {
	var body removalRequest
	if err := staff.ReadChange(w, r, removalBytesMax, &body); err != nil {
		return err
	}
	extent, err := a.Operations.ClipToExtent(r.Context(), board.Everywhere())
	if err != nil {
		return err
	}
	scope, err := body.scope(extent)
	if err != nil {
		return err
	}
	users, err := a.resolveExactly(r.Context(), body.Users)
	if err != nil {
		return err
	}
	request := moderation.RemovalRequest{Users: users, Scope: scope, By: body.By, Why: body.Why}
	if *body.DryRun {
		plan, err := a.Moderation.PlanRemoval(r.Context(), request)
		return a.writeRemovalPlan(w, r, plan, err)
	}
	removal, err := a.Moderation.Remove(r.Context(), request)
	return a.writeRemoval(w, r, http.StatusAccepted, removal, err)
}

// resolveExactly returns the users for exact names or IDs. It makes no suggestions, because those take a scan of all users.
func (a *Removals) resolveExactly(ctx context.Context, texts []string) ([]board.UserID, error) {
	if err := a.Registry.Refresh(ctx); err != nil { // another node may have just given out a name
		return nil, err
	}
	users, errs := make([]board.UserID, len(texts)), make([]error, len(texts))
	lookups, noFailure := errgroup.WithContext(ctx) // running lookups go on, so that the error is about the first bad name
	lookups.SetLimit(lookupsAtOnce)
	for i := 0; i < len(texts) && noFailure.Err() == nil; i++ {
		lookups.Go(func() error {
			users[i], errs[i] = a.Users.ResolvePainter(ctx, texts[i], a.exactUser)
			return errs[i]
		})
	}
	_ = lookups.Wait() // errs has its error
	return users, cmp.Or(cmp.Or(errs...), ctx.Err())
}

func (a *Removals) exactUser(ctx context.Context, text string) (board.UserID, error) {
	name, err := names.Existing(text)
	if err != nil {
		return "", problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", text, err))
	}
	user, known, err := a.Users.UserCalled(ctx, name)
	if err == nil && !known {
		err = fmt.Errorf("%w: nobody called %q has placed anything or is here now. Give the exact name or the ID", board.ErrRefused, name)
	}
	return user, err
}

func (a *Removals) getRemoval(w http.ResponseWriter, r *http.Request) error {
	removal, err := a.Moderation.Removal(r.Context(), r.PathValue("id"))
	return a.writeRemoval(w, r, http.StatusOK, removal, err)
}

// postRemovalUndo answers a dry run with 200 and what would happen; else it stores the undo and answers 202 with the removal.
func (a *Removals) postRemovalUndo(w http.ResponseWriter, r *http.Request) error {
	var body staff.Confirmation
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	if *body.DryRun {
		plan, err := a.Moderation.PlanRemovalUndo(r.Context(), r.PathValue("id"))
		return a.writeRemovalPlan(w, r, plan, err)
	}
	removal, err := a.Moderation.UndoRemoval(r.Context(), r.PathValue("id"), body.By, body.Why)
	return a.writeRemoval(w, r, http.StatusAccepted, removal, err)
}

// writeRemoval answers with a removal, unless err is set.
func (a *Removals) writeRemoval(w http.ResponseWriter, r *http.Request, status int, removal board.Removal, err error) error {
	if err != nil {
		return removalProblem(err)
	}
	return httpjson.Write(w, status, staff.WithNames(r.Context(), a.Registry, naming.Namer.Removal, removal))
}

// writeRemovalPlan answers with a plan and its picture, unless err is set.
func (a *Removals) writeRemovalPlan(w http.ResponseWriter, r *http.Request, plan moderation.RemovalPlan, err error) error {
	if err != nil {
		return removalProblem(err)
	}
	preview, err := drawPlan(r, a.Board, &plan.Jobs)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, board.RemovalPlan{
		Removal: staff.WithNames(r.Context(), a.Registry, naming.Namer.Removal, plan.Removal),
		LeftOut: staff.ListWithNames(r.Context(), a.Registry, naming.Namer.User, plan.LeftOut),
		Hidden:  plan.Jobs.Hidden, Groups: plan.Groups, Proxy: plan.Proxy, Size: plan.Jobs.Size, Preview: preview,
	})
}

func removalProblem(err error) error {
	if errors.Is(err, moderation.ErrNoRemoval) {
		return problem.New(problem.NotFound, err.Error())
	}
	return err
}
