package pebble

import "github.com/placed-board/placed/store"

// watch selects the commits that somebody wants to hear of.
type watch struct {
	matches func(*store.Commit) bool
	signals chan struct{}
}

// Watch returns a channel that receives after a matching commit is on the disk, and a Feed can return it.
// One signal may stand for many commits. matches sees every commit, so it must be quick. Watch ends an earlier watch.
func (s *Store) Watch(matches func(*store.Commit) bool) <-chan struct{} {
	w := &watch{matches: matches, signals: make(chan struct{}, 1)}
	s.watch.Store(w)
	return w.signals
}

// watcherOf returns the channel to signal after a commit, or nil.
func (s *Store) watcherOf(c *store.Commit) chan<- struct{} {
	w := s.watch.Load()
	if w == nil || !w.matches(c) {
		return nil
	}
	return w.signals
}
