package admin

import (
	"errors"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/transport/groups"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/internal/naming"
	"github.com/placed-board/placed/transport/route"
)

// groupsListedMax is how many groups a list has. The staff finds smaller ones by a search.
const groupsListedMax = 200

func (a *API) groupRoutes() []route.Route {
	return []route.Route{
		{Method: "GET", Path: "/groups", Role: route.Moderator, Handle: a.getGroups},
		{Method: "GET", Path: "/groups/{group}", Role: route.Moderator, Handle: a.getGroup},
		{Method: "DELETE", Path: "/groups/{group}", Role: route.Moderator, Handle: a.deleteGroup},
		{Method: "POST", Path: "/groups/{group}/restore", Role: route.Moderator, Handle: a.postGroupRestore},
		{Method: "PUT", Path: "/groups/{group}/name", Role: route.Moderator, Handle: a.putGroupName},
		{Method: "PUT", Path: "/groups/{group}/founder", Role: route.Host, Timeout: searchTimeout, Handle: a.putFounder},
		{Method: "DELETE", Path: "/groups/{group}/templates/{template}", Role: route.Moderator, Handle: a.deleteTemplate},
	}
}

// getGroups answers GET /groups?search=TEXT.
func (a *API) getGroups(w http.ResponseWriter, r *http.Request) error {
	list, err := a.deps.Groups.List(r.Context(), func(*board.Group) bool { return true })
	if err != nil {
		return groups.Problem(err)
	}
	if text := r.URL.Query().Get("search"); text != "" {
		list = searchGroups(list, text)
	}
	return httpjson.Write(w, http.StatusOK, listWithNames(r.Context(), a, naming.Namer.GroupSummary, list[:min(len(list), groupsListedMax)]))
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
func (a *API) getGroup(w http.ResponseWriter, r *http.Request) error {
	details, err := a.deps.Groups.Details(r.Context(), groupOf(r))
	if err != nil {
		return groups.Problem(err)
	}
	return httpjson.Write(w, http.StatusOK, withNames(r.Context(), a, naming.Namer.GroupDetails, details))
}

// deleteGroup answers DELETE /groups/{group}?why=TEXT.
func (a *API) deleteGroup(w http.ResponseWriter, r *http.Request) error {
	return a.decideByQuery(w, r, board.GroupDecision{Kind: board.GroupRemoved})
}

// deleteTemplate answers DELETE /groups/{group}/templates/{template}?why=TEXT.
func (a *API) deleteTemplate(w http.ResponseWriter, r *http.Request) error {
	return a.decideByQuery(w, r, board.GroupDecision{Kind: board.GroupTemplateDeleted, Template: r.PathValue("template")})
}

// postGroupRestore answers POST /groups/{group}/restore.
func (a *API) postGroupRestore(w http.ResponseWriter, r *http.Request) error {
	var body authorship
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	return a.decideOnGroup(w, r, board.GroupDecision{Kind: board.GroupRestored, By: body.By, Why: body.Why})
}

// putGroupName answers PUT /groups/{group}/name.
func (a *API) putGroupName(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		Name string `json:"name"`
		authorship
	}
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	name, err := groups.ParseName(body.Name, true)
	if err != nil {
		return err
	}
	return a.decideOnGroup(w, r, board.GroupDecision{Kind: board.GroupRenamed, Name: name, By: body.By, Why: body.Why})
}

// putFounder answers PUT /groups/{group}/founder.
func (a *API) putFounder(w http.ResponseWriter, r *http.Request) error {
	var body struct {
		User string `json:"user"`
		authorship
	}
	if err := readChange(w, r, BodyBytesMax, &body); err != nil {
		return err
	}
	founder, err := a.resolveKnownUser(r.Context(), body.User)
	if err != nil {
		return err
	}
	decision := board.GroupDecision{Kind: board.GroupHandedOver, Founder: founder, By: body.By, Why: body.Why}
	return a.decideOnGroup(w, r, decision)
}

// decideByQuery is decideOnGroup for a request without a body.
func (a *API) decideByQuery(w http.ResponseWriter, r *http.Request, d board.GroupDecision) (err error) {
	if d.By, d.Why, err = authorAndReason(r, r.URL.Query().Get("by"), r.URL.Query().Get("why")); err != nil {
		return err
	}
	return a.decideOnGroup(w, r, d)
}

// decideOnGroup carries out a decision about the request's group, and answers 204.
func (a *API) decideOnGroup(w http.ResponseWriter, r *http.Request, d board.GroupDecision) error {
	d.Group = groupOf(r)
	switch err := a.deps.Moderation.DecideOnGroup(r.Context(), d); {
	case errors.Is(err, feature.ErrWaiting):
		return err // unlike players, the staff is told which node is older
	case err != nil:
		return groups.Problem(err)
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
