package registry

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// DecideRole gives a person a role, or removes it. If an entry has to be created, it gets fresh.ID.
// If that entry also brings a new name, its user is fresh.Owner.User.
func (reg *Registry) DecideRole(
	r board.RoleRequest, p Person, fresh event.NewEntry, nowMs int64,
) (*event.Event, error) {
	if !r.Role.Valid() {
		return nil, refused("the role is moderator or host, not %.20q", r.Role)
	}
	entry := reg.EntryOf(p)
	if r.Role == board.RoleNone {
		if entry == nil || entry.Role == board.RoleNone {
			return nil, refused("%q has no role. Check the spelling in the list of moderators", r.Name)
		}
		return reg.changeRole(r, entry, nowMs), nil
	}

	external := IsExternal(reg.signIn)
	isFormerName := p.User != "" && !IsFormOf(reg.NameOf(p), board.Name(r.Name))
	switch {
	case isFormerName || reg.Names.IsErased(p.User):
		return nil, refused("%q is a former name. Use the current one, or choose another", r.Name)
	case entry == nil && r.Existing && !external:
		return nil, refused("nobody owns the name %q. Check the spelling, or make a new link", r.Name)
	case entry == nil || r.NewLink || external:
		return reg.createWithRole(r, p, fresh, nowMs)
	}
	if err := reg.checkPromotion(r, p, entry, nowMs); err != nil {
		return nil, err
	}
	return reg.changeRole(r, entry, nowMs), nil
}

// checkPromotion returns an error unless a person's present entry may get the role.
func (reg *Registry) checkPromotion(r board.RoleRequest, p Person, entry *board.NameEntry, nowMs int64) error {
	switch {
	case reg.Check(entry, nowMs) != nil:
		return fmt.Errorf("%w: the link of %q is no longer valid. Make a new link", board.ErrNameTaken, r.Name)
	case entry.Role == board.RoleNone && !r.Existing:
		return fmt.Errorf("%w: somebody is already called %q. Give the role to that person, or make a new link",
			board.ErrNameTaken, r.Name)
	case reg.passwordHash(p, entry) != "":
		return refused("%q signs in with a password, which is too weak for a role. Make a new link", r.Name)
	case p.Claim != nil && p.Claim.Reissued && p.Claim.Link == entry.ID:
		return refused("%q has signed in by its address, which strangers may share. Make a new link", r.Name)
	case r.ExpiresMs != 0:
		return refused("%q has a link, and only a new link can get an end time", r.Name)
	}
	return nil
}

// changeRole returns the event that gives an existing entry the requested role.
func (reg *Registry) changeRole(r board.RoleRequest, entry *board.NameEntry, nowMs int64) *event.Event {
	return event.New(nowMs, event.RoleSet{Entry: reg.refsTo(entry)[0], Role: r.Role, By: r.By, Why: r.Why})
}

// createWithRole returns the event that creates an entry with a role. It replaces the entry that the person has now.
func (reg *Registry) createWithRole(
	r board.RoleRequest, p Person, fresh event.NewEntry, nowMs int64,
) (*event.Event, error) {
	if err := reg.checkCapacity(1, nowMs); err != nil {
		return nil, err
	}
	external := IsExternal(reg.signIn)
	hasEntry := reg.EntryOf(p) != nil
	hasName := hasEntry || reg.Names.Current(p.User) != ""
	owner := event.Owner{Name: board.Name(r.Name), User: fresh.Owner.User}
	switch {
	case hasName:
		owner = event.Owner{User: p.User} // they keep their name, which stays out of the event
	case !hasEntry && !external:
		if err := reg.CheckNewOwner(owner); err != nil {
			return nil, err
		}
	}
	return event.New(nowMs, event.Created{
		Entries:   []event.NewEntry{{ID: fresh.ID, Owner: owner.ForJournal()}},
		ExpiresMs: r.ExpiresMs,
		Role:      r.Role,
		External:  external,
		By:        r.By,
		Why:       r.Why,
	}), nil
}

// WithRole returns the valid entries that have a role, oldest first.
func (reg *Registry) WithRole(nowMs int64) []*board.NameEntry {
	var list []*board.NameEntry
	for _, entry := range reg.list {
		if entry.Role != board.RoleNone && reg.Check(entry, nowMs) == nil {
			list = append(list, entry)
		}
	}
	return list
}
