package registry

import (
	"cmp"
	"crypto/rand"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
)

// labelChars is the length of the random part in the name of an erased user.
const labelChars = 6

// Person is a user together with their row.
type Person struct {
	User  board.UserID
	Claim *rows.Claim // nil if they have no row
}

// EntryOf returns a person's newest entry, or nil. An entry in the journal overrides the one in the row.
func (reg *Registry) EntryOf(p Person) *board.NameEntry {
	if entry := reg.byUser[p.User]; entry != nil {
		return entry
	}
	if p.Claim == nil || p.Claim.Link == "" {
		return nil
	}
	return p.Claim.Entry(p.User)
}

// NameOf returns a person's current name. If they have none, it returns their ID.
func (reg *Registry) NameOf(p Person) board.Name {
	if name := reg.Names.Current(p.User); name != "" {
		return name
	}
	if p.Claim != nil && p.Claim.Name != "" {
		return p.Claim.Name
	}
	return board.Name(p.User)
}

// Describe returns a copy of one of a person's entries, with their name and with the times from their row.
// For a nil entry, the result has the user and the name, but no ID.
func (reg *Registry) Describe(p Person, entry *board.NameEntry) board.NameEntry {
	out := board.NameEntry{User: p.User}
	if entry != nil {
		out = *entry
	}
	out.SetName(reg.NameOf(p))
	out.RevokedMs = cmp.Or(out.RevokedMs, reg.Names.ErasedAtMs(p.User))
	if p.Claim != nil && p.Claim.Link == out.ID {
		out.AtMs = p.Claim.AtMs
		out.UsedMs = p.Claim.UsedMs
		out.WaitMs = p.Claim.WaitMs
	}
	if out.AtMs == 0 { // a revocation has made the entry, to sign out a user who had none
		out.AtMs = out.RevokedMs
	}
	return out
}

// DecideRename gives a person the name change.Name.
func (reg *Registry) DecideRename(p Person, change board.PersonChange, nowMs int64) (*event.Event, error) {
	current := reg.NameOf(p)
	switch {
	case reg.Names.IsErased(p.User):
		return nil, erasedError(current)
	case names.IsGenerated(current.Short()):
		return nil, refused("this player is anonymous, and has no name to change")
	case current == change.Name:
		return nil, nil
	}
	isOwn := func(holder board.UserID, _ board.Name) bool { return holder == p.User }
	if err := reg.Names.checkFreeExcept(change.Name, isOwn); err != nil {
		return nil, err
	}
	return event.New(nowMs, event.Renamed{User: p.User, Name: change.Name, Request: event.RequestOf(change)}), nil
}

// DecideErase erases a person, unless they are the only host.
func (reg *Registry) DecideErase(p Person, change board.PersonChange, nowMs int64) (*event.Event, error) {
	if reg.Names.IsErased(p.User) {
		return nil, nil
	}
	var hosts []board.UserID
	for _, entry := range reg.WithRole(nowMs) {
		if entry.Role == board.RoleHost {
			hosts = append(hosts, entry.User)
		}
	}
	if len(hosts) == 1 && hosts[0] == p.User {
		return nil, refused("%q is the only host. Make somebody else a host first", reg.NameOf(p))
	}
	label := reg.Names.unusedLabel()
	return event.New(nowMs, event.Erased{User: p.User, Label: label, Request: event.RequestOf(change)}), nil
}

// unusedLabel returns a random name for an erased user.
func (n *Names) unusedLabel() board.Name {
	for {
		label := board.Name(names.ErasedPrefix + strings.ToLower(rand.Text()[:labelChars]))
		if n.users[label] == "" {
			return label
		}
	}
}

func erasedError(label board.Name) error {
	return refused("%q was erased, and that cannot be undone", label)
}
