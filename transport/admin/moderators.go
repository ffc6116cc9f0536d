package admin

import (
	"net/http"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/problem"
)

// getModerators answers GET /admin/v1/moderators.
func (a *API) getModerators(w http.ResponseWriter, r *http.Request) {
	problem.WriteJSON(w, http.StatusOK, a.invitations(r, a.deps.Roles.Moderators()))
}

// postModerator answers POST /admin/v1/moderators with the entry of the name. Other nodes follow within a second.
func (a *API) postModerator(w http.ResponseWriter, r *http.Request) {
	request, p := a.readRoleRequest(w, r)
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	entry, err := a.deps.Roles.SetRole(r.Context(), request)
	if err != nil {
		a.deps.Auth.WriteInviteError(w, r, err)
		return
	}
	a.log.Info("role changed", "user", entry.Name, "role", entry.Role, "by", request.By, "why", request.Why)
	problem.WriteJSON(w, http.StatusOK, a.invitations(r, []board.Invite{entry})[0])
}

func (a *API) readRoleRequest(w http.ResponseWriter, r *http.Request) (q board.RoleRequest, p *problem.Problem) {
	if p = problem.ReadJSON(w, r, BodyBytesMax, &q); p != nil {
		return q, p
	}
	if _, err := a.deps.Roles.Owner(q.Name); err != nil { // an owner's name may have an older spelling
		if q.Name, err = names.Choose(string(q.Name)); err != nil {
			return q, problem.New(problem.UserName, err.Error())
		}
	}
	if q.ExpiresMs != 0 && (q.ExpiresMs <= time.Now().UnixMilli() || q.ExpiresMs > board.BannedForever) {
		return q, problem.New(problem.BadRequest, "expires_ms is not in the future; leave it out for a role without end")
	}
	if p = a.checkNotSelf(r, string(q.Name)); p != nil {
		return q, p
	}
	q.By, q.Why, p = authorAndReason(r, q.By, q.Why)
	return q, p
}

// roomResponse is the answer of /admin/v1/room.
type roomResponse struct {
	Code string `json:"code"` // as "K7PQ-M2XD"; "" if newcomers need none
	Link string `json:"link"` // the page, with the code if there is one
}

// getRoom answers GET /admin/v1/room.
func (a *API) getRoom(w http.ResponseWriter, _ *http.Request) {
	response := roomResponse{Link: a.deps.PublicURL() + "/"}
	if code := a.deps.Auth.RoomCode(); code != "" {
		response = roomResponse{Code: code[:len(code)/2] + "-" + code[len(code)/2:], Link: response.Link + auth.RoomMark + code}
	}
	problem.WriteJSON(w, http.StatusOK, response)
}

// postRoom answers POST /admin/v1/room: it makes a new code or turns it off. People who are signed in stay.
func (a *API) postRoom(w http.ResponseWriter, r *http.Request) {
	var body struct {
		On  *bool  `json:"on"`
		By  string `json:"by"`
		Why string `json:"why"`
	}
	p := problem.ReadJSON(w, r, BodyBytesMax, &body)
	switch {
	case p != nil:
	case body.On == nil:
		p = problem.New(problem.BadRequest, `send "on": true for a new code, or false for none`)
	case !a.deps.Auth.Mode().HasNewcomers():
		p = problem.New(problem.Refused, "a room code works only with --auth=open or --auth=accounts")
	default:
		body.By, body.Why, p = authorAndReason(r, body.By, body.Why)
	}
	if p != nil {
		a.problems.Write(w, p)
		return
	}
	if err := a.deps.Invites.SetRoom(r.Context(), *body.On, body.By, body.Why); err != nil {
		a.deps.Auth.WriteInviteError(w, r, err)
		return
	}
	a.log.Info("room code changed", "on", *body.On, "by", body.By, "why", body.Why)
	a.getRoom(w, r)
}
