package people

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/people/internal/registry"
)

// actionsMax is how many actions stay in memory. Older ones are only in the journal.
const actionsMax = 1000

// Actions returns the latest changes to invites, players, roles, the room code and finished events, oldest first.
// They are part of the moderators' log.
func (s *Service) Actions() []board.Action {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return slices.Clone(s.state.actions.latest)
}

// actionLog holds the events that belong in the moderators' log.
type actionLog struct {
	latest []board.Action // oldest first
}

// apply logs an event that the registry has applied.
// It skips what players do for themselves, because that would push the moderators' actions out.
func (l *actionLog) apply(e *event.Event, reg *registry.Registry) {
	add := func(kind board.ActionKind, by, why string, action board.Action) {
		action.Kind, action.By, action.Why = kind, by, why
		action.AtMs = e.AtMs
		l.latest = append(l.latest, action)
		if len(l.latest) > actionsMax {
			l.latest = l.latest[1:]
		}
	}
	// about describes a change to count entries. It names the user of the first one.
	about := func(firstEntryID string, count int, role board.Role) board.Action {
		return board.Action{Name: reg.ByID(firstEntryID).User, Count: count, Role: role}
	}
	switch body := e.Body.(type) {
	case event.Created:
		kind := board.ActionInvite
		if body.Role != board.RoleNone {
			kind = board.ActionRole
		}
		add(kind, body.By, body.Why, about(body.Entries[0].ID, len(body.Entries), body.Role))
	case event.FirstHost:
		add(board.ActionRole, string(body.Owner.ID()), "", about(body.ID, 1, board.RoleHost))
	case event.RoleSet:
		add(board.ActionRole, body.By, body.Why, about(body.Entry.ID, 1, body.Role))
	case event.Revoked:
		add(board.ActionRevoke, body.By, body.Why, about(body.Entries[0].ID, len(body.Entries), board.RoleNone))
	case event.LinkReplaced:
		if !body.Request.IsFrom(body.User) {
			add(board.ActionNewLink, body.Request.By, body.Request.Why, about(body.ID, 1, body.Role))
		}
	case event.Renamed:
		add(board.ActionRename, body.Request.By, body.Request.Why, board.Action{Name: body.User})
	case event.Erased:
		if !body.Request.IsFrom(body.User) {
			add(board.ActionErase, body.Request.By, body.Request.Why, board.Action{Name: body.User})
		}
	case event.RoomSet:
		kind := board.ActionRoomOn
		if body.Seed == "" {
			kind = board.ActionRoomOff
		}
		add(kind, body.By, body.Why, board.Action{})
	case event.Corrected:
		for _, kind := range correctionKinds(body.EventCorrection) {
			add(kind, body.By, body.Why, board.Action{Count: body.Number}) // here, Count is the finished event's number
		}
	case event.LinkUsed, event.Claimed, event.Upgraded:
		// The log does not show these.
	case event.Reported, event.ReportHandled, event.Banned, event.BansFound, event.BulkBegun, event.BulkFinished:
		// The log gets these from packages reports and bans.
	}
}

// correctionKinds returns what a correction does: it may rename a finished event, and hide or show it.
func correctionKinds(c board.EventCorrection) []board.ActionKind {
	var kinds []board.ActionKind
	if c.Title != nil {
		kinds = append(kinds, board.ActionRenameEvent)
	}
	if c.Hidden == nil {
		return kinds
	}
	if *c.Hidden {
		return append(kinds, board.ActionHideEvent)
	}
	return append(kinds, board.ActionShowEvent)
}
