package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/registry"
	"github.com/placed-board/placed/people/internal/rows"
	"github.com/placed-board/placed/people/level"
)

// reserver reserves names. Whoever gives out a name does that first.
//
// A reservation inserts a row under each of the name's keys, and names that look alike share a key. The store lets
// only one insert succeed, so two people never get such names. Bots at one address count as one person.
//
// A reservation is never released. After a crash, a retry finds its own rows and continues.
// Nodes of 0.2.0 do not see these rows. That is safe, because only the journal gives out names while such nodes run.
type reserver struct {
	rows      *rows.Table
	directory *Directory
	level     *level.Service
}

// reservation is a name that is being reserved.
type reservation struct {
	name   board.Name
	holder rows.Holder // the zero value for a name that the journal gives out
	// mayShare reports whether the name may be given out although another holder has one of its rows. It is optional.
	mayShare func(ctx context.Context, other rows.Holder) (bool, error)
}

// reserve reserves all the names, or returns an error that wraps board.ErrNameTaken.
// It reads all rows before it writes one, so only a race leaves names reserved in vain.
func (r *reserver) reserve(ctx context.Context, wanted ...reservation) error {
	if err := inParallel(len(wanted), func(i int) error { return r.checkRows(ctx, wanted[i]) }); err != nil {
		return err
	}
	for _, w := range wanted {
		if err := r.raiseLevelFor(ctx, w.name); err != nil {
			return err
		}
	}
	return inParallel(len(wanted), func(i int) error { return r.insertRows(ctx, wanted[i]) })
}

// raiseLevelFor makes the board keep names in rows, before a name is given out. It fails if the board may not yet.
// While release 0.2.0 must read the board, a name that fits the short form needs no rows.
func (r *reserver) raiseLevelFor(ctx context.Context, name board.Name) error {
	fitsShortForm := name.Long() == ""
	if fitsShortForm && r.level.NamesAreIDs() {
		return nil
	}
	return r.level.UseRows(ctx)
}

// checkRows returns an error if somebody else holds one of the name's rows.
func (r *reserver) checkRows(ctx context.Context, wanted reservation) error {
	for _, key := range rows.NameKeys(wanted.name) {
		holder, err := r.rows.GetHolder(ctx, key)
		if err != nil {
			return err
		}
		if err := r.checkHolder(ctx, wanted, holder); err != nil {
			return err
		}
	}
	return nil
}

// insertRows inserts the name's rows. It stops with an error at the first one that somebody else holds.
func (r *reserver) insertRows(ctx context.Context, wanted reservation) error {
	for _, key := range rows.NameKeys(wanted.name) {
		holder, err := r.rows.InsertHolder(ctx, key, wanted.holder)
		if err != nil {
			return err
		}
		if err := r.checkHolder(ctx, wanted, holder); err != nil {
			return err
		}
	}
	return nil
}

// checkHolder returns an error if the holder of a row stands in the way of the reservation. nil is a missing row.
func (r *reserver) checkHolder(ctx context.Context, wanted reservation, holder *rows.Holder) error {
	if holder == nil {
		return nil
	}
	// Both users are empty if the journal gives out both names. The registry then decides whether the name is free.
	sameHolder := holder.User == wanted.holder.User && !holder.Erased
	sameAddress := holder.Address != "" && holder.Address == wanted.holder.Address
	if sameHolder || sameAddress {
		return nil
	}
	if wanted.mayShare != nil {
		shared, err := wanted.mayShare(ctx, *holder)
		if err != nil || shared {
			return err
		}
	}
	return r.heldError(ctx, wanted.name, holder.User)
}

// heldError returns the error for a name that somebody else has reserved.
func (r *reserver) heldError(ctx context.Context, name board.Name, holder board.UserID) error {
	holdersName, _ := r.directory.NameOf(ctx, holder) // without it, the error only says less
	return registry.TakenByError(name, holdersName)
}
