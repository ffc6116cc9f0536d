package groups

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
)

// This file decides which changes are allowed. Each decide method returns the event to commit, or nil if nothing would change.

// Limits of all groups. A change that exceeds one is refused. Service.Warnings tells the operator of the last five.
const (
	// foundedMax is how many groups a player may be the founder of before they found another. Taking over a group can exceed it.
	foundedMax = 3
	// groupPictureBytesMax bounds the compressed pictures that one group stores during an event, because blobs are never deleted.
	groupPictureBytesMax = 4 << 20
	// pictureBytesMin is the least that a picture counts as.
	pictureBytesMin = 4 << 10

	groupsMax       = 10_000
	followersMax    = 1_000_000
	pictureBytesMax = 1 << 30 // during an event
	// changesMax bounds the changes during an event. At the limit, one can still leave, dissolve, remove and erase.
	changesMax = 5_000_000
	// allChangesMax does the same for all events together. It bounds the journal, which each node reads at its start.
	allChangesMax = 4 * changesMax
)

func refused(format string, args ...any) error {
	return fmt.Errorf("%w: %s", board.ErrRefused, fmt.Sprintf(format, args...))
}

var (
	errJournalFull = refused("this board's groups accept no more changes. Tell the host")
	errErased      = fmt.Errorf("%w: this player was erased", board.ErrNotAllowed)
)

// warnings describes the limits of the whole board that are reached.
func (st *state) warnings() (warnings []string) {
	add := func(reached bool, format string, limit int) {
		if reached {
			warnings = append(warnings, fmt.Sprintf(format, limit))
		}
	}
	add(len(st.groups) >= groupsMax, "The board has %d groups, so nobody can found another. Remove some: see placed ctl groups list.", groupsMax)
	add(st.followers >= followersMax, "%d players follow a group, so no further player can. Removing a group makes room.", followersMax)
	add(st.pictureBytes+2*board.TemplateTilesMax > pictureBytesMax, "Templates have used up their %d MiB, so new pictures are refused until the next event.", pictureBytesMax>>20)
	add(st.changes >= changesMax, "Groups have had %d changes, so further edits and follows are refused until the next event.", changesMax)
	add(st.allChanges >= allChangesMax, "Groups have had %d changes over all events, so edits and follows are refused. Only a reset makes room.", allChangesMax)
	return warnings
}

// editable returns a group if the user is among its editors, and edits are possible.
func (st *state) editable(id board.GroupID, user board.UserID) (*group, error) {
	switch g := st.groups[id]; {
	case g == nil:
		return nil, board.ErrNoGroup
	case !g.active.isEditor(user):
		return nil, fmt.Errorf("%w: only the group's editors can change it. Ask its founder", board.ErrNotAllowed)
	case st.full():
		return nil, errJournalFull
	default:
		return g, nil
	}
}

// owned is editable for the changes that only the founder may make. While a group has no founder, any editor may make
// them, and thereby agrees to take over. Banned players cannot edit, so no group passes to one.
func (st *state) owned(id board.GroupID, user board.UserID) (*group, error) {
	g, err := st.editable(id, user)
	if err == nil && !g.active.mayLead(user) {
		return nil, errNotFounder
	}
	return g, err
}

var errNotFounder = fmt.Errorf("%w: only the group's founder can do that", board.ErrNotAllowed)

// checkName returns an error that wraps board.ErrNameTaken if people could mistake the name for another group's.
func (st *state) checkName(name board.Name, own board.GroupID) error {
	for _, key := range nameKeys(name) {
		for _, other := range st.bySkeleton[key] {
			if other.ID != own {
				return fmt.Errorf("%w: a group is called %q", board.ErrNameTaken, other.Name)
			}
		}
	}
	return nil
}

// nameKeys returns keys that similar names share. Unlike players, groups need more than spaces or punctuation to tell them apart.
func nameKeys(name board.Name) []string {
	words := strings.FieldsFunc(string(name), func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) })
	return append(names.Skeletons(name), names.Skeletons(board.Name(strings.Join(words, "")))...)
}

// foundedBy returns the groups whose founder a user is.
func (st *state) foundedBy(user board.UserID) (founded []*group) {
	for _, g := range st.groups {
		if g.active.isFounder(user) {
			founded = append(founded, g)
		}
	}
	return founded
}

// decideFound also returns the group's ID. That is an existing group's if the request is a retry, and otherwise the random one.
func (st *state) decideFound(random board.GroupID, user board.UserID, name board.Name) (*event, board.GroupID, error) {
	founded := st.foundedBy(user)
	if i := slices.IndexFunc(founded, func(g *group) bool { return g.Name == name }); i >= 0 {
		return nil, founded[i].ID, nil
	}
	err := st.checkName(name, "")
	switch {
	case st.erased[user]:
		err = errErased
	case len(founded) >= foundedMax:
		err = refused("you are the founder of %d groups. Dissolve one first", len(founded))
	case len(st.groups) >= groupsMax:
		err = refused("this board has %d groups, and no room for more. Tell the host", groupsMax)
	case st.full():
		err = errJournalFull
	case st.all[random] != nil || st.gone[random]:
		err = board.ErrRegistryBusy // the retry draws another ID
	}
	return &event{Kind: kindFounded, Group: random, User: user, Name: name}, random, err
}

func (st *state) decideRename(id board.GroupID, user board.UserID, name board.Name) (*event, error) {
	g, err := st.owned(id, user)
	if err != nil || g.Name == name {
		return nil, err
	}
	return &event{Kind: kindRenamed, Group: id, User: user, Name: name}, st.checkName(name, id)
}

func (st *state) decideListed(id board.GroupID, user board.UserID, listed bool) (*event, error) {
	g, err := st.owned(id, user)
	if err != nil || g.Listed == listed {
		return nil, err
	}
	return &event{Kind: kindListed, Group: id, User: user, Listed: listed}, nil
}

func (st *state) decideTakeOver(id board.GroupID, user board.UserID) (*event, error) {
	g, err := st.editable(id, user)
	switch {
	case err != nil || g.active.isFounder(user):
		return nil, err
	case g.active.led:
		return nil, fmt.Errorf("%w: the group has a founder", board.ErrNotAllowed)
	}
	return &event{Kind: kindEditors, Group: id, User: user, Editors: g.stored.editorsLedBy(user)}, nil
}

// decideAddEditor takes only followers, so that nobody's name appears on a group that they have never seen.
func (st *state) decideAddEditor(id board.GroupID, user, editor board.UserID) (*event, error) {
	g, err := st.owned(id, user)
	switch {
	case err != nil || g.active.isEditor(editor):
		return nil, err
	case st.following[editor] != g:
		return nil, refused("no follower of the group has that name. Ask the player to follow it first")
	case len(g.active.editors) >= board.GroupEditorsMax:
		return nil, refused("a group has at most %d editors. Remove one first", board.GroupEditorsMax)
	}
	others := without(g.withRoomFor(editor).editorsLedBy(user), editor)
	return &event{Kind: kindEditors, Group: id, User: user, Editors: append(others, editor), Appointed: editor}, nil
}

func (st *state) decideRemoveEditor(id board.GroupID, user, editor board.UserID) (*event, error) {
	g, err := st.editable(id, user)
	switch {
	case err != nil || !g.active.isEditor(editor):
		return nil, err
	case user != editor && !g.active.mayLead(user):
		return nil, errNotFounder
	case len(g.active.editors) == 1:
		return nil, refused("you are the group's only editor. Add another one first, or dissolve the group")
	}
	return &event{Kind: kindEditors, Group: id, User: user, Editors: without(g.stored.editorsLedBy(user), editor)}, nil
}

func (st *state) decideDissolve(id board.GroupID, user board.UserID) (*event, error) {
	switch g := st.groups[id]; {
	case g == nil:
		return nil, board.ErrNoGroup
	case !g.active.mayLead(user):
		return nil, errNotFounder
	}
	return &event{Kind: kindRemoved, Group: id}, nil
}

// currentTemplate returns a group and one of its templates, if that has the version which the editor has read. A new one has version 0.
func (st *state) currentTemplate(id board.GroupID, user board.UserID, read *board.Template) (*group, board.Template, error) {
	g, err := st.editable(id, user)
	if err != nil {
		return nil, board.Template{}, err
	}
	var current board.Template
	if i := g.templateIndex(read.ID); i >= 0 {
		current = g.Templates[i]
	}
	if current.Version != read.Version {
		err = board.ErrEditConflict
	}
	return g, current, err
}

// decideTemplate adds or replaces a template. t has the version that the editor has read. Without a picture, it keeps picture and size.
func (st *state) decideTemplate(id board.GroupID, user board.UserID, t board.Template, bounds board.Rect) (*event, error) {
	g, current, err := st.currentTemplate(id, user, &t)
	if t.Picture == "" {
		t.Picture, t.Width, t.Height = current.Picture, current.Width, current.Height
	}
	switch {
	case err != nil:
		return nil, err
	case t.Picture == "":
		return nil, fmt.Errorf("%w: a new template needs a picture", board.ErrTemplate)
	case t == current:
		return nil, nil
	case t.Rect != current.Rect && (!t.Valid() || t.Intersect(bounds) != t.Rect):
		return nil, fmt.Errorf("%w: it sticks out of the board of %dx%d tiles. Move it, or make it smaller", board.ErrTemplate, bounds.Width, bounds.Height)
	case current.Version == 0 && len(g.Templates) >= board.GroupTemplatesMax:
		return nil, refused("a group has at most %d templates. Delete one first", board.GroupTemplatesMax)
	}
	t.Version = g.edits + 1
	return &event{Kind: kindTemplate, Group: id, User: user, Template: t, Base: current.Version}, nil
}

// decideUpload counts the picture of a template before it is stored, so that even an edit that then fails stays within the limits.
func (st *state) decideUpload(id board.GroupID, user board.UserID, t board.Template, bounds board.Rect, bytes int) (*event, error) {
	if _, err := st.decideTemplate(id, user, t, bounds); err != nil {
		return nil, err
	}
	switch g, bytes := st.groups[id], max(bytes, pictureBytesMin); {
	case g.hasPicture(t.Picture):
		return nil, nil
	case g.pictureBytes+bytes > groupPictureBytesMax:
		return nil, refused("this group has used up its %d MiB for pictures in this event. You can still move its templates, or found another group", groupPictureBytesMax>>20)
	case st.pictureBytes+bytes > pictureBytesMax:
		return nil, refused("this board has no room for more pictures. Tell the host")
	default:
		return &event{Kind: kindUpload, Group: id, Bytes: bytes}, nil
	}
}

func (st *state) decideDeleteTemplate(id board.GroupID, user board.UserID, t board.Template) (*event, error) {
	if _, _, err := st.currentTemplate(id, user, &t); err != nil || t.Version == 0 {
		return nil, err
	}
	return &event{Kind: kindDeleted, Group: id, User: user, Template: t}, nil
}

// follow is a user's wish to follow a group, or none.
type follow struct {
	user  board.UserID
	group board.GroupID
}

// decideFollows returns one event for many follows, and for each of them the reason to refuse it, or nil.
func (st *state) decideFollows(follows []follow) (*event, []error) {
	e, refusals := &event{Kind: kindFollows, Follows: map[board.UserID]board.GroupID{}}, make([]error, len(follows))
	for i, f := range follows {
		switch g := st.groups[f.group]; {
		case st.erased[f.user]:
			refusals[i] = errErased
		case g == nil && f.group != "":
			refusals[i] = board.ErrNoGroup
		case g == st.following[f.user]:
			delete(e.Follows, f.user)
		case g != nil && st.full():
			refusals[i] = errJournalFull
		case g != nil && versionOf(st.following[f.user]).ID == "" && st.followers+len(e.Follows) >= followersMax:
			refusals[i] = refused("%d players follow a group, and this board has no room for more. Tell the host", followersMax)
		default:
			e.Follows[f.user] = f.group
		}
	}
	if len(e.Follows) == 0 {
		return nil, refusals
	}
	return e, refusals
}
