package registry

import (
	"fmt"
	"maps"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/names"
)

// Names holds the names that appear in events. A former name stays reserved for its user.
type Names struct {
	current map[board.UserID]board.Name
	users   map[board.Name]board.UserID // by current and former names, and by their short forms
	alike   *names.Index                // of all these names. Boards of 0.1.0 may have some that look alike

	// A rename does not change what an identity provider or a proxy calls the user. Suppose that the provider says
	// alice, and a moderator renames her to Ally. The provider's alice is still that user, and the provider's Ally is
	// somebody else. AnswersTo needs these two maps for that.
	aliases     map[board.Name]bool         // the new names of renames in an external mode
	lastOwnName map[board.UserID]board.Name // the new name of each user's last rename in another mode

	erasedMs   map[board.UserID]int64
	erased     []board.UserID        // the keys of erasedMs, oldest first
	onlyHidden map[board.UserID]bool // the erased users for whom InJournal is true
}

func newNames() *Names {
	return &Names{
		current:     map[board.UserID]board.Name{},
		users:       map[board.Name]board.UserID{},
		alike:       names.NewIndex(),
		aliases:     map[board.Name]bool{},
		lastOwnName: map[board.UserID]board.Name{},
		erasedMs:    map[board.UserID]int64{},
		onlyHidden:  map[board.UserID]bool{},
	}
}

// Current returns a user's name, or "" if no event has given them one.
func (n *Names) Current(user board.UserID) board.Name { return n.current[user] }

// AllCurrent returns a copy of all current names.
func (n *Names) AllCurrent() map[board.UserID]board.Name { return maps.Clone(n.current) }

// UserOf returns who has or had exactly this name, or "".
func (n *Names) UserOf(name board.Name) board.UserID { return n.users[name] }

// UsersLike returns who has or had this name, or one that looks like it.
func (n *Names) UsersLike(name board.Name) []board.UserID {
	var users []board.UserID
	for _, other := range n.alike.Like(name) {
		users = append(users, n.users[other])
	}
	return users
}

// UserOfAnyCase is like UserOf, but ignores the differences that names.Same ignores.
func (n *Names) UserOfAnyCase(name board.Name) board.UserID {
	for _, other := range n.alike.Like(name) {
		if names.Same(name, other) {
			return n.users[other]
		}
	}
	return ""
}

// AnswersTo reports whether an identity provider or a proxy that sends this name means this user.
// The name is one that the user has or had.
func (n *Names) AnswersTo(user board.UserID, name board.Name) bool {
	if n.aliases[name] {
		return false
	}
	own := n.lastOwnName[user]
	return own == "" || IsFormOf(own, name)
}

// InJournal reports whether a name of the user is their ID, or appears in an event. An erasure's label does not count.
func (n *Names) InJournal(user board.UserID) bool {
	if n.IsErased(user) {
		return n.onlyHidden[user]
	}
	return n.current[user] != "" || !names.IsGenerated(user)
}

// IsErased reports whether a user was erased.
func (n *Names) IsErased(user board.UserID) bool { return n.erasedMs[user] != 0 }

// ErasedAtMs returns when a user was erased, or 0.
func (n *Names) ErasedAtMs(user board.UserID) int64 { return n.erasedMs[user] }

// Erased returns all erased users, in the order of their erasure. Later events only append to the list.
func (n *Names) Erased() []board.UserID { return n.erased }

// CheckFree returns an error if the name, or one that looks like it, is reserved.
func (n *Names) CheckFree(name board.Name) error {
	return n.checkFreeExcept(name, func(board.UserID, board.Name) bool { return false })
}

// checkFreeExcept is like CheckFree, but skips the reservations for which ignore returns true.
func (n *Names) checkFreeExcept(name board.Name, ignore func(holder board.UserID, reserved board.Name) bool) error {
	for _, reserved := range n.alike.Like(name) {
		holder := n.users[reserved]
		if !ignore(holder, reserved) {
			return TakenByError(name, n.current[holder])
		}
	}
	return nil
}

// setFirst gives a user a name, unless they have one or the name is "".
func (n *Names) setFirst(user board.UserID, name board.Name) {
	if name != "" && n.current[user] == "" {
		n.current[user] = name
		n.reserve(user, name)
	}
}

// rename gives a user another name, unless they are erased. signIn is the mode in which they were renamed.
func (n *Names) rename(user board.UserID, name board.Name, signIn string) {
	switch {
	case n.IsErased(user):
		return
	case !IsExternal(signIn):
		n.lastOwnName[user] = name
	case n.users[name] == "":
		n.aliases[name] = true
		n.aliases[board.Name(name.Short())] = true
	}
	n.setCurrent(user, name)
}

// erase replaces a user's name by the label, for good.
func (n *Names) erase(user board.UserID, label board.Name, atMs int64) {
	if n.IsErased(user) {
		return
	}
	if n.InJournal(user) {
		n.onlyHidden[user] = true
	}
	n.setCurrent(user, label)
	n.erasedMs[user] = atMs
	n.erased = append(n.erased, user)
}

func (n *Names) setCurrent(user board.UserID, name board.Name) {
	if n.current[user] == "" && !names.IsGenerated(user) {
		n.reserve(user, board.Name(user)) // the ID was the name until now
	}
	n.current[user] = name
	n.reserve(user, name)
}

func (n *Names) reserve(user board.UserID, name board.Name) {
	if n.users[name] != "" {
		return
	}
	n.users[name] = user
	n.users[board.Name(name.Short())] = user
	n.alike.Add(name)
}

// IsFormOf reports whether text is the whole name or its short form.
func IsFormOf(name, text board.Name) bool { return text == name || text == board.Name(name.Short()) }

// TakenError returns the error for a name that is reserved.
func TakenError(name board.Name) error {
	return fmt.Errorf("%w: %q is taken", board.ErrNameTaken, name)
}

// TakenByError is like TakenError, but shows the holder's current name if the two look alike.
// So the error never shows a former name.
func TakenByError(name, holdersName board.Name) error {
	if name == holdersName || !names.Alike(name, holdersName) {
		return TakenError(name)
	}
	return fmt.Errorf("%w: %q looks like %q", board.ErrNameSimilar, name, holdersName)
}
