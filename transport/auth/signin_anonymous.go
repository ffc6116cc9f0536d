package auth

import (
	"crypto/rand"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/limit"
)

// AnonymousSignIn gives visitors an identity without a name, in mode Open.
type AnonymousSignIn struct {
	mode       Mode
	identifier *Identifier
	newcomers  *Newcomers
	claims     *claims
	issuer     *Issuer
	registry   *people.Service
	clients    *limit.Clients
	metrics    *metrics
}

func newAnonymousSignIn(cfg Config, deps Deps, parts *shared) *AnonymousSignIn {
	return &AnonymousSignIn{
		mode:       cfg.Mode,
		identifier: parts.identifier,
		newcomers:  parts.newcomers,
		claims:     parts.claims,
		issuer:     parts.issuer,
		registry:   deps.Registry,
		clients:    deps.Clients,
		metrics:    parts.metrics,
	}
}

// postAnonymous answers POST /api/v1/anonymous. Somebody who is signed in stays who they are, with a fresh token.
func (s *AnonymousSignIn) postAnonymous(w http.ResponseWriter, r *http.Request) error {
	who, err := s.newcomers.identify(r)
	if err != nil {
		return err
	}
	if who.User == "" {
		who, err = s.newIdentity(r, who)
		if err != nil {
			return err
		}
	}
	// A name-only token may carry somebody else's name, so it keeps its expiry. All others get a new one.
	if who.Anonymous || !who.nameOnly() {
		who.Expires = time.Time{}
	}
	return httpjson.Write(w, http.StatusOK, s.issuer.issue(w, r, who))
}

// Welcome gives an anonymous identity to a browser that opens the page without one, and returns that identity.
// It returns the zero Identity for other requests, and if the newcomer is refused.
func (s *AnonymousSignIn) Welcome(w http.ResponseWriter, r *http.Request) Identity {
	if s.mode != Open || r.Method != http.MethodGet || !opensPage(r) || r.Header.Get("Authorization") != "" {
		return Identity{} // programs ask for an identity if they want one
	}
	current, err := s.identifier.identifyForSignIn(r)
	if err != nil || current.User != "" {
		return Identity{}
	}
	who, err := s.newIdentity(r, current)
	if err != nil {
		return Identity{}
	}
	s.issuer.issue(w, r, who)
	return who
}

// newIdentity admits a newcomer under a random ID, which is also their name.
// If the request's token shows that they have claimed a name, they get that identity back instead.
func (s *AnonymousSignIn) newIdentity(r *http.Request, current Identity) (Identity, error) {
	if who, ok := s.claims.recoverLost(r.Context(), current); ok {
		return who, nil
	}
	var random [names.GeneratedIDBytes]byte
	rand.Read(random[:])
	who, err := s.newcomers.admit(r, names.GeneratedID(random[:]))
	if err != nil {
		return Identity{}, err
	}
	if err := s.clients.TakeSignIn(r); err != nil {
		return Identity{}, err
	}
	s.metrics.signIns[signInAnonymous].Inc()
	s.registry.Directory.NoteNewUser(who.User)
	who.Anonymous = true
	who.gaveRoomCode = s.newcomers.hasRoomCode(r)
	return who, nil
}

// opensPage reports whether a browser will show the response as a page. Sec-Fetch-Dest alone is not enough: it is
// "empty" through the service worker, "iframe" in a frame, and missing over plain HTTP.
func opensPage(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Dest") == "document" || strings.Contains(r.Header.Get("Accept"), "text/html")
}
