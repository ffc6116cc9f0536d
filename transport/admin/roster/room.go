package roster

import (
	"log/slog"
	"net/http"

	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Room shows and changes the room code, which newcomers must enter to join the board.
type Room struct {
	Registry  *people.Service
	Auth      *auth.Authenticator
	PublicURL func() string // the page's address
	Log       *slog.Logger
}

// Routes returns the routes of the room code.
func (h *Room) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/room", Role: route.Host, Handle: h.getRoom},
		{Method: "POST", Path: "/room", Role: route.Host, Handle: h.postRoom},
	}
}

// roomResponse is the answer of /room.
type roomResponse struct {
	Code string `json:"code"` // as "K7PQ-M2XD"; "" if newcomers need none
	Link string `json:"link"` // the page, with the code if there is one
	// ProjectorPass lets a projector watch the board while it is private. Only a host gets one.
	ProjectorPass string `json:"projector_pass,omitempty"`
}

// getRoom answers GET /room.
func (h *Room) getRoom(w http.ResponseWriter, r *http.Request) error {
	response := roomResponse{Link: h.PublicURL() + "/", ProjectorPass: h.Auth.Signer().ProjectorPass(auth.IdentityOf(r))}
	if code := h.Auth.Newcomers.RoomCode(); code != "" {
		half := len(code) / 2
		response.Code = code[:half] + "-" + code[half:]
		response.Link += auth.RoomMark + code
	}
	return httpjson.Write(w, http.StatusOK, response)
}

// postRoom answers POST /room: it makes a new code or turns it off. People who are signed in stay.
func (h *Room) postRoom(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		On *bool `json:"on"`
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, &body); err != nil {
		return err
	}
	if body.On == nil {
		return problem.New(problem.BadRequest, `send "on": true for a new code, or false for none`)
	}
	if !h.Auth.Mode().HasNewcomers() {
		return problem.New(problem.Refused, "a room code works only with --auth=open or --auth=accounts")
	}
	if !*body.On && h.Auth.Identifier.AccessWith(false).NeedsRoomCode() {
		return problem.New(problem.Refused,
			"only the room code keeps strangers out of this private board. Make the board public first")
	}
	if err := h.Registry.Room.Set(r.Context(), *body.On, body.By, body.Why); err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("room code changed", "on", *body.On, "by", body.By, "why", body.Why)
	return h.getRoom(w, r)
}
