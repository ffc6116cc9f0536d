package board

import (
	"encoding/json"
	"fmt"
	"strings"
)

// Job is an operator's bulk write: a clear, a stamp, a rollback or an undo.
type Job struct {
	ID      string `json:"id"`
	Kind    string `json:"kind"`
	By      string `json:"by"`
	Why     string `json:"why"`
	Rect    Rect   `json:"rect"`
	User    UserID `json:"user,omitempty"`     // rollback: the first name in Users; "" reverts everybody's placements
	SinceMs int64  `json:"since_ms,omitempty"` // rollback: placements from this time to AtMs are reverted
	Undoes  string `json:"undoes,omitempty"`   // undo: the ID of the job that it reverts
	AtMs    int64  `json:"at_ms"`
	Charged int    `json:"charged"` // placements added to the outbox so far
	Placed  int    `json:"placed"`  // placements applied to the board so far
	Done    bool   `json:"done"`
	// EndsEvent is the number of the event that this clear ends, if any. Nothing can undo such a job.
	EndsEvent int `json:"ends_event,omitempty"`
	// Users lists whose placements a rollback reverts, at most JobUsersMax. A stored job may have only User.
	Users UserList `json:"users,omitempty"`
	// UntilMs ends the period of a rollback: it keeps placements after this time. 0 means AtMs.
	UntilMs int64 `json:"until_ms,omitempty"`
	// Removal is the ID of the BulkAction that started the job, if any: a removal, its undo, or the undo of a moderator.
	Removal string `json:"removal,omitempty"`
	// Stamp is the ID under which a stamp's colours are stored.
	Stamp string `json:"stamp,omitempty"`
	// Waits is true if a stamp has left out tiles outside the open area. The job runs again when they open.
	Waits bool `json:"waits,omitempty"`
}

// JobUsersMax is how many users a rollback may name; more are refused.
const JobUsersMax = 50

// RollbackPlan is the result of a dry run of a job.
type RollbackPlan struct {
	Job        Job      `json:"job"`        // the job that would run
	Tiles      int      `json:"tiles"`      // how many would change
	Placements int      `json:"placements"` // how many would be reverted
	Hidden     int      `json:"hidden"`     // how many would leave the public past, even if no tile changes; for an undo, how many would return
	Picture    Rect     `json:"picture"`    // the area that the preview shows; empty if there is none
	Colours    []Colour `json:"-"`          // for a stamp, a preview of the result, row by row
	// Shrink is the side of a pixel in tiles, if the preview is scaled down. Otherwise it is 0.
	Shrink int `json:"shrink,omitempty"`
	// Changes has the tiles that a rollback or an undo would write, with their new colours.
	Changes map[Point]Colour `json:"-"`
	// StaysProtected is true if the job undoes a stamp in a protected area. The undo does not remove the protection.
	StaysProtected bool `json:"stays_protected,omitempty"`
	// Events lists the finished events that would change or are left out, oldest first.
	Events []EventEffect `json:"events,omitempty"`
	// Size compares a rollback with the whole board.
	Size RemovalSize `json:"size,omitzero"`
}

// UserList is a list of users. It is a string, because Job must stay comparable with ==. In JSON it is an array of names. The zero value is
// the empty list.
type UserList string

// userTerminator ends each name in a UserList. No name contains it: ParseUserID refuses control characters.
const userTerminator = "\n"

// NewUserList returns the list of these users, in this order.
func NewUserList(users ...UserID) UserList {
	var b strings.Builder
	for _, u := range users {
		b.WriteString(string(u) + userTerminator)
	}
	return UserList(b.String())
}

// Users returns the names; nil for the empty list.
func (l UserList) Users() []UserID {
	var users []UserID
	for name := range strings.Lines(string(l)) {
		users = append(users, UserID(strings.TrimSuffix(name, userTerminator)))
	}
	return users
}

// MarshalJSON implements json.Marshaler.
func (l UserList) MarshalJSON() ([]byte, error) {
	return json.Marshal(append([]UserID{}, l.Users()...))
}

// UnmarshalJSON implements json.Unmarshaler.
func (l *UserList) UnmarshalJSON(b []byte) error {
	var users []UserID
	if err := json.Unmarshal(b, &users); err != nil {
		return err
	}
	for _, u := range users {
		if strings.Contains(string(u), userTerminator) {
			return fmt.Errorf("board: user name %q has a line break", u)
		}
	}
	*l = NewUserList(users...)
	return nil
}
