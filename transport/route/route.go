// Package route declares HTTP routes: who may call which handler. It also turns the handlers' errors into responses.
// Begin with Route.
package route

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/transport/problem"
)

// Route is one row of a table of routes.
type Route struct {
	Method, Path string // as in a pattern of http.ServeMux
	Role         Role   // the lowest role that may call it. It must be set
	// Timeout replaces Mount.Timeout, for a route that may take longer. It has no effect on a mount without a timeout.
	Timeout time.Duration
	CatchUp CatchUp // most routes leave it out
	// Costly is for a public route that reads the store or computes for each request. Mount.Meter limits it.
	// A route that answers from a slowcache leaves it out, because that cache charges only for what it computes.
	Costly bool
	// StoresNothing is for a route that changes nothing in the store, although its method is not GET.
	// Mount.CheckStore does not apply to it.
	StoresNothing bool
	Handle        Handler
}

// CatchUp says whether a node reads the changes of other nodes before it serves a route to the staff.
type CatchUp uint8

const (
	// IfStaffRoute is the rule: the node catches up if the route needs the role Moderator or more.
	IfStaffRoute CatchUp = iota
	// AlsoPublic is for a public route that the staff reads right after a change.
	AlsoPublic
	// Never is for a route that describes the node itself, and must not wait for the store.
	Never
)

// CatchesUp reports whether the Mux calls Mount.CatchUp for the route.
func (r Route) CatchesUp() bool {
	return r.CatchUp == AlsoPublic || r.CatchUp == IfStaffRoute && r.Role >= Moderator
}

// Pattern returns the route's pattern for http.ServeMux.
func (r Route) Pattern() string { return r.Method + " " + r.Path }

// Handler answers a request.
// If it returns an error, it must not have sent anything: the Mux answers with problem.From(err).
type Handler func(w http.ResponseWriter, r *http.Request) error

// Plain returns the Handler for a function that sends its own errors.
func Plain(handle http.HandlerFunc) Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		handle(w, r)
		return nil
	}
}

// Mount is a place where routes are served. The zero Mount takes only routes for Stranger.
type Mount struct {
	Prefix string // of all paths
	// Identify returns the caller of a route that is not for Stranger.
	// It may refuse with an error that says more than "forbidden".
	Identify func(w http.ResponseWriter, r *http.Request, needed Role) (Caller, error)
	// CatchUp reads the changes of other nodes if the staff has sent a request, and returns the request's new context.
	// It runs before Identify, because a role may have changed too.
	CatchUp func(r *http.Request) context.Context
	// CheckStore returns an error while the store cannot take a change. The Mux then refuses every route that stores
	// something, without waiting for the store. It is optional.
	CheckStore func() error
	// Refuse answers a request with an error of Identify. If it is nil, the Mux sends the problem.
	Refuse func(w http.ResponseWriter, r *http.Request, err error)
	// Meter wraps the handler of a Costly route.
	Meter   func(Handler) Handler
	Timeout time.Duration // ends the context of a request; 0: never
}

// Mux serves the routes of one listener.
type Mux struct {
	*http.ServeMux
	Routes   []Route // all that were added, with their whole paths
	problems *problem.Writer
}

// NewMux returns a Mux without routes.
func NewMux(problems *problem.Writer) *Mux {
	return &Mux{ServeMux: http.NewServeMux(), problems: problems}
}

// Add serves routes at a mount. It panics if a route has no role, or needs one that nobody can have at that mount.
// It also panics if a route must catch up, or be metered, and the mount cannot do that.
func (m *Mux) Add(at Mount, routes ...Route) {
	for _, route := range routes {
		route.Path = at.Prefix + route.Path
		if route.Role < Stranger || route.Role > Stranger && at.Identify == nil {
			panic(fmt.Sprintf("route: nobody can call %s: give it a role that its mount can identify", route.Pattern()))
		}
		if route.CatchesUp() && at.CatchUp == nil {
			panic(fmt.Sprintf("route: %s would miss changes on other nodes: give its mount CatchUp", route.Pattern()))
		}
		if route.Costly {
			route.Handle = at.Meter(route.Handle)
		}
		m.Routes = append(m.Routes, route)
		m.HandleFunc(route.Pattern(), func(w http.ResponseWriter, r *http.Request) {
			if err := at.serve(&route, w, r); err != nil {
				m.problems.Write(w, r, err)
			}
		})
	}
}

// serve calls a route's handler if the caller has its role.
// The context of a change has the request ID, by which the services recognise a repeat.
func (at *Mount) serve(route *Route, w http.ResponseWriter, r *http.Request) error {
	if route.CatchesUp() && at.checkStore(route) == nil {
		r = r.WithContext(at.CatchUp(r))
	}
	if route.Role == Stranger {
		return route.Handle(w, r)
	}
	caller, err := at.Identify(w, r, route.Role)
	switch {
	case err != nil && at.Refuse != nil:
		at.Refuse(w, r, err)
		return nil
	case err != nil:
		return err
	case !caller.Has(route.Role):
		return problem.New(problem.Role, "")
	case route.Role == Anyone: // the answer must not depend on the caller
		return route.Handle(w, r)
	}
	if err := at.checkStore(route); err != nil {
		return err
	}
	ctx := context.WithValue(r.Context(), callerKey{}, caller)
	if route.Method != http.MethodGet {
		ctx = idempotency.With(ctx, r.Header.Get(idempotency.Header), string(caller.User), r.Method, r.URL.Path)
	}
	if at.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, cmp.Or(route.Timeout, at.Timeout))
		defer cancel()
	}
	return route.Handle(w, r.WithContext(ctx))
}

// checkStore returns an error if the route stores something, and the store cannot take it.
func (at *Mount) checkStore(route *Route) error {
	if at.CheckStore == nil || route.Method == http.MethodGet || route.StoresNothing {
		return nil
	}
	return at.CheckStore()
}
