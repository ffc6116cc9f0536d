package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/problem"
)

// Identity is who a request says it comes from.
type Identity struct {
	User      board.UserID // "" for nobody
	Name      board.Name   // at the time of the request; the ID if the store did not answer
	Anonymous bool
	By        Source
	Expires   time.Time  // when it ends; zero: not known
	Role      board.Role // at the time of the request

	entry   string // ID of the name's entry in the name registry; "" if the user does not own the name
	sinceMs int64  // when the user arrived, in Unix milliseconds
	waitMs  int64  // delay before a new user's first placement, as configured at sinceMs
	// watchForClaim is set for a guest who only uses a name, which somebody may claim later. Checking for that costs reads of the store.
	// So it is not set at unlimited addresses, where load tests run.
	watchForClaim bool

	// formerAnonymous is set, and User is empty, if the token belongs to an anonymous visitor who has since chosen a name.
	// Such a token can only retry that choice, in case the response was lost.
	formerAnonymous board.UserID
}

// nameOnly reports whether the token has a name but no entry or arrival time, as in tokens from releases before roles existed.
// It does not prove who owns the name. It stays valid until it expires, but grants no role and no personal link.
func (who Identity) nameOnly() bool { return who.entry == "" && who.sinceMs == 0 }

// identityOf returns the identity of an entry's owner.
func identityOf(entry board.NameEntry) Identity {
	who := Identity{User: entry.User, Name: entry.FullName(), Role: entry.Role, entry: entry.ID, sinceMs: entry.AtMs, waitMs: entry.WaitMs}
	if entry.ExpiresMs != 0 {
		who.Expires = time.UnixMilli(entry.ExpiresMs)
	}
	return who
}

// Source says where a request carries its identity.
type Source uint8

// The sources of an identity.
const (
	ByNothing Source = iota
	ByCookie
	ByBearer
	ByProxy
)

// Identify returns the user of a request. A bearer token wins over a cookie. An invalid bearer token or board cookie is an error, never an
// anonymous request.
func (a *Authenticator) Identify(r *http.Request) (Identity, error) {
	if a.cfg.Mode == Proxy {
		return a.byProxyHeader(r)
	}
	if header := r.Header.Get("Authorization"); header != "" {
		token, ok := CutBearer(header)
		if !ok {
			a.metrics.tokens[tokenForged].Inc()
			return Identity{}, problem.New(problem.Token, "Authorization is not a bearer token")
		}
		return a.openToken(r, token, ByBearer)
	}
	if who, ok := a.byJWTCookie(r); ok {
		return who, nil
	}
	if cookie, err := r.Cookie(a.signer.cookie); err == nil {
		return a.openToken(r, cookie.Value, ByCookie)
	}
	for _, name := range []string{CookieName, cookie2017} {
		if token := a.sharedCookie(r, name); token != "" {
			return a.openToken(r, token, ByCookie)
		}
	}
	return Identity{}, nil
}

// openToken checks a token of this board or, with JWT, one of the identity provider. Only the latter contain dots.
func (a *Authenticator) openToken(r *http.Request, token string, by Source) (Identity, error) {
	if a.cfg.Mode == JWT && strings.Contains(token, ".") {
		return a.byJWT(r, token, by)
	}
	found, err := a.signer.open(token, time.Now())
	found.By = by
	who := found
	if err == nil {
		who, err = a.lookUp(r, found)
	}
	refused, reason, detail := Identity{By: by}, "", ""
	switch {
	case err == nil:
		return who, nil
	case errors.Is(err, errTokenExpired):
		reason, detail = tokenExpired, "the token has expired"
	case errors.Is(err, errTokenForged):
		reason, detail = tokenForged, "the token was not made by this board, or for another way to sign in"
	case errors.Is(err, errHasName):
		refused.formerAnonymous, reason, detail = found.User, tokenReplaced, "this anonymous visitor has since chosen a name"
	case isInvalidEntry(err) || errors.Is(err, board.ErrNameTaken) || errors.Is(err, errLockedOut):
		reason, detail = tokenRevoked, err.Error()
	default:
		return refused, problem.Refusal(board.CodeStore, 0) // the token may be valid, so its cookie has to stay
	}
	a.metrics.tokens[reason].Inc()
	return refused, problem.New(problem.Token, detail)
}

// visitor is Identify for requests that sign in: an invalid token counts as none. A token that cannot be checked now is still an error,
// because a new cookie would replace somebody's only proof of their name.
func (a *Authenticator) visitor(r *http.Request) (Identity, error) {
	who, err := a.Identify(r)
	if problem.Is(err, problem.Token) {
		return who, nil
	}
	return who, err
}

// CutBearer returns the token of an Authorization header.
func CutBearer(header string) (string, bool) {
	scheme, token, ok := strings.Cut(header, " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return "", false
	}
	return strings.TrimSpace(token), true
}

// PathName returns a user name from the path, without a trailing space.
// Clients append one to the names ".", ".." and "/" ("..%20"), which browsers, proxies and http.ServeMux would treat as path syntax.
// No real name ends in a space.
func PathName(r *http.Request, segment string) string {
	return strings.TrimSuffix(r.PathValue(segment), " ")
}
