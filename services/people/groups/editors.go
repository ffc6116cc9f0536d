package groups

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
)

// A removal ends the editorship of its players, even of those who became editors before the period that it covers.
// No event says so: the group keeps them in its list, and readers and decisions leave them out. So an undo brings them
// back. If an editor has taken over meanwhile, the former founder returns as an ordinary editor.

// team is who may change a group.
type team struct {
	editors    []board.UserID // the founder first, if there is one. The slice is replaced, and never changed
	hasFounder bool           // false from when the founder leaves until an editor takes over
}

func (t team) isEditor(user board.UserID) bool { return slices.Contains(t.editors, user) }

func (t team) isFounder(user board.UserID) bool { return t.hasFounder && t.editors[0] == user }

// mayLead reports whether a user may make the changes that only a founder may make.
func (t team) mayLead(user board.UserID) bool {
	return t.isFounder(user) || (!t.hasFounder && t.isEditor(user))
}

// editorsLedBy returns the editors with a user in the founder's place.
func (t team) editorsLedBy(user board.UserID) []board.UserID {
	return slices.Insert(without(t.editors, user), 0, user)
}

// list returns the editors as board.Group has them: the first is the founder, or else board.NoFounder.
func (t team) list() []board.UserID {
	if t.hasFounder {
		return t.editors
	}
	return slices.Concat([]board.UserID{board.NoFounder}, t.editors)
}

// activeTeam returns a group's team without the players who were removed after they had become editors.
func (st *state) activeTeam(g *group) team {
	removed := func(user board.UserID) bool { return st.moderation.RemovedSince(user, g.editorSinceMs[user]) }
	editors := slices.DeleteFunc(slices.Clone(g.stored.editors), removed)
	hasFounder := len(editors) > 0 && g.stored.isFounder(editors[0])
	return team{editors: editors, hasFounder: hasFounder}
}

// setEditors applies a change of the editors.
func (g *group) setEditors(set event.EditorsSet, atMs int64) {
	sinceMs := map[board.UserID]int64{}
	for _, user := range set.Editors {
		sinceMs[user] = atMs
		if g.stored.isEditor(user) && user != set.Appointed {
			sinceMs[user] = g.editorSinceMs[user]
		}
		g.addAuthor(user) // their removal changes the group's version
	}
	// Nobody becomes the founder through somebody else's change.
	// 0.3.0 did not store whose change it was, but only the founder could add an editor.
	first := set.Editors[0]
	addsEditor := len(set.Editors) > len(g.stored.editors)
	madeByFirst := set.User == first || (set.User == "" && addsEditor)
	g.stored = team{editors: set.Editors, hasFounder: madeByFirst || g.stored.isFounder(first)}
	g.editorSinceMs = sinceMs
}

// promote makes an editor the founder. It is called for changes that only a founder can have made.
func (g *group) promote(user board.UserID) {
	if g.stored.isEditor(user) {
		g.stored = team{editors: g.stored.editorsLedBy(user), hasFounder: true}
	}
}

// withRoomFor returns the stored team, with room for a user who is not in it yet.
// If it is full, a removed editor leaves for good. If there is none, the first editor leaves.
func (g *group) withRoomFor(user board.UserID) team {
	editors := g.stored.editors
	if len(editors) < board.GroupEditorsMax || g.stored.isEditor(user) {
		return g.stored
	}
	leaving := editors[0]
	for _, editor := range editors {
		if !g.active.isEditor(editor) {
			leaving = editor
			break
		}
	}
	return team{editors: without(editors, leaving)}
}

// decideHandOver returns the event by which the staff makes an editor or a follower the founder.
// The previous founder stays an editor, if the group has room.
func (st *state) decideHandOver(g *group, d board.GroupDecision) (*event.Event, error) {
	switch {
	case g.active.isFounder(d.Founder):
		return nil, nil
	case st.erased[d.Founder]:
		return nil, errErased
	case !g.stored.isEditor(d.Founder) && st.following[d.Founder] != g:
		return nil, refused("that player neither edits nor follows the group. Ask them to follow it first")
	}
	return event.New(g.ID, event.HandedOver{
		Staff:   event.Staff{By: d.By, Why: d.Why},
		Founder: d.Founder,
		Editors: g.withRoomFor(d.Founder).editorsLedBy(d.Founder),
	}), nil
}

// without returns a copy of a list that lacks one user.
func without(users []board.UserID, user board.UserID) []board.UserID {
	return slices.DeleteFunc(slices.Clone(users), func(u board.UserID) bool { return u == user })
}
