package auth

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/transport/problem"
)

// CookieName is the prefix of the session cookie's name.
// The suffix is derived from the session key, because browsers share cookies between ports and two boards would overwrite each other's.
// Older boards use the name without a suffix.
const CookieName = "placed_session"

// cookie2017 is the session cookie of the 2017 API.
const cookie2017 = "reddit_session"

// cookie returns the session cookie. maxAge is in seconds: 0 lasts until the browser closes, and a negative value deletes it.
// The cookie is Secure if the client uses TLS, to this node or to a trusted proxy.
func (a *Authenticator) cookie(r *http.Request, token string, maxAge int) *http.Cookie {
	secure := a.cfg.SecureCookies || r.TLS != nil || a.deps.Clients.Of(r).HTTPS
	c := &http.Cookie{
		Name: a.signer.cookie, Value: token, Path: a.cfg.BasePath + "/", MaxAge: maxAge,
		HttpOnly: true, Secure: secure, SameSite: http.SameSiteLaxMode,
	}
	if len(a.cfg.EmbedOrigins) > 0 && secure {
		c.SameSite, c.Partitioned = http.SameSiteNoneMode, true // frames of other sites get a cookie of their own
	}
	return c
}

// HintCookie is the prefix of a cookie that tells the page about the session cookie, which scripts cannot read.
// It holds no secret. The page looks only for the prefix, so the hint of another board costs it one request.
const HintCookie = "placed.player"

// hintMaxAge is in seconds. No session cookie lasts longer.
const hintMaxAge = int(tokenTTL / time.Second)

// hintName has the suffix of the session cookie, so that a sign-out leaves the hints of other boards.
func (a *Authenticator) hintName() string {
	return HintCookie + strings.TrimPrefix(a.signer.cookie, CookieName)
}

// SetHint sets the hint if a browser has a session cookie without it, as after a sign-in at an older node.
// Call it only for answers that caches do not share.
func (a *Authenticator) SetHint(w http.ResponseWriter, r *http.Request) {
	if len(r.CookiesNamed(a.signer.cookie)) > 0 && len(r.CookiesNamed(a.hintName())) == 0 {
		a.setHint(w, r, hintMaxAge)
	}
}

// setHint sets or deletes the hint. The server does that, because Safari deletes a script's cookies after a week.
func (a *Authenticator) setHint(w http.ResponseWriter, r *http.Request, maxAge int) {
	c := a.cookie(r, "1", maxAge)
	c.Name, c.HttpOnly = a.hintName(), false
	http.SetCookie(w, c)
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
// refused and err are the results of Identify. The cookie of a visitor whose claim lost its answer is replaced instead.
// If the request has an Authorization header, Identify has refused that header and not the cookie, so the cookie stays.
func (a *Authenticator) DropBadCookie(w http.ResponseWriter, r *http.Request, refused Identity, err error) {
	if !problem.Is(err, problem.Token) || r.Header.Get("Authorization") != "" {
		return
	}
	if who, ok := a.finishClaim(r, refused); ok {
		a.issue(w, r, who)
	} else {
		a.dropCookies(w, r)
	}
}

// dropCookies deletes all session cookies of this board.
func (a *Authenticator) dropCookies(w http.ResponseWriter, r *http.Request) {
	http.SetCookie(w, a.cookie(r, "", -1))
	a.dropShared(w, r, CookieName)
	a.dropShared(w, r, cookie2017)
	if len(r.CookiesNamed(a.hintName())) > 0 {
		a.setHint(w, r, -1)
	}
}

// dropShared deletes a cookie whose name other boards share, if this board set it.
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
