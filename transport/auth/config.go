package auth

import (
	"context"
	"log/slog"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/counters"
	"github.com/placed-board/placed/internal/reload"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/limit"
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

// HasLinks reports whether personal links sign people in.
// With JWT and Proxy they do not, because a link could take the name of an outside user.
func (m Mode) HasLinks() bool { return !m.isExternal() }

// HasNewcomers reports whether people can create identities by themselves.
func (m Mode) HasNewcomers() bool { return m == Open || m == Accounts }

// isExternal reports whether another system signs people in, and tells this board their names.
func (m Mode) isExternal() bool { return m == JWT || m == Proxy }

// Config says how people sign in. transport.Config validates the fields.
type Config struct {
	Mode           Mode
	SessionKey     []byte        // signs tokens and links; the same on all nodes
	AuthHeader     string        // has the user's name, in mode Proxy
	JWTCookie      string        // the name of the identity provider's own cookie, in mode JWT; optional
	SecureCookies  bool          // marks cookies as Secure even if a request does not use TLS
	BasePath       string        // precedes all paths of the board, such as "/place"
	PublicURL      string        // the page's address, if the operator has given one; otherwise ""
	AllowedOrigins []string      // other sites whose pages may call the API
	EmbedOrigins   []string      // other sites that may show the page in a frame
	QueryTimeout   time.Duration // bounds each call of the store
	Captcha        captcha.Config
}

// Users looks up the users of the board.
type Users interface {
	// KnownUser reports whether the board has ever seen a user.
	KnownUser(ctx context.Context, user board.UserID) (bool, error)
}

// History reads a user's placements, newest first.
type History interface {
	UserHistory(
		ctx context.Context, user board.UserID, query board.HistoryQuery,
	) ([]board.HistoryItem, board.HistoryCursor, error)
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
	Blocklist *blocklist.Filter
	Captchas  captcha.UsedTokens               // records which solved captchas are used up
	PublicURL func() string                    // the page's address for links, without a slash at the end
	Providers *reload.Value[[]*oauth.Provider] // only in mode Accounts
	Tokens    jwt.Verifier                     // checks the identity provider's tokens; only in mode JWT
	Clients   *limit.Clients
	Log       *slog.Logger
	Metrics   *counters.Set
}
