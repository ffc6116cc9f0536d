package admin

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
	"github.com/placed-board/placed/transport/route"
)

func (a *API) peopleRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/people", Role: route.Moderator, Timeout: searchTimeout, Handle: a.getPeople},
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
func (a *API) getPeople(w http.ResponseWriter, r *http.Request) error {
	page, text := r.URL.Query().Get("page"), strings.TrimSpace(r.URL.Query().Get("search"))
	var search board.Name
	var alike []board.NameEntry
	var err error
	if text != "" {
		if search, err = names.Parse(text); err != nil {
			return problem.New(problem.BadRequest, "search: "+err.Error())
		}
		if alike, err = a.deps.Registry.Like(r.Context(), search); err != nil {
			return err
		}
	}
	part := strings.ToLower(string(search))
	found, next, err := a.deps.Registry.Search(r.Context(), func(entry *board.NameEntry) bool {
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
	return httpjson.Write(w, http.StatusOK, PeoplePage{a.withLinks(r, found), next})
}

// personRequest is the body of the routes that change one person.
type personRequest struct {
	User string `json:"user"`
	Name string `json:"name"` // only for a rename
	authorship
}

// PersonChanged is the answer to a rename or an erasure.
type PersonChanged struct {
	User        board.UserID `json:"user"` // the name from now on; as in all answers, it takes the place of the ID
	DisplayName board.Name   `json:"display_name,omitempty"`
}

// readPersonChange reads a personRequest. It leaves the name as it was sent.
func (a *API) readPersonChange(w http.ResponseWriter, r *http.Request) (c board.PersonChange, err error) {
	var body personRequest
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return c, err
	}
	c = board.PersonChange{Name: board.Name(body.Name), Staff: true, By: body.By, Why: body.Why}
	c.User, err = a.resolveKnownUser(r.Context(), body.User)
	return c, err
}

// postRename answers POST /people/rename. The old name leaves this node's answers at once, and those of others within a second.
func (a *API) postRename(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil && c.User != route.CallerOf(r).User {
		err = a.checkOutranks(r, c.User)
	}
	if err != nil {
		return err
	}
	if c.Name, err = names.Choose(string(c.Name)); err != nil {
		return problem.New(problem.UserName, err.Error())
	}
	other, known, err := a.userCalled(r.Context(), c.Name) // somebody may have painted under it without owning it
	if err != nil {
		return err
	}
	if known && other != c.User {
		return problem.New(problem.NameTaken, fmt.Sprintf("%q is taken", c.Name))
	}
	entry, err := a.deps.Registry.Rename(r.Context(), c)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("player renamed", "user", c.User, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, PersonChanged{entry.Name, entry.DisplayName})
}

// postErase answers POST /people/erase.
func (a *API) postErase(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil && c.User != route.CallerOf(r).User {
		err = a.checkNoHost(r, string(c.User))
	}
	if err != nil {
		return err
	}
	entry, err := a.deps.Registry.Erase(r.Context(), c)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("player erased", "now", entry.Name, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, PersonChanged{User: entry.Name})
}

// postNewLink answers POST /people/link with the person's new entry. Their old link ends, and their devices are signed out.
// On a board without links, it lets somebody in again whom the staff has signed out.
func (a *API) postNewLink(w http.ResponseWriter, r *http.Request) error {
	c, err := a.readPersonChange(w, r)
	if err == nil {
		err = a.checkNoHost(r, string(c.User))
	}
	if err != nil {
		return err
	}
	if !a.deps.Auth.Mode().HasLinks() {
		if err := a.deps.Registry.Refresh(r.Context()); err != nil {
			return err
		}
		if !a.deps.Registry.LockedOut(c.User) {
			return problem.New(problem.Refused, "this board has no links, and that player is not signed out")
		}
	}
	entry, err := a.deps.Registry.ReplaceLink(r.Context(), c)
	if err != nil {
		return a.deps.Auth.RegistryError(err)
	}
	a.log.Info("link replaced", "user", c.User, "by", c.By, "why", c.Why)
	return httpjson.Write(w, http.StatusOK, a.withLinks(r, []board.NameEntry{entry})[0])
}
