package board

import (
	"cmp"
	"errors"
	"fmt"
)

// NameEntry reserves a name for one person. It is an entry in the board's registry of names. A host creates it as an invite, or the person does
// with a Claim. The person signs in with a secret link, which is derived from the ID and stored nowhere.
type NameEntry struct {
	ID        string `json:"id"`             // 16 hexadecimal digits
	Name      UserID `json:"name,omitempty"` // empty for an invite without a name, until its first use
	AtMs      int64  `json:"at_ms"`          // when it was made; all times are Unix milliseconds
	By        string `json:"by"`             // who made it
	Why       string `json:"why,omitempty"`
	ExpiresMs int64  `json:"expires_ms,omitempty"` // 0: never
	UsedMs    int64  `json:"used_ms,omitempty"`    // its first use; 0: not used
	RevokedMs int64  `json:"revoked_ms,omitempty"` // 0: not revoked
	Role      Role   `json:"role,omitempty"`
	HadRole   bool   `json:"-"`                 // stays true after the role is removed
	WasHost   bool   `json:"-"`                 // likewise
	WaitMs    int64  `json:"wait_ms,omitempty"` // how long after AtMs the person may place a first tile
	// SignIn is the sign-in mode in which the name was claimed; the entry is valid only in that mode. It is "" for a host's invite.
	SignIn string `json:"sign_in,omitempty"`

	User        UserID `json:"-"`                      // the ID of the person; empty as long as Name is
	DisplayName Name   `json:"display_name,omitempty"` // the whole name, if Name is only its beginning
}

// FullName returns the person's whole name.
func (e *NameEntry) FullName() Name { return cmp.Or(e.DisplayName, Name(e.Name)) }

// SetName sets Name and DisplayName.
func (e *NameEntry) SetName(name Name) { e.Name, e.DisplayName = name.Short(), name.Long() }

// State returns the entry's state at a time: "revoked", "expired", "used" or "open" (not used yet).
func (e *NameEntry) State(nowMs int64) string {
	switch {
	case e.RevokedMs != 0:
		return "revoked"
	case e.Expired(nowMs):
		return "expired"
	case e.UsedMs != 0:
		return "used"
	}
	return "open"
}

// Expired reports whether the entry has expired at nowMs.
func (e *NameEntry) Expired(nowMs int64) bool { return e.ExpiresMs != 0 && nowMs >= e.ExpiresMs }

// InviteRequest asks for Count new invites. Names is empty, or has a name for each of them.
type InviteRequest struct {
	Count     int
	Names     []UserID // each may be as long as a Name
	ExpiresMs int64    // Unix milliseconds; 0: never
	By, Why   string
}

// Claim asks to reserve a name for somebody who was not invited. The result is a NameEntry.
type Claim struct {
	// ID identifies the request, with 16 hexadecimal digits; "" picks a random one. A retry with the same ID returns the same entry.
	ID       string
	Name     UserID // may be as long as a Name
	SinceMs  int64  // when the person arrived, in Unix milliseconds; 0: now
	WaitMs   int64  // Settings.NewcomerWaitMs at that time
	Account  string // the person's permanent ID at an account provider, if any. An account gets one name only
	Password string // the hash of a bot's password, if any

	User UserID // who gets the name; "" makes the name the ID. A user can claim one name only
	// Address is a keyed hash of a program's network address; "" for a browser. The names of one address may look alike.
	// Unless the program sets a password, it gets its name again at that address.
	Address string
}

// PersonChange renames a user, erases them, or replaces their link. If By is User and Staff is not set, the person has asked for it.
type PersonChange struct {
	User    UserID
	Name    Name   // the new name, for a rename
	Link    string // if not empty, a link is replaced only if its entry has this ID
	By, Why string
	Staff   bool // a moderator, host or operator asks for it
}

// Errors of the registry of names. After any of them, nothing has changed.
var (
	// ErrEntryUnknown means that there is no such entry.
	ErrEntryUnknown = errors.New("there is no such invite")
	// ErrEntryRevoked means that the entry was revoked.
	ErrEntryRevoked = errors.New("the invite was revoked")
	// ErrEntryExpired means that the entry has expired.
	ErrEntryExpired = errors.New("the invite has expired")
	// ErrNameNeeded means that the invite has no name yet and none was chosen.
	ErrNameNeeded = errors.New("the invite has no name yet: choose one")
	// ErrNameTaken means that another entry has that name.
	ErrNameTaken = errors.New("somebody else has that name")
	// ErrNameSimilar means that the name looks like somebody else's. It wraps ErrNameTaken.
	ErrNameSimilar = fmt.Errorf("%w or one that looks like it", ErrNameTaken)
	// ErrRegistryFull means that the board has reached its limit of invites.
	ErrRegistryFull = errors.New("there are too many invites")
	// ErrRegistryBusy means that too many changes are waiting. It wraps ErrRefused.
	ErrRegistryBusy = fmt.Errorf("%w: too many changes at once: try again", ErrRefused)
)
