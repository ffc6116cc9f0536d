package transport

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// Auth returns the server's authenticator.
func (s *Server) Auth() *auth.Authenticator { return s.auth }

// postLogin answers POST /api/login/{name}, for this API and that of 2017.
func (s *Server) postLogin(w http.ResponseWriter, r *http.Request) {
	r.Body = http.MaxBytesReader(w, r.Body, placementBytesMax)
	in, p := s.auth.Login(w, r, auth.PathName(r, "name"), r.FormValue("passwd"))
	if p != nil {
		s.failLogin(w, r, p)
		return
	}
	s.writeLogin(w, r, in)
}

// meResponse is the answer to GET /api/v1/me.
type meResponse struct {
	User          board.UserID `json:"user"` // "" when not signed in; then the rest is missing
	Anonymous     bool         `json:"anonymous"`
	Role          board.Role   `json:"role,omitempty"`
	Turn          uint64       `json:"turn,omitempty"`
	WaitMs        int64        `json:"wait_ms"`
	BannedUntilMs int64        `json:"banned_until_ms,omitempty"` // Unix milliseconds; board.BannedForever: without end
	Reason        string       `json:"reason,omitempty"`          // of the ban, if the moderators gave one
}

// getMe answers GET /api/v1/me.
func (s *Server) getMe(w http.ResponseWriter, r *http.Request) {
	who, p := s.auth.Identify(r)
	if p != nil {
		s.auth.DropBadCookie(w, r, p)
		s.problems.Write(w, p)
		return
	}
	if who.User == "" {
		problem.WriteJSON(w, http.StatusOK, meResponse{})
		return
	}
	ctx, cancel := s.readContext(r)
	defer cancel()
	status, err := s.deps.Placer.UserStatus(ctx, who.User)
	if err != nil {
		s.problems.WriteStoreError(w, r, err)
		return
	}
	problem.WriteJSON(w, http.StatusOK, meResponse{
		User: who.User, Anonymous: who.Anonymous, Role: who.Role, Turn: status.Turn,
		WaitMs: max(status.WaitMs, s.auth.NewcomerWaitMs(who, time.Now())), BannedUntilMs: status.BannedUntil, Reason: status.BanReason,
	})
}
