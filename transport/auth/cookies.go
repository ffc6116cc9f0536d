package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/transport/limit"
)

const (
	// CookieName is the prefix of the session cookie's name. Older boards use it without a suffix.
	// Browsers share cookies between ports, so two boards on one host would overwrite each other's.
	// That is why each board derives a suffix from its session key.
	CookieName = "placed_session"
	// HintCookie is the prefix of the hint: a cookie that tells the page that there is a session cookie, which
	// scripts cannot read. It holds no secret.
	// The page looks only for the prefix. If it finds the hint of another board, it makes one needless request.
	HintCookie = "placed.player"
	// cookie2017 is the session cookie of Reddit's API of 2017, which the board offers to old bots.
	cookie2017 = "reddit_session"
)

// sharedCookieNames are the session cookies without a suffix, which other boards on this host may set too.
var sharedCookieNames = []string{CookieName, cookie2017}

// Values of http.Cookie.MaxAge, which is in seconds.
const (
	deleteNow          = -1
	untilBrowserCloses = 0
	hintMaxAge         = int(tokenTTL / time.Second) // no session cookie lasts longer
)

// Cookies sets and deletes the board's cookies, all with the same attributes.
type Cookies struct {
	path         string
	alwaysSecure bool
	embedded     bool // other sites show the page in a frame
	signer       *Signer
	clients      *limit.Clients
}

func newCookies(cfg Config, deps Deps, signer *Signer) *Cookies {
	return &Cookies{
		path:         cfg.BasePath + "/",
		alwaysSecure: cfg.SecureCookies,
		embedded:     len(cfg.EmbedOrigins) > 0,
		signer:       signer,
		clients:      deps.Clients,
	}
}

// build returns a cookie that scripts cannot read.
// It is Secure if the client uses TLS, to this node or to a trusted proxy.
func (c *Cookies) build(r *http.Request, name, value string, maxAge int) *http.Cookie {
	cookie := &http.Cookie{
		Name:     name,
		Value:    value,
		Path:     c.path,
		MaxAge:   maxAge,
		HttpOnly: true,
		Secure:   c.alwaysSecure || r.TLS != nil || c.clients.Of(r).HTTPS,
		SameSite: http.SameSiteLaxMode,
	}
	if c.embedded && cookie.Secure { // frames of other sites get a cookie of their own
		cookie.SameSite = http.SameSiteNoneMode
		cookie.Partitioned = true
	}
	return cookie
}

func (c *Cookies) set(w http.ResponseWriter, r *http.Request, name, value string, maxAge int) {
	http.SetCookie(w, c.build(r, name, value, maxAge))
}

func (c *Cookies) delete(w http.ResponseWriter, r *http.Request, name string) {
	c.set(w, r, name, "", deleteNow)
}

// setSession sets the session cookie and the hint. They replace a session cookie without a suffix.
func (c *Cookies) setSession(w http.ResponseWriter, r *http.Request, token string, maxAge int) {
	c.set(w, r, c.signer.CookieName(), token, maxAge)
	c.writeHint(w, r, hintMaxAge)
	c.deleteShared(w, r, CookieName)
}

// Set2017 also stores a token in the cookie that programs of 2017 expect.
func (c *Cookies) Set2017(w http.ResponseWriter, r *http.Request, token string) {
	c.set(w, r, cookie2017, token, untilBrowserCloses)
}

// deleteSession deletes all session cookies of this board, and the hint.
func (c *Cookies) deleteSession(w http.ResponseWriter, r *http.Request) {
	c.delete(w, r, c.signer.CookieName())
	for _, name := range sharedCookieNames {
		c.deleteShared(w, r, name)
	}
	if hasCookie(r, c.hintName()) {
		c.writeHint(w, r, deleteNow)
	}
}

// deleteShared deletes one of the sharedCookieNames, if this board has set it.
func (c *Cookies) deleteShared(w http.ResponseWriter, r *http.Request, name string) {
	if _, ours := tokenInSharedCookie(r, name, c.signer); ours {
		c.delete(w, r, name)
	}
}

// SetHint sets the hint if a browser has a session cookie without it, because the session is older than the hint.
// Call it only for answers that caches do not share.
func (c *Cookies) SetHint(w http.ResponseWriter, r *http.Request) {
	if hasCookie(r, c.signer.CookieName()) && !hasCookie(r, c.hintName()) {
		c.writeHint(w, r, hintMaxAge)
	}
}

// writeHint sets or deletes the hint. The server does that, because Safari deletes a script's cookies after a week.
func (c *Cookies) writeHint(w http.ResponseWriter, r *http.Request, maxAge int) {
	hint := c.build(r, c.hintName(), "1", maxAge)
	hint.HttpOnly = false
	http.SetCookie(w, hint)
}

// hintName has the suffix of the session cookie, so that a sign-out leaves the hints of other boards.
func (c *Cookies) hintName() string {
	return HintCookie + strings.TrimPrefix(c.signer.CookieName(), CookieName)
}

func hasCookie(r *http.Request, name string) bool { return len(r.CookiesNamed(name)) > 0 }

// tokenInSharedCookie returns the token in one of the sharedCookieNames, if this board has signed it.
// The token may have expired.
func tokenInSharedCookie(r *http.Request, name string, signer *Signer) (token string, ok bool) {
	cookie, err := r.Cookie(name)
	if err != nil {
		return "", false
	}
	if _, err := signer.open(cookie.Value, time.Now()); errors.Is(err, errTokenForged) {
		return "", false
	}
	return cookie.Value, true
}
