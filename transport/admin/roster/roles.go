package roster

import (
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Roles handles the routes of this file.
type Roles struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Log      *slog.Logger
}

// Routes returns the table of routes.
func (a *Roles) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/moderators", Role: route.Host, Handle: a.getModerators},
		{Method: "POST", Path: "/moderators", Role: route.Host, Handle: a.postModerator},
	}
}

// getModerators answers GET /moderators.
func (a *Roles) getModerators(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, a.Registry.Moderators(r.Context())))
}

// postModerator answers POST /moderators with the entry of the name. Other nodes follow within a second.
func (a *Roles) postModerator(w http.ResponseWriter, r *http.Request) error {
	request, err := a.readRoleRequest(w, r)
	if err != nil {
		return err
	}
	entry, err := a.Registry.SetRole(r.Context(), request)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("role changed", "user", entry.Name, "role", entry.Role, "by", request.By, "why", request.Why)
	return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, []board.NameEntry{entry})[0])
}

func (a *Roles) readRoleRequest(w http.ResponseWriter, r *http.Request) (q board.RoleRequest, err error) {
	if err = httpjson.Read(w, r, staff.BodyBytesMax, &q); err != nil {
		return q, err
	}
	if owner, _ := a.Registry.Owner(r.Context(), board.Name(q.Name)); owner.ID == "" { // an owner's name may have an older spelling
		name, err := names.Choose(string(q.Name))
		if err != nil {
			return q, problem.New(problem.UserName, err.Error())
		}
		q.Name = board.UserID(name)
	}
	if q.ExpiresMs != 0 && !staff.InFuture(q.ExpiresMs) {
		return q, problem.New(problem.BadRequest, "expires_ms must be in the future. Leave it out for a role that never expires")
	}
	check := checkNotSelf
	if q.NewLink {
		check = checkNoHost
	}
	if err = check(r, a.Registry, string(q.Name)); err != nil {
		return q, err
	}
	q.By, q.Why, err = staff.AuthorAndReason(r, q.By, q.Why)
	return q, err
}
