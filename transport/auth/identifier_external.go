package auth

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/problem"
)

// In the modes JWT and Proxy, another system signs people in and tells this board their names.
// The registry holds only their roles, and whom the staff has signed out.

// byJWT verifies a JWT of the identity provider and returns its user.
func (i *Identifier) byJWT(r *http.Request, token string, by Source) (Identity, error) {
	person, err := i.jwts.Verify(token, time.Now())
	if refusal, ok := errors.AsType[*jwt.Refusal](err); ok {
		return Identity{By: by}, i.refuseToken(string(refusal.Reason), refusal.Detail)
	}
	if err != nil {
		return Identity{By: by}, i.refuseToken(string(jwt.ReasonMalformed), "the token is not valid")
	}
	who, err := i.lookUpExternal(r, Identity{By: by, Expires: person.Expires}, person.Name)
	switch {
	case isBadName(err):
		return who, i.refuseToken(string(jwt.ReasonUser), problem.From(err).Title)
	case errors.Is(err, errLockedOut):
		return Identity{By: by}, i.refuseToken(tokenRevoked, err.Error())
	}
	return who, err
}

// byJWTCookie reads the identity provider's own cookie. An invalid one counts as not signed in, because this board
// cannot delete it, and the page must still work for people who only watch.
// A cookie that cannot be checked now is an error.
func (i *Identifier) byJWTCookie(r *http.Request) (Identity, error) {
	if i.jwtCookie == "" {
		return Identity{}, nil
	}
	cookie, err := r.Cookie(i.jwtCookie)
	if err != nil {
		return Identity{}, nil
	}
	who, err := i.byJWT(r, cookie.Value, ByCookie)
	if problem.Is(err, problem.Token) {
		return Identity{}, nil
	}
	return who, err
}

// byBearerJWT returns who POST /api/v1/session signs in. That route exchanges the provider's token for a cookie,
// because browsers cannot set headers on a websocket. The cookie expires with the token.
func (i *Identifier) byBearerJWT(_ http.ResponseWriter, r *http.Request) (Identity, error) {
	token, ok := CutBearer(r.Header.Get("Authorization"))
	if !ok {
		return Identity{}, problem.New(problem.Token, "send the provider's token as Authorization: Bearer")
	}
	return i.byJWT(r, token, ByBearer)
}

// byProxyHeader returns the user whom a trusted proxy names. It refuses the header from anybody else, and does not
// just ignore it: either somebody forges it, or a proxy is missing in --trusted-proxies.
func (i *Identifier) byProxyHeader(r *http.Request) (Identity, error) {
	values := r.Header.Values(i.authHeader)
	switch {
	case len(values) == 0:
		return Identity{}, nil
	case !i.clients.Of(r).Proxied():
		return Identity{}, i.refuseHeader("is accepted only from --trusted-proxies")
	case len(values) > 1:
		return Identity{}, i.refuseHeader("came more than once: the proxy must remove it from clients' requests")
	case values[0] == "":
		return Identity{}, nil
	}

	who, err := i.lookUpExternal(r, Identity{By: ByProxy}, values[0])
	switch {
	case errors.Is(err, errLockedOut): // they cannot leave the header out, so they count as not signed in
		i.metrics.badTokens[tokenRevoked].Inc()
		return Identity{}, nil
	case isBadName(err):
		i.metrics.badTokens[string(jwt.ReasonUser)].Inc()
		detail := "the header " + i.authHeader + " has an invalid name"
		if why := problem.From(err).Detail; why != "" {
			detail += ": " + why
		}
		return who, problem.New(problem.UserName, detail)
	}
	return who, err
}

// refuseHeader counts a proxy's header that cannot be trusted, and returns its problem.
func (i *Identifier) refuseHeader(why string) error {
	i.metrics.badTokens[tokenUntrusted].Inc()
	return problem.New(problem.Proxy, "the header "+i.authHeader+" "+why)
}

// lookUpExternal adds the user to an identity, with their current name and role.
// given is the name exactly as the JWT or the proxy has it.
func (i *Identifier) lookUpExternal(r *http.Request, who Identity, given string) (Identity, error) {
	name, err := i.nameRules.resolve(r.Context(), given)
	if err != nil {
		return who, err
	}
	// A name that is too long for an ID is refused. If it were cut, two accounts could become one user.
	nameAsID, err := board.ParseUserID(string(name))
	if err != nil {
		return who, nameProblem(err)
	}
	ctx, cancel := context.WithTimeout(r.Context(), i.queryTimeout)
	defer cancel()
	user, err := i.registry.Directory.UserOfProvider(ctx, nameAsID)
	if err != nil {
		return who, problem.Store(err)
	}
	who.User = user
	// Another spelling of the name may belong to another account at the provider.
	// It gets no time of arrival, which makes it name-only.
	// So neither this request nor a cookie made from it gets the name's role.
	if given == string(name) {
		who.sinceMs = time.Now().UnixMilli()
	}
	return i.lookUp(r, who)
}
