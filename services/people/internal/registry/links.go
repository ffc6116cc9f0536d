package registry

import (
	"cmp"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/names"
)

// DecideNewLink replaces a person's entry by one with newID.
// If change.Link is not empty, their entry must be valid and have that ID.
func (reg *Registry) DecideNewLink(
	p Person, change board.PersonChange, newID string, nowMs int64,
) (*event.Event, error) {
	link := event.LinkReplaced{ID: newID, User: p.User, Request: event.RequestOf(change)}
	external := IsExternal(reg.signIn)
	if external && reg.lockedOut[p.User] { // a new entry without a role ends the lockout
		link.SignIn = reg.signIn
		return event.New(nowMs, link), nil
	}

	old := reg.Describe(p, reg.EntryOf(p))
	revoked := old.RevokedMs != 0
	expired := old.Expired(nowMs) || !reg.validInMode(&old)
	needsValidLink := change.Link != ""
	switch {
	case reg.Names.IsErased(p.User):
		return nil, erasedError(old.FullName())
	case needsValidLink && (old.ID != change.Link || revoked):
		return nil, board.ErrEntryRevoked
	case old.ID == "":
		return nil, refused("%q has no link. Make an invite with that name", old.FullName())
	case names.IsGenerated(old.Name):
		return nil, refused("this player is anonymous, and has no link. They can join again")
	case expired && (needsValidLink || external):
		return nil, refused("the link of %q has expired. Ask a host for a new one", old.FullName())
	}

	link.SinceMs = old.AtMs
	link.WaitMs = old.WaitMs
	if !expired { // an expired link is replaced by an invite that never expires
		link.SignIn = old.SignIn
		link.ExpiresMs = old.ExpiresMs
	}
	if !expired && !revoked { // a role ends with its link
		link.Role = old.Role
	}
	return event.New(nowMs, link), nil
}

// ToRevoke returns the entries whose revocation would change something, each once.
func (reg *Registry) ToRevoke(entries []*board.NameEntry) []event.Ref {
	var toRevoke []*board.NameEntry
	for _, entry := range entries {
		isRepeat := func(other *board.NameEntry) bool {
			neitherInJournal := reg.byID[entry.ID] == nil && reg.byID[other.ID] == nil
			return other.ID == entry.ID || (neitherInJournal && other.User == entry.User)
		}
		if !reg.isRevoked(entry) && !slices.ContainsFunc(toRevoke, isRepeat) {
			toRevoke = append(toRevoke, entry)
		}
	}
	return reg.refsTo(toRevoke...)
}

// isRevoked reports whether an entry is revoked by now. The caller's copy of it may be outdated.
func (reg *Registry) isRevoked(entry *board.NameEntry) bool {
	if IsExternal(reg.signIn) && entry.User != "" { // a revocation from another mode does not count there
		return reg.lockedOut[entry.User]
	}
	newest := cmp.Or(reg.byID[entry.ID], entry)
	return newest.RevokedMs != 0
}

// refsTo returns how an event refers to entries.
// If the journal does not know one of them, the event also says whose they are, but not their names.
func (reg *Registry) refsTo(entries ...*board.NameEntry) []event.Ref {
	anyUnknown := slices.ContainsFunc(entries, func(entry *board.NameEntry) bool { return reg.byID[entry.ID] == nil })
	refs := make([]event.Ref, len(entries))
	for i, entry := range entries {
		refs[i].ID = entry.ID
		if anyUnknown {
			refs[i].User = entry.User
			refs[i].SignIn = entry.SignIn
		}
	}
	return refs
}
