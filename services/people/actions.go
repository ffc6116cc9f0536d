package people

import (
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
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
func (l *actionLog) apply(e *event.Event, reg *registry.Registry) {
	for _, action := range actionsOf(e.Body, reg) {
		action.AtMs = e.AtMs
		l.latest = append(l.latest, action)
		if len(l.latest) > actionsMax {
			l.latest = l.latest[1:]
		}
	}
}

// actionsOf returns what the log shows of an event, without the time.
// It skips what players do for themselves, because that would push the moderators' actions out.
func actionsOf(body event.Body, reg *registry.Registry) []board.Action {
	var a board.Action
	switch b := body.(type) {
	case event.Created:
		a = board.Action{Kind: board.ActionInvite, By: b.By, Why: b.Why, Count: len(b.Entries), Role: b.Role}
		a.Name = reg.ByID(b.Entries[0].ID).User
		if b.Role != board.RoleNone {
			a.Kind = board.ActionRole
		}
	case event.FirstHost:
		a = board.Action{Kind: board.ActionRole, By: string(b.Owner.ID()), Count: 1, Role: board.RoleHost}
		a.Name = reg.ByID(b.ID).User
	case event.RoleSet:
		a = board.Action{Kind: board.ActionRole, By: b.By, Why: b.Why, Count: 1, Role: b.Role}
		a.Name = reg.ByID(b.Entry.ID).User
	case event.Revoked:
		a = board.Action{Kind: board.ActionRevoke, By: b.By, Why: b.Why, Count: len(b.Entries)}
		a.Name = reg.ByID(b.Entries[0].ID).User
	case event.LinkReplaced:
		if b.Request.IsFrom(b.User) {
			return nil
		}
		a = board.Action{Kind: board.ActionNewLink, By: b.Request.By, Why: b.Request.Why, Count: 1, Role: b.Role}
		a.Name = reg.ByID(b.ID).User
	case event.Renamed:
		a = board.Action{Kind: board.ActionRename, By: b.Request.By, Why: b.Request.Why, Name: b.User}
	case event.Erased:
		if b.Request.IsFrom(b.User) {
			return nil
		}
		a = board.Action{Kind: board.ActionErase, By: b.Request.By, Why: b.Request.Why, Name: b.User}
	case event.RoomSet:
		a = board.Action{Kind: board.ActionRoomOn, By: b.By, Why: b.Why}
		if b.Seed == "" {
			a.Kind = board.ActionRoomOff
		}
	case event.Corrected:
		return correctionActions(b)
	case event.LinkUsed, event.Claimed, event.Upgraded:
		return nil // the log does not show these
	case event.Reported, event.ReportHandled, event.Banned, event.BansFound, event.BulkBegun, event.BulkFinished:
		return nil // the log gets these from packages reports and bans
	}
	return []board.Action{a}
}

// correctionActions returns what a correction does: it may rename a finished event, and hide or show it.
func correctionActions(c event.Corrected) []board.Action {
	var actions []board.Action
	action := board.Action{By: c.By, Why: c.Why, Count: c.Number} // here, Count is the finished event's number
	if c.Title != nil {
		action.Kind = board.ActionRenameEvent
		actions = append(actions, action)
	}
	if c.Hidden != nil {
		action.Kind = board.ActionShowEvent
		if *c.Hidden {
			action.Kind = board.ActionHideEvent
		}
		actions = append(actions, action)
	}
	return actions
}
