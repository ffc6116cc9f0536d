package pebble

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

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

// isOf reports whether the run has copied the board under this epoch.
func (a Ancestor) isOf(epoch uint64) bool {
	return strings.HasPrefix(a.Run, fmt.Sprintf("%016x/", epoch))
}

// EndRuns records where the board has left its last run. If that run gets further, another server is writing it.
// Call it before any commit of a start or a restore, because these would hide as many writes of that server.
func (s *Store) EndRuns(ctx context.Context) error {
	lineage, err := s.Lineage(ctx)
	if err != nil || len(lineage) == 0 {
		return err
	}
	meta, err := s.Meta(ctx)
	if err != nil {
		return err
	}
	position, err := s.Position(ctx)
	if err != nil {
		return err
	}
	for i, a := range lineage {
		if a.End == 0 && a.isOf(meta.Epoch) {
			lineage[i].End = position
		}
	}
	return s.SetLineage(ctx, lineage)
}

// History is what a board passes on to the board that replaces it.
type History struct {
	Lineage []Ancestor
	HasSent bool // its data directory has sent copies, so this is no trial restore
}

// History returns the board's history in the continuous backup.
func (s *Store) History(ctx context.Context) (History, error) {
	lineage, err := s.Lineage(ctx)
	if err != nil || len(lineage) == 0 {
		return History{}, err
	}
	meta, err := s.Meta(ctx)
	isOwn := func(a Ancestor) bool { return a.End == 0 || a.isOf(meta.Epoch) }
	return History{lineage, slices.ContainsFunc(lineage, isOwn)}, err
}

// Inherit lets the board take the place of another in the continuous backup.
func (s *Store) Inherit(ctx context.Context, replaced History) error {
	own, err := s.Lineage(ctx)
	if err != nil || len(replaced.Lineage) == 0 {
		return err
	}
	if replaced.HasSent { // the backup must show this restore at once
		if err := s.SetUnchanged(ctx, false); err != nil {
			return err
		}
	}
	var added []Ancestor
	for _, other := range replaced.Lineage {
		i := slices.IndexFunc(own, func(a Ancestor) bool { return a.Run == other.Run })
		switch {
		case i < 0:
			added = append(added, other)
		case other.End == 0 || own[i].End != 0 && other.End > own[i].End:
			own[i].End = other.End
		}
	}
	return s.SetLineage(ctx, append(added, own...))
}
