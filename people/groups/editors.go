package groups

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// A removal ends the places that its players have among a group's editors, however long they have had them.
// No event says so: the group keeps them in its list, and readers and decisions leave them out. So an undo brings them
// back. If an editor has taken over meanwhile, the former founder returns as an ordinary editor.

// team is who may change a group.
type team struct {
	editors []board.UserID // the founder first, if there is one. The slice is replaced, and never changed
	led     bool           // false from when the founder leaves until an editor takes over
}

func (t team) isEditor(user board.UserID) bool { return slices.Contains(t.editors, user) }

func (t team) isFounder(user board.UserID) bool { return t.led && t.editors[0] == user }

// mayLead reports whether a user may make the changes that only a founder may make.
func (t team) mayLead(user board.UserID) bool {
	return t.isFounder(user) || !t.led && t.isEditor(user)
}

// editorsLedBy returns the editors with a user in the founder's place.
func (t team) editorsLedBy(user board.UserID) []board.UserID {
	return slices.Insert(without(t.editors, user), 0, user)
}

// list returns the value of board.Group.Editors.
func (t team) list() []board.UserID {
	if t.led {
		return t.editors
	}
	return slices.Concat([]board.UserID{board.NoFounder}, t.editors)
}

// activeTeam returns a group's team without the players who were removed after they had become editors.
func (st *state) activeTeam(g *group) team {
	removed := func(user board.UserID) bool { return st.moderation.RemovedSince(user, g.editorSinceMs[user]) }
	editors := slices.DeleteFunc(slices.Clone(g.stored.editors), removed)
	return team{editors: editors, led: len(editors) > 0 && g.stored.isFounder(editors[0])}
}

// setEditors applies an event of kindEditors or kindFounded.
func (g *group) setEditors(e *event, editors []board.UserID) {
	sinceMs := map[board.UserID]int64{}
	for _, user := range editors {
		sinceMs[user] = e.AtMs
		if g.stored.isEditor(user) && user != e.Appointed {
			sinceMs[user] = g.editorSinceMs[user]
		}
		g.addAuthor(user) // their removal changes the group's version
	}
	// Nobody becomes the founder through somebody else's change. In 0.3.0, only the founder could add an editor.
	takesOver := editors[0] == e.User || e.User == "" && len(editors) > len(g.stored.editors)
	g.stored = team{editors: editors, led: takesOver || g.stored.isFounder(editors[0])}
	g.editorSinceMs = sinceMs
}

// promote makes an editor the founder. It is called for changes that only a founder can have made.
func (g *group) promote(user board.UserID) {
	if g.stored.isEditor(user) {
		g.stored = team{editors: g.stored.editorsLedBy(user), led: true}
	}
}

// withRoomFor returns the stored team, with room for a user who is not in it yet.
// If it is full, a removed editor leaves for good. If there is none, the first editor leaves.
func (g *group) withRoomFor(user board.UserID) team {
	editors := g.stored.editors
	if len(editors) < board.GroupEditorsMax || g.stored.isEditor(user) {
		return g.stored
	}
	removed := slices.IndexFunc(editors, func(editor board.UserID) bool { return !g.active.isEditor(editor) })
	return team{editors: without(editors, editors[max(removed, 0)])}
}

// decideHandOver completes the event by which the staff makes an editor or a follower the founder.
// The previous founder stays an editor, if the group has room.
func (st *state) decideHandOver(g *group, d board.GroupDecision) (*event, error) {
	switch {
	case g.active.isFounder(d.Founder):
		return nil, nil
	case st.erased[d.Founder]:
		return nil, errErased
	case !g.stored.isEditor(d.Founder) && st.following[d.Founder] != g:
		return nil, refused("that player neither edits nor follows the group. Ask them to follow it first")
	}
	return &event{
		Kind: kindEditors, Group: g.ID, User: d.Founder, Appointed: d.Founder, HandedBy: d.By, Why: d.Why,
		Editors: g.withRoomFor(d.Founder).editorsLedBy(d.Founder),
	}, nil
}
