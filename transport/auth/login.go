package auth

import (
	"crypto/rand"
	"encoding/base32"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/problem"
)

// Sign-in with Open; provider.go and invite.go have the other modes. Everybody gets an anonymous identity, or chooses a name. Browsers get a
// signed cookie. Programs get the same token in the answer, and send it as "Authorization: Bearer <token>".

// SignedIn is the answer to signing in.
type SignedIn struct {
	User      board.UserID `json:"user"`
	Anonymous bool         `json:"anonymous"`
	Token     string       `json:"token"`
	ExpiresMs int64        `json:"expires_ms"` // Unix milliseconds
}

// issue makes a token and sets its cookie. Browsers keep the cookie of an anonymous user, who could not come back without it. The cookie of a
// chosen name ends with the browser session.
func (a *Authenticator) issue(w http.ResponseWriter, r *http.Request, who Identity) SignedIn {
	now := time.Now()
	expires := now.Add(tokenLife)
	if !who.Expires.IsZero() && who.Expires.Before(expires) {
		expires = who.Expires
	}
	token := a.signer.Seal(who.User, who.Anonymous, expires)
	maxAge := max(int(expires.Sub(now)/time.Second), 1)
	if a.cfg.Mode == Open && !who.Anonymous {
		maxAge = 0
	}
	http.SetCookie(w, a.cookie(r, token, maxAge))
	a.dropShared(w, r, CookieName) // the new one takes its place
	return SignedIn{User: who.User, Anonymous: who.Anonymous, Token: token, ExpiresMs: expires.UnixMilli()}
}

// newAnonymousUser returns a random name with 80 bits.
func newAnonymousUser() board.UserID {
	var b [10]byte
	rand.Read(b[:])
	return board.UserID(names.AnonymousPrefix + strings.ToLower(base32.StdEncoding.EncodeToString(b[:])))
}

// postAnonymous answers POST /api/v1/anonymous. Somebody who is signed in already stays who they are.
func (a *Authenticator) postAnonymous(w http.ResponseWriter, r *http.Request) {
	who, p := a.Identify(r)
	if p == nil && who.User != "" {
		problem.WriteJSON(w, http.StatusOK, a.issue(w, r, Identity{User: who.User, Anonymous: who.Anonymous}))
		return
	}
	if p := a.deps.Peers.TakeSignIn(r); p != nil {
		a.problems.Write(w, p)
		return
	}
	a.metrics.signIns[signInAnon].Inc()
	problem.WriteJSON(w, http.StatusOK, a.issue(w, r, Identity{User: newAnonymousUser(), Anonymous: true}))
}

// Login signs the client in under a name of its choice and sets the cookie. The caller writes the response.
func (a *Authenticator) Login(w http.ResponseWriter, r *http.Request, name string) (SignedIn, *problem.Problem) {
	user, p := a.userCalled(r, name)
	if p == nil {
		p = a.takeName(r)
	}
	if p != nil {
		return SignedIn{}, p
	}
	a.metrics.signIns[signInNamed].Inc()
	return a.issue(w, r, Identity{User: user}), nil
}

// Welcome gives a new anonymous identity to a browser that opens the page without one, and returns its user. It returns "" for
// other requests, and when the network's sign-in quota is used up.
func (a *Authenticator) Welcome(w http.ResponseWriter, r *http.Request) board.UserID {
	if !a.wantsIdentity(r) || a.deps.Peers.TakeSignIn(r) != nil {
		return ""
	}
	a.metrics.signIns[signInAnon].Inc()
	return a.issue(w, r, Identity{User: newAnonymousUser(), Anonymous: true}).User
}

// wantsIdentity reports whether a browser opens the page and nobody is signed in there. Programs ask for an identity if they
// want one.
func (a *Authenticator) wantsIdentity(r *http.Request) bool {
	if a.cfg.Mode != Open || r.Method != http.MethodGet || !opensPage(r) || r.Header.Get("Authorization") != "" {
		return false
	}
	who, p := a.Identify(r)
	return p != nil || who.User == ""
}

// opensPage reports whether a browser will show the answer as a page. Sec-Fetch-Dest alone does not tell: it is "empty" when the page's
// service worker passes the request on, "iframe" in a frame, and missing over plain HTTP. Then the media types do.
func opensPage(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Dest") == "document" || strings.Contains(r.Header.Get("Accept"), "text/html")
}

// postLogout answers POST /api/logout. Tokens are not remembered anywhere, so it is the browser that forgets.
func (a *Authenticator) postLogout(w http.ResponseWriter, r *http.Request) {
	a.dropCookies(w, r)
	w.Header().Set("Cache-Control", problem.CacheNone)
	w.WriteHeader(http.StatusNoContent)
}
