package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Removals stores removals and their undos. bulk.go carries them out.
type Removals interface {
	// BeginRemoval returns the removal's ID. A request for mostly the same users as a recent removal joins that one.
	BeginRemoval(ctx context.Context, request board.BulkAction) (string, error)
	// UndoRemoval does nothing if the removal is undone already.
	UndoRemoval(ctx context.Context, undo board.BulkAction) error
}

func (a *API) removalRoutes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/removals", Role: route.Moderator, Timeout: searchTimeout, Handle: a.postRemoval},
		{Method: "GET", Path: "/removals/{id}", Role: route.Moderator, Handle: a.getRemoval},
		{Method: "POST", Path: "/removals/{id}/undo", Role: route.Moderator, Timeout: searchTimeout, Handle: a.postRemovalUndo},
	}
}

// Bounds of removals.
const (
	removalBytesMax  = 1 << 20        // of the request body, which fits board.RemovalUsersMax long names. A larger one is refused
	networkClosedFor = 24 * time.Hour // how long a removal closes a network to newcomers
	lookupsAtOnce    = 32             // names that a request looks up in parallel
)

// confirmation is the part that all requests for bulk actions share.
type confirmation struct {
	DryRun *bool  `json:"dry_run"` // required
	By     string `json:"by"`
	Why    string `json:"why"`
}

// action returns a bulk action with its author.
func (c *confirmation) action(r *http.Request, kind board.BulkKind) (action board.BulkAction, err error) {
	if c.DryRun == nil {
		return action, errDryRunNeeded()
	}
	action.Kind, action.AtMs = kind, time.Now().UnixMilli()
	action.By, action.Why, err = authorAndReason(r, c.By, c.Why)
	return action, err
}

// removalRequest is the body of POST /removals.
type removalRequest struct {
	Users []string `json:"users"` // exact names or IDs
	selection
	BanUntilMs   int64  `json:"ban_until_ms"`
	Reason       string `json:"reason"`
	CloseNetwork string `json:"close_network"`
	confirmation
}

// scope validates the request, apart from its names and its network.
func (b *removalRequest) scope(bounds board.Rect, nowMs int64) (board.RemovalScope, error) {
	scope := board.RemovalScope{Rect: bounds, SinceMs: b.SinceMs, UntilMs: b.UntilMs, BanUntilMs: b.BanUntilMs, Reason: b.Reason, Network: b.CloseNetwork}
	bad := func(format string, a ...any) (board.RemovalScope, error) {
		return scope, problem.New(problem.BadRequest, fmt.Sprintf(format, a...))
	}
	tooLong := (&board.Ban{Why: b.Why, Reason: b.Reason}).CheckTexts()
	switch {
	case len(b.Users) == 0:
		return bad("users is needed: the names or IDs of those to remove")
	case len(b.Users) > board.RemovalUsersMax:
		return bad("%d users are too many: remove at most %d at a time", len(b.Users), board.RemovalUsersMax)
	case b.fault() != "":
		return bad("%s", b.fault())
	case b.SinceMs > nowMs:
		return bad("since_ms must be in the past")
	case b.Rect != nil && !b.Rect.Overlaps(bounds):
		return bad("rect does not lie on the board")
	case b.BanUntilMs != 0 && !inFuture(b.BanUntilMs):
		return bad("ban_until_ms must be in the future. Leave it out to ban nobody")
	case textFault(b.Reason) != "":
		return bad("reason: %s", textFault(b.Reason))
	case tooLong != nil:
		return bad("%v", tooLong)
	}
	if b.Rect != nil {
		scope.Rect = b.Rect.Intersect(bounds)
	}
	if scope.Network != "" {
		scope.ClosedUntilMs = nowMs + networkClosedFor.Milliseconds()
	}
	return scope, nil
}

// postRemoval answers a dry run with 200 and what would happen; else it stores the removal and answers 202 with it.
func (a *API) postRemoval(w http.ResponseWriter, r *http.Request) error {
	var body removalRequest
	if err := httpjson.Read(w, r, removalBytesMax, &body); err != nil {
		return err
	}
	action, staff, err := a.removalOf(r, &body)
	if err != nil {
		return err
	}
	if err := a.require(r.Context(), feature.Removals, *body.DryRun); err != nil {
		return err
	}
	if *body.DryRun {
		var jobs []board.Job
		if len(action.Users) > 0 {
			jobs = append(jobs, rollbackOf(action.Users, &action.Scope))
		}
		return a.writeRemovalPlan(w, r, describeParts([]board.BulkAction{action}), staff, jobs)
	}
	if len(action.Users) == 0 {
		return fmt.Errorf("%w: these users are all moderators or hosts. A host has to remove their roles first", board.ErrRefused)
	}
	if err := a.storeBulk(r.Context(), func(ctx context.Context) error {
		rows, err := a.deps.Operations.BansOf(ctx, action.Users) // an operator may have lifted some since an earlier request
		if err == nil {
			err = a.deps.Registry.RecordFoundBans(ctx, rows)
		}
		if err == nil {
			action.ID, err = a.deps.Registry.BeginRemoval(ctx, action)
		}
		return err
	}); err != nil {
		return err
	}
	a.log.Info("removing", "removal", action.ID, "users", len(action.Users), "rect", action.Scope.Rect, "since_ms", action.Scope.SinceMs,
		"ban_until_ms", action.Scope.BanUntilMs, "network", action.Scope.Network, "by", action.By, "why", action.Why)
	return a.writeRemoval(w, r, http.StatusAccepted, action.ID)
}

// removalOf validates a request. It returns the removal, and the moderators and hosts whom it leaves out.
func (a *API) removalOf(r *http.Request, body *removalRequest) (action board.BulkAction, staff []board.UserID, err error) {
	if action, err = body.action(r, board.BulkRemoval); err != nil {
		return action, nil, err
	}
	settings := a.deps.Board.Settings()
	if action.Scope, err = body.scope(settings.Bounds(), action.AtMs); err != nil {
		return action, nil, err
	}
	if err := a.deps.Registry.Refresh(r.Context()); err != nil { // another node may have given somebody a role
		return action, nil, err
	}
	users, err := a.resolveExactly(r.Context(), body.Users)
	if err != nil {
		return action, nil, err
	}
	for _, user := range users {
		if a.deps.Registry.RoleOf(user) == board.RoleNone {
			action.Users = append(action.Users, user)
		} else {
			staff = append(staff, user)
		}
	}
	return action, staff, a.checkNetwork(r.Context(), body.CloseNetwork, action.Users)
}

// resolveExactly returns the users for exact names or IDs, each once. It makes no suggestions, because those take a scan of all users.
func (a *API) resolveExactly(ctx context.Context, texts []string) ([]board.UserID, error) {
	var users []board.UserID
	for batch := range slices.Chunk(texts, lookupsAtOnce) {
		found, errs := make([]board.UserID, len(batch)), make([]error, len(batch))
		var running sync.WaitGroup
		for i, text := range batch {
			running.Go(func() { found[i], errs[i] = a.exactUser(ctx, text) })
		}
		running.Wait()
		if err := cmp.Or(errs...); err != nil {
			return nil, err
		}
		users = append(users, found...)
	}
	return distinct(users), nil
}

func (a *API) exactUser(ctx context.Context, text string) (board.UserID, error) {
	name, err := names.Existing(text)
	if err != nil {
		return "", problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", text, err))
	}
	user, known, err := a.userCalled(ctx, name)
	if err == nil && !known {
		err = fmt.Errorf("%w: nobody called %q has placed anything or is here now. Give the exact name or the ID", board.ErrRefused, name)
	}
	return user, err
}

// checkNetwork refuses to close a network from which none of the users has joined, or one too many. It accepts "", which closes no network.
func (a *API) checkNetwork(ctx context.Context, network string, users []board.UserID) error {
	if network == "" {
		return nil
	}
	if err := a.deps.Networks.CheckClose(ctx, network); err != nil {
		return err
	}
	for batch := range slices.Chunk(users, lookupsAtOnce) {
		var painters []*board.Painter
		for _, user := range batch {
			painters = append(painters, &board.Painter{ID: user})
		}
		err := a.deps.Networks.AddNetworks(ctx, painters)
		if err != nil || slices.ContainsFunc(painters, func(p *board.Painter) bool { return p.Network == network }) {
			return err
		}
	}
	return fmt.Errorf("%w: none of these users has joined from the network %.40q. Take its ID from the list of painters", board.ErrRefused, network)
}

func (a *API) getRemoval(w http.ResponseWriter, r *http.Request) error {
	return a.writeRemoval(w, r, http.StatusOK, r.PathValue("id"))
}

// postRemovalUndo answers a dry run with 200 and what would happen; else it stores the undo and answers 202 with the removal.
func (a *API) postRemovalUndo(w http.ResponseWriter, r *http.Request) error {
	var body confirmation
	if err := httpjson.Read(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	undo, err := body.action(r, board.BulkUndoRemoval)
	if err != nil {
		return err
	}
	undo.Removal = r.PathValue("id")
	removal, jobs, err := a.findRemoval(r.Context(), undo.Removal)
	if err != nil {
		return err
	}
	if err := a.require(r.Context(), feature.Removals, *body.DryRun); err != nil {
		return err
	}
	if *body.DryRun {
		undo.AtMs = board.BannedForever // later than the removal, whatever the clocks say
		return a.writeRemovalPlan(w, r, removal, nil, jobsOf(&undo, jobs.all))
	}
	if err := a.storeBulk(r.Context(), func(ctx context.Context) error { return a.deps.Registry.UndoRemoval(ctx, undo) }); err != nil {
		return err
	}
	a.log.Info("undoing a removal", "removal", undo.Removal, "by", undo.By, "why", undo.Why)
	return a.writeRemoval(w, r, http.StatusAccepted, undo.Removal)
}

// findRemoval returns a removal, and an index of all jobs of the board.
func (a *API) findRemoval(ctx context.Context, id string) (board.Removal, *jobIndex, error) {
	if err := a.deps.Registry.Refresh(ctx); err != nil {
		return board.Removal{}, nil, err
	}
	bulk, err := a.readBulk(ctx)
	if err != nil {
		return board.Removal{}, nil, err
	}
	if bulk.parts[id] == nil {
		return board.Removal{}, nil, problem.New(problem.NotFound, fmt.Sprintf("there is no removal %.40q. Take its ID from the log or the list of jobs", id))
	}
	return bulk.removal(id), bulk.jobs, nil
}

func (a *API) writeRemoval(w http.ResponseWriter, r *http.Request, status int, id string) error {
	removal, _, err := a.findRemoval(r.Context(), id)
	if err != nil {
		return err
	}
	return httpjson.Write(w, status, withNames(r.Context(), a, naming.Namer.Removal, removal))
}

func (a *API) writeRemovalPlan(w http.ResponseWriter, r *http.Request, removal board.Removal, staff []board.UserID, jobs []board.Job) error {
	preview, hidden, err := a.preview(r, jobs)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, board.RemovalPlan{
		Removal: withNames(r.Context(), a, naming.Namer.Removal, removal), LeftOut: listWithNames(r.Context(), a, naming.Namer.User, staff),
		Hidden: hidden, Preview: preview,
	})
}

// preview returns what jobs would do together, and how many placements they would hide or bring back.
func (a *API) preview(r *http.Request, jobs []board.Job) (_ board.Preview, hidden int, _ error) {
	plan, err := a.deps.Operations.PlanJobs(r.Context(), jobs)
	if err != nil {
		return board.Preview{}, 0, searchError(r, err)
	}
	preview, err := a.drawPlan(r, &plan)
	return preview, plan.Hidden, err
}
