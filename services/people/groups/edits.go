package groups

import (
	"context"
	"crypto/rand"
	"strings"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/idempotency"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// Found makes a group, of which the user is the founder and a follower. A retry returns the same group.
// The error wraps board.ErrNameTaken if the name looks like another group's.
func (s *Service) Found(ctx context.Context, user board.UserID, name board.Name) (board.GroupID, error) {
	newID := board.GroupID(strings.ToLower(rand.Text()[:board.GroupIDChars]))
	var id board.GroupID
	err := s.submit(ctx, journal.Ordinary, func(st *state) (e *event.Event, err error) {
		e, id, err = st.decideFound(newID, user, name)
		return e, err
	})
	if err != nil {
		return "", err // id must not be read, because the decision may still be running
	}
	if stored, ok := s.byRequest.Peek(idempotency.ID(ctx)); ok { // a repeat has skipped the decision
		return stored, nil
	}
	return id, nil
}

// Rename lets the founder rename a group. The error wraps board.ErrNameTaken as in Found.
func (s *Service) Rename(ctx context.Context, id board.GroupID, user board.UserID, name board.Name) error {
	return s.submitUnlessInResult(ctx, func(st *state) (*event.Event, error) {
		return st.decideRename(id, user, name)
	})
}

// SetListed lets the founder put a group into the directory, or take it out.
func (s *Service) SetListed(ctx context.Context, id board.GroupID, user board.UserID, listed bool) error {
	decide := func(st *state) (*event.Event, error) { return st.decideListed(id, user, listed) }
	return s.submit(ctx, journal.Ordinary, decide)
}

// AddEditor lets the founder make a follower an editor.
func (s *Service) AddEditor(ctx context.Context, id board.GroupID, user, editor board.UserID) error {
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		return st.decideAddEditor(id, user, editor)
	})
}

// RemoveEditor lets the founder remove an editor, or an editor resign. If the founder resigns, the group has none.
func (s *Service) RemoveEditor(ctx context.Context, id board.GroupID, user, editor board.UserID) error {
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		return st.decideRemoveEditor(id, user, editor)
	})
}

// TakeOver lets an editor become the founder of a group that has none.
func (s *Service) TakeOver(ctx context.Context, id board.GroupID, user board.UserID) error {
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		return st.decideTakeOver(id, user)
	})
}

// Dissolve lets the founder remove a group for good.
func (s *Service) Dissolve(ctx context.Context, id board.GroupID, user board.UserID) error {
	return s.submitUnlessInResult(ctx, func(st *state) (*event.Event, error) {
		return st.decideDissolve(id, user)
	})
}

// PutTemplate lets an editor add or change a template.
// The error may be board.ErrEditConflict, or wrap board.ErrTemplate.
func (s *Service) PutTemplate(
	ctx context.Context, id board.GroupID, user board.UserID,
	template string, edit board.TemplateEdit, settings *board.Settings,
) error {
	if err := edit.Validate(template, settings.Palette); err != nil {
		return err
	}
	bounds := settings.Bounds()
	t := board.Template{ID: template, Version: edit.Version, Title: edit.Title, Rect: board.Rect{X: edit.X, Y: edit.Y}}
	if edit.Picture != nil {
		s.renewQuotas(ctx)
		blob := compress(edit.Picture.Encode())
		t.Picture = store.BlobID(blob)
		t.Width, t.Height = edit.Picture.Width, edit.Picture.Height
		err := s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
			return st.decideUpload(id, user, t, bounds, len(blob))
		})
		if err != nil {
			return err
		}
		if _, err := store.PutBlob(ctx, s.cfg.Store, blob); err != nil {
			return err
		}
	}
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		return st.decideTemplate(id, user, t, bounds)
	})
}

// DeleteTemplate lets an editor delete a template.
// The error is board.ErrEditConflict if the template has another version.
func (s *Service) DeleteTemplate(
	ctx context.Context, id board.GroupID, user board.UserID, template string, version uint64,
) error {
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		return st.decideDeleteTemplate(id, user, board.Template{ID: template, Version: version})
	})
}
