package auth

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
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
	providers *reload.Value[[]*oauth.Provider]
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
		providers:    deps.Providers,
		registry:     deps.Registry,
		replaced:     replaced,
		nameRules:    rules,
		status:       deps.Status,
		board:        deps.Board,
		clients:      deps.Clients,
		metrics:      m,
	}
}

// Access returns who may see the board and paint at the moment. It does not read the store.
func (i *Identifier) Access() board.Access { return i.AccessWith(i.registry.Room.Seed() != "") }

// AccessWith returns who may see the board and paint once the room code has been turned on or off.
func (i *Identifier) AccessWith(codeIsOn bool) board.Access {
	settings := i.board.Settings()
	settings.SignIn = string(i.mode) // a node keeps its mode until it restarts
	lacksLock := settings.Private && i.mode == Accounts &&
		slices.ContainsFunc(i.providers.Get(), (*oauth.Provider).AdmitsAnybody)
	return settings.Access(codeIsOn || lacksLock)
}

// isShutOut reports whether a valid sign-in does not count at the moment.
func (i *Identifier) isShutOut(who Identity) bool {
	return who.Anonymous && i.Access().ShutsOutAnonymous(who.gaveRoomCode)
}

// Identify returns the user of a request. A bearer token wins over a cookie.
// An invalid bearer token or session cookie is an error. It never counts as a request from nobody.
//
// A visitor who is shut out counts as nobody. That is no error, so their cookie stays, and works again later.
func (i *Identifier) Identify(r *http.Request) (Identity, error) {
	who, err := i.byCredentials(r)
	if err == nil && (who.User == "" || i.isShutOut(who)) {
		return i.byPass(r), nil
	}
	return who, err
}

// byCredentials is like Identify, but also returns a visitor who is shut out.
func (i *Identifier) byCredentials(r *http.Request) (Identity, error) {
	if i.mode == Proxy {
		return i.byProxyHeader(r)
	}
	if header := r.Header.Get("Authorization"); header != "" {
		token, ok := CutBearer(header)
		if !ok {
			return Identity{}, i.refuseToken(tokenForged, "Authorization is not a bearer token")
		}
		return i.byToken(r, token, ByBearer)
	}
	if who, err := i.byJWTCookie(r); err != nil || who.User != "" {
		return who, err
	}
	if token, ok := i.sessionToken(r); ok {
		return i.byToken(r, token, ByCookie)
	}
	return Identity{}, nil
}

// SeemsStaff reports whether a request has a token of this board whose user has a role. It reads only memory.
// It must not authorise a request, because the sign-in may have ended.
func (i *Identifier) SeemsStaff(r *http.Request) bool {
	token, ok := CutBearer(r.Header.Get("Authorization"))
	if !ok {
		token, ok = i.sessionToken(r)
	}
	if !ok {
		return false
	}
	who, err := i.signer.open(token, time.Now())
	return err == nil && i.registry.Roles.Of(who.User) != board.RoleNone
}

// sessionToken returns the token in this board's session cookie. It may be invalid.
func (i *Identifier) sessionToken(r *http.Request) (token string, ok bool) {
	if cookie, err := r.Cookie(i.signer.CookieName()); err == nil {
		return cookie.Value, true
	}
	for _, name := range sharedCookieNames {
		if token, ok := tokenInSharedCookie(r, name, i.signer); ok {
			return token, true
		}
	}
	return "", false
}

// identifyForSignIn is Identify for requests that sign in: an invalid token counts as none.
// A token that cannot be checked now is still an error, because a new cookie would replace somebody's only proof
// of their name.
func (i *Identifier) identifyForSignIn(r *http.Request) (Identity, error) {
	who, err := i.Identify(r)
	if problem.Is(err, problem.Token) {
		return who, nil
	}
	return who, err
}

// byToken checks a token of this board or, in mode JWT, one of the identity provider. Only the latter contain dots.
func (i *Identifier) byToken(r *http.Request, token string, by Source) (Identity, error) {
	if i.mode == JWT && strings.Contains(token, ".") {
		return i.byJWT(r, token, by)
	}
	refused := Identity{By: by}
	signed, err := i.signer.open(token, time.Now())
	if err != nil {
		return refused, i.tokenProblem(err)
	}
	signed.By = by
	who, err := i.lookUp(r, signed)
	if errors.Is(err, errHasName) {
		refused.formerAnonymous = signed.User
	}
	if err != nil {
		return refused, i.tokenProblem(err)
	}
	return who, nil
}

// tokenProblem returns the answer to an error of Signer.open or lookUp.
func (i *Identifier) tokenProblem(err error) error {
	switch {
	case errors.Is(err, errTokenExpired):
		return i.refuseToken(tokenExpired, "the token has expired")
	case errors.Is(err, errTokenForged):
		return i.refuseToken(tokenForged, "the token was not made by this board, or for another way to sign in")
	case errors.Is(err, errHasName):
		return i.refuseToken(tokenReplaced, "this anonymous visitor has since chosen a name")
	case isInvalidEntry(err), errors.Is(err, board.ErrNameTaken), errors.Is(err, errLockedOut):
		return i.refuseToken(tokenRevoked, err.Error())
	}
	return problem.Refusal(board.CodeStore, 0) // the token may be valid, so its cookie has to stay
}

// refuseToken counts a bad token under the label reason, and returns its problem.
func (i *Identifier) refuseToken(reason, detail string) error {
	i.metrics.badTokens[reason].Inc()
	return problem.New(problem.Token, detail)
}

// Caller returns the sender of a request with their role. It is the only source of roles on the public listener.
// If Identify fails, the result has no role. It still holds the refused identity, for Issuer.DropBadCookie.
func (i *Identifier) Caller(r *http.Request, needed route.Role) (route.Caller, error) {
	who, err := i.Identify(r)
	caller := route.Caller{User: who.User, Identity: who}
	if err != nil {
		return caller, err
	}
	caller.Role = i.roleOf(r.Context(), who, needed)
	return caller, nil
}

// roleOf returns the role of an identity. From lowest to highest, the roles are Stranger, Anyone, SignedIn,
// Player (not banned, but perhaps anonymous), Named, and those of the staff. A banned user is at most SignedIn.
//
// It may return a lower role than the user has, if that is all that the route needs.
// So most requests cost no lookup of a ban, and the staff counts as Named on the routes of players.
func (i *Identifier) roleOf(ctx context.Context, who Identity, needed route.Role) route.Role {
	switch {
	case !who.MayWatch() && i.Access().Private:
		return route.Stranger
	case who.User == "":
		return route.Anyone
	case needed <= route.SignedIn || i.isBanned(ctx, who):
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
func (i *Identifier) isBanned(ctx context.Context, who Identity) bool {
	if who.User == "" {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, banTimeout)
	defer cancel()
	status, err := i.status.UserStatus(ctx, who.User)
	if err != nil {
		status.BannedUntil = i.registry.Bans.Recorded(who.User).UntilMs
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
