package admin

import (
	"context"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// DeskPath begins the paths of the desk.
const DeskPath = "/api/v1/desk"

// AddDesk serves the desk: the operators' routes that a moderator or host may call, and the desk's own routes.
// otherRoutes are operators' routes that other packages handle.
func (a *API) AddDesk(mux *route.Mux, otherRoutes ...route.Route) {
	routes := slices.Concat(a.operatorRoutes, otherRoutes, a.deskOnlyRoutes)
	routes = slices.DeleteFunc(routes, func(r route.Route) bool { return r.Role == route.Operator })
	mux.Add(a.desk, routes...)
}

// deskGuard decides who may use the desk.
type deskGuard struct {
	identifier *auth.Identifier
	registry   *people.Service
	origins    http.CrossOriginProtection // trusts no other origin, not even those that may place tiles
}

// identify returns the moderator or host who is signed in. It tells everybody else why they may not call the route.
func (g *deskGuard) identify(w http.ResponseWriter, r *http.Request, needed route.Role) (route.Caller, error) {
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.Header().Set("Cross-Origin-Resource-Policy", "same-origin")

	// The origin check allows every GET, but other sites must not start searches or downloads either.
	// So it gets a copy of the request that looks like a POST.
	asWrite := *r
	asWrite.Method = http.MethodPost
	if g.origins.Check(&asWrite) != nil {
		return route.Caller{}, problem.New(problem.Origin, "open the board at its own address to moderate")
	}

	caller, err := g.identifier.Caller(r, needed)
	if err != nil {
		return caller, err
	}
	if !caller.Has(needed) {
		return caller, g.refusal(r, caller)
	}
	return caller, nil
}

// refusal returns the problem for a caller who lacks the role of a route.
func (g *deskGuard) refusal(r *http.Request, caller route.Caller) error {
	const whyBanned = "you are banned. Ask a host or an operator to lift the ban"
	switch {
	case caller.User == "":
		return problem.New(problem.Token, "open your personal link to sign in")
	case caller.Identity.(auth.Identity).Role == board.RoleNone:
		return problem.New(problem.Role, g.whyNoRole(r.Context(), caller.User))
	case caller.Has(route.Player): // not banned, so this is a moderator at a host's route
		return problem.New(problem.Role, "ask a host to do this")
	case r.Method == http.MethodGet: // banned; problem.Role makes the page close the desk
		return problem.New(problem.Role, whyBanned)
	default: // banned
		return problem.New(problem.Forbidden, whyBanned)
	}
}

// whyNoRole tells a user without a role who removed it, or how to get one.
func (g *deskGuard) whyNoRole(ctx context.Context, user board.UserID) string {
	for _, action := range slices.Backward(g.registry.Actions()) {
		if action.Kind != board.ActionRole || action.Name != user {
			continue
		}
		if action.Role == board.RoleNone {
			remover := staff.WithNames(ctx, g.registry.Directory, naming.Namer.By, action.By)
			return remover + " removed your role. Ask a host if you need it again"
		}
		break // only the newest change of the user's role counts
	}
	return "ask a host for a moderator's link, and open it in this browser"
}
