package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	outside "github.com/placed-board/placed/internal/identity"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/problem"
)

// fromOutside checks a token of the identity provider.
func (a *Authenticator) fromOutside(r *http.Request, token string, by Source) (Identity, *problem.Problem) {
	person, err := a.deps.Tokens.Verify(token, time.Now())
	if err != nil {
		reason, detail := outside.ReasonMalformed, "the token is not good"
		if refusal, ok := errors.AsType[*outside.Refusal](err); ok {
			reason, detail = refusal.Reason, refusal.Detail
		}
		a.metrics.tokens[string(reason)].Inc()
		return Identity{By: by}, problem.New(problem.Token, detail)
	}
	user, p := a.userCalled(r, person.Name)
	if p != nil && p.Status == http.StatusUnprocessableEntity {
		a.metrics.tokens[string(outside.ReasonUser)].Inc()
		p = problem.New(problem.Token, p.Title)
	}
	return a.vouchedFor(Identity{User: user, By: by, Expires: person.Expires}, person.Name), p
}

// vouchedFor adds the role to an identity that the provider or the proxy has just confirmed under the given name.
// Another spelling of a name may be another person's account there, so neither it nor a cookie made for it gets the role.
func (a *Authenticator) vouchedFor(who Identity, name string) Identity {
	if name != string(who.User) {
		return who
	}
	if owner, err := a.deps.Owners.Owner(who.User); err == nil {
		who.Role = owner.Role
	}
	who.sinceMs = time.Now().UnixMilli()
	return who
}

// byProviderCookie reads the identity provider's own cookie. An invalid one counts as not signed in, because this board cannot delete it, and
// the page must still work for people who only watch.
func (a *Authenticator) byProviderCookie(r *http.Request) (Identity, bool) {
	if a.cfg.JWTCookie == "" {
		return Identity{}, false
	}
	cookie, err := r.Cookie(a.cfg.JWTCookie)
	if err != nil {
		return Identity{}, false
	}
	who, p := a.fromOutside(r, cookie.Value, ByCookie)
	return who, p == nil
}

// byProxyHeader returns the user whom a trusted proxy names. It refuses the header from anybody else instead of ignoring it: either somebody
// forges it, or a proxy is missing in TrustedProxies.
func (a *Authenticator) byProxyHeader(r *http.Request) (Identity, *problem.Problem) {
	values := r.Header.Values(a.cfg.AuthHeader)
	trusted := a.deps.Peers.Of(r).Proxied()
	switch {
	case len(values) == 0 || (len(values) == 1 && values[0] == "" && trusted):
		return Identity{}, nil
	case !trusted:
		a.metrics.tokens[tokenStranger].Inc()
		return Identity{}, problem.New(problem.Proxy, "the header "+a.cfg.AuthHeader+" is for the proxies in --trusted-proxies, and you are none")
	case len(values) > 1:
		a.metrics.tokens[tokenStranger].Inc()
		return Identity{}, problem.New(problem.Proxy, "the header "+a.cfg.AuthHeader+" came more than once: the proxy must take away what clients send")
	}
	user, p := a.userCalled(r, values[0])
	if p != nil && p.Status == http.StatusUnprocessableEntity {
		a.metrics.tokens[string(outside.ReasonUser)].Inc()
		p = problem.New(problem.UserName, strings.TrimSuffix("the header "+a.cfg.AuthHeader+" names them: "+p.Detail, ": "))
	}
	return a.vouchedFor(Identity{User: user, By: ByProxy}, values[0]), p
}

// nameProblem converts an error from package names to a problem.
func nameProblem(err error) *problem.Problem {
	if errors.Is(err, names.ErrReserved) {
		return problem.New(problem.Reserved, "")
	}
	return problem.New(problem.UserName, err.Error())
}

// userCalled returns the user for a name, normally in its canonical spelling.
// A user whom the board already knows by the given spelling keeps it, along with their cooldown and bans.
func (a *Authenticator) userCalled(r *http.Request, name string) (board.UserID, *problem.Problem) {
	user, err := names.Choose(name)
	if err == nil && string(user) == name {
		return user, nil
	}
	if old, invalid := board.ParseUserID(name); invalid == nil && !errors.Is(err, names.ErrReserved) {
		ctx, cancel := a.readContext(r)
		defer cancel()
		known, unread := a.deps.Users.KnownUser(ctx, old)
		if unread != nil {
			a.deps.Log.Warn("a user cannot be looked up", "err", unread)
			return "", problem.Refusal(board.CodeStore, 0)
		}
		if known {
			return old, nil
		}
	}
	if err != nil {
		return "", nameProblem(err)
	}
	return user, nil
}

// postSession answers POST /api/v1/session.
// It exchanges the provider's token for a cookie, because browsers cannot set headers on a websocket. The cookie expires with the token.
func (a *Authenticator) postSession(_ http.ResponseWriter, r *http.Request) (Identity, *problem.Problem) {
	token, ok := CutBearer(r.Header.Get("Authorization"))
	if !ok {
		return Identity{}, problem.New(problem.Token, "send the provider's token as Authorization: Bearer")
	}
	return a.fromOutside(r, token, ByBearer)
}
