package auth

import (
	"errors"
	"net/http"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// CookieName begins the name of the session cookie. The rest comes from the session key (signer.cookie), because browsers send a cookie
// to all ports of a host: two boards with the same name would take each other's away. Older boards set a cookie with this name alone.
const CookieName = "placed_session"

// cookie2017 is the session cookie of the 2017 API.
const cookie2017 = "reddit_session"

// cookie returns the session cookie; maxAge in seconds: 0 lasts until the browser closes, below 0 deletes it. One that is
// asked for over TLS, here or at a trusted proxy, never goes out without.
func (a *Authenticator) cookie(r *http.Request, token string, maxAge int) *http.Cookie {
	secure := a.cfg.SecureCookies || r.TLS != nil || a.deps.Peers.Of(r).HTTPS
	c := &http.Cookie{
		Name: a.signer.cookie, Value: token, Path: a.cfg.BasePath + "/", MaxAge: maxAge,
		HttpOnly: true, Secure: secure, SameSite: http.SameSiteLaxMode,
	}
	if len(a.cfg.EmbedOrigins) > 0 && secure {
		c.SameSite, c.Partitioned = http.SameSiteNoneMode, true // frames of other sites get a cookie of their own
	}
	return c
}

// sharedCookie returns the token in a cookie whose name other boards on this host use, too; "" unless this board signed it.
func (a *Authenticator) sharedCookie(r *http.Request, name string) string {
	cookie, err := r.Cookie(name)
	if err != nil {
		return ""
	}
	if _, err := a.signer.open(cookie.Value, time.Now()); errors.Is(err, errTokenForged) {
		return ""
	}
	return cookie.Value
}

// DropBadCookie deletes an invalid cookie, so that the next request counts as not signed in instead of being refused.
func (a *Authenticator) DropBadCookie(w http.ResponseWriter, r *http.Request, p *problem.Problem) {
	if p.Code == problem.Token {
		a.dropCookies(w, r)
	}
}

// dropCookies has the browser forget all cookies of this board.
func (a *Authenticator) dropCookies(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, a.cookie(r, "", -1))
	a.dropShared(w, r, CookieName)
	a.dropShared(w, r, cookie2017)
}

// dropShared has the browser forget a cookie that this board set under a name that others use, too.
func (a *Authenticator) dropShared(w http.ResponseWriter, r *http.Request, name string) {
	if a.sharedCookie(r, name) != "" {
		c := a.cookie(r, "", -1)
		c.Name = name
		http.SetCookie(w, c)
	}
}

// SetCookie2017 also stores the token in the cookie that programs of 2017 expect.
func (a *Authenticator) SetCookie2017(w http.ResponseWriter, r *http.Request, token string) {
	c := a.cookie(r, token, 0)
	c.Name = cookie2017
	http.SetCookie(w, c)
}
