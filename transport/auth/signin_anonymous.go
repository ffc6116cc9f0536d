package auth

import (
	"crypto/rand"
	"net/http"
	"strings"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/route"
)

// Browsers get a signed cookie. Programs get the same token in the answer, and send it as "Authorization: Bearer <token>".

// SignedIn is the answer to signing in.
type SignedIn struct {
	ID          board.UserID `json:"-"`
	User        board.UserID `json:"user"`                   // the name
	DisplayName board.Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	Anonymous   bool         `json:"anonymous"`
	Role        board.Role   `json:"role,omitempty"`
	Token       string       `json:"token"`
	ExpiresMs   int64        `json:"expires_ms"` // Unix milliseconds
}

// signIn turns a function that establishes an identity into a handler. kind labels the metric.
func (a *Authenticator) signIn(kind string, identify func(http.ResponseWriter, *http.Request) (Identity, error)) route.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		who, err := identify(w, r)
		if err != nil {
			return err
		}
		a.metrics.signIns[kind].Inc()
		return httpjson.Write(w, http.StatusOK, a.issue(w, r, who))
	}
}

// issue makes a token and sets its cookie. The cookie of a name that anybody may use ends with the browser session. Others last, because
// their users could not come back without them.
func (a *Authenticator) issue(w http.ResponseWriter, r *http.Request, who Identity) SignedIn {
	now := time.Now()
	if latest := now.Add(tokenTTL); who.Expires.IsZero() || who.Expires.After(latest) {
		who.Expires = latest
	}
	token := a.signer.Seal(who)
	a.deps.Networks.SignedIn(who.User, a.Origin(r))
	maxAge := max(int(who.Expires.Sub(now)/time.Second), 1)
	if a.cfg.Mode == Open && !who.Anonymous && who.entry == "" {
		maxAge = 0
	}
	http.SetCookie(w, a.cookie(r, token, maxAge))
	a.setHint(w, r, hintMaxAge)
	a.dropShared(w, r, CookieName) // the new one takes its place
	return SignedIn{
		ID: who.User, User: who.Name.Short(), DisplayName: who.Name.Long(), Anonymous: who.Anonymous, Role: who.Role,
		Token: token, ExpiresMs: who.Expires.UnixMilli(),
	}
}

// newAnonymous admits a newcomer under a random ID, which is also their name. visitor is the result of Authenticator.visitor.
func (a *Authenticator) newAnonymous(r *http.Request, visitor Identity) (Identity, error) {
	if who, ok := a.finishClaim(r, visitor); ok {
		return who, nil
	}
	var b [names.GeneratedIDBytes]byte
	rand.Read(b[:])
	who, err := a.admit(r, names.GeneratedID(b[:]))
	if err == nil {
		err = a.deps.Clients.TakeSignIn(r)
	}
	if err != nil {
		return Identity{}, err
	}
	a.metrics.signIns[signInAnon].Inc()
	a.deps.Registry.NoteNewUser(who.User)
	who.Anonymous = true
	return who, nil
}

// postAnonymous answers POST /api/v1/anonymous. Somebody who is signed in already stays who they are, with a fresh token.
func (a *Authenticator) postAnonymous(w http.ResponseWriter, r *http.Request) error {
	who, err := a.visitor(r)
	if err == nil && who.User == "" {
		who, err = a.newAnonymous(r, who)
	}
	if err != nil {
		return err
	}
	if who.Anonymous || !who.nameOnly() { // a name-only token may carry somebody else's name, so it is never renewed
		who.Expires = time.Time{}
	}
	return httpjson.Write(w, http.StatusOK, a.issue(w, r, who))
}

// Welcome gives a new anonymous identity to a browser that opens the page without one, and returns its user. It returns "" for
// other requests, when the room needs a code, and when the network is closed or has used up its sign-in quota.
func (a *Authenticator) Welcome(w http.ResponseWriter, r *http.Request) board.UserID {
	if a.cfg.Mode != Open || r.Method != http.MethodGet || !opensPage(r) || r.Header.Get("Authorization") != "" {
		return "" // programs ask for an identity if they want one
	}
	who, err := a.visitor(r)
	if err != nil || who.User != "" {
		return ""
	}
	if who, err = a.newAnonymous(r, who); err != nil {
		return ""
	}
	return a.issue(w, r, who).ID
}

// opensPage reports whether a browser will show the response as a page.
// It also checks Accept, because Sec-Fetch-Dest is "empty" through the service worker, "iframe" in a frame, and missing over plain HTTP.
func opensPage(r *http.Request) bool {
	return r.Header.Get("Sec-Fetch-Dest") == "document" || strings.Contains(r.Header.Get("Accept"), "text/html")
}

// postLogout answers POST /api/logout. The server stores no tokens, so it only deletes the cookies.
func (a *Authenticator) postLogout(w http.ResponseWriter, r *http.Request) error {
	a.dropCookies(w, r)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.WriteHeader(http.StatusNoContent)
	return nil
}
