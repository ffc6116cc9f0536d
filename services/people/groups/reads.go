package groups

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/journal"
)

const (
	// lagMax is how long a read waits for a change that may have been made on another node.
	// Then it answers with what this node knows.
	lagMax = 2 * journal.PollEvery
	// recheckEvery is how often it looks meanwhile.
	recheckEvery = 50 * time.Millisecond
)

// read returns what f reads from the state.
func read[T any](s *Service, f func(*state) T) T {
	s.lockForReading()
	defer s.mu.RUnlock()
	return f(s.state)
}

// awaitLoaded returns board.ErrRegistryBusy if ctx ends before the journal has been read.
func (s *Service) awaitLoaded(ctx context.Context) error {
	select {
	case <-s.journal.Loaded():
		return nil
	case <-ctx.Done():
		return board.ErrRegistryBusy
	}
}

// anyVersion is the minVersion for a visit that accepts every version of the group.
const anyVersion = 0

// visit calls f with a shown group, or returns board.ErrNoGroup. f reports whether it has found what it looks for.
// This node may lag behind others. So while the group is unknown or older than minVersion, or f returns false,
// visit tries again for up to lagMax.
func (s *Service) visit(ctx context.Context, id board.GroupID, minVersion uint64, f func(*group) (found bool)) error {
	if err := s.awaitLoaded(ctx); err != nil {
		return err
	}
	began := time.Now()
	for {
		var err error
		final := read(s, func(st *state) bool {
			if g := st.shown[id]; g != nil {
				return f(g) && g.Version >= minVersion
			}
			err = board.ErrNoGroup
			hidden := st.all[id] != nil && st.all[id].Version >= minVersion
			return hidden || st.dissolved[id] || !id.Valid()
		})
		onlyWriter := !s.cfg.Store.Capabilities().Shared
		if final || onlyWriter || time.Since(began) > lagMax {
			return err
		}
		time.Sleep(recheckEvery)
	}
}

// Group returns a group, or board.ErrNoGroup.
// If this node has an older version than the one given, it waits a moment for the newer one.
func (s *Service) Group(ctx context.Context, id board.GroupID, version uint64) (found board.Group, _ error) {
	err := s.visit(ctx, id, version, func(g *group) bool {
		found = g.Group
		return true
	})
	found.Editors = slices.Clone(found.Editors) // callers replace them by names
	return found, err
}

// Known returns a group as this node has it now, or the zero Group. Unlike Group, it never waits.
// Nobody may change the group's slices.
func (s *Service) Known(id board.GroupID) board.Group {
	if !s.journal.IsLoaded() {
		return board.Group{} // the state may still have a group that was removed
	}
	s.lockForReading()
	defer s.mu.RUnlock()
	if g := s.state.shown[id]; g != nil {
		return g.Group
	}
	return board.Group{}
}

// Summary is like Group, but returns a summary.
func (s *Service) Summary(ctx context.Context, id board.GroupID) (found board.GroupSummary, _ error) {
	err := s.visit(ctx, id, anyVersion, func(g *group) bool {
		found = g.summary()
		return true
	})
	return found, err
}

// List returns the groups for which keep is true, those with the most followers first. keep must not block.
func (s *Service) List(ctx context.Context, keep func(*board.Group) bool) ([]board.GroupSummary, error) {
	if err := s.awaitLoaded(ctx); err != nil {
		return nil, err
	}
	list := read(s, func(st *state) (list []board.GroupSummary) {
		for _, g := range st.shown {
			if keep(&g.Group) {
				list = append(list, g.summary())
			}
		}
		return list
	})
	slices.SortFunc(list, func(a, b board.GroupSummary) int {
		return cmp.Or(cmp.Compare(b.Followers, a.Followers), cmp.Compare(a.Name, b.Name))
	})
	return list, nil
}

// ErasureEffects returns the names of the shown groups that erasing a user would dissolve, and would rename.
func (s *Service) ErasureEffects(user board.UserID) (dissolved, renamed []board.Name) {
	s.lockForReading()
	defer s.mu.RUnlock()
	for _, g := range s.state.shown {
		switch {
		case len(g.stored.editors) == 1 && g.stored.isEditor(user):
			dissolved = append(dissolved, g.Name)
		case g.view.name.player() == user && g.Name != neutralName(g.ID):
			renamed = append(renamed, g.Name)
		}
	}
	slices.Sort(dissolved)
	slices.Sort(renamed)
	return dissolved, renamed
}

// Members returns the editors and followers of a group for whom keep is true. keep must not block.
// Only an editor may ask; anybody else gets nobody.
func (s *Service) Members(id board.GroupID, editor board.UserID, keep func(board.UserID) bool) []board.UserID {
	return read(s, func(st *state) (members []board.UserID) {
		g := st.shown[id]
		if g == nil || !g.active.isEditor(editor) {
			return nil
		}
		for _, user := range g.active.editors {
			if keep(user) {
				members = append(members, user)
			}
		}
		for user := range g.followers {
			if keep(user) && !g.active.isEditor(user) {
				members = append(members, user)
			}
		}
		return members
	})
}

// Versions returns the versions of the group that a user follows, and of the group with an ID.
// Each is the zero value unless that group is shown.
func (s *Service) Versions(user board.UserID, id board.GroupID) (followed, other board.GroupVersion) {
	s.lockForReading()
	defer s.mu.RUnlock()
	return versionOf(s.state.following[user]), versionOf(s.state.shown[id])
}

// Edited returns the groups that were edited or removed since a Unix time in milliseconds, newest first.
// It knows at most recentEditsMax.
func (s *Service) Edited(sinceMs int64) (groups []board.GroupVersion) {
	s.lockForReading()
	defer s.mu.RUnlock()
	for _, e := range s.state.recentEdits {
		if e.atMs >= sinceMs {
			groups = append(groups, e.GroupVersion)
		}
	}
	return groups
}

// versionOf returns the zero value for nil, and for a group that is not shown.
func versionOf(g *group) board.GroupVersion {
	if g == nil || !g.view.shown {
		return board.GroupVersion{}
	}
	return board.GroupVersion{ID: g.ID, Version: g.Version}
}

// Progress returns a number that grows with every change. It is 0 until the journal has been read.
func (s *Service) Progress() uint64 {
	if !s.journal.IsLoaded() {
		return 0
	}
	return read(s, func(st *state) uint64 { return st.version + s.moderationApplied.Load() + 1 })
}

// Warnings describes the limits of the whole board that are reached, for operators.
func (s *Service) Warnings() []string { return read(s, (*state).warnings) }
