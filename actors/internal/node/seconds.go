package node

import (
	"context"
	"sync"

	"github.com/placed-board/placed/wire"
)

// Seconds holds the newest seconds of the live feed, at most wire.SecondsKept. The feed writes them, and HTTP requests read them.
// It is safe for concurrent use.
type Seconds struct {
	mu      sync.Mutex     // guards the fields below
	open    int64          // the second after the newest
	kept    []*wire.Second // oldest first, without a gap up to open
	changed chan struct{}  // closed when open changes; nil while nobody waits
}

// Update adds the seconds that the feed has cut before it opened another one. If it has opened one without a cut, it has restarted,
// and the older seconds are dropped.
func (s *Seconds) Update(open int64, cut []*wire.Second) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if open == s.open {
		return
	}
	if open != s.open+int64(len(cut)) {
		s.kept = nil
	}
	s.open, s.kept = open, append(s.kept, cut...)
	s.kept = s.kept[max(0, len(s.kept)-wire.SecondsKept):]
	if s.changed != nil {
		close(s.changed)
		s.changed = nil
	}
}

// Range returns the oldest second that is kept, and the open one. They are equal if none is kept.
func (s *Seconds) Range() (oldest, open int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open - int64(len(s.kept)), s.open
}

// Wait returns a second as soon as it exists. It returns nil if the second is too old, or if ctx ends first.
func (s *Seconds) Wait(ctx context.Context, n int64) *wire.Second {
	for {
		second, changed := s.get(n)
		if changed == nil {
			return second
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// get returns a second that is kept, or a channel to wait on for one that is still to come, or neither.
func (s *Seconds) get(n int64) (*wire.Second, <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch oldest := s.open - int64(len(s.kept)); {
	case n < oldest:
		return nil, nil
	case n < s.open:
		return s.kept[n-oldest], nil
	}
	if s.changed == nil {
		s.changed = make(chan struct{})
	}
	return nil, s.changed
}
