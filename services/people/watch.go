package people

import (
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/registry"
)

// watchers are the functions that hear of changes to users. Each is nil until somebody sets it.
type watchers struct {
	revoked, changed func([]board.UserID)
}

// WatchRevoked sets the function to call with the users whose sign-ins end from now on, by a change on any node.
// f runs on the journal's goroutine, so it must not call a method that waits for that goroutine.
func (s *Service) WatchRevoked(f func([]board.UserID)) {
	s.journal.Lock()
	defer s.journal.Unlock()
	s.watchers.revoked = f
}

// WatchChanged is like WatchRevoked, for users who get another name or role.
func (s *Service) WatchChanged(f func([]board.UserID)) {
	s.journal.Lock()
	defer s.journal.Unlock()
	s.watchers.changed = f
}

func (s *Service) notify(effects registry.Effects) {
	s.journal.RLock()
	watchers := s.watchers
	s.journal.RUnlock()
	if watchers.revoked != nil && len(effects.SignedOut) > 0 {
		watchers.revoked(effects.SignedOut)
	}
	if watchers.changed != nil && len(effects.Changed) > 0 {
		watchers.changed(effects.Changed)
	}
}
