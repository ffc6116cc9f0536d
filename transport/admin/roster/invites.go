package roster

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// invitesPerRequestMax is how many invites one request may create or revoke, in one commit. More are refused.
const invitesPerRequestMax = 250

// Invites lists, creates and revokes invites.
type Invites struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Users    *staff.UserFinder
	Log      *slog.Logger
}

// Routes returns the routes of invites.
func (h *Invites) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/invites", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.getInvites},
		{Method: "POST", Path: "/invites", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.postInvites},
		{Method: "POST", Path: "/invites/revoke", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.postRevoke},
	}
}

// checkHasLinks refuses a request if the board's sign-in mode has no personal links.
func (h *Invites) checkHasLinks() error {
	if !h.Auth.Mode().HasLinks() {
		return problem.New(problem.Refused, "this board has no invites: start placed with --auth=invite")
	}
	return nil
}

// getInvites answers GET /invites. With claims=false, it leaves out the names that players have claimed.
func (h *Invites) getInvites(w http.ResponseWriter, r *http.Request) error {
	if err := h.checkHasLinks(); err != nil {
		return err
	}
	if r.URL.Query().Get("claims") == "false" {
		invites, err := h.Registry.Invites.List(r.Context())
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, withLinks(r, h.Registry.Directory, h.Auth, invites))
	}
	entries, err := h.Registry.Directory.Entries(r.Context())
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, withLinks(r, h.Registry.Directory, h.Auth, entries))
}

// createInvitesRequest is the body of POST /invites: names, or a count of unnamed invites.
type createInvitesRequest struct {
	Count     int      `json:"count"`
	Names     []string `json:"names"`
	ExpiresMs int64    `json:"expires_ms"` // Unix milliseconds; 0 or none: never
	staff.Authorship
}

// postInvites answers POST /invites with 201 and the new links. It creates all invites or none.
func (h *Invites) postInvites(w http.ResponseWriter, r *http.Request) error {
	if err := h.checkHasLinks(); err != nil {
		return err
	}
	var body createInvitesRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	request, err := body.forRegistry()
	if err != nil {
		return err
	}
	created, err := h.Registry.Invites.Create(r.Context(), request)
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("invites made", "count", len(created), "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusCreated, withLinks(r, h.Registry.Directory, h.Auth, created))
}

// forRegistry validates the body, and converts it.
func (b *createInvitesRequest) forRegistry() (board.InviteRequest, error) {
	request := board.InviteRequest{Count: b.Count, ExpiresMs: b.ExpiresMs, By: b.By, Why: b.Why}
	for _, typed := range b.Names {
		name, err := names.Choose(typed)
		if err != nil {
			return request, problem.New(problem.UserName, fmt.Sprintf("%.60q: %v", typed, err))
		}
		request.Names = append(request.Names, board.UserID(name))
	}
	if len(b.Names) > 0 {
		if b.Count != 0 && b.Count != len(b.Names) {
			return request, staff.BadRequestf("count and names do not agree: give one of them")
		}
		request.Count = len(b.Names)
	}
	if request.Count < 1 || request.Count > invitesPerRequestMax {
		return request, staff.BadRequestf("1 to %d invites can be made at once", invitesPerRequestMax)
	}
	if b.ExpiresMs != 0 && !staff.InFuture(b.ExpiresMs) {
		const advice = "expires_ms must be in the future. Leave it out for invites that never expire"
		return request, problem.New(problem.BadRequest, advice)
	}
	return request, nil
}

// revokeRequest is the body of POST /invites/revoke.
type revokeRequest struct {
	Invites []string `json:"invites"` // IDs, names or links
	staff.Authorship
}

// postRevoke answers POST /invites/revoke with the newly revoked invites. If one does not exist, it revokes none.
// A target may also be a user without a link, who is then signed out.
// Sessions close at once on this node, and within a second on others.
func (h *Invites) postRevoke(w http.ResponseWriter, r *http.Request) error {
	var body revokeRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	targets := body.Invites
	if len(targets) < 1 || len(targets) > invitesPerRequestMax {
		return staff.BadRequestf("name 1 to %d invites, by id, by the user's name or by link", invitesPerRequestMax)
	}
	for i, target := range targets {
		if id, isLink := h.Auth.Signer().EntryOfLink(target); isLink {
			targets[i] = id
		}
	}
	if err := checkTargetsNoHost(r, h.Registry, targets...); err != nil {
		return err
	}
	users, invites, err := h.splitTargets(r.Context(), targets)
	if err != nil {
		return err
	}
	for _, user := range users { // again, because an abbreviation may stand for a host
		if err := checkTargetsNoHost(r, h.Registry, string(user)); err != nil {
			return err
		}
	}

	revoked, err := h.Registry.Links.Revoke(r.Context(), invites, body.By, body.Why, users...)
	if errors.Is(err, board.ErrEntryUnknown) {
		return problem.New(problem.NotFound, err.Error())
	}
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("invites revoked", "count", len(revoked), "by", body.By, "why", body.Why)
	return httpjson.Write(w, http.StatusOK, withLinks(r, h.Registry.Directory, h.Auth, revoked))
}

// splitTargets sorts the targets into users to sign out, and invites to revoke. A target that names a known user is a
// user, and any other is an invite. If everybody signs in by a link, all targets are invites.
func (h *Invites) splitTargets(ctx context.Context, targets []string) ([]board.UserID, []string, error) {
	mode := h.Auth.Mode()
	everybodyHasLink := mode.HasLinks() && mode != auth.Open
	if everybodyHasLink {
		return nil, targets, nil
	}
	var users []board.UserID
	var invites []string
	for _, target := range targets {
		match, err := h.findUser(ctx, board.Name(target))
		noSingleUser := errors.Is(err, board.ErrRefused)
		if err != nil && !noSingleUser {
			return nil, nil, err
		}
		if match.Known {
			users = append(users, match.User)
		} else {
			invites = append(invites, target)
		}
	}
	return users, invites, nil
}

// findUser looks up an exact name, or else the abbreviation of an anonymous user.
func (h *Invites) findUser(ctx context.Context, name board.Name) (staff.Match, error) {
	match, err := h.Users.LookUp(ctx, name)
	_, isAbbreviation := names.AnonymousPrefixOf(string(name))
	if err != nil || match.Known || !isAbbreviation {
		return match, err
	}
	user, err := h.Users.Guess(ctx, name)
	if err != nil {
		return staff.Match{}, err
	}
	return staff.Match{Name: name, User: user, Known: true}, nil
}
