// Package signin tells visitors how to sign in and who they are, and answers a sign-in by name.
// Package auth checks the credentials, and has the routes of the other ways to sign in.
//
// Programs for r/place of 2017 sign in here too. They send a form, and get the answer of that API.
//
// Begin with API.PostLogin.
package signin

import (
	"context"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/player"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/accounts"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// API2017 is the API of 2017.
type API2017 interface {
	// SignIn returns the answer to a sign-in: the user and the cookie's value, or the reason of a refusal.
	SignIn(user board.UserID, cookie, refused string) any
}

// Deps are the dependencies of an API.
type Deps struct {
	Auth         *auth.Authenticator
	Problems     *problem.Writer
	Settings     func() board.SettingsRecord
	PlayerStatus func(context.Context, board.UserID, player.Facts) (board.UserStatus, error)

	API2017  API2017                          // nil if the node lacks the API of 2017
	Fail2017 func(http.ResponseWriter, error) // answers with an error in the format of that API

	// Addresses returns the page's addresses for guests, or nil if the sender of the request may not know them.
	Addresses func(*http.Request) []string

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

// Options says how people sign in. A private board tells nothing else to those who are not signed in.
type Options struct {
	Auth      auth.Mode           `json:"auth"`                  // the sign-in mode
	SignInURL string              `json:"sign_in_url,omitempty"` // where people sign in, when that is not here
	Accounts  []accounts.Provider `json:"accounts,omitempty"`
	Room      bool                `json:"room,omitempty"`    // newcomers need the room code
	RoomID    string              `json:"room_id,omitempty"` // changes with the room code
	Captcha   *captcha.Widget     `json:"captcha,omitempty"` // newcomers must solve it
	KeepNames bool                `json:"keep_names,omitempty"`
	// InvitesOnly means that newcomers need an invite, although the mode is open or accounts.
	InvitesOnly bool `json:"invites_only,omitempty"`
}

// Options returns how people sign in at the moment.
func (a *API) Options() Options {
	return Options{
		Auth:        a.deps.Auth.Mode(),
		SignInURL:   a.deps.SignInURL,
		Accounts:    a.deps.Auth.Accounts.Providers(),
		Room:        a.deps.Auth.Newcomers.RoomCode() != "",
		RoomID:      a.deps.Auth.Newcomers.RoomID(),
		Captcha:     a.deps.Auth.Captcha.Widget(),
		KeepNames:   a.deps.Settings().KeepNames,
		InvitesOnly: a.deps.Auth.Identifier.Access().HasGuestList(),
	}
}

// signInResponse is the answer to GET /api/v1/sign-in.
type signInResponse struct {
	Options
	Addresses []string `json:"addresses,omitzero"` // for a projector on the node's own machine
}

// GetSignIn answers GET /api/v1/sign-in.
func (a *API) GetSignIn(w http.ResponseWriter, r *http.Request) error {
	return httpjson.Write(w, http.StatusOK, signInResponse{Options: a.Options(), Addresses: a.deps.Addresses(r)})
}
