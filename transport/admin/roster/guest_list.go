package roster

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"unicode/utf8"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/guestlist"
	"github.com/placed-board/placed/services/people/pasted"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// Limits of a pasted list, which may have many other columns and rows. A longer one is refused.
const (
	guestListBytesMax = 1 << 20
	guestListLinesMax = 2000
)

// GuestList turns a pasted list, such as a class, into names that POST /invites accepts. It changes nothing.
type GuestList struct {
	Registry *people.Service
}

// Routes returns the routes that read a list.
func (h *GuestList) Routes() []route.Route {
	const timeout = staff.SearchTimeout
	return []route.Route{
		{
			Method: "POST", Path: "/invites/parse", Role: route.Host, Timeout: timeout,
			StoresNothing: true, Handle: h.postParse,
		},
		{
			Method: "POST", Path: "/invites/preview", Role: route.Host, Timeout: timeout,
			StoresNothing: true, Handle: h.postPreview,
		},
	}
}

// postParse answers POST /invites/parse with the guests in the order of the list. It refuses an unclear list.
func (h *GuestList) postParse(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Text string `json:"text"`
	}
	if err := httpjson.Read(w, r, guestListBytesMax, &body); err != nil {
		return err
	}
	list, err := guestlist.Read(body.Text, guestListLinesMax)
	if err != nil {
		return unusableList(err)
	}
	entries, err := list.EntriesByHeadings()
	if err != nil {
		return unusableList(err)
	}
	entries, err = guestlist.Guests(entries)
	if err != nil {
		return unusableList(err)
	}
	listed, err := listedNames(entries)
	if err != nil {
		return unusableList(err)
	}
	guests, err := h.nameGuests(r.Context(), listed)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, guests)
}

// listedNames returns the names of the entries that are guests, or an error if one request cannot invite them all.
func listedNames(entries []guestlist.Entry) ([]board.Name, error) {
	var listed []board.Name
	for _, entry := range entries {
		if entry.LeftOut == "" {
			listed = append(listed, entry.Name)
		}
	}
	if len(listed) > invitesPerRequestMax {
		return nil, fmt.Errorf("it has %d names: paste at most %d at a time", len(listed), invitesPerRequestMax)
	}
	return listed, nil
}

// GuestsPreview is the answer to POST /invites/preview.
type GuestsPreview struct {
	Guests  []ListedGuest `json:"guests"`
	LeftOut []LeftOutLine `json:"left_out"`
	Table   *pasted.Table `json:"table,omitempty"`
}

// LeftOutLine is a part of a pasted list that is not taken for a guest.
type LeftOutLine struct {
	Line   int              `json:"line"`
	Text   string           `json:"text"`
	Reason guestlist.Reason `json:"reason"`
	Name   board.Name       `json:"name,omitempty"` // a free name, in case it is a guest after all
}

// postPreview answers POST /invites/preview with the guests, and with every line that is left out.
func (h *GuestList) postPreview(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Text    string          `json:"text"`
		Columns []pasted.Column `json:"columns"`
	}
	if err := httpjson.Read(w, r, guestListBytesMax, &body); err != nil {
		return err
	}
	if err := pasted.CheckColumns(body.Columns, pasted.Name, pasted.FirstName, pasted.LastName); err != nil {
		return unusableList(err)
	}
	preview := GuestsPreview{Guests: []ListedGuest{}, LeftOut: []LeftOutLine{}}
	list, err := guestlist.Read(body.Text, guestListLinesMax)
	if errors.Is(err, guestlist.ErrNoNames) {
		return httpjson.Write(w, http.StatusOK, preview)
	}
	if err != nil {
		return longList(err)
	}
	if body.Columns == nil {
		body.Columns = list.Columns()
	}
	preview.Table = list.Table(body.Columns)
	entries, err := list.Entries(body.Columns)
	if err != nil {
		return longList(err)
	}
	if err := h.fill(r.Context(), &preview, entries); err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, preview)
}

// fill adds the entries to the preview. It also offers a free name for each left-out line that may be a guest.
// It names the guests first, so that their numbers do not depend on the lines that are left out.
func (h *GuestList) fill(ctx context.Context, preview *GuestsPreview, entries []guestlist.Entry) error {
	listed, err := listedNames(entries)
	if err != nil {
		return longList(err)
	}
	guestCount := len(listed)
	var offered []int // indexes of LeftOut, one for each further name of listed
	for _, entry := range entries {
		if entry.LeftOut == "" {
			continue
		}
		// nameGuests may have to add a number to the name, as in "Ann 2".
		hasRoomForNumber := utf8.RuneCountInString(string(entry.Name)) <= board.NameCharsMax-len(" 250")
		if entry.Name != "" && hasRoomForNumber && len(listed) < invitesPerRequestMax {
			listed = append(listed, entry.Name)
			offered = append(offered, len(preview.LeftOut))
		}
		line := LeftOutLine{Line: entry.Line, Text: pasted.Shorten(entry.Text), Reason: entry.LeftOut}
		preview.LeftOut = append(preview.LeftOut, line)
	}
	guests, err := h.nameGuests(ctx, listed)
	if err != nil {
		return err
	}
	preview.Guests = append(preview.Guests, guests[:guestCount]...)
	for i, guest := range slices.Backward(guests[guestCount:]) {
		line := offered[i]
		if guest.Invited { // the host has confirmed this name in an earlier list
			preview.Guests = slices.Insert(preview.Guests, guestCount, guest)
			preview.LeftOut = slices.Delete(preview.LeftOut, line, line+1)
		} else {
			preview.LeftOut[line].Name = guest.Name
		}
	}
	return nil
}

func unusableList(cause error) error {
	unusable := problem.New(problem.BadRequest, cause.Error())
	unusable.Title = "That list cannot be used."
	return unusable
}

func longList(cause error) error { return problem.New(problem.TooLarge, cause.Error()) }
