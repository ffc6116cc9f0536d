package event

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// This file has the events that create or change entries and names.

// Created says that a host or an operator has created entries: invites, or one entry with a role.
type Created struct {
	Entries   []NewEntry
	ExpiresMs int64 // 0 means never
	Role      board.Role
	External  bool // the name comes from an identity provider or a proxy
	By, Why   string
}

// NewEntry is one of the entries of Created.
type NewEntry struct {
	ID    string
	Owner Owner // empty for an invite whose guest chooses a name later
}

// Owner names the user of an entry.
type Owner struct {
	Name board.Name   // empty if the user keeps the name that they have
	User board.UserID // empty if the name is also the user's ID
}

// ID returns the user's ID, or "" for the zero Owner.
func (o Owner) ID() board.UserID { return cmp.Or(o.User, o.Name.Short()) }

// ForJournal returns the owner for a new event. It leaves out the name of a user with a generated ID.
// That name is in the user's row, where an erasure can remove it.
func (o Owner) ForJournal() Owner {
	if names.IsGenerated(o.User) {
		o.Name = ""
	}
	return o
}

func (c Created) validate() error {
	ids := make([]string, len(c.Entries))
	for i, entry := range c.Entries {
		ids[i] = entry.ID
	}
	return validateIDs(ids)
}

// LinkUsed says that an invite's link was used for the first time.
type LinkUsed struct {
	ID    string
	Owner Owner // counts only if the invite had no owner yet
}

func (LinkUsed) validate() error { return nil }

// Claimed says that somebody took a name without an invite. The name is also their ID.
// Only old boards have such events, because a claim is now a row.
type Claimed struct {
	ID   string
	Name board.Name

	SinceMs int64 // when the player arrived
	WaitMs  int64 // how long after their arrival they may place a first tile

	Account, PasswordHash string // by which the player can claim the name again
}

func (c Claimed) validate() error { return validateUser(c.Name.Short()) }

// FirstHost says that the first host has used the link that nodes print at startup.
type FirstHost struct {
	ID    string
	Owner Owner
	// Replaces is the ID of the entry that the host had as a player. Only a board without rows stores it.
	Replaces string
}

func (h FirstHost) validate() error { return validateUser(h.Owner.ID()) }

// Ref refers to an entry that exists. The journal may not know the entry, because it is in a row.
// In that case, all Refs of the event have User and SignIn. Otherwise they have only the ID.
type Ref struct {
	ID     string
	User   board.UserID
	SignIn string // as in board.NameEntry
}

// RoleSet says that an entry has got another role, or has lost its role.
type RoleSet struct {
	Entry   Ref
	Role    board.Role
	By, Why string
}

func (RoleSet) validate() error { return nil }

// Revoked says that the staff has ended entries, and the sign-ins of their users.
type Revoked struct {
	Entries []Ref
	By, Why string
}

func (r Revoked) validate() error {
	ids := make([]string, len(r.Entries))
	for i, entry := range r.Entries {
		ids[i] = entry.ID
	}
	return validateIDs(ids)
}

// Request says who has asked for a change of a user's link or name.
type Request struct {
	By, Why string
	Staff   bool // By has acted as a moderator, a host or an operator
}

// RequestOf returns who asks for a change.
func RequestOf(change board.PersonChange) Request {
	return Request{By: change.By, Why: change.Why, Staff: change.Staff}
}

// IsFrom reports whether the user has made the request as a player.
func (r Request) IsFrom(user board.UserID) bool { return r.By == string(user) && !r.Staff }

// LinkReplaced says that a user has got a new entry in the place of their old one.
type LinkReplaced struct {
	ID      string // of the new entry
	User    board.UserID
	Request Request

	// The new entry takes these over from the old one. SinceMs is the old entry's AtMs.
	SignIn                     string
	Role                       board.Role
	ExpiresMs, SinceMs, WaitMs int64
}

func (l LinkReplaced) validate() error { return validateUser(l.User) }

// Renamed says that a user has got another name.
type Renamed struct {
	User    board.UserID
	Name    board.Name
	Request Request
}

func (Renamed) validate() error { return nil }

// Erased says that a user was erased.
type Erased struct {
	User    board.UserID
	Label   board.Name // shows instead of their name
	Request Request
}

func (Erased) validate() error { return nil }

// validateIDs returns an error if there is no ID, or if one appears twice.
func validateIDs(ids []string) error {
	if len(ids) == 0 {
		return errors.New("0 entries")
	}
	seen := make(map[string]bool, len(ids))
	for _, id := range ids {
		if seen[id] {
			return fmt.Errorf("entry %q appears twice", id)
		}
		seen[id] = true
	}
	return nil
}

func validateUser(user board.UserID) error {
	if user == "" {
		return errors.New("it needs one entry with a user")
	}
	return nil
}
