package pebble

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	engine "github.com/cockroachdb/pebble/v2"
)

// Ancestor is a run of the continuous backup that has copied this board, or a board that this one has replaced.
type Ancestor struct {
	Run string `json:"run"`
	End uint64 `json:"end,omitempty"` // the position at which the board has left the run; 0 until that is known
}

// Lineage returns the board's ancestors, oldest first.
func (s *Store) Lineage(ctx context.Context) (lineage []Ancestor, _ error) {
	if err := s.begin(ctx); err != nil {
		return nil, err
	}
	defer s.calls.Done()
	value, err := s.get([]byte{keyLineage})
	if value != nil {
		err = json.Unmarshal(value, &lineage)
	}
	return lineage, err
}

// SetLineage replaces the board's ancestors.
func (s *Store) SetLineage(ctx context.Context, lineage []Ancestor) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	defer s.calls.Done()
	value, err := json.Marshal(lineage)
	if err = cmp.Or(err, s.guard.shortageError()); err != nil {
		return err
	}
	return s.set([]byte{keyLineage}, value, engine.Sync)
}

// Inherit adds the ancestors of a board that this one replaces.
func (s *Store) Inherit(ctx context.Context, others []Ancestor) error {
	own, err := s.Lineage(ctx)
	if err != nil || len(others) == 0 {
		return err
	}
	others = slices.DeleteFunc(slices.Clone(others), func(other Ancestor) bool {
		return slices.ContainsFunc(own, func(a Ancestor) bool { return a.Run == other.Run })
	})
	return s.SetLineage(ctx, append(others, own...))
}
