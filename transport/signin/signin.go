// Package signin tells visitors how to sign in and who they are, and answers a sign-in by name.
// Package auth checks the credentials, and has the routes of the other ways to sign in.
//
// Programs for r/place of 2017 sign in here too. They send a form, and get the answer of that API.
//
// Begin with API.PostLogin.
package signin

import (
	"context"
	"mime"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/accounts"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Legacy is the API of 2017.
type Legacy interface {
	// SignIn returns the answer to a sign-in: the user and the cookie's value, or the reason of a refusal.
	SignIn(user board.UserID, cookie, refused string) any
}

// loginBytesMax bounds the body of a sign-in. The fields of a longer form count as empty.
const loginBytesMax = 1024

// Deps are the dependencies of an API.
type Deps struct {
	Auth       *auth.Authenticator
	Problems   *problem.Writer
	Settings   func() board.SettingsRecord
	UserStatus func(context.Context, board.UserID) (board.UserStatus, error)

	Legacy     Legacy                           // nil if the node lacks the API of 2017
	FailLegacy func(http.ResponseWriter, error) // answers with an error in the format of that API

	SignInURL string        // where people sign in, if that is another site
	Timeout   time.Duration // how long a request waits for its answer
}

// API holds the handlers. It is safe for concurrent use.
type API struct {
	deps Deps
}

// New returns an API.
func New(deps Deps) *API {
	return &API{deps: deps}
}

// Options says how people sign in. It is all that strangers learn about a private board.
type Options struct {
	Auth      auth.Mode           `json:"auth"`                  // the sign-in mode
	SignInURL string              `json:"sign_in_url,omitempty"` // where people sign in, when that is not here
	Accounts  []accounts.Provider `json:"accounts,omitempty"`
	Room      bool                `json:"room,omitempty"`    // newcomers need the room code
	Captcha   *captcha.Widget     `json:"captcha,omitempty"` // newcomers must solve it
	KeepNames bool                `json:"keep_names,omitempty"`
}

func (a *API) Options() Options {
	return Options{
		Auth: a.deps.Auth.Mode(), SignInURL: a.deps.SignInURL, Accounts: a.deps.Auth.Accounts.Providers(),
		Room: a.deps.Auth.Newcomers.RoomCode() != "", Captcha: a.deps.Auth.Captcha.Widget(), KeepNames: a.deps.Settings().KeepNames,
	}
}

// GetSignIn answers GET /api/v1/sign-in.
func (a *API) GetSignIn(w http.ResponseWriter, _ *http.Request) error {
	return httpjson.Write(w, http.StatusOK, a.Options())
}

// PostLogin answers POST /api/login/{name}, for this API and that of 2017.
func (a *API) PostLogin(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, loginBytesMax)
	in, err := a.deps.Auth.Names.Login(w, r, auth.PathName(r, "name"), r.FormValue("passwd"))
	if err != nil {
		return a.failLogin(w, r, err)
	}
	return a.writeLogin(w, r, in)
}

// Me is the answer to GET /api/v1/me.
type Me struct {
	User          board.UserID `json:"user"`                   // "" when not signed in; then the rest is missing
	DisplayName   board.Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	Anonymous     bool         `json:"anonymous"`
	Role          board.Role   `json:"role,omitempty"`
	Turn          uint64       `json:"turn,omitempty"`
	WaitMs        int64        `json:"wait_ms"`
	Turns         board.Turns  `json:"turns,omitzero"`            // only on a board that saves turns
	BannedUntilMs int64        `json:"banned_until_ms,omitempty"` // Unix milliseconds; board.BannedForever: without end
	Reason        string       `json:"reason,omitempty"`          // of the ban, if the moderators gave one
}

// GetMe answers GET /api/v1/me.
func (a *API) GetMe(w http.ResponseWriter, r *http.Request) error {
	who, err := a.deps.Auth.Identifier.Identify(r)
	if err != nil {
		a.deps.Auth.Issuer.DropBadCookie(w, r, who, err)
		return err
	}
	if who.User == "" {
		return httpjson.Write(w, http.StatusOK, Me{})
	}
	a.deps.Auth.Cookies.SetHint(w, r)
	ctx, cancel := context.WithTimeout(r.Context(), a.deps.Timeout)
	defer cancel()
	status, err := a.deps.UserStatus(ctx, who.User)
	if err != nil {
		return problem.Store(err)
	}
	if waitMs := a.deps.Auth.Newcomers.WaitMs(who, time.Now()); waitMs > status.WaitMs {
		status.WaitMs = waitMs
		if status.Turns != (board.Turns{}) {
			status.Turns = board.Turns{NextMs: waitMs}
		}
	}
	return httpjson.Write(w, http.StatusOK, Me{
		User: who.Name.Short(), DisplayName: who.Name.Long(), Anonymous: who.Anonymous, Role: who.Role, Turn: status.Turn,
		WaitMs: status.WaitMs, Turns: status.Turns, BannedUntilMs: status.BannedUntil, Reason: status.BanReason,
	})
}

// loginResponse is the response to a sign-in without a form body. It has the fields of both APIs.
type loginResponse struct {
	auth.SignedIn
	JSON any `json:"json"`
}

// formLoginResponse is the response to a sign-in with a form body, as 2017 clients send it.
type formLoginResponse struct {
	JSON any `json:"json"`
}

// isForm2017 reports whether a program of 2017 signs in.
func (a *API) isForm2017(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return a.deps.Legacy != nil && err == nil && (kind == "application/x-www-form-urlencoded" || kind == "multipart/form-data")
}

// PostLoginForm answers POST /api/login and /post/login, which name the user in a form of 2017.
func (a *API) PostLoginForm(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, loginBytesMax)
	r.SetPathValue("name", r.FormValue("user")) // a malformed form gives an empty name, which is refused
	return a.PostLogin(w, r)
}

// writeLogin answers a sign-in by name. A form gets the fields of the 2017 API, and other requests get those of both APIs.
func (a *API) writeLogin(w http.ResponseWriter, r *http.Request, in auth.SignedIn) error {
	if a.deps.Legacy == nil {
		return httpjson.Write(w, http.StatusOK, in)
	}
	a.deps.Auth.Cookies.Set2017(w, r, in.Token)
	answer := a.deps.Legacy.SignIn(in.ID, in.Token, "")
	if a.isForm2017(r) {
		return httpjson.Write(w, http.StatusOK, formLoginResponse{answer})
	}
	return httpjson.Write(w, http.StatusOK, loginResponse{in, answer})
}

// failLogin answers a refused sign-in with a form in the format of 2017. For other requests, it returns the error.
func (a *API) failLogin(w http.ResponseWriter, r *http.Request, err error) error {
	if !a.isForm2017(r) {
		return err
	}
	refusal := problem.From(err)
	if refusal.RetryAfterMs > 0 {
		a.deps.FailLegacy(w, refusal)
		return nil
	}
	a.deps.Problems.Count(refusal.Code)
	return httpjson.Write(w, http.StatusOK, formLoginResponse{a.deps.Legacy.SignIn("", "", refusal.Title)})
}
