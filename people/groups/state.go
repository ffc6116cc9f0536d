package groups

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// kind says what an event does. It is stored.
type kind string

// The kinds of events, with the fields that each has besides Group.
const (
	kindFounded  kind = "founded"  // User, Name
	kindRenamed  kind = "renamed"  // User, Name
	kindEditors  kind = "editors"  // Editors
	kindUpload   kind = "upload"   // Bytes: a picture is about to be stored
	kindTemplate kind = "template" // Template
	kindDeleted  kind = "deleted"  // Template, of which only the ID counts
	kindRemoved  kind = "removed"  // By and Why, unless the founder has dissolved the group
	kindFollows  kind = "follows"  // Follows, and no Group
	kindErased   kind = "erased"   // User, and no Group
)

// event is one entry of the journal, stored as JSON.
type event struct {
	Kind    kind   `json:"kind"`
	Attempt string `json:"attempt"` // random, so that a node recognises its own event
	AtMs    int64  `json:"at_ms"`

	Group    board.GroupID                  `json:"group,omitempty"`
	User     board.UserID                   `json:"user,omitempty"`
	Name     board.Name                     `json:"name,omitempty"`
	Editors  []board.UserID                 `json:"editors,omitempty"`
	Bytes    int                            `json:"bytes,omitempty"`
	Template board.Template                 `json:"template,omitzero"`
	Follows  map[board.UserID]board.GroupID `json:"follows,omitempty"` // "" leaves
	By       string                         `json:"by,omitempty"`
	Why      string                         `json:"why,omitempty"`
}

// group is a group that exists. Its slices are replaced and never changed, so readers may keep them.
type group struct {
	board.Group
	namedBy      board.UserID
	foundedMs    int64
	followers    map[board.UserID]struct{}
	pictureBytes int // of all pictures that it has ever stored
}

// editsMax is how many edited groups a node remembers for the live feed. Beyond that, pages that poll can miss an edit.
const editsMax = 64

// edit says when a group got a version.
type edit struct {
	board.GroupVersion
	atMs int64
}

// state is the result of the journal up to a version.
type state struct {
	version    uint64
	groups     map[board.GroupID]*group
	gone       map[board.GroupID]bool
	bySkeleton map[string]board.GroupID // see nameKeys
	following  map[board.UserID]*group
	removals   []board.GroupRemoval // by the staff, oldest first
	edits      []edit               // the latest edit of each of the groups that were edited last, newest first
	// erased comes from the registry of names, not from this journal. A request of such a user may still have been on its way.
	erased map[board.UserID]bool

	changes      int // events, with each follow counted
	pictureBytes int
}

func newState() *state {
	return &state{
		groups: map[board.GroupID]*group{}, gone: map[board.GroupID]bool{}, erased: map[board.UserID]bool{},
		bySkeleton: map[string]board.GroupID{}, following: map[board.UserID]*group{},
	}
}

// apply applies the journal's next event. After an error, nothing has changed.
func (st *state) apply(e *event) error {
	switch e.Kind {
	case kindFounded:
		g := &group{Group: board.Group{ID: e.Group, Version: 1, Editors: []board.UserID{e.User}}, foundedMs: e.AtMs, followers: map[board.UserID]struct{}{}}
		st.groups[g.ID] = g
		st.rename(g, e.Name, e.User)
		st.follow(e.User, g)
	case kindFollows:
		for user, id := range e.Follows {
			st.follow(user, st.groups[id])
		}
	case kindErased:
		st.erase(e.User, e.AtMs)
	default:
		if err := st.applyToGroup(e); err != nil {
			return err
		}
	}
	st.version++
	st.changes += max(len(e.Follows), 1)
	return nil
}

// applyToGroup applies an event that changes one existing group.
func (st *state) applyToGroup(e *event) error {
	g := st.groups[e.Group]
	if g == nil {
		return fmt.Errorf("%w: an event %q for the unknown group %q", store.ErrCorrupt, e.Kind, e.Group)
	}
	switch i := g.templateIndex(e.Template.ID); e.Kind {
	case kindUpload:
		g.pictureBytes += e.Bytes
		st.pictureBytes += e.Bytes
		return nil // followers have nothing to fetch
	case kindRenamed:
		st.rename(g, e.Name, e.User)
	case kindEditors:
		g.Editors = e.Editors
	case kindTemplate:
		if g.Templates = slices.Clone(g.Templates); i >= 0 {
			g.Templates[i] = e.Template
		} else {
			g.Templates = append(g.Templates, e.Template)
		}
	case kindDeleted:
		g.Templates = slices.DeleteFunc(slices.Clone(g.Templates), func(t board.Template) bool { return t.ID == e.Template.ID })
	case kindRemoved:
		if e.By != "" {
			st.removals = append(st.removals, board.GroupRemoval{Name: g.Name, By: e.By, Why: e.Why, AtMs: e.AtMs})
		}
		st.remove(g)
	default:
		return fmt.Errorf("%w: an event of the unknown kind %q", store.ErrFormat, e.Kind)
	}
	st.raiseVersion(g, e.AtMs)
	return nil
}

func (st *state) raiseVersion(g *group, atMs int64) {
	g.Version++
	others := slices.DeleteFunc(st.edits, func(e edit) bool { return e.ID == g.ID })
	st.edits = slices.Insert(others[:min(len(others), editsMax-1)], 0, edit{versionOf(g), atMs})
}

// follow makes a user follow a group, or none if g is nil.
func (st *state) follow(user board.UserID, g *group) {
	if old := st.following[user]; old != nil {
		delete(old.followers, user)
		delete(st.following, user)
	}
	if g != nil {
		st.following[user], g.followers[user] = g, struct{}{}
	}
}

func (st *state) rename(g *group, name board.Name, by board.UserID) {
	st.releaseName(g)
	g.Name, g.namedBy = name, by
	for _, key := range nameKeys(name) {
		st.bySkeleton[key] = g.ID
	}
}

func (st *state) releaseName(g *group) {
	for _, key := range nameKeys(g.Name) {
		if st.bySkeleton[key] == g.ID {
			delete(st.bySkeleton, key)
		}
	}
}

func (st *state) remove(g *group) {
	for user := range g.followers {
		delete(st.following, user)
	}
	st.releaseName(g)
	delete(st.groups, g.ID)
	st.gone[g.ID] = true
}

// erase takes a user out of all groups. A name that they chose goes too, because it may contain their own.
func (st *state) erase(user board.UserID, atMs int64) {
	st.follow(user, nil)
	for _, g := range st.groups {
		if !g.shows(user) {
			continue
		}
		g.Editors = without(g.Editors, user)
		st.raiseVersion(g, atMs)
		switch {
		case len(g.Editors) == 0:
			st.remove(g)
		case g.namedBy == user:
			st.rename(g, board.Name("group "+g.ID), "")
		}
	}
}

// knows reports whether erasing a user would change anything.
func (st *state) knows(user board.UserID) bool {
	for _, g := range st.groups {
		if g.shows(user) {
			return true
		}
	}
	return st.following[user] != nil
}

// shows reports whether a user is among the group's editors, or has chosen its name.
func (g *group) shows(user board.UserID) bool {
	return g.namedBy == user || slices.Contains(g.Editors, user)
}

// templateIndex returns the position of a template, or -1.
func (g *group) templateIndex(id string) int {
	return slices.IndexFunc(g.Templates, func(t board.Template) bool { return t.ID == id })
}

func (g *group) hasPicture(id string) bool {
	return slices.ContainsFunc(g.Templates, func(t board.Template) bool { return t.Picture == id })
}

func (g *group) summary() board.GroupSummary {
	return board.GroupSummary{
		ID: g.ID, Name: g.Name, Editors: slices.Clone(g.Editors), Templates: len(g.Templates), Followers: len(g.followers), FoundedMs: g.foundedMs,
	}
}

// without returns a copy of a list that lacks one user.
func without(users []board.UserID, user board.UserID) []board.UserID {
	return slices.DeleteFunc(slices.Clone(users), func(u board.UserID) bool { return u == user })
}
