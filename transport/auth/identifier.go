package auth

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// banTimeout is how long a request waits for its caller's shard to say whether they are banned.
// After that, the registry's record of bans decides.
const banTimeout = time.Second

// Identifier finds out who a request comes from, and which role they have. It changes nothing.
type Identifier struct {
	mode         Mode
	authHeader   string
	jwtCookie    string
	queryTimeout time.Duration

	signer    *Signer
	jwts      jwt.Verifier
	registry  *people.Service
	replaced  *replacedSet
	nameRules *nameRules
	status    Status
	board     Board
	clients   *limit.Clients
	metrics   *metrics
}

func newIdentifier(
	cfg Config, deps Deps, signer *Signer, rules *nameRules, replaced *replacedSet, m *metrics,
) *Identifier {
	return &Identifier{
		mode:         cfg.Mode,
		authHeader:   cfg.AuthHeader,
		jwtCookie:    cfg.JWTCookie,
		queryTimeout: cfg.QueryTimeout,
		signer:       signer,
		jwts:         deps.Tokens,
		registry:     deps.Registry,
		replaced:     replaced,
		nameRules:    rules,
		status:       deps.Status,
		board:        deps.Board,
		clients:      deps.Clients,
		metrics:      m,
	}
}

// Identify returns the user of a request. A bearer token wins over a cookie.
// An invalid bearer token or session cookie is an error. It never counts as a request from nobody.
func (id *Identifier) Identify(r *http.Request) (Identity, error) {
	if id.mode == Proxy {
		return id.byProxyHeader(r)
	}
	if header := r.Header.Get("Authorization"); header != "" {
		token, ok := CutBearer(header)
		if !ok {
			return Identity{}, id.refuseToken(tokenForged, "Authorization is not a bearer token")
		}
		return id.byToken(r, token, ByBearer)
	}
	if who, ok := id.byJWTCookie(r); ok {
		return who, nil
	}
	if cookie, err := r.Cookie(id.signer.CookieName()); err == nil {
		return id.byToken(r, cookie.Value, ByCookie)
	}
	for _, name := range sharedCookieNames {
		if token, ok := tokenInSharedCookie(r, name, id.signer); ok {
			return id.byToken(r, token, ByCookie)
		}
	}
	return Identity{}, nil
}

// identifyForSignIn is Identify for requests that sign in: an invalid token counts as none.
// A token that cannot be checked now is still an error, because a new cookie would replace somebody's only proof
// of their name.
func (id *Identifier) identifyForSignIn(r *http.Request) (Identity, error) {
	who, err := id.Identify(r)
	if problem.Is(err, problem.Token) {
		return who, nil
	}
	return who, err
}

// byToken checks a token of this board or, in mode JWT, one of the identity provider. Only the latter contain dots.
func (id *Identifier) byToken(r *http.Request, token string, by Source) (Identity, error) {
	if id.mode == JWT && strings.Contains(token, ".") {
		return id.byJWT(r, token, by)
	}
	refused := Identity{By: by}
	signed, err := id.signer.open(token, time.Now())
	if err != nil {
		return refused, id.tokenProblem(err)
	}
	signed.By = by
	who, err := id.lookUp(r, signed)
	if errors.Is(err, errHasName) {
		refused.formerAnonymous = signed.User
	}
	if err != nil {
		return refused, id.tokenProblem(err)
	}
	return who, nil
}

// tokenProblem returns the answer to an error of Signer.open or lookUp.
func (id *Identifier) tokenProblem(err error) error {
	switch {
	case errors.Is(err, errTokenExpired):
		return id.refuseToken(tokenExpired, "the token has expired")
	case errors.Is(err, errTokenForged):
		return id.refuseToken(tokenForged, "the token was not made by this board, or for another way to sign in")
	case errors.Is(err, errHasName):
		return id.refuseToken(tokenReplaced, "this anonymous visitor has since chosen a name")
	case isInvalidEntry(err), errors.Is(err, board.ErrNameTaken), errors.Is(err, errLockedOut):
		return id.refuseToken(tokenRevoked, err.Error())
	}
	return problem.Refusal(board.CodeStore, 0) // the token may be valid, so its cookie has to stay
}

// refuseToken counts a bad token under the label reason, and returns its problem.
func (id *Identifier) refuseToken(reason, detail string) error {
	id.metrics.badTokens[reason].Inc()
	return problem.New(problem.Token, detail)
}

// Caller returns the sender of a request with their role. It is the only source of roles on the public listener.
// If Identify fails, the caller has no role, and the identity that Identify has returned with the error.
func (id *Identifier) Caller(r *http.Request, needed route.Role) (route.Caller, error) {
	who, err := id.Identify(r)
	caller := route.Caller{User: who.User, Identity: who}
	if err != nil {
		return caller, err
	}
	caller.Role = id.roleOf(r.Context(), who, needed)
	return caller, nil
}

// roleOf looks no further than a route needs. So most requests cost no lookup of a ban, and the staff counts as
// players on the routes of players.
func (id *Identifier) roleOf(ctx context.Context, who Identity, needed route.Role) route.Role {
	switch {
	case who.User == "" && id.board.Settings().Private:
		return route.Stranger
	case who.User == "":
		return route.Anyone
	case needed <= route.SignedIn || id.isBanned(ctx, who):
		return route.SignedIn
	case who.Anonymous:
		return route.Player
	case needed <= route.Named:
		return route.Named
	}
	return route.RoleOf(who.Role)
}

// isBanned reports whether an identity belongs to a banned user. If their shard does not answer, it asks the registry.
// So a slow shard neither lifts a ban, nor keeps a moderator from pausing the board.
func (id *Identifier) isBanned(ctx context.Context, who Identity) bool {
	if who.User == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, banTimeout)
	defer cancel()
	status, err := id.status.UserStatus(ctx, who.User)
	if err != nil {
		status.BannedUntil = id.registry.Bans.Recorded(who.User).UntilMs
	}
	return status.BannedUntil > time.Now().UnixMilli()
}

// CutBearer returns the token of an Authorization header.
func CutBearer(header string) (string, bool) {
	scheme, token, ok := strings.Cut(header, " ")
	if !ok || !strings.EqualFold(scheme, "Bearer") {
		return "", false
	}
	return strings.TrimSpace(token), true
}
