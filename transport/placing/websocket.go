package placing

import (
	"net/http"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/ws"
)

// GetWebsocket answers GET /api/v1/ws by opening a session. A visitor who is not signed in can only watch.
func (a *API) GetWebsocket(w http.ResponseWriter, r *http.Request) error {
	if err := a.deps.Sessions.CheckUpgrade(r); err != nil {
		return err
	}
	who, err := a.deps.Auth.Identifier.Identify(r)
	if err == nil {
		err = a.openSession(w, r, who)
	}
	if err != nil {
		a.deps.Auth.Issuer.DropBadCookie(w, r, who, err)
	}
	return err
}

func (a *API) openSession(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	if err := a.checkOrigin(r, who); err != nil {
		return err
	}
	return a.deps.Sessions.Serve(w, r, a.sessionUser(r, who))
}

// sessionUser returns what a session needs to know about its user.
func (a *API) sessionUser(r *http.Request, who auth.Identity) ws.User {
	if !who.MayWatch() {
		return ws.User{}
	}
	player := a.deps.Auth.Player(r, who)
	if who.User == "" {
		return ws.User{SignedOut: player.SignedOut} // a projector
	}
	user := ws.User{ID: who.User, Name: who.Name, SignedOut: player.SignedOut, Player: player}
	if a.deps.Auth.Mode() == auth.Proxy {
		user.MaxAge = a.deps.AuthRecheck
	}
	return user
}

// checkOrigin keeps the pages of other sites from opening a session with a user's cookie.
// It rejects every origin that is not allowed, including "null" and a repeated header.
func (a *API) checkOrigin(r *http.Request, who auth.Identity) error {
	origins := r.Header.Values("Origin")
	if len(origins) == 0 { // browsers always send the header here, so this is a program
		if who.By == auth.ByCookie {
			return problem.New(problem.Origin, "a cookie needs an Origin header; programs use a bearer token")
		}
		return nil
	}
	if len(origins) == 1 && a.deps.AllowedOrigins.Trusts(origins[0], r.Host) {
		return nil
	}
	// With "*", any site may watch without credentials.
	// Even a cookie or password that the node does not know counts, because a proxy in front may ask for it.
	hasCredentials := who.User != "" || r.Header["Cookie"] != nil || r.Header["Authorization"] != nil
	if a.deps.AllowedOrigins.HasAny() && !hasCredentials {
		return nil
	}
	return problem.New(problem.Origin, "")
}
