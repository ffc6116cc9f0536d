package board

import (
	"errors"
	"fmt"
)

// Invite reserves a name for one person. A host creates it, or the person does with a Claim.
// The person signs in with a secret link, which is derived from the ID and stored nowhere.
type Invite struct {
	ID        string `json:"id"`             // 16 hexadecimal digits
	Name      UserID `json:"name,omitempty"` // set when the invite is created, or chosen at its first use
	AtMs      int64  `json:"at_ms"`          // when it was made; all times are Unix milliseconds
	By        string `json:"by"`             // who made it
	Why       string `json:"why,omitempty"`
	ExpiresMs int64  `json:"expires_ms,omitempty"` // 0: never
	UsedMs    int64  `json:"used_ms,omitempty"`    // its first use; 0: not used
	RevokedMs int64  `json:"revoked_ms,omitempty"` // 0: not revoked
	Role      Role   `json:"role,omitempty"`
	HadRole   bool   `json:"-"`                 // stays true after the role is removed
	WaitMs    int64  `json:"wait_ms,omitempty"` // how long after AtMs the person may place a first tile
	// SignIn is the sign-in mode in which the name was claimed; the invite is valid only in that mode. It is "" for a host's invite.
	SignIn string `json:"sign_in,omitempty"`
}

// State returns the invite's state at a time: "revoked", "expired", "used" or "open" (not used yet).
func (i *Invite) State(nowMs int64) string {
	switch {
	case i.RevokedMs != 0:
		return "revoked"
	case i.Expired(nowMs):
		return "expired"
	case i.UsedMs != 0:
		return "used"
	}
	return "open"
}

// Expired reports whether the invite has expired at nowMs.
func (i *Invite) Expired(nowMs int64) bool { return i.ExpiresMs != 0 && nowMs >= i.ExpiresMs }

// InviteRequest asks for Count new invites. Names is empty, or has a name for each of them.
type InviteRequest struct {
	Count     int
	Names     []UserID
	ExpiresMs int64 // Unix milliseconds; 0: never
	By, Why   string
}

// Claim asks to reserve a name for somebody who was not invited. The result is an Invite.
type Claim struct {
	// ID is the new invite's ID; "" picks a random one. An ID gets one name only, and a retry with the same ID returns the same invite.
	ID       string
	Name     UserID
	SinceMs  int64  // when the person arrived, in Unix milliseconds; 0: now
	WaitMs   int64  // Settings.NewcomerWaitMs at that time
	Account  string // the person's permanent ID at an account provider, if any. An account gets one name only
	Password string // the hash of a bot's password, if any
}

// Errors of invite operations. After any of them, nothing has changed.
var (
	// ErrInviteUnknown means that there is no such invite.
	ErrInviteUnknown = errors.New("there is no such invite")
	// ErrInviteRevoked means that the invite was revoked.
	ErrInviteRevoked = errors.New("the invite was revoked")
	// ErrInviteExpired means that the invite has expired.
	ErrInviteExpired = errors.New("the invite has expired")
	// ErrNameNeeded means that the invite has no name yet and none was chosen.
	ErrNameNeeded = errors.New("the invite has no name yet: choose one")
	// ErrNameTaken means that another invite has that name.
	ErrNameTaken = errors.New("somebody else has that name")
	// ErrInvitesFull means that the board has reached its limit of invites.
	ErrInvitesFull = errors.New("there are too many invites")
	// ErrInvitesBusy means that too many changes are waiting. It wraps ErrRefused.
	ErrInvitesBusy = fmt.Errorf("%w: too many changes at once: try again", ErrRefused)
)
