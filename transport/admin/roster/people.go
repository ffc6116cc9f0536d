package roster

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// peoplePerPage is how many people a page lists, besides those whose name looks like the search text.
const peoplePerPage = 50

// People lists, renames and erases players, and gives them new links.
type People struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Users    *staff.UserFinder
	Log      *slog.Logger
}

// Routes returns the routes of people.
func (h *People) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/people", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: h.getPeople},
		{Method: "POST", Path: "/people/rename", Role: route.Moderator, Handle: h.postRename},
		{Method: "POST", Path: "/people/erase", Role: route.Host, Handle: h.postErase},
		{Method: "POST", Path: "/people/link", Role: route.Host, Handle: h.postNewLink},
	}
}

// PeoplePage is the answer to GET /people.
type PeoplePage struct {
	People []EntryWithLink `json:"people"`
	Next   string          `json:"next,omitempty"` // empty on the last page
}

// getPeople answers GET /people?search=TEXT&page=TOKEN with people whose name contains the text. The first page begins
// with the lookalikes: those whose whole name is the text, or looks like it. Finding them takes no scan, so a known
// name is found at once on a board of any size.
// With invited=false, it lists only the players who can sign in without an invite or a role.
func (h *People) getPeople(w http.ResponseWriter, r *http.Request) error {
	page := r.URL.Query().Get("page")
	var searched string // a names.SearchForm; "" matches everybody
	var lookalikes []board.NameEntry
	if text := strings.TrimSpace(r.URL.Query().Get("search")); text != "" {
		name, err := names.Parse(text)
		if err != nil {
			return staff.BadRequestf("search: %v", err)
		}
		searched = names.SearchForm(name)
		lookalikes, err = h.Registry.Directory.Like(r.Context(), name)
		if err != nil {
			return err
		}
	}
	isExcluded := func(board.NameEntry) bool { return false }
	if r.URL.Query().Get("invited") == "false" {
		isExcluded = func(entry board.NameEntry) bool { return !h.isUninvitedPlayer(&entry) }
	}
	lookalikes = slices.DeleteFunc(lookalikes, isExcluded)

	matches := func(entry *board.NameEntry) bool {
		listedFirst := slices.ContainsFunc(lookalikes, func(other board.NameEntry) bool { return other.ID == entry.ID })
		unusedInvite := entry.User == ""
		if unusedInvite || listedFirst || isExcluded(*entry) {
			return false
		}
		return strings.Contains(names.SearchForm(entry.FullName()), searched)
	}
	found, next, err := h.Registry.Directory.Search(r.Context(), matches, page, peoplePerPage)
	if errors.Is(err, board.ErrCursor) {
		return problem.New(problem.BadRequest, "page is not from this list. Start again from the first page")
	}
	if err != nil {
		return err
	}
	slices.SortFunc(found, func(a, b board.NameEntry) int { return cmp.Compare(a.Name.FoldName(), b.Name.FoldName()) })
	if page == "" {
		found = append(lookalikes, found...)
	}
	entries := withLinks(r, h.Registry.Directory, h.Auth, found)
	return httpjson.Write(w, http.StatusOK, PeoplePage{People: entries, Next: next})
}

// isUninvitedPlayer reports whether an entry is valid, has no role, and was made by the player.
func (h *People) isUninvitedPlayer(entry *board.NameEntry) bool {
	claimedInThisMode := entry.SignIn == string(h.Auth.Mode()) // an invite has no mode
	return claimedInThisMode && entry.RevokedMs == 0 && entry.Role == board.RoleNone
}

// personRequest is the body of the routes that change one person.
type personRequest struct {
	User string `json:"user"`
	Name string `json:"name"` // only for a rename
	staff.Authorship
}

// PersonChanged is the answer to a rename or an erasure.
type PersonChanged struct {
	User        board.UserID `json:"user"`                   // the name from now on, in the place of the ID
	DisplayName board.Name   `json:"display_name,omitempty"` // the whole name, if User is only its beginning
	NameStays   bool         `json:"name_stays,omitempty"`   // the erasure has only hidden a name
}

// readChange reads a personRequest, and finds its user. It does not check the new name.
func (h *People) readChange(w http.ResponseWriter, r *http.Request) (board.PersonChange, error) {
	var body personRequest
	if err := staff.ReadChange(w, r, &body); err != nil {
		return board.PersonChange{}, err
	}
	change := board.PersonChange{Name: board.Name(body.Name), Staff: true, By: body.By, Why: body.Why}
	change.User = h.Registry.ChangedEarlier(r.Context())
	if change.User != "" {
		return change, nil
	}
	var err error
	change.User, err = h.Users.Resolve(r.Context(), body.User)
	return change, err
}

// postRename answers POST /people/rename. This node hides the old name at once, and others within a second.
func (h *People) postRename(w http.ResponseWriter, r *http.Request) error {
	change, err := h.readChange(w, r)
	if err != nil {
		return err
	}
	if change.User != route.CallerOf(r).User {
		if err := staff.CheckOutranks(r, h.Registry, change.User); err != nil {
			return err
		}
	}
	change.Name, err = names.Choose(string(change.Name))
	if err != nil {
		return problem.New(problem.UserName, err.Error())
	}
	// Somebody may have painted under the new name without an entry in the registry.
	holder, err := h.Users.LookUp(r.Context(), change.Name)
	if err != nil {
		return err
	}
	if holder.Known && holder.User != change.User {
		return problem.New(problem.NameTaken, fmt.Sprintf("%q is taken", change.Name))
	}

	entry, err := h.Registry.Names.Rename(r.Context(), change)
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("player renamed", "user", change.User, "by", change.By, "why", change.Why)
	return httpjson.Write(w, http.StatusOK, PersonChanged{User: entry.Name, DisplayName: entry.DisplayName})
}

// postErase answers POST /people/erase.
func (h *People) postErase(w http.ResponseWriter, r *http.Request) error {
	change, err := h.readChange(w, r)
	if err != nil {
		return err
	}
	if change.User != route.CallerOf(r).User {
		if err := checkTargetsNoHost(r, h.Registry, string(change.User)); err != nil {
			return err
		}
	}
	entry, err := h.Registry.Erasures.Erase(r.Context(), change)
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("player erased", "now", entry.Name, "by", change.By, "why", change.Why)
	nameStays := h.Registry.Erasures.KeepsName(change.User)
	return httpjson.Write(w, http.StatusOK, PersonChanged{User: entry.Name, NameStays: nameStays})
}

// postNewLink answers POST /people/link with the person's new entry. Their old link ends, and their devices are signed
// out. On a board without links, the route has one use: it lets a player back in whom the staff has signed out.
func (h *People) postNewLink(w http.ResponseWriter, r *http.Request) error {
	change, err := h.readChange(w, r)
	if err != nil {
		return err
	}
	if err := checkTargetsNoHost(r, h.Registry, string(change.User)); err != nil {
		return err
	}
	if !h.Auth.Mode().HasLinks() && !h.Registry.IsRepeat(r.Context()) {
		if !h.Registry.Directory.LockedOut(change.User) {
			return problem.New(problem.Refused, "this board has no links, and that player is not signed out")
		}
	}
	entry, err := h.Registry.Links.Replace(r.Context(), change)
	if err != nil {
		return h.Auth.RegistryErrors.Problem(err)
	}
	h.Log.Info("link replaced", "user", change.User, "by", change.By, "why", change.Why)
	return httpjson.Write(w, http.StatusOK, withLink(r, h.Registry.Directory, h.Auth, entry))
}
