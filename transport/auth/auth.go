package auth

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/people/networks"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Mode is how people sign in to a board.
type Mode string

// The ways to sign in.
const (
	Open     Mode = "open"     // everybody takes a name or stays anonymous
	JWT      Mode = "jwt"      // an identity provider signs tokens
	Proxy    Mode = "proxy"    // a trusted proxy names the user in a header
	Invite   Mode = "invite"   // everybody has a link of their own
	Accounts Mode = "accounts" // people sign in at Discord, GitHub, Google or another provider
)

// HasLinks reports whether personal links sign people in. With JWT and Proxy they do not: a link could take the name of an outside user.
func (m Mode) HasLinks() bool { return m != JWT && m != Proxy }

// HasNewcomers reports whether people can create identities by themselves.
func (m Mode) HasNewcomers() bool { return m == Open || m == Accounts }

// Config says how people sign in. transport.Config describes and validates each field.
type Config struct {
	Mode           Mode
	SessionKey     []byte
	AuthHeader     string
	JWTCookie      string
	SecureCookies  bool
	BasePath       string
	PublicURL      string
	AllowedOrigins []string
	EmbedOrigins   []string
	QueryTimeout   time.Duration
	Captcha        captcha.Config
}

// Users looks up the users of the board.
type Users interface {
	// KnownUser reports whether the board has ever seen a user.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
}

// History reads a user's placements, newest first.
type History interface {
	UserHistory(ctx context.Context, user board.UserID, query board.HistoryQuery) ([]board.HistoryItem, board.HistoryCursor, error)
}

// Status looks up a user's ban.
type Status interface {
	UserStatus(ctx context.Context, user board.UserID) (board.UserStatus, error)
}

// Board returns the node's current view of the board, from memory.
type Board interface {
	Settings() board.SettingsRecord
	Epoch() uint64
}

// Deps are the dependencies of an Authenticator.
type Deps struct {
	Users     Users
	History   History
	Status    Status
	Board     Board
	Registry  *people.Service
	Networks  *networks.Service
	Captchas  captcha.UsedTokens
	PublicURL func() string                    // the page's address, without a slash at the end
	Providers *reload.Value[[]*oauth.Provider] // only in mode Accounts
	Tokens    jwt.Verifier                     // only in mode JWT
	Clients   *limit.Clients
	Log       *slog.Logger
	Metrics   *counters.Set
}

// Authenticator signs people in and identifies their requests. It is safe for concurrent use.
type Authenticator struct {
	cfg      Config
	deps     Deps
	metrics  metrics
	signer   *Signer
	replaced *replacedSet
	captcha  *captchaState
}

// New returns an Authenticator and registers its metrics.
func New(cfg Config, deps Deps) *Authenticator {
	return &Authenticator{
		cfg: cfg, deps: deps, metrics: newMetrics(deps.Metrics),
		signer: NewSigner(cfg.SessionKey, cfg.Mode), replaced: newReplacedSet(),
		captcha: newCaptchaState(cfg.Captcha, deps.Captchas, deps.Log),
	}
}

// Mode returns how people sign in.
func (a *Authenticator) Mode() Mode { return a.cfg.Mode }

// Signer returns the signer of this board's tokens and invite links.
func (a *Authenticator) Signer() *Signer { return a.signer }

// Routes returns the routes for signing in and out.
func (a *Authenticator) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/api/v1/anonymous", Role: route.Stranger, Handle: a.Only(Open, a.postAnonymous)},
		{Method: "POST", Path: "/api/v1/session", Role: route.Stranger, Handle: a.Only(JWT, a.signIn(signInToken, a.postSession))},
		{Method: "POST", Path: "/api/v1/invite", Role: route.Stranger, Handle: a.onlyIf(a.cfg.Mode.HasLinks(), a.signIn(signInInvite, a.useLink))},
		{Method: "POST", Path: "/api/v1/link", Role: route.Stranger, Handle: a.postLink},
		{Method: "POST", Path: "/api/v1/link/replace", Role: route.SignedIn, Handle: a.onlyIf(a.cfg.Mode.HasLinks(), a.postReplaceLink)},
		{Method: "POST", Path: "/api/v1/me/erase", Role: route.SignedIn, Handle: a.postErase},
		{Method: "POST", Path: "/api/v1/qr", Role: route.Anyone, Handle: a.postQR},
		{Method: "GET", Path: "/api/v1/accounts/{provider}", Role: route.Stranger, Handle: a.withProvider(a.getAccount)},
		{Method: "GET", Path: "/api/v1/accounts/{provider}/back", Role: route.Stranger, Handle: a.withProvider(a.getAccountCallback)},
		{Method: "POST", Path: "/api/v1/accounts/name", Role: route.Stranger, Handle: a.Only(Accounts, a.signIn(signInAccount, a.postAccountName))},
		{Method: "POST", Path: "/api/logout", Role: route.Stranger, Handle: a.postLogout},
	}
}

// Only returns the handler for boards with this sign-in mode. On other boards, the answer explains how to sign in.
func (a *Authenticator) Only(mode Mode, handler route.Handler) route.Handler {
	return a.onlyIf(a.cfg.Mode == mode, handler)
}

func (a *Authenticator) onlyIf(offered bool, handler route.Handler) route.Handler {
	if offered {
		return handler
	}
	detail := map[Mode]string{
		Open:     "everybody takes a name or stays anonymous",
		JWT:      "send a token of the board's identity provider",
		Proxy:    "the proxy in front signs people in",
		Accounts: "sign in on the page; programs then use your personal link",
		Invite:   "everybody has a link of their own",
	}[a.cfg.Mode]
	return func(http.ResponseWriter, *http.Request) error { return problem.New(problem.Auth, detail) }
}

// readContext bounds a read from the store.
func (a *Authenticator) readContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(r.Context(), a.cfg.QueryTimeout)
}
