package auth

import (
	"sync"

	"github.com/placed-board/placed/board"
)

// A replacedSet remembers at least the newest replacedMax identities, and at most twice as many.
// A forgotten one is valid again, which lets its owner avoid one cooldown.
const replacedMax = 65_536

// replacedSet remembers the anonymous visitors who have begun to use a name on this node, without claiming it.
// That name is their new user ID, so the anonymous identity must end. A visitor who claims a name keeps their ID.
type replacedSet struct {
	mu            sync.RWMutex // guards the fields below
	recent, older map[board.UserID]struct{}
}

func newReplacedSet() *replacedSet {
	return &replacedSet{recent: map[board.UserID]struct{}{}}
}

// add adds an identity and reports whether it is new.
func (s *replacedSet) add(user board.UserID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.hasLocked(user) {
		return false
	}
	if len(s.recent) >= replacedMax {
		s.older = s.recent
		s.recent = map[board.UserID]struct{}{}
	}
	s.recent[user] = struct{}{}
	return true
}

func (s *replacedSet) has(user board.UserID) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.hasLocked(user)
}

func (s *replacedSet) hasLocked(user board.UserID) bool {
	_, recent := s.recent[user]
	_, older := s.older[user]
	return recent || older
}
