package roster

import (
	"fmt"
	"net/http"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// guestListBytesMax bounds a pasted list, which may have many other columns. A longer one gets 413.
const guestListBytesMax = 1 << 20

// GuestList turns a pasted list, such as a class, into names that POST /invites accepts. It changes nothing.
type GuestList struct {
	Registry *people.Service
	// Parse returns the names in a list or a table. It is optional; without it, lists are refused.
	Parse func(text string) ([]board.Name, error)
}

// Routes returns the route that reads a list.
func (h *GuestList) Routes() []route.Route {
	return []route.Route{
		{Method: "POST", Path: "/invites/parse", Role: route.Host, Timeout: staff.SearchTimeout, Handle: h.postParse},
	}
}

// postParse answers POST /invites/parse with the guests in the order of the list.
func (h *GuestList) postParse(w http.ResponseWriter, r *http.Request) error {
	if h.Parse == nil {
		return problem.New(problem.Refused, "this server cannot read lists of names")
	}
	var body struct {
		Text string `json:"text"`
	}
	if err := httpjson.Read(w, r, guestListBytesMax, &body); err != nil {
		return err
	}
	listed, err := h.Parse(body.Text)
	if err != nil {
		return unusableList(err)
	}
	if len(listed) > invitesPerRequestMax {
		const format = "it has %d names: paste at most %d at a time"
		return unusableList(fmt.Errorf(format, len(listed), invitesPerRequestMax))
	}
	guests, err := h.nameGuests(r.Context(), listed)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, guests)
}

func unusableList(cause error) error {
	unusable := problem.New(problem.BadRequest, cause.Error())
	unusable.Title = "That list cannot be used."
	return unusable
}
