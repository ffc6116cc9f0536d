package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
)

// The staff signs somebody out by revoking their entry. A user without one, such as an anonymous visitor, gets an entry
// that is revoked from the start. An identity provider or a proxy would sign its user in again at once.
// So a revocation in those modes locks the user out, until they get a new entry.

// Revoke revokes all of the named entries or none, and returns those that were not revoked before.
// It also signs out the given users, who need no entry.
func (l *Links) Revoke(
	ctx context.Context, idsOrNames []string, by, why string, users ...board.UserID,
) ([]board.NameEntry, error) {
	if err := l.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return nil, err
	}
	entries, err := l.findAll(ctx, idsOrNames, users)
	if err != nil {
		return nil, err
	}
	stored, err := l.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		revoked := l.registry.ToRevoke(entries)
		if len(revoked) == 0 {
			return nil, nil
		}
		return event.New(nowMs, event.Revoked{Entries: revoked, By: by, Why: why}), nil
	})
	if err != nil {
		return nil, err
	}
	list, _ := l.directory.describeLinks(ctx, entryIDsOf(stored)) // they are revoked, even if their names cannot be read
	return list, nil
}

// findAll returns the named entries, followed by one for each user.
func (l *Links) findAll(ctx context.Context, idsOrNames []string, users []board.UserID) ([]*board.NameEntry, error) {
	entries := make([]*board.NameEntry, len(idsOrNames)+len(users))
	err := worker.InParallel(readsAtOnce, len(entries), func(i int) (err error) {
		if i < len(idsOrNames) {
			entries[i], err = l.directory.findEntry(ctx, idsOrNames[i])
		} else {
			entries[i], err = l.entryOrStandIn(ctx, users[i-len(idsOrNames)])
		}
		return err
	})
	return entries, err
}

// entryOrStandIn returns a user's entry. If they have none, it makes one up, which only the revocation stores.
func (l *Links) entryOrStandIn(ctx context.Context, user board.UserID) (*board.NameEntry, error) {
	p, err := l.directory.loadPerson(ctx, user)
	if err != nil {
		return nil, err
	}
	entry, _ := l.directory.newestEntry(p) // an invalid entry counts too
	if entry.ID != "" {
		return &entry, nil
	}
	entry.ID = event.NewID()
	entry.SignIn = l.signIn
	return &entry, nil
}
