package admin

import (
	"net/http"

	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) roomRoutes() []route.Route {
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
func (a *API) getRoom(w http.ResponseWriter, _ *http.Request) error {
	response := roomResponse{Link: a.deps.PublicURL() + "/"}
	if code := a.deps.Auth.RoomCode(); code != "" {
		response = roomResponse{Code: code[:len(code)/2] + "-" + code[len(code)/2:], Link: response.Link + auth.RoomMark + code}
	}
	return httpjson.Write(w, http.StatusOK, response)
}

// postRoom answers POST /room: it makes a new code or turns it off. People who are signed in stay.
func (a *API) postRoom(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		On *bool `json:"on"`
		authorship
	}
	err := readChange(w, r, BodyBytesMax, &body)
	switch {
	case err != nil:
	case body.On == nil:
		err = problem.New(problem.BadRequest, `send "on": true for a new code, or false for none`)
	case !a.deps.Auth.Mode().HasNewcomers():
		err = problem.New(problem.Refused, "a room code works only with --auth=open or --auth=accounts")
	}
	if err != nil {
		return err
	}
	if err := a.deps.Registry.SetRoom(r.Context(), *body.On, body.By, body.Why); err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("room code changed", "on", *body.On, "by", body.By, "why", body.Why)
	return a.getRoom(w, r)
}
