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
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/people"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

// People handles the routes of this file.
type People struct {
	Registry *people.Service
	Auth     *auth.Authenticator
	Log      *slog.Logger
	Users    *staff.UserFinder
}

// Routes returns the table of routes.
func (a *People) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/people", Role: route.Moderator, Timeout: staff.SearchTimeout, Handle: a.getPeople},
		{Method: "POST", Path: "/people/rename", Role: route.Moderator, Handle: a.postRename},
		{Method: "POST", Path: "/people/erase", Role: route.Host, Handle: a.postErase},
		{Method: "POST", Path: "/people/link", Role: route.Host, Handle: a.postNewLink},
	}
}

// peoplePage is how many people a page lists, besides those whose name looks like the search text.
const peoplePage = 50

// PeoplePage is the answer to GET /people.
type PeoplePage struct {
	People []EntryWithLink `json:"people"`
	Next   string          `json:"next,omitempty"` // empty on the last page
}

// getPeople answers GET /people?search=TEXT&page=TOKEN with people whose name contains the text.
// The first page begins with those whose whole name looks like it, so a known name is found at once on a board of any size.
func (a *People) getPeople(w http.ResponseWriter, r *http.Request) error {
	page, text := r.URL.Query().Get("page"), strings.TrimSpace(r.URL.Query().Get("search"))
	var search board.Name
	var alike []board.NameEntry
	var err error
	if text != "" {
		if search, err = names.Parse(text); err != nil {
			return problem.New(problem.BadRequest, "search: "+err.Error())
		}
		if alike, err = a.Registry.Like(r.Context(), search); err != nil {
			return err
		}
	}
	part := strings.ToLower(string(search))
	found, next, err := a.Registry.Search(r.Context(), func(entry *board.NameEntry) bool {
		listed := slices.ContainsFunc(alike, func(other board.NameEntry) bool { return other.ID == entry.ID })
		return entry.User != "" && !listed && strings.Contains(strings.ToLower(string(entry.FullName())), part)
	}, page, peoplePage)
	if errors.Is(err, board.ErrCursor) {
		return problem.New(problem.BadRequest, "page is not from this list. Start again from the first page")
	}
	if err != nil {
		return err
	}
	slices.SortFunc(found, func(x, y board.NameEntry) int { return cmp.Compare(x.Name.FoldName(), y.Name.FoldName()) })
	if page == "" {
		found = append(alike, found...)
	}
	return httpjson.Write(w, http.StatusOK, PeoplePage{withLinks(r, a.Registry, a.Auth, found), next})
}

// personRequest is the body of the routes that change one person.
type personRequest struct {
	User string `json:"user"`
	Name string `json:"name"` // only for a rename
	staff.Authorship
}

// PersonChanged is the answer to a rename or an erasure.
type PersonChanged struct {
	User        board.UserID `json:"user"` // the name from now on; as in all answers, it takes the place of the ID
	DisplayName board.Name   `json:"display_name,omitempty"`
}

// readPersonChange reads a personRequest. It leaves the name as it was sent.
func (a *People) readPersonChange(w http.ResponseWriter, r *http.Request) (c board.PersonChange, err error) {
	var body personRequest
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return c, err
	}
	c = board.PersonChange{Name: board.Name(body.Name), Staff: true, By: body.By, Why: body.Why}
	c.User, err = a.Users.ResolveKnownUser(r.Context(), body.User)
	return c, err
}

// postRename answers POST /people/rename. The old name leaves this node's answers at once, and those of others within a second.
func (a *People) postRename(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil && c.User != route.CallerOf(r).User {
		err = staff.CheckOutranks(r, a.Registry, c.User)
	}
	if err != nil {
		return err
	}
	if c.Name, err = names.Choose(string(c.Name)); err != nil {
		return problem.New(problem.UserName, err.Error())
	}
	other, known, err := a.Users.UserCalled(r.Context(), c.Name) // somebody may have painted under it without owning it
	if err != nil {
		return err
	}
	if known && other != c.User {
		return problem.New(problem.NameTaken, fmt.Sprintf("%q is taken", c.Name))
	}
	entry, err := a.Registry.Rename(r.Context(), c)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("player renamed", "user", c.User, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, PersonChanged{entry.Name, entry.DisplayName})
}

// postErase answers POST /people/erase.
func (a *People) postErase(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil && c.User != route.CallerOf(r).User {
		err = checkNoHost(r, a.Registry, string(c.User))
	}
	if err != nil {
		return err
	}
	entry, err := a.Registry.Erase(r.Context(), c)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("player erased", "now", entry.Name, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, PersonChanged{User: entry.Name})
}

// postNewLink answers POST /people/link with the person's new entry. Their old link ends, and their devices are signed out.
// On a board without links, it lets somebody in again whom the staff has signed out.
func (a *People) postNewLink(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil {
		err = checkNoHost(r, a.Registry, string(c.User))
	}
	if err != nil {
		return err
	}
	if !a.Auth.Mode().HasLinks() {
		if err := a.Registry.Refresh(r.Context()); err != nil {
			return err
		}
		if !a.Registry.LockedOut(c.User) {
			return problem.New(problem.Refused, "this board has no links, and that player is not signed out")
		}
	}
	entry, err := a.Registry.ReplaceLink(r.Context(), c)
	if err != nil {
		return a.Auth.RegistryErrors.Problem(err)
	}
	a.Log.Info("link replaced", "user", c.User, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, withLinks(r, a.Registry, a.Auth, []board.NameEntry{entry})[0])
}
