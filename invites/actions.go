package invites

import (
	"slices"

	"github.com/placed-board/placed/board"
)

// actionsMax is how many actions stay in memory. Older ones are only in the journal.
const actionsMax = 1000

// ActionKind says what an Action did.
type ActionKind string

// The kinds of actions.
const (
	ActionInvite  ActionKind = "invite"
	ActionRevoke  ActionKind = "revoke"
	ActionRole    ActionKind = "role"
	ActionRoomOn  ActionKind = "room_on"
	ActionRoomOff ActionKind = "room_off"
)

// Action is a change of the book by a host or an operator, for the moderators' log.
type Action struct {
	Kind    ActionKind
	AtMs    int64 // Unix milliseconds
	By, Why string
	Count   int          // entries changed
	Name    board.UserID // of the first entry, if it has one
	Role    board.Role   // with ActionRole: the new role
}

// Actions returns the latest actions, oldest first.
func (s *Service) Actions() []Action {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Clone(s.book.actions)
}

// record remembers an applied event, if it is an action.
func (b *Book) record(e *event) {
	a := Action{AtMs: e.AtMs, By: e.By, Why: e.Why, Count: len(e.IDs), Role: e.Role}
	switch {
	case e.Kind == kindRole || e.Role != board.RoleNone:
		a.Kind = ActionRole
	case e.Kind == kindMade:
		a.Kind = ActionInvite
	case e.Kind == kindRevoked:
		a.Kind = ActionRevoke
	case e.Kind == kindRoom && e.Room != "":
		a.Kind = ActionRoomOn
	case e.Kind == kindRoom:
		a.Kind = ActionRoomOff
	default:
		return
	}
	if len(e.IDs) > 0 {
		a.Name = b.byID[e.IDs[0]].Name
	}
	b.actions = appendLatest(b.actions, a, actionsMax)
}
