package auth

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// SignedIn is the answer to signing in. Browsers also get the token as a cookie.
// Programs send it as "Authorization: Bearer <token>".
type SignedIn struct {
	ID          board.UserID `json:"-"`
	User        board.UserID `json:"user"`                   // the name
	DisplayName board.Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	Anonymous   bool         `json:"anonymous"`
	Role        board.Role   `json:"role,omitempty"`
	Token       string       `json:"token"`
	ExpiresMs   int64        `json:"expires_ms"` // Unix milliseconds
}

// Issuer gives a client the token of an identity, and takes it away again. Every way to sign in ends here.
type Issuer struct {
	mode    Mode
	signer  *Signer
	cookies *Cookies
	bans    *browserBans
	origins *Origins
	claims  *claims
	metrics *metrics
}

func newIssuer(cfg Config, parts *shared) *Issuer {
	return &Issuer{
		mode:    cfg.Mode,
		signer:  parts.signer,
		cookies: parts.cookies,
		bans:    parts.browserBans,
		origins: parts.origins,
		claims:  parts.claims,
		metrics: parts.metrics,
	}
}

// issue makes a token and sets its cookie.
func (i *Issuer) issue(w http.ResponseWriter, r *http.Request, who Identity) SignedIn {
	now := time.Now()
	latest := now.Add(tokenTTL)
	if who.Expires.IsZero() || who.Expires.After(latest) {
		who.Expires = latest
	}
	token := i.signer.Seal(who)
	i.origins.recordSignIn(r, who)

	// Most people could not come back without their cookie, so it lasts as long as the token.
	maxAge := max(int(who.Expires.Sub(now)/time.Second), 1)
	anybodyMayUseName := i.mode == Open && !who.Anonymous && !who.hasEntry()
	if anybodyMayUseName {
		maxAge = untilBrowserCloses
	}
	i.cookies.setSession(w, r, token, maxAge)
	i.bans.remember(w, r, who.User)
	return SignedIn{
		ID:          who.User,
		User:        who.Name.Short(),
		DisplayName: who.Name.Long(),
		Anonymous:   who.Anonymous,
		Role:        who.Role,
		Token:       token,
		ExpiresMs:   who.Expires.UnixMilli(),
	}
}

// signIn is issue for a new sign-in, which it counts under the label kind.
func (i *Issuer) signIn(w http.ResponseWriter, r *http.Request, kind string, who Identity) SignedIn {
	i.metrics.signIns[kind].Inc()
	return i.issue(w, r, who)
}

// signInFunc checks a request to sign in, and returns the identity that the client may have.
type signInFunc func(http.ResponseWriter, *http.Request) (Identity, error)

// signInHandler returns a handler that calls check, and answers with SignedIn.
func (i *Issuer) signInHandler(kind string, check signInFunc) route.Handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		who, err := check(w, r)
		if err != nil {
			return err
		}
		return httpjson.Write(w, http.StatusOK, i.signIn(w, r, kind, who))
	}
}

// DropBadCookie deletes an invalid session cookie, so that the next request counts as not signed in and is not refused.
// refused and err are the results of Identify.
// An anonymous visitor who has claimed a name, but never got the answer, gets the new cookie instead.
func (i *Issuer) DropBadCookie(w http.ResponseWriter, r *http.Request, refused Identity, err error) {
	if !problem.Is(err, problem.Token) {
		return
	}
	if r.Header.Get("Authorization") != "" {
		return // Identify has refused that header, and not the cookie
	}
	if who, ok := i.claims.recoverLost(r.Context(), refused); ok {
		i.issue(w, r, who)
		return
	}
	i.signOut(w, r)
}

// signOut deletes the session cookies. The browser remembers the user, in case of a ban.
func (i *Issuer) signOut(w http.ResponseWriter, r *http.Request) {
	i.cookies.deleteSession(w, r)
	i.bans.remember(w, r, "")
}

// signOutErased is signOut for a user who has erased themselves. The browser forgets them, unless they are banned.
func (i *Issuer) signOutErased(w http.ResponseWriter, r *http.Request, erased Identity) {
	i.cookies.deleteSession(w, r)
	i.cookies.deletePass(w, r)
	i.bans.forget(w, r, erased)
}

// postLogout answers POST /api/logout. The server stores no tokens, so it only changes the cookies.
func (i *Issuer) postLogout(w http.ResponseWriter, r *http.Request) error {
	i.signOut(w, r)
	i.cookies.deletePass(w, r)
	w.Header().Set("Cache-Control", httpjson.CacheNone)
	w.WriteHeader(http.StatusNoContent)
	return nil
}
