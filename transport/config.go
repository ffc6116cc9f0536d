package transport

import (
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/internal/memlimit"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/auth/jwt"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/internal/origin"
)

// Config holds the settings of a Server. Sizes are in bytes, rates in events per second unless the name says otherwise.
type Config struct {
	Listen      string // address of the public listener, as "localhost:8080"; port 0 takes a free one
	AdminListen string // address of the operators' listener; "" for none
	// SecondListen is another address of the public listener; "" for none. If it cannot be bound, the server only logs that.
	SecondListen string

	// AdminToken is the bearer token of the operators' listener, at least AdminTokenBytesMin bytes. It is never logged. Without that
	// listener it is not valid anywhere.
	AdminToken string
	// MetricsToken is a bearer token that is valid only for /metrics; "" for none. It has the same minimum length, and is never logged.
	MetricsToken string
	// SessionKey signs the tokens of signed-in users, at least SessionKeyBytes bytes. All nodes of a board share it. It is never
	// logged.
	SessionKey []byte
	// Auth is how people sign in.
	Auth auth.Mode
	// AuthHeader is the header in which a trusted proxy names the user, with auth.Proxy.
	AuthHeader string
	// AuthRecheck is the longest session with auth.Proxy. The client then reconnects, and the proxy authenticates it again.
	AuthRecheck time.Duration
	// JWT says which tokens are valid, with auth.JWT. Its secret is never logged.
	JWT jwt.Config
	// Accounts lists the providers, with auth.Accounts.
	Accounts oauth.Source
	// Captcha holds the keys for the setting "captcha"; none by default.
	Captcha captcha.Config
	// JWTCookie is a cookie of the identity provider that holds its token, with auth.JWT; "" for none.
	JWTCookie string
	// SignInURL is where people sign in with auth.JWT and auth.Proxy, for the page to send them there; "" for nowhere.
	SignInURL string
	// PublicURL is where people find the page, for the links of invites; "" for this machine's own address.
	PublicURL string
	// CertFile and KeyFile hold the PEM certificate chain and its key; both "" for plain HTTP. They are reloaded when they change.
	// With them, the public listener accepts only TLS, and the operators' listener also plain HTTP.
	CertFile, KeyFile string
	// SecureCookies marks all cookies Secure, as an https PublicURL does.
	// Otherwise only clients that use TLS, here or at a trusted proxy, get Secure cookies.
	SecureCookies bool
	// AllowedOrigins are other origins that may read, open sessions and post, such as "https://example.org". They match exactly and have
	// no path. "*" lets all others read without credentials.
	AllowedOrigins []string
	// BasePath is the path below which everything public is served, as "/board"; "" for none.
	BasePath string
	// EmbedOrigins may show the page in a frame; the format is that of AllowedOrigins, without "*".
	// Secure cookies are then partitioned, so the framed page has separate identities.
	EmbedOrigins []string
	// Web holds the page: index.html and its assets. nil serves a short plain text instead.
	Web fs.FS
	// Version of the program, shown in /api/v1/config.
	Version string
	// PublicMetrics serves /metrics on the public listener too.
	PublicMetrics bool

	// TrustedProxies are the caches and proxies in front of the node. Only their X-Forwarded-For and X-Forwarded-Proto headers are trusted.
	// Their connections are not counted.
	TrustedProxies []netip.Prefix
	// Unlimited addresses are exempt from the limits on connections, requests, sign-ins and a session's message rate.
	Unlimited []netip.Prefix
	// The next three limits apply while the board's settings have none of their own. The defaults fit 500 people behind one address.

	// ConnectionsPerAddress bounds the open connections of one IPv4 address or IPv6 /64. Connections above the limit
	// get an error response. Above twice the limit, they are closed without one.
	ConnectionsPerAddress int
	// RequestsPerSecond bounds the HTTP requests of one address, with a burst of one second's worth.
	// Seconds of the live feed and chunks have a larger bucket of their own.
	RequestsPerSecond int
	// SignInsPerHour bounds the identities handed out to one IPv4 /24 or IPv6 /48, with a burst of one hour's worth.
	SignInsPerHour int
	// SessionsMax bounds the websocket sessions of the node.
	SessionsMax int
	// DirectWatchersMax bounds the pages that poll the live feed of the node without a cache in between. More get 503.
	DirectWatchersMax int
	// EventStreamsMax bounds the event streams of the node, and EventStreamsPerAddress those of one address. More get 429.
	EventStreamsMax, EventStreamsPerAddress int

	// Memory sizes the caches of past boards and pictures. While it is short, new past boards and heat maps get "busy".
	Memory memlimit.Limit

	// MessagesPerSecond bounds what one session may send, pings included, with a burst of one second's worth. A message above
	// it is refused; a session that stays far above it is closed.
	MessagesPerSecond int
	// PingAfter is how long a session may be silent before it is pinged. After DeadAfter, it is closed.
	PingAfter, DeadAfter time.Duration
	// Linger is how long a session may take to answer a close frame before the node closes its socket.
	Linger time.Duration
	// SendBufferBytes is the kernel's send buffer of a session; Linux doubles it.
	SendBufferBytes int

	RequestTimeout time.Duration // to read a whole request
	PlaceTimeout   time.Duration // of a placement by POST; then the answer is "unknown"
	QueryTimeout   time.Duration // of a query, such as a tile or a user's status

	// RenderEvery is the minimum time between renderings of the board as gzip or PNG.
	RenderEvery time.Duration
	// DrainNotice is how long a draining node still accepts connections while readyz fails, for balancers to notice.
	DrainNotice time.Duration
	// DrainMove is how long sessions may stay after they were asked to move.
	DrainMove time.Duration
}

// Fixed limits of HTTP connections. A connection that exceeds one is closed.
const (
	headerTimeout   = 5 * time.Second  // to read a request's header
	responseTimeout = 60 * time.Second // to write a whole response
	idleTimeout     = 75 * time.Second // between requests
	headerBytesMax  = 32 * 1024        // cookies of a sign-in service may take half of it
)

// Lower bounds of the secrets in bytes.
const (
	AdminTokenBytesMin = 16
	SessionKeyBytes    = 32
)

// countMax bounds every count in Config, so that a rate's interval is at least a nanosecond.
const countMax = 1_000_000_000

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

// Validate reports all invalid values in one error.
func (c *Config) Validate() error {
	var errs []error
	fail := func(format string, a ...any) { errs = append(errs, fmt.Errorf("transport: "+format, a...)) }
	if c.Listen == "" {
		fail("no address to listen on")
	}
	if c.AdminListen != "" && len(c.AdminToken) < AdminTokenBytesMin {
		fail("the admin token is shorter than %d bytes", AdminTokenBytesMin)
	}
	if c.MetricsToken != "" && len(c.MetricsToken) < AdminTokenBytesMin {
		fail("the metrics token is shorter than %d bytes", AdminTokenBytesMin)
	}
	if len(c.SessionKey) < SessionKeyBytes {
		fail("the session key is shorter than %d bytes", SessionKeyBytes)
	}
	c.validateAuth(fail)
	errs = append(errs, c.Captcha.Validate())
	if (c.CertFile == "") != (c.KeyFile == "") {
		fail("TLS needs both a certificate and a key: --tls-cert and --tls-key")
	}
	for what, origins := range map[string][]string{"allowed": c.AllowedOrigins, "embed": c.EmbedOrigins} {
		for _, o := range origins {
			if o == origin.Any && what == "allowed" {
				continue
			}
			if u, ok := origin.Parse(o); !ok || u.Host == "" || strings.ContainsAny(o, " ;,'") {
				fail("%s origin %q is not of the form https://host[:port]", what, o)
			}
		}
	}
	if err := checkBasePath(c.BasePath); err != nil {
		errs = append(errs, err)
	}
	for _, p := range slices.Concat(c.Unlimited, c.TrustedProxies) {
		if !p.IsValid() {
			fail("an invalid prefix among the unlimited addresses or the trusted proxies")
		}
	}
	c.validateCounts(fail)
	c.validateDurations(fail)
	return errors.Join(errs...)
}

func (c *Config) validateCounts(fail func(format string, a ...any)) {
	for _, v := range []struct {
		name string
		n    int
	}{
		{"connections per address", c.ConnectionsPerAddress},
		{"requests per second", c.RequestsPerSecond},
		{"sign-ins per hour", c.SignInsPerHour},
		{"sessions", c.SessionsMax},
		{"direct watchers", c.DirectWatchersMax},
		{"event streams", c.EventStreamsMax},
		{"event streams per address", c.EventStreamsPerAddress},
		{"messages per second", c.MessagesPerSecond},
		{"send buffer bytes", c.SendBufferBytes},
	} {
		if v.n < 1 || v.n > countMax {
			fail("%s: %d is not within 1..%d", v.name, v.n, countMax)
		}
	}
}

func (c *Config) validateDurations(fail func(format string, a ...any)) {
	for _, v := range []struct {
		name string
		d    time.Duration
	}{
		{"ping after", c.PingAfter},
		{"linger", c.Linger},
		{"request timeout", c.RequestTimeout},
		{"place timeout", c.PlaceTimeout},
		{"query timeout", c.QueryTimeout},
		{"render every", c.RenderEvery},
	} {
		if v.d <= 0 {
			fail("%s: %v is not above 0", v.name, v.d)
		}
	}
	if c.DeadAfter <= c.PingAfter {
		fail("dead after %v is not above ping after %v", c.DeadAfter, c.PingAfter)
	}
	if c.DrainNotice < 0 || c.DrainMove < 0 {
		fail("a drain time is below 0")
	}
}

// authRecheckMin keeps clients from reconnecting constantly.
const authRecheckMin = time.Second

var headerName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9-]*$`)

// validateAuth checks how people sign in.
func (c *Config) validateAuth(fail func(format string, a ...any)) {
	switch c.Auth {
	case auth.Open, auth.Invite:
	case auth.Accounts:
		if err := oauth.CheckURL("--public-url", c.PublicURL); err != nil {
			fail("providers need an address to send people back to: %w", err)
		}
	case auth.JWT:
		if err := c.JWT.Validate(); err != nil {
			fail("%w", err)
		}
	case auth.Proxy:
		if !headerName.MatchString(c.AuthHeader) {
			fail("the header that names the user, %q, is not a valid header name", c.AuthHeader)
		}
		if c.AuthRecheck < authRecheckMin {
			fail("the sign-in recheck interval is %v, but must be at least %v", c.AuthRecheck, authRecheckMin)
		}
		if len(c.TrustedProxies) == 0 {
			fail("a header names the user, but no proxy is trusted to set it: name them in --trusted-proxies")
		}
	default:
		fail("unknown sign-in mode %q", c.Auth)
	}
	for _, v := range []struct{ name, address string }{{"sign-in URL", c.SignInURL}, {"public URL", c.PublicURL}} {
		u, err := url.Parse(v.address)
		if v.address != "" && (err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" || u.Fragment != "") {
			fail("the %s %q is not of the form https://host/path", v.name, v.address)
		}
	}
}
