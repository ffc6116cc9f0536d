package board

import (
	"encoding/json"
	"fmt"
	"strings"
)

// Job is an operator's bulk write: a clear, a roll-back or an undo.
type Job struct {
	ID      string `json:"id"`
	Kind    string `json:"kind"`
	By      string `json:"by"`
	Why     string `json:"why"`
	Rect    Rect   `json:"rect"`
	User    UserID `json:"user,omitempty"`     // roll-back: the first of Users; "" reverts everybody's placements
	SinceMs int64  `json:"since_ms,omitempty"` // roll-back: placements from this time to AtMs are reverted
	Undoes  string `json:"undoes,omitempty"`   // undo: the ID of the job that it reverts
	AtMs    int64  `json:"at_ms"`
	Charged int    `json:"charged"` // placements recorded so far
	Placed  int    `json:"placed"`  // tiles on the board so far
	Done    bool   `json:"done"`
	// Users are those whose placements a roll-back reverts, at most JobUsersMax. A program that does not know this field
	// reverts only what User placed.
	Users UserList `json:"users,omitempty"`
}

// JobUsersMax is how many users a roll-back may name; more are refused.
const JobUsersMax = 50

// RollbackPlan is what a roll-back would do.
type RollbackPlan struct {
	Job        Job      `json:"job"` // as it would start
	Tiles      int      `json:"tiles"`
	Placements int      `json:"placements"` // how many are reverted
	Picture    Rect     `json:"picture"`    // the area of Colours; empty if it is too large for a picture
	Colours    []Colour `json:"-"`          // the result, row by row
}

// UserList is a list of users. It is a string, because Job must stay comparable with ==. In JSON it is an array of names. The zero value is
// the empty list.
type UserList string

// userTerminator ends each name in a UserList. No name has it: ParseUserID refuses control characters.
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
