package roster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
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

// ListedGuest is one guest of a pasted list.
type ListedGuest struct {
	Listed  board.Name `json:"listed"`  // the name in the list
	Name    board.Name `json:"name"`    // Listed, with a number if somebody else has that name
	Invited bool       `json:"invited"` // Name has a valid invite already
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
	guests := make([]ListedGuest, len(listed))
	earlier := names.NewIndex()
	for i, name := range listed {
		guests[i], err = h.nameGuest(r.Context(), name, earlier)
		if err != nil {
			return err
		}
		earlier.Add(guests[i].Name)
	}
	return httpjson.Write(w, http.StatusOK, guests)
}

// nameGuest gives a guest the first of "Ann", "Ann 2", "Ann 3" and so on that is free or has an invite.
// It skips the names of the list's earlier guests. So a list gives the same names when it is pasted again.
func (h *GuestList) nameGuest(ctx context.Context, listed board.Name, earlier *names.Index) (ListedGuest, error) {
	for number := 1; number <= invitesPerRequestMax; number++ {
		name, err := numbered(listed, number)
		if err != nil {
			break
		}
		if len(earlier.Like(name)) > 0 {
			continue
		}
		guest := ListedGuest{Listed: listed, Name: name}
		err = h.Registry.Names.CheckFree(ctx, name)
		if !errors.Is(err, board.ErrNameTaken) {
			return guest, err
		}
		guest.Invited, err = h.isInvited(ctx, name)
		if guest.Invited || err != nil {
			return guest, err
		}
	}
	return ListedGuest{}, unusableList(fmt.Errorf("%q is taken, also with a number: shorten or change it", listed))
}

func numbered(name board.Name, number int) (board.Name, error) {
	if number == 1 {
		return name, nil
	}
	return names.Choose(fmt.Sprintf("%s %d", name, number))
}

// isInvited reports whether a name belongs to a guest with a valid invite. The staff's links do not count.
func (h *GuestList) isInvited(ctx context.Context, name board.Name) (bool, error) {
	alike, err := h.Registry.Directory.Like(ctx, name)
	return slices.ContainsFunc(alike, func(entry board.NameEntry) bool {
		isInvite := entry.SignIn == "" && entry.Role == board.RoleNone // only a claimed name has a sign-in mode
		isValid := entry.RevokedMs == 0 && !entry.Expired(time.Now().UnixMilli())
		return isInvite && isValid && names.Same(entry.FullName(), name)
	}), err
}

func unusableList(cause error) error {
	unusable := problem.New(problem.BadRequest, cause.Error())
	unusable.Title = "That list cannot be used."
	return unusable
}
