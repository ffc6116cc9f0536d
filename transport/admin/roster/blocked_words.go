package roster

import (
	"context"
	"net/http"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/services/people/groups"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/admin/internal/staff"
	"github.com/placed-board/placed/transport/blocklist"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/route"
)

// blockedNamesMax is how many names with a blocked word are listed. The answer says if there are more.
const blockedNamesMax = 200

// BlockedWords shows the blocked words, and the existing names that have one. The settings change the words.
type BlockedWords struct {
	Filter    *blocklist.Filter
	Directory *people.Directory
	Users     staff.Users
	Groups    *groups.Service
}

// Routes returns the routes of blocked words.
func (h *BlockedWords) Routes() []route.Route {
	const path, timeout = "/blocked-words", staff.SearchTimeout
	return []route.Route{
		{Method: "GET", Path: path, Role: route.Host, Handle: h.getWords},
		{Method: "GET", Path: path + "/names", Role: route.Host, Timeout: timeout, Handle: h.getNames},
		{
			Method: "POST", Path: path + "/preview", Role: route.Host, Timeout: timeout,
			StoresNothing: true, Handle: h.postPreview,
		},
	}
}

// getWords answers GET /blocked-words. The ID lets a client that edits the words notice another change of them.
func (h *BlockedWords) getWords(w http.ResponseWriter, r *http.Request) error {
	id := h.Filter.ID()
	list, err := h.Filter.ListWithID(r.Context(), id)
	if err != nil {
		return err
	}
	return httpjson.Write(w, http.StatusOK, map[string]string{"id": id, "text": list.String()})
}

// BlockedNames is the answer to GET /blocked-words/names.
type BlockedNames struct {
	Names []BlockedName `json:"names"`
	More  bool          `json:"more"`
}

// BlockedName is an existing name that has a blocked word.
type BlockedName struct {
	Kind      string        `json:"kind"` // "player", "group" or "template"
	Name      string        `json:"name"`
	Word      string        `json:"word"`
	Group     board.GroupID `json:"group,omitempty"`
	GroupName board.Name    `json:"group_name,omitempty"`
	Template  string        `json:"template,omitempty"`
}

// getNames answers GET /blocked-words/names. Groups come first, because more people see their names.
func (h *BlockedWords) getNames(w http.ResponseWriter, r *http.Request) error {
	list, err := h.Filter.List(r.Context())
	if err != nil {
		return err
	}
	found, err := h.findInGroups(r.Context(), list)
	if err != nil {
		return err
	}
	players, err := h.findPlayers(r.Context(), list)
	if err != nil {
		return err
	}
	for _, name := range players {
		found = append(found, BlockedName{Kind: "player", Name: name, Word: list.Find(name)})
	}
	answer := BlockedNames{Names: found[:min(len(found), blockedNamesMax)], More: len(found) > blockedNamesMax}
	return httpjson.Write(w, http.StatusOK, answer)
}

// findInGroups returns the groups and templates whose names have a blocked word.
func (h *BlockedWords) findInGroups(ctx context.Context, list *names.Blocklist) ([]BlockedName, error) {
	all, err := h.Groups.List(ctx, func(*board.Group) bool { return true })
	if err != nil {
		return nil, err
	}
	found := []BlockedName{}
	for _, group := range all {
		check := func(kind, name, template string) {
			if word := list.Find(name); word != "" {
				found = append(found, BlockedName{
					Kind: kind, Name: name, Word: word, Group: group.ID, GroupName: group.Name, Template: template,
				})
			}
		}
		check("group", string(group.Name), "")
		for _, template := range h.Groups.Known(group.ID).Templates {
			check("template", template.Title, template.ID)
		}
	}
	return found, nil
}

// findPlayers returns the players' names that have a blocked word, sorted. It stops beyond blockedNamesMax.
func (h *BlockedWords) findPlayers(ctx context.Context, list *names.Blocklist) ([]string, error) {
	isBlocked := func(entry *board.NameEntry) bool {
		name := entry.FullName()
		return !names.IsAssigned(name) && list.Find(string(name)) != ""
	}
	var found []string
	for page := ""; len(found) <= blockedNamesMax; {
		owners, next, err := h.Directory.Search(ctx, isBlocked, page, blockedNamesMax+1)
		if err != nil {
			return nil, err
		}
		for _, entry := range owners {
			found = append(found, string(entry.FullName()))
		}
		if next == "" {
			break
		}
		page = next
	}

	// The registry does not list those who paint under a name without owning it, such as the users of a proxy.
	entryOf := func(user board.UserID) *board.NameEntry {
		entry, _ := h.Directory.JournalEntryOf(user) // it has the current name even if there is no entry
		return &entry
	}
	hasBlockedName := func(user board.UserID) bool { return isBlocked(entryOf(user)) }
	painters, err := h.Users.FindUsers(ctx, hasBlockedName, blockedNamesMax+1)
	if err != nil {
		return nil, err
	}
	for _, user := range painters {
		found = append(found, string(entryOf(user).FullName()))
	}
	slices.Sort(found)
	return slices.Compact(found), nil
}
