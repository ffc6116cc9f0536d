package registry

import (
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/names"
)

// InvitesMax is how many valid invites a board may have. More are refused with board.ErrRegistryFull.
const InvitesMax = 100_000

// DecideInvites creates invites, if there is room for all of them and their names are free.
func (reg *Registry) DecideInvites(invites event.Created, nowMs int64) (*event.Event, error) {
	if err := reg.checkCapacity(len(invites.Entries), nowMs); err != nil {
		return nil, err
	}
	requested := names.NewIndex()
	for _, invite := range invites.Entries {
		name := invite.Owner.Name
		if name == "" {
			continue
		}
		if alike := requested.Like(name); len(alike) > 0 {
			return nil, TakenByError(name, alike[0])
		}
		requested.Add(name)
		if previous := reg.byUser[invite.Owner.User]; previous != nil && !reg.hasLapsed(previous, nowMs) {
			return nil, TakenError(name)
		}
		mayReassign := func(holder board.UserID, reserved board.Name) bool {
			getsFirstEntry := holder == invite.Owner.User && reg.byUser[holder] == nil
			return getsFirstEntry || reg.CanReassign(Person{User: holder}, reserved, nowMs)
		}
		if err := reg.Names.checkFreeExcept(name, mayReassign); err != nil {
			return nil, err
		}
	}
	invites.Entries = slices.Clone(invites.Entries) // the decision may run again, and needs the names then
	for i, invite := range invites.Entries {
		invites.Entries[i].Owner = invite.Owner.ForJournal()
	}
	return event.New(nowMs, invites), nil
}

// checkCapacity returns an error unless count more invites fit.
func (reg *Registry) checkCapacity(count int, nowMs int64) error {
	if len(reg.list)+count <= InvitesMax {
		return nil
	}
	valid := 0
	for _, entry := range reg.list {
		ended := entry.RevokedMs != 0 || entry.Expired(nowMs) || reg.Names.IsErased(entry.User)
		if IsInvite(entry) && !ended {
			valid++
		}
	}
	if valid+count > InvitesMax {
		return fmt.Errorf("%w: the board has %d of at most %d. Revoke those that nobody needs",
			board.ErrRegistryFull, valid, InvitesMax)
	}
	return nil
}

// CanReassign reports whether a host may give out a person's current name again.
// Their entry must have expired, or be from another sign-in mode.
func (reg *Registry) CanReassign(p Person, name board.Name, nowMs int64) bool {
	entry := reg.EntryOf(p)
	return entry != nil && reg.hasLapsed(entry, nowMs) && names.Alike(reg.NameOf(p), name)
}

// hasLapsed reports whether an entry has expired or is from another sign-in mode, and its user was not erased.
func (reg *Registry) hasLapsed(entry *board.NameEntry, nowMs int64) bool {
	expired := entry.Expired(nowMs) || !reg.validInMode(entry)
	return expired && !reg.Names.IsErased(entry.User)
}

// CheckNewOwner returns an error unless the name is free in the journal, and its user can get a first entry.
func (reg *Registry) CheckNewOwner(owner event.Owner) error {
	if reg.HasEntryOrErased(owner.User) { // a simultaneous request has given out the name in the user's row
		return TakenError(owner.Name)
	}
	return reg.Names.CheckFree(owner.Name)
}

// DecideLinkUse records the first use of an invite's link. An invite without a name gets the guest's name.
func (reg *Registry) DecideLinkUse(id string, guest event.Owner, nowMs int64) (*event.Event, error) {
	entry := reg.byID[id]
	if err := reg.Check(entry, nowMs); err != nil {
		return nil, err
	}
	switch {
	case entry.UsedMs != 0:
		return nil, nil
	case entry.User != "":
		return event.New(nowMs, event.LinkUsed{ID: id}), nil
	case guest.Name == "":
		return nil, board.ErrNameNeeded
	}
	if err := reg.CheckNewOwner(guest); err != nil {
		return nil, err
	}
	return event.New(nowMs, event.LinkUsed{ID: id, Owner: guest.ForJournal()}), nil
}
