package transport

import (
	"io/fs"
	"net/netip"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
)

// Config holds the settings of a Server. A text that is optional may be empty. Secrets are never logged.
type Config struct {
	// Listen is the address of the public listener, such as "localhost:8080". Port 0 takes a free one.
	Listen string
	// SecondListen is an optional second address of the public listener. If it cannot be bound, that is only logged.
	SecondListen string
	// AdminListen is the address of the admin listener, which is optional.
	AdminListen string
	// CertFile and KeyFile hold the PEM certificate chain and its key. They are reloaded when they change.
	// With them, the public listener accepts only TLS, and the admin listener both TLS and plain HTTP.
	CertFile, KeyFile string

	// AdminToken is the secret bearer token of the admin listener, and has at least AdminTokenBytesMin bytes.
	// Without that listener, it is not valid anywhere.
	AdminToken string
	// MetricsToken is an optional secret bearer token that is valid only for /metrics. It has the same minimum length.
	MetricsToken string
	// PublicMetrics serves /metrics on the public listener too.
	PublicMetrics bool

	// Auth is how people sign in.
	Auth auth.Mode
	// SessionKey is the secret that signs the tokens of users, and has at least SessionKeyBytes bytes.
	// All nodes of a board share it.
	SessionKey []byte
	// AuthHeader is the header in which a trusted proxy names the user, with auth.Proxy.
	AuthHeader string
	// AuthRecheck is the longest session with auth.Proxy. The client then reconnects, and the proxy checks it again.
	AuthRecheck time.Duration
	// JWT says which tokens are valid, with auth.JWT.
	JWT jwt.Config
	// JWTCookie optionally names a cookie in which the identity provider keeps its token, with auth.JWT.
	JWTCookie string
	// SignInURL is optional. The page sends people there to sign in, with auth.JWT and auth.Proxy.
	SignInURL string
	// Accounts lists the providers, with auth.Accounts.
	Accounts oauth.Source
	// Captcha holds the keys for the setting "captcha". There are none by default.
	Captcha captcha.Config
	// SecureCookies marks all cookies Secure, as an https PublicURL does.
	// Otherwise only clients that use TLS, here or at a trusted proxy, get Secure cookies.
	SecureCookies bool

	// PublicURL is where people find the page, for the links of invites. Without it, links name this machine.
	PublicURL string
	// BasePath is an optional prefix of all public paths, such as "/board".
	BasePath string
	// AllowedOrigins are other origins that may read, open sessions and post, such as "https://example.org".
	// They match exactly and have no path. "*" lets all other origins read, without credentials.
	AllowedOrigins []string
	// EmbedOrigins may show the page in a frame. The format is that of AllowedOrigins, without "*".
	// Secure cookies are then partitioned, so the framed page has separate identities.
	EmbedOrigins []string
	// Web holds the page: index.html and its assets. Without it, the server shows a short plain text.
	Web fs.FS
	// Version is that of the program, for /api/v1/config.
	Version string

	// TrustedProxies are the caches and proxies in front of the node. Their connections are not counted.
	// Only their X-Forwarded-For and X-Forwarded-Proto headers are trusted.
	TrustedProxies []netip.Prefix
	// Unlimited addresses are exempt from the limits on connections, requests, sign-ins, tiles and messages.
	Unlimited []netip.Prefix
	// Party says that the players are on the node's own network, where each address is one device.
	Party bool

	// The next three limits apply unless the board's settings have their own.
	// The defaults fit 500 people behind one address.

	// ConnectionsPerAddress bounds the open connections of one IPv4 address or IPv6 /64.
	// Connections above the limit get an error response. Above twice the limit, they are closed without one.
	ConnectionsPerAddress int
	// RequestsPerSecond bounds the HTTP requests of one address, with a burst of one second's worth.
	// The live feed and chunks have a larger limit of their own. Above its default, it also raises limit.WorkPerWindow.
	RequestsPerSecond int
	// SignInsPerHour bounds the identities handed out to one IPv4 address or IPv6 /56, with a burst of one hour's worth.
	// An IPv4 /24 or IPv6 /48 gets twice as many.
	SignInsPerHour int

	// SessionsMax bounds the websocket sessions of the node.
	SessionsMax int
	// DirectWatchersMax bounds the pages that poll the node's live feed without a cache in between. More get 503.
	DirectWatchersMax int
	// EventStreamsMax bounds the event streams of the node. More get 429.
	EventStreamsMax int
	// EventStreamsPerAddress bounds the event streams of one address. More get 429.
	EventStreamsPerAddress int
	// Memory sizes the caches of past boards and pictures, and bounds what slow downloads hold.
	// While it is short, new past boards and heat maps get "busy".
	Memory memlimit.Limit

	// MessagesPerSecond bounds what one session may send, pings included, with a burst of one second's worth.
	// A message above it is refused. A session that stays far above it is closed.
	MessagesPerSecond int
	// PingAfter is how long a session may be silent before it is pinged. After DeadAfter, it is closed.
	PingAfter, DeadAfter time.Duration
	// Linger is how long a session may take to answer a close frame before the node closes its socket.
	Linger time.Duration
	// SendBufferBytes is the kernel's send buffer of a session. Linux doubles it.
	SendBufferBytes int

	RequestTimeout time.Duration // to read a whole request
	PlaceTimeout   time.Duration // of a placement by POST; then the answer is "unknown"
	QueryTimeout   time.Duration // of a query, such as a tile or a user's status

	// RenderEvery is the minimum time between renderings of the board as gzip or PNG.
	RenderEvery time.Duration
	// DrainNotice is how long a draining node still accepts connections while /readyz fails, so that balancers notice.
	DrainNotice time.Duration
	// DrainMove is how long sessions may stay after they were asked to move.
	DrainMove time.Duration
}

// Lower bounds of the secrets in bytes.
const (
	AdminTokenBytesMin = 16
	SessionKeyBytes    = 32
)

// DefaultConfig returns the defaults. AdminToken and SessionKey have none: secret.Load makes and keeps them.
func DefaultConfig() Config {
	return Config{
		Listen:      "localhost:8080",
		AdminListen: "localhost:8081",
		Auth:        auth.Open,
		AuthRecheck: 10 * time.Minute,
		Unlimited:   []netip.Prefix{netip.MustParsePrefix("127.0.0.0/8"), netip.MustParsePrefix("::1/128")},

		ConnectionsPerAddress: 2000,
		RequestsPerSecond:     1000,
		SignInsPerHour:        500,
		SessionsMax:           100_000,
		DirectWatchersMax:     2000,

		EventStreamsMax:        500,
		EventStreamsPerAddress: 50,

		MessagesPerSecond: 20,
		PingAfter:         30 * time.Second,
		DeadAfter:         75 * time.Second,
		Linger:            2 * time.Second,
		SendBufferBytes:   32 * 1024,

		RequestTimeout: 10 * time.Second,
		PlaceTimeout:   5 * time.Second,
		QueryTimeout:   5 * time.Second,

		RenderEvery: time.Second,
		DrainMove:   3 * time.Second,
	}
}
