package groups

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/names"
)

// This file decides which changes by players are allowed.
// Each decide method returns the event to append, or nil if nothing would change.

func refused(format string, args ...any) error {
	return fmt.Errorf("%w: %s", board.ErrRefused, fmt.Sprintf(format, args...))
}

var (
	errJournalFull = refused("this board's groups accept no more changes. Tell the host")
	errErased      = fmt.Errorf("%w: this player was erased", board.ErrNotAllowed)
	errNotFounder  = fmt.Errorf("%w: only the group's founder can do that", board.ErrNotAllowed)
)

// editable returns a group if the user is among its editors, and edits are possible.
func (st *state) editable(id board.GroupID, user board.UserID) (*group, error) {
	g := st.shown[id]
	switch {
	case g == nil:
		return nil, board.ErrNoGroup
	case !g.active.isEditor(user):
		return nil, fmt.Errorf("%w: only the group's editors can change it. Ask its founder", board.ErrNotAllowed)
	case st.full():
		return nil, errJournalFull
	}
	return g, nil
}

// editableAsFounder is like editable, for the changes that only the founder may make.
// While a group has no founder, any editor may make them, and thereby agrees to take over.
// Banned players cannot edit, so no group passes to one.
func (st *state) editableAsFounder(id board.GroupID, user board.UserID) (*group, error) {
	g, err := st.editable(id, user)
	if err == nil && !g.active.mayLead(user) {
		return nil, errNotFounder
	}
	return g, err
}

// checkName returns an error that wraps board.ErrNameTaken if people could mistake the name for another group's.
func (st *state) checkName(name board.Name, own board.GroupID) error {
	for _, key := range nameKeys(name) {
		for _, other := range st.byNameKey[key] {
			if other.ID != own && !names.TraitsOf(name).Distinct(names.TraitsOf(other.Name)) {
				return fmt.Errorf("%w: a group is called %q", board.ErrNameTaken, other.Name)
			}
		}
	}
	return nil
}

// nameKeys returns keys that similar names share.
// Unlike the names of players, those of groups also count as similar if only spaces or punctuation differ.
func nameKeys(name board.Name) []string {
	words := strings.FieldsFunc(string(name), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) })
	joined := board.Name(strings.Join(words, ""))
	return append(names.Skeletons(name), names.Skeletons(joined)...)
}

// foundedBy returns the groups whose founder a user is.
func (st *state) foundedBy(user board.UserID) []*group {
	var founded []*group
	for _, g := range st.shown {
		if g.active.isFounder(user) {
			founded = append(founded, g)
		}
	}
	return founded
}

// decideFound also returns the group's ID. That is newID, unless the request is a retry.
func (st *state) decideFound(
	newID board.GroupID, user board.UserID, name board.Name,
) (*event.Event, board.GroupID, error) {
	founded := st.foundedBy(user)
	for _, g := range founded {
		if g.Name == name {
			return nil, g.ID, nil
		}
	}
	var err error
	switch {
	case st.erased[user]:
		err = errErased
	case len(founded) >= foundedMax:
		err = refused("you are the founder of %d groups. Dissolve one first", len(founded))
	case len(st.shown) >= groupsMax:
		err = refused("this board has %d groups, and no room for more. Tell the host", groupsMax)
	case st.full():
		err = errJournalFull
	case st.all[newID] != nil || st.dissolved[newID]:
		err = board.ErrRegistryBusy // the retry draws another ID
	default:
		err = st.checkName(name, newID)
	}
	if err != nil {
		return nil, "", err
	}
	return event.New(newID, event.Founded{User: user, Name: name}), newID, nil
}

func (st *state) decideRename(id board.GroupID, user board.UserID, name board.Name) (*event.Event, error) {
	g, err := st.editableAsFounder(id, user)
	if err != nil || g.Name == name {
		return nil, err
	}
	if err := st.checkName(name, id); err != nil {
		return nil, err
	}
	return event.New(id, event.Renamed{User: user, Name: name}), nil
}

func (st *state) decideListed(id board.GroupID, user board.UserID, listed bool) (*event.Event, error) {
	g, err := st.editableAsFounder(id, user)
	if err != nil || g.Listed == listed {
		return nil, err
	}
	return event.New(id, event.ListingSet{User: user, Listed: listed}), nil
}

func (st *state) decideTakeOver(id board.GroupID, user board.UserID) (*event.Event, error) {
	g, err := st.editable(id, user)
	switch {
	case err != nil || g.active.isFounder(user):
		return nil, err
	case g.active.hasFounder:
		return nil, fmt.Errorf("%w: the group has a founder", board.ErrNotAllowed)
	}
	return event.New(id, event.EditorsSet{User: user, Editors: g.stored.editorsLedBy(user)}), nil
}

// decideAddEditor takes only followers, so that nobody's name appears on a group that they have never seen.
func (st *state) decideAddEditor(id board.GroupID, user, editor board.UserID) (*event.Event, error) {
	g, err := st.editableAsFounder(id, user)
	switch {
	case err != nil || g.active.isEditor(editor):
		return nil, err
	case st.following[editor] != g:
		return nil, refused("no follower of the group has that name. Ask the player to follow it first")
	case len(g.active.editors) >= board.GroupEditorsMax:
		return nil, refused("a group has at most %d editors. Remove one first", board.GroupEditorsMax)
	}
	editors := g.withRoomFor(editor).editorsLedBy(user)
	editors = append(without(editors, editor), editor) // a removed editor may still be in the stored list
	return event.New(id, event.EditorsSet{User: user, Editors: editors, Appointed: editor}), nil
}

func (st *state) decideRemoveEditor(id board.GroupID, user, editor board.UserID) (*event.Event, error) {
	g, err := st.editable(id, user)
	switch {
	case err != nil || !g.active.isEditor(editor):
		return nil, err
	case user != editor && !g.active.mayLead(user):
		return nil, errNotFounder
	case len(g.active.editors) == 1:
		return nil, refused("you are the group's only editor. Add another one first, or dissolve the group")
	}
	editors := without(g.stored.editorsLedBy(user), editor)
	return event.New(id, event.EditorsSet{User: user, Editors: editors}), nil
}

func (st *state) decideDissolve(id board.GroupID, user board.UserID) (*event.Event, error) {
	g := st.shown[id]
	switch {
	case g == nil:
		return nil, board.ErrNoGroup
	case !g.active.mayLead(user):
		return nil, errNotFounder
	}
	return event.New(id, event.Dissolved{}), nil
}

// currentTemplate returns the group's template with read.ID, or board.ErrEditConflict if its version is not
// read.Version. A template that does not exist is the zero value, with version 0.
func (g *group) currentTemplate(read board.Template) (board.Template, error) {
	var current board.Template
	if i := g.templateIndex(read.ID); i >= 0 {
		current = g.Templates[i]
	}
	if current.Version != read.Version {
		return board.Template{}, board.ErrEditConflict
	}
	return current, nil
}

// decideTemplate adds or replaces a template. t has the version that the editor has read.
// If t has no picture, the template keeps its picture and size.
func (st *state) decideTemplate(
	id board.GroupID, user board.UserID, t board.Template, bounds board.Rect,
) (*event.Event, error) {
	g, err := st.editable(id, user)
	if err != nil {
		return nil, err
	}
	current, err := g.currentTemplate(t)
	if err != nil {
		return nil, err
	}
	if t.Picture == "" {
		t.Picture = current.Picture
		t.Width, t.Height = current.Width, current.Height
	}
	isNew := current.Version == 0
	onBoard := t.Valid() && t.Intersect(bounds) == t.Rect
	switch {
	case t.Picture == "":
		return nil, fmt.Errorf("%w: a new template needs a picture", board.ErrTemplate)
	case t == current:
		return nil, nil
	case t.Rect != current.Rect && !onBoard: // a template may stay where a smaller board has left it
		return nil, fmt.Errorf("%w: it sticks out of the board of %dx%d tiles. Move it, or make it smaller",
			board.ErrTemplate, bounds.Width, bounds.Height)
	case isNew && len(g.Templates) >= board.GroupTemplatesMax:
		return nil, refused("a group has at most %d templates. Delete one first", board.GroupTemplatesMax)
	}
	t.Version = g.edits + 1
	return event.New(id, event.TemplatePut{User: user, Template: t, Base: current.Version}), nil
}

// decideUpload counts the picture of a template before it is stored.
// So even an edit that then fails stays within the limits.
func (st *state) decideUpload(
	id board.GroupID, user board.UserID, t board.Template, bounds board.Rect, bytes int,
) (*event.Event, error) {
	if _, err := st.decideTemplate(id, user, t, bounds); err != nil {
		return nil, err
	}
	g := st.shown[id]
	counted := max(bytes, pictureBytesMin)
	switch {
	case g.hasPicture(t.Picture):
		return nil, nil
	case g.pictureBytes+counted > groupPictureBytesMax:
		return nil, refused("this group has used up its %d MiB for pictures in this event. "+
			"You can still move its templates, or found another group", groupPictureBytesMax>>20)
	case st.pictureBytes+counted > pictureBytesMax:
		return nil, refused("this board has no room for more pictures. Tell the host")
	}
	return event.New(id, event.Uploaded{Bytes: counted}), nil
}

// decideDeleteTemplate needs only the ID of t, and the version that the editor has read.
func (st *state) decideDeleteTemplate(id board.GroupID, user board.UserID, t board.Template) (*event.Event, error) {
	g, err := st.editable(id, user)
	if err != nil {
		return nil, err
	}
	current, err := g.currentTemplate(t)
	if err != nil {
		return nil, err
	}
	if current.Version == 0 { // it does not exist
		return nil, nil
	}
	return event.New(id, event.TemplateDeleted{User: user, Template: t}), nil
}
