package roster

import (
	"context"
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

// Roles lists the moderators and hosts, and gives and removes these roles.
type Roles struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Log      *slog.Logger
}

// Routes returns the routes of roles.
func (h *Roles) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/moderators", Role: route.Host, Handle: h.getModerators},
		{Method: "POST", Path: "/moderators", Role: route.Host, Handle: h.postModerator},
	}
}

// getModerators answers GET /moderators.
func (h *Roles) getModerators(w http.ResponseWriter, r *http.Request) error {
	entries := h.Registry.Roles.Moderators(r.Context())
	return httpjson.Write(w, http.StatusOK, withLinks(r, h.Registry.Directory, h.Auth, entries))
}

// postModerator gives or removes a role, and answers with the user's entry. Other nodes learn of it within a second.
func (h *Roles) postModerator(w http.ResponseWriter, r *http.Request) error {
	var request board.RoleRequest
	if err := httpjson.Read(w, r, staff.BodyBytesMax, &request); err != nil {
		return err
	}
	name, err := h.nameForRole(r.Context(), request.Name)
	if err != nil {
		return err
	}
	request.Name = name
	if err := h.checkRequest(r, &request); err != nil {
		return err
	}
	author, err := staff.AuthorshipOf(r, staff.Authorship{By: request.By, Why: request.Why})
	if err != nil {
		return err
	}
	request.By = author.By

	entry, err := h.Registry.Roles.Set(r.Context(), request)
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("role changed", "user", entry.User, "role", entry.Role, "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusOK, withLink(r, h.Registry.Directory, h.Auth, entry))
}

// nameForRole applies the rules for new names to a name that has no entry yet.
// It leaves any other name as it is, because that may be older than the rules.
// A name in full-width characters also finds its owner.
func (h *Roles) nameForRole(ctx context.Context, typed board.UserID) (board.UserID, error) {
	owner, _ := h.Registry.Directory.Owner(ctx, board.Name(typed))
	hasEntry := owner.ID != ""
	if hasEntry {
		return typed, nil
	}
	narrow := names.Narrow(board.Name(typed))
	owner, _ = h.Registry.Directory.Owner(ctx, narrow)
	if owner.ID != "" && h.Auth.Mode().HasLinks() { // a provider may have two people with these names
		return board.UserID(narrow), nil
	}
	name, err := names.Choose(string(typed))
	if err != nil {
		return "", problem.New(problem.UserName, err.Error())
	}
	return board.UserID(name), nil
}

// checkRequest refuses a role that has expired already, and a change that a host may not make.
func (h *Roles) checkRequest(r *http.Request, request *board.RoleRequest) error {
	if h.Registry.IsRepeat(r.Context()) { // its first attempt may have made the person a host
		return nil
	}
	if request.ExpiresMs != 0 && !staff.InFuture(request.ExpiresMs) {
		return staff.BadRequestf("expires_ms must be in the future. Leave it out for a role that never expires")
	}
	if request.NewLink { // that ends the old link
		return checkTargetsNoHost(r, h.Registry, string(request.Name))
	}
	return checkNotSelf(r, h.Registry, string(request.Name))
}
