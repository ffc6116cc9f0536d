package pebble

import (
	"bytes"
	"context"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store"
)

// Unchanged reports whether the board is still what a restore has taken from the continuous backup.
// The first commit that changes the board ends that, in the same write.
func (s *Store) Unchanged() bool { return s.unchanged.Load() }

// SetUnchanged sets what Unchanged reports. No node may run on the store.
func (s *Store) SetUnchanged(ctx context.Context, unchanged bool) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	if err := s.set([]byte{keyUnchanged}, encodeFlag(unchanged), engine.Sync); err != nil {
		return err
	}
	s.unchanged.Store(unchanged)
	return nil
}

// readUnchanged counts a board with an unreadable flag as changed. That costs at most a needless copy.
func (s *Store) readUnchanged() {
	value, err := s.get([]byte{keyUnchanged})
	s.unchanged.Store(err == nil && bytes.Equal(value, encodeFlag(true)))
}

func (s *Store) isFirstChange(c *store.Commit) bool { return s.unchanged.Load() && c.ChangesBoard() }

func encodeFlag(isSet bool) []byte {
	if isSet {
		return []byte{1}
	}
	return []byte{0}
}
