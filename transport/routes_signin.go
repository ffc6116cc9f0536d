package transport

import (
	"mime"
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/auth/captcha"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

// Auth returns the server's authenticator.
func (s *Server) Auth() *auth.Authenticator { return s.auth }

// signInOptions says how people sign in. It is all that strangers learn about a private board.
type signInOptions struct {
	Auth      auth.Mode       `json:"auth"`                  // the sign-in mode
	SignInURL string          `json:"sign_in_url,omitempty"` // where people sign in, when that is not here
	Accounts  []auth.Provider `json:"accounts,omitempty"`
	Room      bool            `json:"room,omitempty"`    // newcomers need the room code
	Captcha   *captcha.Widget `json:"captcha,omitempty"` // newcomers must solve it
	KeepNames bool            `json:"keep_names,omitempty"`
}

func (s *Server) signInOptions() signInOptions {
	return signInOptions{
		Auth: s.cfg.Auth, SignInURL: s.cfg.SignInURL, Accounts: s.auth.Providers(),
		Room: s.auth.RoomCode() != "", Captcha: s.auth.Captcha(), KeepNames: s.deps.Board.Settings().KeepNames,
	}
}

// getSignIn answers GET /api/v1/sign-in.
func (s *Server) getSignIn(w http.ResponseWriter, _ *http.Request) error {
	return httpjson.Write(w, http.StatusOK, s.signInOptions())
}

// postLogin answers POST /api/login/{name}, for this API and that of 2017.
func (s *Server) postLogin(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, placementBytesMax)
	in, err := s.auth.Login(w, r, auth.PathName(r, "name"), r.FormValue("passwd"))
	if err != nil {
		return s.failLogin(w, r, err)
	}
	return s.writeLogin(w, r, in)
}

// meResponse is the answer to GET /api/v1/me.
type meResponse struct {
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

// getMe answers GET /api/v1/me.
func (s *Server) getMe(w http.ResponseWriter, r *http.Request) error {
	who, err := s.auth.Identify(r)
	if err != nil {
		s.auth.DropBadCookie(w, r, who, err)
		return err
	}
	if who.User == "" {
		return httpjson.Write(w, http.StatusOK, meResponse{})
	}
	s.auth.SetHint(w, r)
	ctx, cancel := s.readContext(r)
	defer cancel()
	status, err := s.deps.Placer.UserStatus(ctx, who.User)
	if err != nil {
		return problem.Store(err)
	}
	if waitMs := s.auth.NewcomerWaitMs(who, time.Now()); waitMs > status.WaitMs {
		status.WaitMs = waitMs
		if status.Turns != (board.Turns{}) {
			status.Turns = board.Turns{NextMs: waitMs}
		}
	}
	return httpjson.Write(w, http.StatusOK, meResponse{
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
func (s *Server) isForm2017(r *http.Request) bool {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	return s.legacy != nil && err == nil && (kind == "application/x-www-form-urlencoded" || kind == "multipart/form-data")
}

// postLoginForm answers POST /api/login and /post/login, which name the user in a form of 2017.
func (s *Server) postLoginForm(w http.ResponseWriter, r *http.Request) error {
	r.Body = http.MaxBytesReader(w, r.Body, placementBytesMax)
	r.SetPathValue("name", r.FormValue("user")) // a malformed form gives an empty name, which is refused
	return s.postLogin(w, r)
}

// writeLogin answers a sign-in by name. A form gets the fields of the 2017 API, and other requests get those of both APIs.
func (s *Server) writeLogin(w http.ResponseWriter, r *http.Request, in auth.SignedIn) error {
	if s.legacy == nil {
		return httpjson.Write(w, http.StatusOK, in)
	}
	s.auth.SetCookie2017(w, r, in.Token)
	answer := s.legacy.SignIn(in.ID, in.Token, "")
	if s.isForm2017(r) {
		return httpjson.Write(w, http.StatusOK, formLoginResponse{answer})
	}
	return httpjson.Write(w, http.StatusOK, loginResponse{in, answer})
}

// failLogin answers a refused sign-in with a form in the format of 2017. For other requests, it returns the error.
func (s *Server) failLogin(w http.ResponseWriter, r *http.Request, err error) error {
	if !s.isForm2017(r) {
		return err
	}
	refusal := problem.From(err)
	if refusal.RetryAfterMs > 0 {
		s.failLegacy(w, refusal)
		return nil
	}
	s.problems.Count(refusal.Code)
	return httpjson.Write(w, http.StatusOK, formLoginResponse{s.legacy.SignIn("", "", refusal.Title)})
}
