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
	Editors   []UserID   `json:"editors"`   // the founder or NoFounder first. The API has their names here
	Templates []Template `json:"templates"` // oldest first. Where they overlap, the later one wins

	// Listed says that the founder has put the group into the directory.
	Listed bool `json:"listed,omitempty"`
}

// GroupLabel is a group's ID and name.
type GroupLabel struct {
	ID   GroupID `json:"id"`
	Name Name    `json:"name"`
}

// Directory is one page of the listed groups, those with the most followers first.
type Directory struct {
	Groups []ListedGroup `json:"groups"`
	Pages  int           `json:"pages"` // the number of pages
}

// ListedGroup is a group in the Directory.
type ListedGroup struct {
	GroupLabel
	Followers int       `json:"followers"`
	Template  *Template `json:"template,omitempty"` // the newest one
	Percent   int       `json:"percent"`            // the share of its tiles that have the right colour
}

// NoFounder comes first in Group.Editors from when the founder leaves or is removed until an editor takes over.
const NoFounder UserID = ""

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
	NamedBy   UserID   `json:"named_by,omitempty"` // as in GroupDetails
	Editors   []UserID `json:"editors"`            // as in Group
	Templates int      `json:"templates"`
	Followers int      `json:"followers"`
	FoundedMs int64    `json:"founded_ms"` // Unix milliseconds
}

// GroupDetails is a group with its authors, which only the staff sees. An author is empty if it is unknown.
type GroupDetails struct {
	Group
	NamedBy UserID            `json:"named_by"` // who chose the name
	Authors []TemplateAuthors `json:"authors"`  // one for each template, in the same order
}

// TemplateAuthors says who has uploaded a template's picture, and who has written its title.
type TemplateAuthors struct {
	Picture UserID `json:"picture"`
	Title   UserID `json:"title"`
}

// GroupChanges counts what a removal, or its undo, changes in groups.
type GroupChanges struct {
	Groups    int `json:"groups"`    // that disappear or come back
	Names     int `json:"names"`     // of other groups, which change
	Templates int `json:"templates"` // of other groups, which disappear, come back or change
}

// GroupDecisionKind says what the staff did about a group. Its values appear in the moderators' log.
type GroupDecisionKind string

// The kinds of decisions about groups.
const (
	GroupRemoved         GroupDecisionKind = "remove_group"
	GroupRestored        GroupDecisionKind = "restore_group"
	GroupRenamed         GroupDecisionKind = "rename_group"
	GroupTemplateDeleted GroupDecisionKind = "delete_template"
	GroupHandedOver      GroupDecisionKind = "hand_over_group"
)

// GroupDecision records what the staff did about a group.
type GroupDecision struct {
	Kind     GroupDecisionKind
	Group    GroupID
	Name     Name   // the group's, after the decision
	Template string // the ID of the deleted template
	Title    string // its title
	By, Why  string
	AtMs     int64  // Unix milliseconds
	InForce  bool   // it is a removal that has not been undone
	Founder  UserID // to whom the group is handed over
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
