package invites

import "github.com/placed-board/placed/board"

// watcher is called with the users that an event affects.
type watcher func([]board.UserID)

// WatchRevoked registers f to be called with the users whose sign-ins end from now on, by a change on any node.
// f runs on the service's goroutine, so it must not call a method that waits for that goroutine.
func (s *Service) WatchRevoked(f func([]board.UserID)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onRevoked = append(s.onRevoked, f)
}

// WatchRoles is like WatchRevoked, for users who get or lose a role without a new link.
func (s *Service) WatchRoles(f func([]board.UserID)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onRoles = append(s.onRoles, f)
}

func (s *Service) notify(revoked, reassigned []board.UserID) {
	s.mu.RLock()
	onRevoked, onRoles := s.onRevoked, s.onRoles
	s.mu.RUnlock()
	notifyAll(onRevoked, revoked)
	notifyAll(onRoles, reassigned)
}

func notifyAll(watchers []watcher, users []board.UserID) {
	if len(users) == 0 {
		return
	}
	for _, f := range watchers {
		f(users)
	}
}
