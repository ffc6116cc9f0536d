package moderate

import (
	"errors"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/moderation"
	"github.com/placed-board/placed/people"
	peoplegroups "github.com/placed-board/placed/people/groups"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// groupsListedMax is how many groups a list has. The staff finds smaller ones by a search.
const groupsListedMax = 200

// Groups handles the routes of this file.
type Groups struct {
	Registry   *people.Service
	Moderation *moderation.Service
	Groups     *peoplegroups.Service
	Users      *staff.UserFinder
}

// Routes returns the table of routes.
func (a *Groups) Routes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/groups", Role: route.Moderator, Handle: a.getGroups},
		{Method: "GET", Path: "/groups/{group}", Role: route.Moderator, Handle: a.getGroup},
		{Method: "DELETE", Path: "/groups/{group}", Role: route.Moderator, Handle: a.deleteGroup},
		{Method: "POST", Path: "/groups/{group}/restore", Role: route.Moderator, Handle: a.postGroupRestore},
		{Method: "PUT", Path: "/groups/{group}/name", Role: route.Moderator, Handle: a.putGroupName},
		{Method: "PUT", Path: "/groups/{group}/founder", Role: route.Host, Timeout: staff.SearchTimeout, Handle: a.putFounder},
		{Method: "DELETE", Path: "/groups/{group}/templates/{template}", Role: route.Moderator, Handle: a.deleteTemplate},
	}
}

// getGroups answers GET /groups?search=TEXT.
func (a *Groups) getGroups(w http.ResponseWriter, r *http.Request) error {
	list, err := a.Groups.List(r.Context(), func(*board.Group) bool { return true })
	if err != nil {
		return groups.Problem(err)
	}
	if text := r.URL.Query().Get("search"); text != "" {
		list = searchGroups(list, text)
	}
	return httpjson.Write(w, http.StatusOK, staff.ListWithNames(r.Context(), a.Registry, naming.Namer.GroupSummary, list[:min(len(list), groupsListedMax)]))
}

// searchGroups returns the group with an ID, or else those whose name contains the text. So no name can pass for another group's ID.
func searchGroups(list []board.GroupSummary, text string) []board.GroupSummary {
	if i := slices.IndexFunc(list, func(g board.GroupSummary) bool { return string(g.ID) == text }); i >= 0 {
		return list[i : i+1]
	}
	matches := names.Search(text)
	return slices.DeleteFunc(list, func(g board.GroupSummary) bool { return !matches(string(g.Name)) })
}

func groupOf(r *http.Request) board.GroupID { return board.GroupID(r.PathValue("group")) }

// getGroup answers GET /groups/{group} with the group and its authors.
func (a *Groups) getGroup(w http.ResponseWriter, r *http.Request) error {
	details, err := a.Groups.Details(r.Context(), groupOf(r))
	if err != nil {
		return groups.Problem(err)
	}
	return httpjson.Write(w, http.StatusOK, staff.WithNames(r.Context(), a.Registry, naming.Namer.GroupDetails, details))
}

// deleteGroup answers DELETE /groups/{group}?why=TEXT.
func (a *Groups) deleteGroup(w http.ResponseWriter, r *http.Request) error {
	return a.decideByQuery(w, r, board.GroupDecision{Kind: board.GroupRemoved})
}

// deleteTemplate answers DELETE /groups/{group}/templates/{template}?why=TEXT.
func (a *Groups) deleteTemplate(w http.ResponseWriter, r *http.Request) error {
	return a.decideByQuery(w, r, board.GroupDecision{Kind: board.GroupTemplateDeleted, Template: r.PathValue("template")})
}

// postGroupRestore answers POST /groups/{group}/restore.
func (a *Groups) postGroupRestore(w http.ResponseWriter, r *http.Request) error {
	var body staff.Authorship
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	return a.decideOnGroup(w, r, board.GroupDecision{Kind: board.GroupRestored, By: body.By, Why: body.Why})
}

// putGroupName answers PUT /groups/{group}/name.
func (a *Groups) putGroupName(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Name string `json:"name"`
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	name, err := groups.ParseName(body.Name, true)
	if err != nil {
		return err
	}
	return a.decideOnGroup(w, r, board.GroupDecision{Kind: board.GroupRenamed, Name: name, By: body.By, Why: body.Why})
}

// putFounder answers PUT /groups/{group}/founder.
func (a *Groups) putFounder(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		User string `json:"user"`
		staff.Authorship
	}
	if err := staff.ReadChange(w, r, staff.BodyBytesMax, &body); err != nil {
		return err
	}
	founder, err := a.Users.ResolveKnownUser(r.Context(), body.User)
	if err != nil {
		return err
	}
	decision := board.GroupDecision{Kind: board.GroupHandedOver, Founder: founder, By: body.By, Why: body.Why}
	return a.decideOnGroup(w, r, decision)
}

// decideByQuery is decideOnGroup for a request without a body.
func (a *Groups) decideByQuery(w http.ResponseWriter, r *http.Request, d board.GroupDecision) (err error) {
	if d.By, d.Why, err = staff.AuthorAndReason(r, r.URL.Query().Get("by"), r.URL.Query().Get("why")); err != nil {
		return err
	}
	return a.decideOnGroup(w, r, d)
}

// decideOnGroup carries out a decision about the request's group, and answers 204.
func (a *Groups) decideOnGroup(w http.ResponseWriter, r *http.Request, d board.GroupDecision) error {
	d.Group = groupOf(r)
	switch err := a.Moderation.DecideOnGroup(r.Context(), d); {
	case errors.Is(err, feature.ErrWaiting):
		return err // unlike players, the staff is told which node is older
	case err != nil:
		return groups.Problem(err)
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
