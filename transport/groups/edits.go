package groups

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
	"github.com/placed-board/placed/transport/auth"
	"github.com/placed-board/placed/transport/httpjson"
	"github.com/placed-board/placed/transport/problem"
)

const (
	// tilesToFound is how many tiles a player must have placed to found a group. The staff needs none.
	tilesToFound = 5
	// templateBytesMax bounds the body of a request with a picture, whose tiles are Base64. A longer one gets 413.
	templateBytesMax = 2 * board.TemplateTilesMax
)

// tilesNeeded returns how many more tiles somebody must place to found a group.
// While players wait for the opening, they cannot place and need none.
// A pause does not count, because moderators pause during raids.
func (a *API) tilesNeeded(ctx context.Context, who auth.Identity) (int, error) {
	if who.Role != board.RoleNone {
		return 0, nil
	}
	if settings := a.deps.Settings(); settings.Frozen && !settings.Paused {
		switch over, err := a.deps.Groups.EventHasClosed(ctx); {
		case err != nil:
			return 0, problem.Store(err)
		case !over:
			return 0, nil
		}
	}
	status, err := a.deps.UserStatus(ctx, who.User)
	if err != nil {
		return 0, problem.Store(err)
	}
	return tilesToFound - int(min(status.Turn-1, tilesToFound)), nil
}

// postGroup answers POST /api/v1/groups.
func (a *API) postGroup(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	name, err := a.readGroupName(w, r, who)
	if err != nil {
		return err
	}
	needed, err := a.tilesNeeded(r.Context(), who)
	if err != nil {
		return err
	}
	if needed > 0 {
		detail := fmt.Sprintf("founding a group takes %d placed tiles. Place %d more", tilesToFound, needed)
		return problem.New(problem.Forbidden, detail)
	}
	client := a.deps.Clients.Of(r)
	counted := !client.Unlimited && who.Role == board.RoleNone
	if counted {
		if err := a.foundings.Take(client.Network()); err != nil {
			return err
		}
	}
	id, err := a.deps.Groups.Found(r.Context(), who.User, name)
	if err != nil && counted && !errors.Is(err, board.ErrUnknown) {
		a.foundings.Refund(client.Network())
	}
	if err != nil {
		return err
	}
	return a.writeGroup(w, r, id)
}

// readName returns the only field of a body.
func readName(w http.ResponseWriter, r *http.Request) (string, error) {
	var body struct {
		Name string `json:"name"`
	}
	err := httpjson.Read(w, r, bodyBytesMax, &body)
	return body.Name, err
}

func (a *API) readGroupName(w http.ResponseWriter, r *http.Request, who auth.Identity) (board.Name, error) {
	text, err := readName(w, r)
	if err != nil {
		return "", err
	}
	name, err := ParseName(text)
	if err != nil {
		return "", err
	}
	if who.Role == board.RoleNone && names.IsStaffTitle(name) {
		return "", problem.New(problem.Reserved, "")
	}
	return name, a.deps.Blocklist.Check(r.Context(), string(name))
}

// ParseName applies the rules for the names of players to that of a group. The error is a problem.
// It allows the titles of the staff, which only the staff may give to a group.
func ParseName(text string) (board.Name, error) {
	name, err := names.Choose(text)
	if errors.Is(err, names.ErrReserved) {
		return "", problem.New(problem.Reserved, "")
	}
	if err != nil {
		return "", problem.New(problem.UserName, err.Error())
	}
	return name, nil
}

// putName answers PUT /api/v1/groups/{group}/name.
func (a *API) putName(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	name, err := a.readGroupName(w, r, who)
	if err == nil {
		err = a.deps.Groups.Rename(r.Context(), groupOf(r), who.User, name)
	}
	return a.writeOutcome(w, r, err)
}

// putListed answers PUT /api/v1/groups/{group}/listed.
func (a *API) putListed(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	var body struct {
		Listed *bool `json:"listed"`
	}
	if err := httpjson.Read(w, r, bodyBytesMax, &body); err != nil {
		return err
	}
	if body.Listed == nil {
		return problem.New(problem.BadRequest, `send "listed" as true or false`)
	}
	return a.writeOutcome(w, r, a.deps.Groups.SetListed(r.Context(), groupOf(r), who.User, *body.Listed))
}

// writeOutcome answers an edit with its error, or else with the group.
func (a *API) writeOutcome(w http.ResponseWriter, r *http.Request, err error) error {
	if err != nil {
		return err
	}
	return a.writeGroup(w, r, groupOf(r))
}

// deleteGroup answers DELETE /api/v1/groups/{group}.
func (a *API) deleteGroup(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	if err := a.deps.Groups.Dissolve(r.Context(), groupOf(r), who.User); err != nil {
		return err
	}
	w.WriteHeader(http.StatusNoContent)
	return nil
}

// postFounder answers POST /api/v1/groups/{group}/founder.
func (a *API) postFounder(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	return a.writeOutcome(w, r, a.deps.Groups.TakeOver(r.Context(), groupOf(r), who.User))
}

// postEditor answers POST /api/v1/groups/{group}/editors.
func (a *API) postEditor(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	name, err := readName(w, r)
	if err != nil {
		return err
	}
	editor, err := a.namedMember(r, who, name)
	if err == nil {
		err = a.deps.Groups.AddEditor(r.Context(), groupOf(r), who.User, editor)
	}
	return a.writeOutcome(w, r, err)
}

// deleteEditor answers DELETE /api/v1/groups/{group}/editors?name=NAME.
func (a *API) deleteEditor(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	editor, err := a.namedMember(r, who, r.URL.Query().Get("name"))
	if err == nil {
		err = a.deps.Groups.RemoveEditor(r.Context(), groupOf(r), who.User, editor)
	}
	return a.writeOutcome(w, r, err)
}

// namedMember returns the user who has a name now, or "". If just one editor or follower of the request's group has the
// name in some letter case, or without full-width characters, it returns that one.
func (a *API) namedMember(r *http.Request, who auth.Identity, text string) (board.UserID, error) {
	name, err := names.Existing(text)
	switch {
	case err != nil:
		return "", problem.New(problem.UserName, err.Error())
	case names.IsGenerated(name.Short()):
		return "", problem.New(problem.Refused, "an editor needs a name. Ask the player to choose one")
	}
	for _, spelling := range slices.Compact([]board.Name{name, names.Narrow(name)}) {
		members, err := a.membersCalled(r, who, spelling)
		if err != nil {
			return "", problem.Store(err)
		}
		if len(members) == 1 {
			return members[0], nil
		}
	}
	return a.deps.Names.Directory.UserCalled(r.Context(), name)
}

// membersCalled returns the editors and followers of the request's group who have a name, in some letter case.
func (a *API) membersCalled(r *http.Request, who auth.Identity, name board.Name) ([]board.UserID, error) {
	alike, err := a.deps.Names.Directory.Like(r.Context(), name)
	if err != nil {
		return nil, err
	}
	members := a.deps.Groups.Members(groupOf(r), who.User, func(user board.UserID) bool {
		isUser := func(entry board.NameEntry) bool { return entry.User == user }
		idMatches := strings.EqualFold(string(user), string(name)) // a user without an entry has their ID as a name
		return idMatches || slices.ContainsFunc(alike, isUser)
	})
	called, err := a.deps.Names.Directory.NamesOf(r.Context(), members)
	if err != nil {
		return nil, err
	}
	hasOtherName := func(user board.UserID) bool { return !strings.EqualFold(string(called[user]), string(name)) }
	return slices.DeleteFunc(members, hasOtherName), nil
}

// putTemplate answers PUT /api/v1/groups/{group}/templates/{template}.
func (a *API) putTemplate(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	var edit board.TemplateEdit
	err := httpjson.Read(w, r, templateBytesMax, &edit)
	if problem.Is(err, problem.TooLarge) {
		const format = "a template has at most %d tiles, such as 256x256. Make it smaller, or split it"
		return problem.New(problem.TooLarge, fmt.Sprintf(format, board.TemplateTilesMax))
	}
	if err != nil {
		return err
	}
	if err := a.checkTitle(r, edit.Title); err != nil {
		return err
	}
	settings := a.deps.Settings().Settings
	err = a.deps.Groups.PutTemplate(r.Context(), groupOf(r), who.User, r.PathValue("template"), edit, &settings)
	return a.writeOutcome(w, r, err)
}

// checkTitle refuses a new title with a blocked word. A template may keep the title that it has.
func (a *API) checkTitle(r *http.Request, title string) error {
	hasTitle := func(t board.Template) bool { return t.ID == r.PathValue("template") && t.Title == title }
	tooLong := utf8.RuneCountInString(title) > board.TemplateTitleCharsMax // the service refuses it
	if tooLong || slices.ContainsFunc(a.deps.Groups.Known(groupOf(r)).Templates, hasTitle) {
		return nil
	}
	return a.deps.Blocklist.Check(r.Context(), title)
}

// deleteTemplate answers DELETE /api/v1/groups/{group}/templates/{template}?version=N.
func (a *API) deleteTemplate(w http.ResponseWriter, r *http.Request, who auth.Identity) error {
	version, err := strconv.ParseUint(r.URL.Query().Get("version"), 10, 64)
	if err != nil {
		return problem.New(problem.BadRequest, "send the template's version in the query")
	}
	err = a.deps.Groups.DeleteTemplate(r.Context(), groupOf(r), who.User, r.PathValue("template"), version)
	return a.writeOutcome(w, r, err)
}
