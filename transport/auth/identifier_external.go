package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/problem"
)

// In the modes JWT and Proxy, another system signs people in and tells this board their names.
// The registry of names holds only their roles, and whom the staff has signed out.

// byJWT verifies a JWT of the identity provider and returns its user.
func (a *Authenticator) byJWT(r *http.Request, token string, by Source) (Identity, error) {
	person, err := a.deps.Tokens.Verify(token, time.Now())
	if err != nil {
		reason, detail := jwt.ReasonMalformed, "the token is not valid"
		if refusal, ok := errors.AsType[*jwt.Refusal](err); ok {
			reason, detail = refusal.Reason, refusal.Detail
		}
		a.metrics.tokens[string(reason)].Inc()
		return Identity{By: by}, problem.New(problem.Token, detail)
	}
	who, err := a.external(r, Identity{By: by, Expires: person.Expires}, person.Name)
	if isBadName(err) {
		a.metrics.tokens[string(jwt.ReasonUser)].Inc()
		err = problem.New(problem.Token, problem.From(err).Title)
	}
	if errors.Is(err, errLockedOut) {
		a.metrics.tokens[tokenRevoked].Inc()
		return Identity{By: by}, problem.New(problem.Token, err.Error())
	}
	return who, err
}

// external adds the user with their current name and role. given is the name exactly as the JWT or the proxy has it.
// If it differs from the normalised name, it may belong to another account there. That user then gets no role, and
// sinceMs stays 0, so a cookie made from this identity is name-only and grants none either.
func (a *Authenticator) external(r *http.Request, who Identity, given string) (Identity, error) {
	name, err := a.resolveName(r, given)
	if err != nil {
		return who, err
	}
	id, err := board.ParseUserID(string(name)) // a longer name would have to be cut, and two accounts could become one user
	if err != nil {
		return who, nameProblem(err)
	}
	ctx, cancel := a.readContext(r)
	defer cancel()
	user, err := a.deps.Registry.UserOfProvider(ctx, id)
	if err != nil {
		return who, problem.Store(err)
	}
	if who.User = user; given == string(name) {
		who.sinceMs = time.Now().UnixMilli()
	}
	return a.lookUp(r, who)
}

// byJWTCookie reads the identity provider's own cookie. An invalid one counts as not signed in, because this board cannot delete it, and
// the page must still work for people who only watch.
func (a *Authenticator) byJWTCookie(r *http.Request) (Identity, bool) {
	if a.cfg.JWTCookie == "" {
		return Identity{}, false
	}
	cookie, err := r.Cookie(a.cfg.JWTCookie)
	if err != nil {
		return Identity{}, false
	}
	who, err := a.byJWT(r, cookie.Value, ByCookie)
	return who, err == nil
}

// byProxyHeader returns the user whom a trusted proxy names. It refuses the header from anybody else instead of ignoring it: either somebody
// forges it, or a proxy is missing in TrustedProxies.
func (a *Authenticator) byProxyHeader(r *http.Request) (Identity, error) {
	values := r.Header.Values(a.cfg.AuthHeader)
	trusted := a.deps.Clients.Of(r).Proxied()
	switch {
	case len(values) == 0 || (len(values) == 1 && values[0] == "" && trusted):
		return Identity{}, nil
	case !trusted:
		a.metrics.tokens[tokenUntrusted].Inc()
		return Identity{}, problem.New(problem.Proxy, "the header "+a.cfg.AuthHeader+" is accepted only from --trusted-proxies")
	case len(values) > 1:
		a.metrics.tokens[tokenUntrusted].Inc()
		return Identity{}, problem.New(problem.Proxy, "the header "+a.cfg.AuthHeader+" came more than once: the proxy must remove it from clients' requests")
	}
	who, err := a.external(r, Identity{By: ByProxy}, values[0])
	if errors.Is(err, errLockedOut) { // they cannot leave the header out, so they count as not signed in
		a.metrics.tokens[tokenRevoked].Inc()
		return Identity{}, nil
	}
	if isBadName(err) {
		a.metrics.tokens[string(jwt.ReasonUser)].Inc()
		err = problem.New(problem.UserName, strings.TrimSuffix("the header "+a.cfg.AuthHeader+" has an invalid name: "+problem.From(err).Detail, ": "))
	}
	return who, err
}

// postSession answers POST /api/v1/session.
// It exchanges the provider's token for a cookie, because browsers cannot set headers on a websocket. The cookie expires with the token.
func (a *Authenticator) postSession(_ http.ResponseWriter, r *http.Request) (Identity, error) {
	token, ok := CutBearer(r.Header.Get("Authorization"))
	if !ok {
		return Identity{}, problem.New(problem.Token, "send the provider's token as Authorization: Bearer")
	}
	return a.byJWT(r, token, ByBearer)
}
