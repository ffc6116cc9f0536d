package admin

import (
	"net/http"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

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
	httpjson.Write(w, http.StatusOK, response)
}

// postRoom answers POST /admin/v1/room: it makes a new code or turns it off. People who are signed in stay.
func (a *API) postRoom(w http.ResponseWriter, r *http.Request) {
	var body struct {
		On  *bool  `json:"on"`
		By  string `json:"by"`
		Why string `json:"why"`
	}
	p := httpjson.Read(w, r, BodyBytesMax, &body)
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
