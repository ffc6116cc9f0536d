package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// This file gives a repeated request its first result. Package idempotency explains how a repeat is recognised.

// IsRepeat reports whether the context's request has made its change before. It reads only memory.
// A handler then skips the checks that the change itself would make fail.
func (s *Service) IsRepeat(ctx context.Context) bool { return s.journal.Earlier(ctx) != nil }

// ChangedEarlier returns the user whom the context's request has renamed, erased or given a new link before, or "".
// The name in the request may no longer lead to that user. It reads only memory.
func (s *Service) ChangedEarlier(ctx context.Context) board.UserID {
	earlier := s.journal.Earlier(ctx)
	if earlier == nil {
		return ""
	}
	switch body := earlier.Body.(type) {
	case event.Renamed:
		return body.User
	case event.Erased:
		return body.User
	case event.LinkReplaced:
		return body.User
	default:
		return ""
	}
}

// entryIDsOf returns the IDs of the entries that an event has created, changed or revoked. The event may be nil.
func entryIDsOf(e *event.Event) (ids []string) {
	if e == nil {
		return nil
	}
	switch body := e.Body.(type) {
	case event.Created:
		for _, entry := range body.Entries {
			ids = append(ids, entry.ID)
		}
	case event.Revoked:
		for _, ref := range body.Entries {
			ids = append(ids, ref.ID)
		}
	case event.RoleSet:
		ids = append(ids, body.Entry.ID)
	case event.LinkReplaced:
		ids = append(ids, body.ID)
	default: // no other event is the result of a request about entries
	}
	return ids
}
