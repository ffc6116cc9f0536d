package people

import (
	"context"
	"crypto/rand"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
)

// newNames stores the names of the entries that the journal is about to get: invites, roles and the first host.
// A name goes into the row of a user with a generated ID, as a claimed name does. So an erasure can remove it.
//
// The name is reserved first, then the user's row is inserted, and the caller appends the event last.
// So no entry ever lacks its name. A failure before the event leaves a spare user, who has a name but no entry.
// The next attempt to give out that name takes the spare user over.
type newNames struct {
	rows      *rows.Table
	directory *Directory
	reserver  *reserver
	isKnown   func(context.Context, board.UserID) (bool, error) // may be nil
}

// give stores one name, and returns the owner for the event. visitor is as in plan.
func (n *newNames) give(ctx context.Context, name board.Name, visitor board.UserID) (event.Owner, error) {
	wanted, err := n.plan(ctx, name, visitor)
	if err != nil {
		return event.Owner{}, err
	}
	err = n.store(ctx, wanted)
	return wanted.owner(), err
}

// plan chooses the user for a new name, and writes nothing.
// visitor is the ID of an anonymous player who is to get the name and keep their tiles, or "".
func (n *newNames) plan(ctx context.Context, name board.Name, visitor board.UserID) (*reservation, error) {
	if visitor != "" {
		p, err := n.directory.loadPerson(ctx, visitor)
		if err != nil {
			return nil, err
		}
		if n.directory.mayGetName(p, name) {
			return &reservation{name: name, holder: rows.Holder{User: visitor}}, nil
		}
	}
	if n.isKnown != nil {
		known, err := n.isKnown(ctx, name.Short())
		if err != nil || known { // the name stays the ID, to which tiles and a ban may belong
			return &reservation{name: name}, err
		}
	}
	var random [names.GeneratedIDBytes]byte
	rand.Read(random[:])
	return &reservation{name: name, holder: rows.Holder{User: names.GeneratedID(random[:]), Invited: true}}, nil
}

// store reserves the names, and inserts the rows of their users. It may replace a new user by a spare one.
func (n *newNames) store(ctx context.Context, wanted ...*reservation) error {
	if err := n.reserver.reserve(ctx, wanted...); err != nil {
		return err
	}
	return worker.InParallel(readsAtOnce, len(wanted), func(i int) error { return n.insertRow(ctx, wanted[i].owner()) })
}

// insertRow inserts the row of an owner who needs one.
func (n *newNames) insertRow(ctx context.Context, owner event.Owner) error {
	if owner.User == "" {
		return nil
	}
	row, err := n.rows.InsertName(ctx, owner.User, owner.Name)
	if err != nil {
		return err
	}
	if row.Name != owner.Name { // a simultaneous request has given this user another name
		return registry.TakenByError(owner.Name, row.Name)
	}
	return nil
}
