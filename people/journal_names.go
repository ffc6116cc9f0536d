package people

import (
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
)

// journalNames is the part of the Registry that holds the names in events. A former name stays reserved for its user.
type journalNames struct {
	current map[board.UserID]board.Name
	users   map[board.Name]board.UserID // by current and former names, whole and short
	alike   *names.Index                // of all these names. Boards of 0.1.0 may have some that look alike
	// A rename does not change what an identity provider or a proxy calls the user. Suppose that the provider says alice, and a
	// moderator renames her to Ally. The provider's alice is still that user, and the provider's Ally is somebody else. See answersTo.
	aliases     map[board.Name]bool         // the new names of renames under a provider
	lastOwnName map[board.UserID]board.Name // the new name of each user's last rename in another mode
	erasedMs    map[board.UserID]int64
	erased      []board.UserID // the keys of erasedMs, oldest first
}

func newJournalNames() journalNames {
	return journalNames{
		current: map[board.UserID]board.Name{}, users: map[board.Name]board.UserID{}, alike: names.NewIndex(),
		aliases: map[board.Name]bool{}, lastOwnName: map[board.UserID]board.Name{}, erasedMs: map[board.UserID]int64{},
	}
}

// setFirst gives a user a name, unless they have one or the name is "".
func (n *journalNames) setFirst(user board.UserID, name board.Name) {
	if name != "" && n.current[user] == "" {
		n.current[user] = name
		n.reserve(user, name)
	}
}

// rename gives a user another name, unless they are erased. underProvider says whether an identity provider or a proxy signs people in.
func (n *journalNames) rename(user board.UserID, name board.Name, underProvider bool) {
	switch {
	case n.isErased(user):
		return
	case !underProvider:
		n.lastOwnName[user] = name
	case n.users[name] == "":
		n.aliases[name], n.aliases[board.Name(name.Short())] = true, true
	}
	n.setCurrent(user, name)
}

// answersTo reports whether a provider means this user by one of their names.
func (n *journalNames) answersTo(user board.UserID, name board.Name) bool {
	return !n.aliases[name] && (n.lastOwnName[user] == "" || hasName(n.lastOwnName[user], name))
}

// erase replaces a user's name by the label, for good.
func (n *journalNames) erase(user board.UserID, label board.Name, atMs int64) {
	if !n.isErased(user) {
		n.setCurrent(user, label)
		n.erasedMs[user], n.erased = atMs, append(n.erased, user)
	}
}

func (n *journalNames) setCurrent(user board.UserID, name board.Name) {
	if n.current[user] == "" && !names.IsGenerated(user) {
		n.reserve(user, board.Name(user)) // the ID was the name until now
	}
	n.current[user] = name
	n.reserve(user, name)
}

func (n *journalNames) isErased(user board.UserID) bool { return n.erasedMs[user] != 0 }

func (n *journalNames) reserve(user board.UserID, name board.Name) {
	if n.users[name] == "" {
		n.users[name], n.users[board.Name(name.Short())] = user, user
		n.alike.Add(name)
	}
}

// checkFree returns an error if the name, or one that looks like it, is reserved. It ignores the reservations that may returns true for.
// may can be nil.
func (n *journalNames) checkFree(name board.Name, may func(board.UserID, board.Name) bool) error {
	for _, other := range n.alike.Like(name) {
		if user := n.users[other]; may == nil || !may(user, other) {
			return takenError(name, n.current[user])
		}
	}
	return nil
}

// hasName reports whether text is a name, whole or short.
func hasName(name, text board.Name) bool { return text == name || text == board.Name(name.Short()) }

// takenError returns the error for a name that somebody has reserved. theirs is what that person is called now, or "".
// The error never shows a former name.
func takenError(name, theirs board.Name) error {
	if name == theirs || !names.Alike(name, theirs) {
		return fmt.Errorf("%w: %q is taken", board.ErrNameTaken, name)
	}
	return fmt.Errorf("%w: %q looks like %q", board.ErrNameSimilar, name, theirs)
}
