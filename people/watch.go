package people

import "github.com/placed-board/placed/board"

// WatchRevoked sets the function to call with the users whose sign-ins end from now on, by a change on any node.
// f runs on the journal's goroutine, so it must not call a method that waits for that goroutine.
func (s *Service) WatchRevoked(f func([]board.UserID)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onRevoked = f
}

// WatchChanged is like WatchRevoked, for users who stay signed in, but get another name or role.
func (s *Service) WatchChanged(f func([]board.UserID)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onChanged = f
}

func (s *Service) notify(revoked, changed []board.UserID) {
	s.mu.RLock()
	onRevoked, onChanged := s.onRevoked, s.onChanged
	s.mu.RUnlock()
	if onRevoked != nil && len(revoked) > 0 {
		onRevoked(revoked)
	}
	if onChanged != nil && len(changed) > 0 {
		onChanged(changed)
	}
}
