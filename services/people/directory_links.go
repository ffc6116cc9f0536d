package people

import (
	"context"
	"errors"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/registry"
)

// This file describes entries of the journal, whose names may be in rows.

// describe completes one of a person's entries with their name, and with the times from their row.
func (d *Directory) describe(p registry.Person, entry *board.NameEntry) board.NameEntry {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.Describe(p, entry)
}

// describeLink returns the journal's entry with an ID. If the store fails, the user's ID may stand in for their name.
func (d *Directory) describeLink(ctx context.Context, id string) board.NameEntry {
	p, entry, _ := d.byLink(ctx, id)
	return d.describe(p, entry)
}

// describeLinks is describeLink for many IDs. The list is complete even after an error.
func (d *Directory) describeLinks(ctx context.Context, ids []string) ([]board.NameEntry, error) {
	list := make([]board.NameEntry, len(ids))
	var users []board.UserID // whose rows are needed
	d.journal.RLock()
	for i, id := range ids {
		list[i] = *d.registry.ByID(id)
		if user := list[i].User; user != "" && d.registry.NeedsRow(user) {
			users = append(users, user)
		}
	}
	d.journal.RUnlock()

	claims, err := d.rows.GetClaims(ctx, users)
	if errors.Is(err, worker.ErrPanic) { // some callers ignore the store's errors, but must not hide a bug
		panic(err)
	}
	for i, entry := range list {
		list[i] = d.describe(registry.Person{User: entry.User, Claim: claims[entry.User]}, &entry)
	}
	return list, err
}
