package captcha

import (
	"errors"
	"fmt"
	"regexp"

	"github.com/placed-board/placed/transport/auth/oauth"
)

// Config holds the keys of a Turnstile widget. A node without keys has neither of them.
type Config struct {
	SiteKey string // public
	Secret  string // never logged
	Origin  string // of the provider, such as "https://challenges.cloudflare.com"
}

// HasKeys reports whether the node can check captchas.
func (c Config) HasKeys() bool { return c.SiteKey != "" }

// TestKeyWarning returns a warning if a key is one of Cloudflare's published test keys, or else "".
func (c Config) TestKeyWarning() string {
	if !testKeyPattern.MatchString(c.SiteKey) && !testKeyPattern.MatchString(c.Secret) {
		return ""
	}
	return "the captcha has Cloudflare's test keys, which let everybody in, or nobody. " +
		"Start the node with the keys of your own widget"
}

var (
	testKeyPattern = regexp.MustCompile(`^[123]x0{20,}[A-Z]{2}$`)
	keyPattern     = regexp.MustCompile(`^[\w-]+$`)
	// originPattern matches what a Content-Security-Policy can name.
	originPattern = regexp.MustCompile(`^https?://[A-Za-z0-9.-]+(:[0-9]+)?$`)
)

// Validate reports the first invalid value.
func (c Config) Validate() error {
	switch {
	case c.SiteKey == "" && c.Secret == "":
		return nil
	case c.SiteKey == "" || c.Secret == "":
		return errors.New("the captcha needs two keys: " +
			"--captcha-site-key, and --captcha-secret-file or PLACED_CAPTCHA_SECRET")
	case !keyPattern.MatchString(c.SiteKey) || !keyPattern.MatchString(c.Secret):
		return errors.New("a key of the captcha has only letters, digits, - and _: " +
			"copy it again from Cloudflare's dashboard")
	case c.SiteKey == c.Secret:
		return errors.New("the captcha's site key and secret key are the same: Cloudflare's dashboard shows two keys")
	case !originPattern.MatchString(c.Origin):
		return fmt.Errorf("--captcha-origin %q is not of the form https://host[:port]", c.Origin)
	}
	return oauth.CheckURL("--captcha-origin", c.Origin)
}
