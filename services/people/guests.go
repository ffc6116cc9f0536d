package people

import (
	"cmp"
	"context"
	"crypto/sha256"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
)

// This file finds invited guests by their names, so that a list of guests can be pasted again.

// GuestCalled returns the invited guest who has or had this name, in any case. The result is "" if there is none.
// A guest stays one for good: also after a rename, a new role, a revocation, an expiry or an erasure.
// If an erasure has untied the name from its guest, the result is a stand-in ID, which is the same at each call.
func (iv *Invites) GuestCalled(ctx context.Context, name board.Name) (board.UserID, error) {
	iv.journal.RLock()
	user := iv.registry.Names.UserOfAnyCase(name)
	iv.journal.RUnlock()
	if user == "" {
		return iv.guestInRows(ctx, name)
	}
	if !iv.directory.wasInvited(user) {
		return "", nil
	}
	return user, nil
}

// guestInRows is GuestCalled for a name that no event has.
func (iv *Invites) guestInRows(ctx context.Context, name board.Name) (board.UserID, error) {
	held, err := rows.ReadChains(ctx, iv.directory.rows.LoadHolder, rows.LookupChain(name))
	if err != nil {
		return "", err
	}
	for _, row := range held {
		if row.Erased && row.Invited && !row.Distinct {
			sum := sha256.Sum256([]byte(row.Key.Key))
			return names.GeneratedID(sum[:]), nil
		}
		if !iv.directory.wasInvited(row.User) {
			continue
		}
		first, err := iv.FirstName(ctx, row.User)
		if err != nil {
			return "", err
		}
		if names.Same(first, name) {
			return row.User, nil
		}
	}
	return "", nil
}

// IsErased reports whether a result of GuestCalled is a guest who was erased.
func (iv *Invites) IsErased(guest board.UserID) bool {
	iv.journal.RLock()
	defer iv.journal.RUnlock()
	isStandIn := !iv.registry.WasInvited(guest)
	return isStandIn || iv.registry.Names.IsErased(guest)
}

// FirstName returns the name that a guest had before any rename. It returns their ID if no row has that name.
func (iv *Invites) FirstName(ctx context.Context, guest board.UserID) (board.Name, error) {
	if !names.IsGenerated(guest) {
		return board.Name(guest), nil
	}
	p, err := iv.directory.loadPerson(ctx, guest)
	if p.Claim == nil {
		return board.Name(guest), err
	}
	return cmp.Or(p.Claim.Name, board.Name(guest)), nil
}
