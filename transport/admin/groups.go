package admin

import (
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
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
		{Method: "DELETE", Path: "/groups/{group}", Role: route.Moderator, Handle: a.deleteGroup},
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

// deleteGroup answers DELETE /groups/{group}. It also settles the report about the group.
func (a *API) deleteGroup(w http.ResponseWriter, r *http.Request) error {
	id := board.GroupID(r.PathValue("group"))
	by, why, err := authorAndReason(r, r.URL.Query().Get("by"), r.URL.Query().Get("why"))
	if err == nil {
		err = a.deps.Moderation.RemoveGroup(r.Context(), id, by, why)
	}
	if err != nil {
		return groups.Problem(err)
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}
