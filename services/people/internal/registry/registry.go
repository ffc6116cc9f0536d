// Package registry holds the entries and names that the journal's events have made, and decides on new such events.
// It does no I/O, reads no clock and takes no lock.
//
// Package people defines entry, link and row. A Person is a user together with their row, which the caller has read.
// A sign-in mode is external if names come from an identity provider or a proxy.
// Each method named Decide returns the event to append, or nil if nothing would change.
//
// Begin with Registry and Registry.Apply.
package registry

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// Registry is the state after the journal's events so far.
// Its entries have no names: Names or a row says what their users are called now.
type Registry struct {
	Names *Names

	// signIn is the node's sign-in mode: open, invite, accounts, jwt or proxy.
	// It affects decisions, but never how events are applied.
	signIn  string
	hadHost bool

	list   []*board.NameEntry // oldest first
	byID   map[string]*board.NameEntry
	byUser map[board.UserID]*board.NameEntry // each user's newest entry

	// These two cover only the claims in the journal. Other claims have their account and password in their row.
	byAccount      map[string]board.UserID
	passwordHashes map[string]string // by entry ID

	beganAsRow   map[string]bool       // the IDs of entries that a claim has made, and whose times are in its row
	guests       map[board.UserID]bool // users who have ever had an invite that was made without a role
	linkReplaced map[board.UserID]bool // users who have got a new link
	takenOver    map[board.UserID]bool // users whose new link went to another person
	lockedOut    map[board.UserID]bool // users who were revoked in an external mode, and have no new entry yet
}

// New returns the registry before the first event, for a node with that sign-in mode.
func New(signIn string) *Registry {
	return &Registry{
		Names:          newNames(),
		signIn:         signIn,
		byID:           map[string]*board.NameEntry{},
		byUser:         map[board.UserID]*board.NameEntry{},
		byAccount:      map[string]board.UserID{},
		passwordHashes: map[string]string{},
		beganAsRow:     map[string]bool{},
		guests:         map[board.UserID]bool{},
		linkReplaced:   map[board.UserID]bool{},
		takenOver:      map[board.UserID]bool{},
		lockedOut:      map[board.UserID]bool{},
	}
}

// IsExternal reports whether names come from an identity provider or a proxy in a sign-in mode.
func IsExternal(signIn string) bool { return signIn == "jwt" || signIn == "proxy" }

// HadHost reports whether anybody has ever been a host.
func (reg *Registry) HadHost() bool { return reg.hadHost }

// Entries returns all entries, oldest first. Later events only append to the list, and never change an entry's ID.
func (reg *Registry) Entries() []*board.NameEntry { return reg.list }

// ByID returns the entry with an ID, or nil.
func (reg *Registry) ByID(id string) *board.NameEntry { return reg.byID[id] }

// ByUser returns a user's newest entry in the journal, or nil.
func (reg *Registry) ByUser(user board.UserID) *board.NameEntry { return reg.byUser[user] }

// UserOfAccount returns the user whose claim in the journal has this account, or "".
func (reg *Registry) UserOfAccount(account string) board.UserID { return reg.byAccount[account] }

// HasEntryOrErased reports whether the journal has an entry of the user, or has erased them.
func (reg *Registry) HasEntryOrErased(user board.UserID) bool {
	return reg.byUser[user] != nil || reg.Names.IsErased(user)
}

// NeedsRow reports whether a user may have a row that adds to what the journal says.
func (reg *Registry) NeedsRow(user board.UserID) bool {
	entry := reg.byUser[user]
	allInJournal := entry != nil && !reg.beganAsRow[entry.ID] && reg.Names.Current(user) != ""
	return !allInJournal
}

// HasNameInRow reports whether the journal has given a user an invite, but not their name. Their row then exists.
func (reg *Registry) HasNameInRow(user board.UserID) bool {
	entry := reg.byUser[user]
	return entry != nil && IsInvite(entry) && names.IsGenerated(user) && reg.Names.Current(user) == ""
}

// WasInvited reports whether a user has ever had an invite that was made without a role.
func (reg *Registry) WasInvited(user board.UserID) bool { return reg.guests[user] }

// LinkReplaced reports whether a user has ever got a new link.
func (reg *Registry) LinkReplaced(user board.UserID) bool { return reg.linkReplaced[user] }

// TakenOver reports whether a user's new link went to another person. Their account then no longer signs them in.
func (reg *Registry) TakenOver(user board.UserID) bool { return reg.takenOver[user] }

// LockedOut reports whether the staff has signed out a user in an external mode.
func (reg *Registry) LockedOut(user board.UserID) bool { return reg.lockedOut[user] }

// Check returns nil for a valid entry, or else the reason why it is invalid. entry may be nil.
func (reg *Registry) Check(entry *board.NameEntry, nowMs int64) error {
	switch {
	case entry == nil:
		return board.ErrEntryUnknown
	case entry.RevokedMs != 0 || reg.Names.IsErased(entry.User):
		return board.ErrEntryRevoked
	case entry.Expired(nowMs):
		return board.ErrEntryExpired
	case !reg.validInMode(entry):
		return fmt.Errorf("%w: people sign in to this board in another way now", board.ErrEntryExpired)
	}
	return nil
}

// validInMode reports whether an entry is valid in the node's sign-in mode.
// For example, a name that was claimed in open mode gives no access in invite mode.
func (reg *Registry) validInMode(entry *board.NameEntry) bool {
	if entry.SignIn == reg.signIn {
		return true
	}
	return IsInvite(entry) && !IsExternal(reg.signIn)
}

// IsInvite reports whether a host or an operator has made an entry. It is then valid in every mode that has links.
// So it records no sign-in mode, while any other entry records the one in which it was made.
func IsInvite(entry *board.NameEntry) bool { return entry.SignIn == "" }

// refused returns an error that wraps board.ErrRefused.
func refused(format string, args ...any) error {
	return fmt.Errorf("%w: %s", board.ErrRefused, fmt.Sprintf(format, args...))
}
