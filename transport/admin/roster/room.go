package roster

import (
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Room handles the routes of this file.
type Room struct {
	Registry  *people.Service
	Auth      *auth.Authenticator
	Log       *slog.Logger
	PublicURL func() string
}

// Routes returns the table of routes.
func (a *Room) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/room", Role: route.Host, Handle: a.getRoom},
		{Method: "POST", Path: "/room", Role: route.Host, Handle: a.postRoom},
	}
}

// roomResponse is the answer of /room.
type roomResponse struct {
	Code string `json:"code"` // as "K7PQ-M2XD"; "" if newcomers need none
	Link string `json:"link"` // the page, with the code if there is one
}

// getRoom answers GET /room.
func (a *Room) getRoom(w http.ResponseWriter, _ *http.Request) error {
	response := roomResponse{Link: a.PublicURL() + "/"}
	if code := a.Auth.Newcomers.RoomCode(); code != "" {
		response = roomResponse{Code: code[:len(code)/2] + "-" + code[len(code)/2:], Link: response.Link + auth.RoomMark + code}
	}
	return httpjson.Write(w, http.StatusOK, response)
}

// postRoom answers POST /room: it makes a new code or turns it off. People who are signed in stay.
func (a *Room) postRoom(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		On *bool `json:"on"`
		staff.Authorship
	}
	err := staff.ReadChange(w, r, staff.BodyBytesMax, &body)
	switch {
	case err != nil:
	case body.On == nil:
		err = problem.New(problem.BadRequest, `send "on": true for a new code, or false for none`)
	case !a.Auth.Mode().HasNewcomers():
		err = problem.New(problem.Refused, "a room code works only with --auth=open or --auth=accounts")
	}
	if err != nil {
		return err
	}
	if err := a.Registry.SetRoom(r.Context(), *body.On, body.By, body.Why); err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("room code changed", "on", *body.On, "by", body.By, "why", body.Why)
	return a.getRoom(w, r)
}
