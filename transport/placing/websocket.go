package placing

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/internal/origin"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// GetWebsocket answers GET /api/v1/ws.
func (a *API) GetWebsocket(w http.ResponseWriter, r *http.Request) error {
	if err := a.deps.Sessions.CheckUpgrade(r); err != nil {
		return err
	}
	who, err := a.deps.Auth.Identifier.Identify(r)
	if err == nil {
		err = a.checkOrigin(r, who)
	}
	if err == nil {
		err = a.deps.Sessions.Serve(w, r, a.sessionUser(who, a.deps.Auth.Origins.Of(r)))
	}
	if err != nil {
		a.deps.Auth.Issuer.DropBadCookie(w, r, who, err)
	}
	return err
}

// sessionUser returns what a session needs to know about an identity.
func (a *API) sessionUser(who auth.Identity, from networks.Origin) ws.User {
	if who.User == "" {
		return ws.User{}
	}
	user := ws.User{ID: who.User, Name: who.Name, SignedOut: func(now time.Time) bool { return a.deps.Auth.Identifier.SignedOut(who, now) }}
	user.Placing = func() ws.OnTurn { return a.deps.Auth.Origins.RecordPlacement(who, from) }
	if a.deps.Auth.Newcomers.WaitMs(who, time.Now()) > 0 {
		user.WaitMs = func(now time.Time) int64 { return a.deps.Auth.Newcomers.WaitMs(who, now) }
	}
	if a.deps.Auth.Mode() == auth.Proxy {
		user.MaxAge = a.deps.AuthRecheck
	}
	return user
}

// checkOrigin keeps other sites from opening a session with a user's cookie.
// It accepts this host with either scheme (TLS may end at a proxy) and AllowedOrigins.
// It rejects all other origins, including "null" and a repeated header. With origin.Any, they may watch without credentials.
// Browsers always send Origin here, so a request without it is accepted unless it authenticates by cookie.
func (a *API) checkOrigin(r *http.Request, who auth.Identity) error {
	origins := r.Header.Values("Origin")
	switch {
	case len(origins) == 0 && who.By == auth.ByCookie:
		return problem.New(problem.Origin, "a cookie needs an Origin header; programs use a bearer token")
	case len(origins) == 0:
		return nil
	case len(origins) == 1 && (a.deps.Origins.Has(origins[0]) || origin.SameHost(origins[0], r.Host)):
		return nil
	case a.deps.Origins.HasAny() && who.User == "" && r.Header["Cookie"] == nil && r.Header["Authorization"] == nil:
		return nil // a viewer. Even a cookie or password that we do not know may be what a proxy in front asks for
	}
	return problem.New(problem.Origin, "")
}
