package auth

import (
	"context"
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
	Anonymous bool
	By        Source
	Expires   time.Time // when it ends; zero: not known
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

// Identify returns the user of a request. A bearer token wins over a cookie. An invalid token is an error, never an anonymous request.
func (a *Authenticator) Identify(r *http.Request) (Identity, *problem.Problem) {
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
	if who, ok := a.byProviderCookie(r); ok {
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
func (a *Authenticator) openToken(r *http.Request, token string, by Source) (Identity, *problem.Problem) {
	if a.cfg.Mode == JWT && strings.Contains(token, ".") {
		return a.fromOutside(r, token, by)
	}
	found, err := a.signer.open(token, time.Now())
	reason, detail := "", ""
	switch {
	case errors.Is(err, errTokenExpired):
		reason, detail = tokenExpired, "the token has expired"
	case err != nil:
		reason, detail = tokenForged, "the token was not made by this board, or for another way to sign in"
	case found.anonymous && a.retiredIdentities.has(found.user):
		reason, detail = tokenGivenUp, "that identity was given up for a name"
	default:
		if p := a.checkInvite(r, found.user); p != nil {
			return Identity{By: by}, p
		}
		return Identity{User: found.user, Anonymous: found.anonymous, By: by, Expires: found.expires}, nil
	}
	a.metrics.tokens[reason].Inc()
	return Identity{By: by}, problem.New(problem.Token, detail)
}

// CutBearer returns the token of an Authorization header.
func CutBearer(header string) (string, bool) {
	scheme, token, ok := strings.Cut(header, " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return "", false
	}
	return strings.TrimSpace(token), true
}

// SignedOut reports whether an identity that Identify returned has ended since: its token has expired, the anonymous visitor has
// chosen a name, or the invite was revoked. It does no I/O.
func (a *Authenticator) SignedOut(who Identity, now time.Time) bool {
	switch {
	case !who.Expires.IsZero() && now.Unix() >= who.Expires.Unix():
		return true
	case who.Anonymous:
		return a.retiredIdentities.has(who.User)
	case a.deps.Invites != nil:
		return a.deps.Invites.CheckUser(context.Background(), who.User) != nil // in memory, as the user had an invite before
	}
	return false
}

// PathName returns the name of a user in the request's path, without a space behind it: no name ends in one. Clients add it to the names
// ".", ".." and "/", which browsers, proxies and http.ServeMux do not take for names ("..%20").
func PathName(r *http.Request, segment string) string {
	return strings.TrimSuffix(r.PathValue(segment), " ")
}
