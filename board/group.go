package board

import (
	"errors"
	"strings"
)

// Limits of a group. A change that exceeds one is refused.
const (
	GroupEditorsMax   = 5 // including the founder
	GroupTemplatesMax = 20
	// GroupIDChars is the length of a GroupID.
	GroupIDChars = 8
	// ReserveCandidatesMax is how many tiles a follower may offer in one request for a reservation.
	ReserveCandidatesMax = 8
)

// Errors that callers tell apart.
var (
	// ErrNoGroup means that a group does not exist, or was removed.
	ErrNoGroup = errors.New("there is no such group")
	// ErrNotAllowed means that only somebody else may make a change, such as a group's editors or a host.
	ErrNotAllowed = errors.New("not allowed")
	// ErrEditConflict means that somebody else has changed a template since the editor read it.
	ErrEditConflict = errors.New("the template has changed")
	// ErrTemplate means that a template is not possible. The error that wraps it says why.
	ErrTemplate = errors.New("invalid template")
)

// GroupID identifies a group for ever. It is random, and appears in the group's link: /?group=ID.
type GroupID string

// Valid reports whether the ID has GroupIDChars characters of lower-case base 32.
func (id GroupID) Valid() bool {
	return len(id) == GroupIDChars && strings.Trim(string(id), "abcdefghijklmnopqrstuvwxyz234567") == ""
}

// Group is a set of templates that its editors keep up to date, and that its followers paint.
type Group struct {
	ID        GroupID    `json:"id"`
	Name      Name       `json:"name"`
	Version   uint64     `json:"version"`   // increases with every edit
	Editors   []UserID   `json:"editors"`   // the founder first. The API has their names here
	Templates []Template `json:"templates"` // oldest first. Where they overlap, the later one wins
}

// GroupVersion names one version of a group. The zero value stands for no group.
type GroupVersion struct {
	ID      GroupID
	Version uint64
}

// GroupActivity says how many people take part in a group.
type GroupActivity struct {
	Followers int `json:"followers"`
	Helping   int `json:"helping"` // players who have recently asked for a reservation
}

// GroupSummary is a row in the staff's list of groups.
type GroupSummary struct {
	ID        GroupID  `json:"id"`
	Name      Name     `json:"name"`
	Editors   []UserID `json:"editors"` // as in Group
	Templates int      `json:"templates"`
	Followers int      `json:"followers"`
	FoundedMs int64    `json:"founded_ms"` // Unix milliseconds
}

// GroupRemoval records that the staff has removed a group.
type GroupRemoval struct {
	Name    Name
	By, Why string
	AtMs    int64 // Unix milliseconds
}

// ReserveRequest asks for one of some tiles, so that no other follower of the group places it.
type ReserveRequest struct {
	Group     GroupID
	User      UserID
	Tiles     []Point
	HelpingMs int64 // how long the user counts as helping the group from now on
}

// Reservation is the answer to a follower who asks which tile to place.
type Reservation struct {
	Index   int `json:"index"`   // of the candidate that is now reserved; -1 if others have reserved all of them
	Helping int `json:"helping"` // as in GroupActivity
}
