package transport

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
	"github.com/placed-board/placed/transport/ws"
)

// strangersCheckEvery is how long a websocket may stay open after it has lost the right to see the board.
const strangersCheckEvery = time.Second

// access decides who may call a route of the public listener, and who may go on watching a private board.
type access struct {
	identifier  *auth.Identifier
	issuer      *auth.Issuer
	authMode    auth.Mode
	authRecheck time.Duration // see Config.AuthRecheck
}

// private reports whether only people who are signed in may see the board.
func (a *access) private() bool { return a.identifier.Access().Private }

// identify returns the caller of a route that needs a role, or a problem that says why they may not call it.
// The desk's routes have their own explanations, and do not use it.
func (a *access) identify(w http.ResponseWriter, r *http.Request, needed route.Role) (route.Caller, error) {
	if needed == route.Anyone && !a.private() {
		return route.Caller{Role: route.Anyone}, nil
	}
	caller, err := a.identifier.Caller(r, needed)
	if err != nil {
		if r.URL.Path == placementsPath {
			// Once its invalid session cookie is deleted, a page that polls can place as a new guest.
			a.issuer.DropBadCookie(w, r, caller.Identity.(auth.Identity), err)
		}
		return caller, err
	}
	if !caller.Has(needed) {
		return caller, explainMissingRole(caller, needed, r.URL.Path)
	}
	return caller, nil
}

// explainMissingRole returns the problem for a caller who lacks the role that a path needs.
func explainMissingRole(caller route.Caller, needed route.Role, path string) error {
	signedIn := caller.User != ""
	switch {
	case needed == route.Anyone: // only a stranger lacks this role
		return problem.New(problem.Private, "")
	case !signedIn && (path == placementsPath || path == ownRanksPath): // released clients expect this code there
		return problem.Refusal(board.CodeSignIn, 0)
	case !signedIn:
		return problem.New(problem.Token, "sign in first")
	case !caller.Has(route.Player):
		return problem.Refusal(board.CodeBanned, 0)
	default:
		return problem.New(problem.Forbidden, "choose a name first")
	}
}

// maySeeBoard is false for a visitor of a private board who is not signed in.
func (a *access) maySeeBoard(w http.ResponseWriter, r *http.Request) bool {
	_, err := a.identify(w, r, route.Anyone)
	return err == nil
}

// signedOutCheck returns a function for a long-lived request, such as an event stream.
// The function reports whether the sender was never signed in, or is signed out by now.
func (a *access) signedOutCheck(r *http.Request) func(now time.Time) bool {
	who, err := a.identifier.Identify(r)
	began := time.Now()
	return func(now time.Time) bool {
		// A proxy checks only new requests, so a sign-in by a proxy expires.
		expired := a.authMode == auth.Proxy && now.Sub(began) > a.authRecheck
		return err != nil || expired || a.identifier.SignedOut(who, now)
	}
}

// strangersWorker returns the work of closing the websockets of those who may no longer see a private board.
func strangersWorker(access *access, sessions *ws.Server) worker.Worker {
	return worker.Worker{
		Name:   "private-board",
		Outage: "people who are not signed in may still be watching the private board",
		Delay:  strangersCheckEvery,
		Every:  strangersCheckEvery,
		Round: func(context.Context) error {
			if access.private() {
				sessions.CloseStrangers()
			}
			return nil
		},
	}
}
