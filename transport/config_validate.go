package transport

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/oauth"
	"github.com/placed-board/placed/transport/internal/origin"
)

// countMax bounds every count in Config, so that a rate's interval is at least a nanosecond.
const countMax = 1_000_000_000

// authRecheckMin keeps clients from reconnecting constantly.
const authRecheckMin = time.Second

var headerName = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9-]*$`)

// failFunc records an invalid value. Its arguments are those of fmt.Errorf.
type failFunc func(format string, a ...any)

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
	c.validateURLs(fail)
	errs = append(errs, c.Captcha.Validate())
	if (c.CertFile == "") != (c.KeyFile == "") {
		fail("TLS needs both a certificate and a key: --tls-cert and --tls-key")
	}
	c.validateOrigins(fail)
	errs = append(errs, checkBasePath(c.BasePath))
	for _, p := range slices.Concat(c.Unlimited, c.TrustedProxies) {
		if !p.IsValid() {
			fail("an invalid prefix among the unlimited addresses or the trusted proxies")
		}
	}
	c.validateCounts(fail)
	c.validateDurations(fail)
	return errors.Join(errs...)
}

// validateAuth checks how people sign in.
func (c *Config) validateAuth(fail failFunc) {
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
}

func (c *Config) validateURLs(fail failFunc) {
	check := func(name, address string) {
		if address != "" && !isWebURL(address) {
			fail("the %s %q is not of the form https://host/path", name, address)
		}
	}
	check("sign-in URL", c.SignInURL)
	check("public URL", c.PublicURL)
}

// isWebURL reports whether an address is an absolute HTTP or HTTPS URL without a fragment.
func isWebURL(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	return (u.Scheme == "http" || u.Scheme == "https") && u.Host != "" && u.Fragment == ""
}

func (c *Config) validateOrigins(fail failFunc) {
	check := func(kind, text string) {
		u, ok := origin.Parse(text)
		breaksHeaders := strings.ContainsAny(text, " ;,'")
		if !ok || u.Host == "" || breaksHeaders {
			fail("%s origin %q is not of the form https://host[:port]", kind, text)
		}
	}
	for _, allowed := range c.AllowedOrigins {
		if allowed != origin.Any {
			check("allowed", allowed)
		}
	}
	for _, embedder := range c.EmbedOrigins {
		check("embed", embedder)
	}
}

// checkBasePath returns an error unless base is empty, or of the form "/a/b".
func checkBasePath(base string) error {
	if base == "" {
		return nil
	}
	u, err := url.Parse(base)
	isPlainPath := err == nil && u.Path == base && !strings.ContainsAny(base, " ;,")
	slashesFit := strings.HasPrefix(base, "/") && !strings.HasSuffix(base, "/") && !strings.Contains(base, "//")
	if !isPlainPath || !slashesFit {
		const format = "transport: base path %q is not of the form /board, with a leading slash and no trailing one"
		return fmt.Errorf(format, base)
	}
	return nil
}

func (c *Config) validateCounts(fail failFunc) {
	check := func(name string, count int) {
		if count < 1 || count > countMax {
			fail("%s: %d is not within 1..%d", name, count, countMax)
		}
	}
	check("connections per address", c.ConnectionsPerAddress)
	check("requests per second", c.RequestsPerSecond)
	check("sign-ins per hour", c.SignInsPerHour)
	check("sessions", c.SessionsMax)
	check("direct watchers", c.DirectWatchersMax)
	check("event streams", c.EventStreamsMax)
	check("event streams per address", c.EventStreamsPerAddress)
	check("messages per second", c.MessagesPerSecond)
	check("send buffer bytes", c.SendBufferBytes)
}

func (c *Config) validateDurations(fail failFunc) {
	check := func(name string, d time.Duration) {
		if d <= 0 {
			fail("%s: %v is not above 0", name, d)
		}
	}
	check("ping after", c.PingAfter)
	check("linger", c.Linger)
	check("request timeout", c.RequestTimeout)
	check("place timeout", c.PlaceTimeout)
	check("query timeout", c.QueryTimeout)
	check("render every", c.RenderEvery)
	if c.DeadAfter <= c.PingAfter {
		fail("dead after %v is not above ping after %v", c.DeadAfter, c.PingAfter)
	}
	if c.DrainNotice < 0 || c.DrainMove < 0 {
		fail("a drain time is below 0")
	}
}
