package registry

import (
	"cmp"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// A restore appends the newer events of the replaced board to the journal of the backup. So an event may repeat the ID
// of a claim or of the first host, or give out a name that has an owner. The code below accepts both.

// Validate returns an error if an event creates an invite that exists, or refers to an entry that does not.
func (reg *Registry) Validate(e *event.Event) error {
	var refs []event.Ref
	switch body := e.Body.(type) {
	case event.Created:
		for _, entry := range body.Entries {
			if reg.byID[entry.ID] != nil {
				return fmt.Errorf("the entry %q exists already", entry.ID)
			}
		}
	case event.LinkUsed:
		refs = []event.Ref{{ID: body.ID, User: body.Owner.User}}
	case event.RoleSet:
		refs = []event.Ref{body.Entry}
	case event.Revoked:
		refs = body.Entries
	default: // no other event can contradict the registry
	}
	for _, ref := range refs {
		if reg.byID[ref.ID] == nil && ref.User == "" {
			return fmt.Errorf("the entry %q is unknown", ref.ID)
		}
	}
	return nil
}

// Effects names the users whose sessions have to hear of an event.
type Effects struct {
	SignedOut []board.UserID // their sign-ins end
	Changed   []board.UserID // they have another name or role
}

// Apply applies the next event, which has passed Validate.
func (reg *Registry) Apply(e *event.Event) Effects {
	switch body := e.Body.(type) {
	case event.Created:
		return reg.applyCreated(e, body)
	case event.LinkUsed:
		entry := reg.entryFor(event.Ref{ID: body.ID}, e.AtMs)
		reg.assignIfFree(entry, body.Owner, noAccount, e.AtMs)
		reg.noteIfGuest(entry)
		entry.UsedMs = e.AtMs
	case event.Claimed:
		reg.applyClaimed(e, body)
	case event.FirstHost:
		return reg.applyFirstHost(e, body)
	case event.RoleSet:
		entry := reg.entryFor(body.Entry, e.AtMs)
		reg.setRole(entry, body.Role)
		return Effects{Changed: []board.UserID{entry.User}}
	case event.Revoked:
		return reg.applyRevoked(e, body)
	case event.LinkReplaced:
		return reg.applyLinkReplaced(e, body)
	case event.Renamed:
		reg.Names.rename(body.User, body.Name, e.SignIn)
		return Effects{Changed: []board.UserID{body.User}}
	case event.Erased:
		reg.Names.erase(body.User, body.Label, e.AtMs)
		return Effects{SignedOut: []board.UserID{body.User}, Changed: []board.UserID{body.User}}
	case event.Upgraded, event.RoomSet, event.Corrected, event.Reported, event.ReportHandled,
		event.Banned, event.BansFound, event.BulkBegun, event.BulkFinished:
		// These change no entry and no name.
	}
	return Effects{}
}

func (reg *Registry) applyCreated(e *event.Event, created event.Created) Effects {
	var effects Effects
	for _, wanted := range created.Entries {
		entry := reg.add(&board.NameEntry{
			ID:        wanted.ID,
			AtMs:      e.AtMs,
			ExpiresMs: created.ExpiresMs,
			By:        created.By,
			Why:       created.Why,
		})
		reg.setRole(entry, created.Role)
		if created.External {
			entry.SignIn = e.SignIn
		}
		if replaced := reg.makeNewest(entry, wanted.Owner, e.AtMs); replaced {
			reg.takenOver[entry.User] = true
			effects.SignedOut = append(effects.SignedOut, entry.User)
		}
		reg.noteIfGuest(entry)
		if created.External && created.Role != board.RoleNone {
			effects.Changed = append(effects.Changed, entry.User)
		}
	}
	return effects
}

func (reg *Registry) applyClaimed(e *event.Event, claimed event.Claimed) {
	entry := reg.byID[claimed.ID]
	if entry == nil {
		entry = reg.add(&board.NameEntry{
			ID:     claimed.ID,
			SignIn: e.SignIn,
			AtMs:   cmp.Or(claimed.SinceMs, e.AtMs),
			UsedMs: e.AtMs,
			WaitMs: claimed.WaitMs,
		})
		if claimed.PasswordHash != "" {
			reg.passwordHashes[entry.ID] = claimed.PasswordHash
		}
	}
	reg.assignIfFree(entry, event.Owner{Name: claimed.Name}, claimed.Account, e.AtMs)
}

func (reg *Registry) applyFirstHost(e *event.Event, host event.FirstHost) Effects {
	reg.hadHost = true
	user := host.Owner.ID()
	entry := reg.byID[host.ID]
	if entry == nil {
		entry = reg.add(&board.NameEntry{ID: host.ID, AtMs: e.AtMs, UsedMs: e.AtMs, By: string(user)})
		reg.setRole(entry, board.RoleHost)
	}
	previous := reg.byUser[user]
	keepsPlayerID := host.Owner.User != ""
	replacesOwnEntry := previous != nil && previous.ID == host.Replaces
	samePerson := keepsPlayerID || replacesOwnEntry
	replaced := reg.makeNewest(entry, host.Owner, e.AtMs)
	if !replaced || samePerson { // the page of a player who has become the first host reconnects by itself
		return Effects{}
	}
	reg.takenOver[user] = true
	return Effects{SignedOut: []board.UserID{user}}
}

func (reg *Registry) applyLinkReplaced(e *event.Event, link event.LinkReplaced) Effects {
	entry := reg.byID[link.ID]
	if entry == nil {
		entry = reg.add(&board.NameEntry{
			ID:        link.ID,
			SignIn:    link.SignIn,
			AtMs:      cmp.Or(link.SinceMs, e.AtMs),
			WaitMs:    link.WaitMs,
			ExpiresMs: link.ExpiresMs,
			By:        link.Request.By,
			Why:       link.Request.Why,
		})
		reg.setRole(entry, link.Role)
		if link.Request.IsFrom(link.User) { // a link that the staff has made stays unused until the user opens it
			entry.UsedMs = e.AtMs
		}
	}
	replaced := reg.makeNewest(entry, event.Owner{User: link.User}, e.AtMs)
	reg.noteIfGuest(entry)
	if !replaced {
		return Effects{}
	}
	return Effects{SignedOut: []board.UserID{link.User}}
}

func (reg *Registry) applyRevoked(e *event.Event, revoked event.Revoked) Effects {
	var effects Effects
	for _, ref := range revoked.Entries {
		entry := reg.entryFor(ref, e.AtMs)
		entry.RevokedMs = e.AtMs
		if entry.User != "" {
			effects.SignedOut = append(effects.SignedOut, entry.User)
		}
		if IsExternal(e.SignIn) {
			reg.lockedOut[entry.User] = true
		}
	}
	return effects
}

// add adds an entry that has no user yet, and returns it.
func (reg *Registry) add(entry *board.NameEntry) *board.NameEntry {
	reg.list = append(reg.list, entry)
	reg.byID[entry.ID] = entry
	return entry
}

// noteIfGuest remembers the user of an invite as a guest, unless the invite is for the staff.
func (reg *Registry) noteIfGuest(entry *board.NameEntry) {
	if entry.User != "" && IsInvite(entry) && !entry.HadRole {
		reg.guests[entry.User] = true
	}
}

// setRole gives an entry a role, and remembers that it has had one.
func (reg *Registry) setRole(entry *board.NameEntry, role board.Role) {
	entry.Role = role
	if role != board.RoleNone {
		entry.HadRole = true
	}
	if role == board.RoleHost {
		entry.WasHost = true
		reg.hadHost = true
	}
}

// entryFor returns the entry that an event refers to.
// The first event about a claim in a row adds its entry. That entry's times stay in the row.
func (reg *Registry) entryFor(ref event.Ref, atMs int64) *board.NameEntry {
	entry := reg.byID[ref.ID]
	if entry == nil {
		entry = reg.add(&board.NameEntry{ID: ref.ID, SignIn: ref.SignIn, UsedMs: atMs})
		reg.beganAsRow[entry.ID] = true
	}
	reg.assignIfFree(entry, event.Owner{User: ref.User}, noAccount, atMs)
	return entry
}

// noAccount is the account of an owner who has none.
const noAccount = ""

// assignIfFree gives an entry its owner, unless it has one.
// If the user or the account has an earlier entry, that one stays, and this one is revoked. Only a restore causes that.
func (reg *Registry) assignIfFree(entry *board.NameEntry, owner event.Owner, account string, atMs int64) {
	user := owner.ID()
	if entry.User != "" || user == "" {
		return
	}
	entry.User = user
	if reg.byUser[user] != nil || reg.byAccount[account] != "" {
		entry.RevokedMs = atMs
		return
	}
	reg.byUser[user] = entry
	reg.Names.setFirst(user, owner.Name)
	if account != "" {
		reg.byAccount[account] = user
	}
}

// makeNewest gives an entry its owner, unless it has one. The entry ends a lockout of its user, and takes the place of
// their earlier entry. makeNewest reports whether there was such an entry.
func (reg *Registry) makeNewest(entry *board.NameEntry, owner event.Owner, atMs int64) (replaced bool) {
	user := owner.ID()
	delete(reg.lockedOut, cmp.Or(entry.User, user))
	if entry.User != "" || user == "" {
		return false
	}
	previous := reg.byUser[user]
	entry.User = user
	reg.byUser[user] = entry
	reg.Names.setFirst(user, owner.Name)

	mayHaveRow := owner.User != "" // the earlier entry may be in that row
	if previous == nil && !mayHaveRow {
		return false
	}
	if previous != nil && previous.RevokedMs == 0 {
		previous.RevokedMs = atMs
	}
	reg.linkReplaced[user] = true
	return true
}
