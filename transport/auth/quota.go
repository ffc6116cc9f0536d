package auth

import (
	"sync"

	"github.com/placed-board/placed/board"
)

// The sign-in quota counts people, not names. The page gives everybody an anonymous identity, and choosing a name replaces it at no extra
// cost. Otherwise a network could let in only half as many guests.

// retiredMax is how many replaced identities are remembered for certain; up to twice as many are. A forgotten one would be valid again, which
// lets its owner avoid one cooldown.
const retiredMax = 65_536

// retiredIdentities remembers anonymous identities whose owners chose a name without claiming it.
// The book of names records those who claimed one.
type retiredIdentities struct {
	mu            sync.RWMutex // guards the fields below
	recent, older map[board.UserID]struct{}
}

func newRetiredIdentities() *retiredIdentities {
	return &retiredIdentities{recent: map[board.UserID]struct{}{}}
}

// add adds an identity and reports whether it is new.
func (g *retiredIdentities) add(user board.UserID) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.hasLocked(user) {
		return false
	}
	if len(g.recent) >= retiredMax {
		g.recent, g.older = map[board.UserID]struct{}{}, g.recent
	}
	g.recent[user] = struct{}{}
	return true
}

func (g *retiredIdentities) has(user board.UserID) bool {
	g.mu.RLock()
	defer g.mu.RUnlock()
	return g.hasLocked(user)
}

func (g *retiredIdentities) hasLocked(user board.UserID) bool {
	_, recent := g.recent[user]
	_, older := g.older[user]
	return recent || older
}
