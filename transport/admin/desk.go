package admin

import (
	"context"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// The desk is the panel in which moderators and hosts work. It uses the same handlers as operators, on the public listener.

// DeskPath begins the paths of the desk.
const DeskPath = "/api/v1/desk"

// Players knows who is banned.
type Players interface {
	UserStatus(ctx context.Context, user board.UserID) (board.UserStatus, error)
}

// AddDesk serves the desk: the operators' routes that a moderator or host may call, and two routes of its own.
// The parameter more adds operators' routes that other packages handle.
func (a *API) AddDesk(mux *route.Mux, more ...route.Route) {
	routes := slices.DeleteFunc(append(a.Routes(), more...), func(r route.Route) bool { return r.Role == route.Operator })
	routes = append(routes,
		route.Route{Method: "GET", Path: "/{$}", Role: route.Moderator, Handle: a.getOverview},
	)
	routes = append(routes, a.logRoutes...)
	mux.Add(route.Mount{Prefix: DeskPath, Identify: a.identifyAtDesk, Timeout: a.deps.DeskTimeout}, routes...)
}

const whyBanned = "you are banned. Ask a host or an operator to lift the ban"

// identifyAtDesk returns the moderator or host who is signed in. It tells everybody else why they may not call the route.
func (a *API) identifyAtDesk(w http.ResponseWriter, r *http.Request, needed route.Role) (route.Caller, error) {
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")
	asWrite := *r
	asWrite.Method = http.MethodPost // the origin check allows every GET, but other sites must not start searches or downloads either
	if a.origins.Check(&asWrite) != nil {
		return route.Caller{}, problem.New(problem.Origin, "open the board at its own address to moderate")
	}
	caller, err := a.deps.Auth.Identifier.Caller(r, needed)
	switch {
	case err != nil || caller.Has(needed):
	case caller.User == "":
		err = problem.New(problem.Token, "open your personal link to sign in")
	case caller.Identity.(auth.Identity).Role == board.RoleNone:
		err = problem.New(problem.Role, a.whyNoRole(r.Context(), caller.User))
	case caller.Has(route.Player):
		err = problem.New(problem.Role, "ask a host to do this")
	case r.Method == http.MethodGet: // this code closes the desk on the page
		err = problem.New(problem.Role, whyBanned)
	default:
		err = problem.New(problem.Forbidden, whyBanned)
	}
	return caller, err
}

// whyNoRole tells a user without a role who removed it, or how to get one.
func (a *API) whyNoRole(ctx context.Context, user board.UserID) string {
	for _, action := range slices.Backward(a.deps.Registry.Actions()) {
		if action.Kind != board.ActionRole || action.Name != user {
			continue
		}
		if action.Role == board.RoleNone {
			return staff.WithNames(ctx, a.deps.Registry, naming.Namer.By, action.By) + " removed your role. Ask a host if you need it again"
		}
		break
	}
	return "ask a host for a moderator's link, and open it in this browser"
}
