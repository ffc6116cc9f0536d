package auth

import (
	"context"
	"log/slog"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	outside "github.com/placed-board/placed/internal/identity"
	"github.com/placed-board/placed/transport/limit"
	"github.com/placed-board/placed/transport/problem"
)

// Mode is how people sign in to a board.
type Mode string

// The ways to sign in.
const (
	Open   Mode = "open"   // everybody takes a name or stays anonymous (login.go)
	JWT    Mode = "jwt"    // an identity provider signs tokens
	Proxy  Mode = "proxy"  // a trusted proxy names the user in a header
	Invite Mode = "invite" // everybody has a link of their own (invite.go)
)

// Config says how people sign in. transport.Config describes and validates each field.
type Config struct {
	Mode          Mode
	SessionKey    []byte
	AuthHeader    string
	JWTCookie     string
	SecureCookies bool
	BasePath      string
	EmbedOrigins  []string
	ReadTimeout   time.Duration
}

// Users looks up the users of the board.
type Users interface {
	// KnownUser reports whether the board has ever seen a user.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
}

// Deps are the dependencies of an Authenticator.
type Deps struct {
	Users    Users
	Invites  Invites          // only in mode Invite
	Tokens   outside.Verifier // only in mode JWT
	Peers    *limit.Peers
	Problems *problem.Writer
	Log      *slog.Logger
	Metrics  *counters.Set
}

// Authenticator signs people in and identifies their requests. It is safe for concurrent use.
type Authenticator struct {
	cfg               Config
	deps              Deps
	problems          *problem.Writer
	metrics           metrics
	signer            *Signer
	retiredIdentities *retiredIdentities
}

// New returns an Authenticator and registers its metrics.
func New(cfg Config, deps Deps) *Authenticator {
	return &Authenticator{
		cfg: cfg, deps: deps, problems: deps.Problems, metrics: newMetrics(deps.Metrics),
		signer: NewSigner(cfg.SessionKey, cfg.Mode), retiredIdentities: newRetiredIdentities(),
	}
}

// Signer returns the signer of this board's tokens and invite links.
func (a *Authenticator) Signer() *Signer { return a.signer }

// Routes returns the handlers for signing in and out, by pattern of http.ServeMux.
func (a *Authenticator) Routes() map[string]http.HandlerFunc {
	return map[string]http.HandlerFunc{
		"POST /api/v1/anonymous": a.Only(Open, a.postAnonymous),
		"POST /api/v1/session":   a.Only(JWT, a.postSession),
		"POST /api/v1/invite":    a.Only(Invite, a.postInvite),
		"POST /api/logout":       a.postLogout,
	}
}

// Only returns the handler for boards with this sign-in mode. On other boards, the answer explains how to sign in.
func (a *Authenticator) Only(mode Mode, handler http.HandlerFunc) http.HandlerFunc {
	if a.cfg.Mode == mode {
		return handler
	}
	detail := map[Mode]string{
		Open:   "everybody takes a name or stays anonymous",
		JWT:    "send a token of the board's identity provider",
		Proxy:  "the proxy in front signs people in",
		Invite: "everybody has a link of their own",
	}[a.cfg.Mode]
	return func(w http.ResponseWriter, _ *http.Request) { a.problems.Write(w, problem.New(problem.Auth, detail)) }
}

// readContext bounds a read from the store.
func (a *Authenticator) readContext(r *http.Request) (context.Context, context.CancelFunc) {
	return context.WithTimeout(r.Context(), a.cfg.ReadTimeout)
}
