package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
)

// reserver reserves names. Whoever gives out a name does that first.
//
// A reservation inserts a row into each of the name's chains, and names that look alike share a chain. The store
// lets only one insert succeed, so two people never get such names. Bots at one address count as one person.
//
// A reservation is never released. After a crash, a retry finds its own rows and continues.
type reserver struct {
	rows      *rows.Table
	directory *Directory
}

// reservation is a name that is being reserved.
type reservation struct {
	name   board.Name
	holder rows.Holder // the zero value for a name that will stand in the journal
	// mayShare reports whether the name may be given out although another holder has one of its rows. It is optional.
	mayShare func(ctx context.Context, other rows.Holder) (bool, error)
}

// owner returns the name with its user, who is "" if the name will stand in the journal.
func (r *reservation) owner() event.Owner { return event.Owner{Name: r.name, User: r.holder.User} }

// reserve reserves all the names, or returns an error that wraps board.ErrNameTaken.
// It reads all rows before it writes one, so only a race leaves names reserved in vain.
func (r *reserver) reserve(ctx context.Context, wanted ...*reservation) error {
	err := worker.InParallel(readsAtOnce, len(wanted), func(i int) error { return r.checkRows(ctx, wanted[i]) })
	if err != nil {
		return err
	}
	return worker.InParallel(readsAtOnce, len(wanted), func(i int) error { return r.insertRows(ctx, wanted[i]) })
}

// checkFree returns an error that wraps board.ErrNameTaken if the name, or one that looks like it, is reserved.
// For an invite, the name of a spare user is free.
func (r *reserver) checkFree(ctx context.Context, name board.Name, forInvite bool) error {
	if err := r.directory.checkFreeInJournal(name); err != nil {
		return err
	}
	held, err := rows.ReadChains(ctx, r.rows.LoadHolder, rows.Chains(name)...)
	if err != nil {
		return err
	}
	for _, row := range held {
		if row.Distinct {
			continue
		}
		spare, err := r.directory.isSpare(ctx, &row.Holder, name)
		if err != nil {
			return err
		}
		if !spare || !forInvite {
			return r.heldError(ctx, name, row.User)
		}
	}
	return nil
}

// checkRows returns an error if somebody else holds one of the name's rows.
func (r *reserver) checkRows(ctx context.Context, wanted *reservation) error {
	for _, chain := range rows.Chains(wanted.name) {
		read := func(position int) (*rows.Holder, error) { return r.rows.GetHolder(ctx, chain.Key(position)) }
		if err := r.walk(ctx, wanted, chain, read); err != nil {
			return err
		}
	}
	return nil
}

// insertRows inserts the name's rows. It stops with an error at the first one that somebody else holds.
func (r *reserver) insertRows(ctx context.Context, wanted *reservation) error {
	wanted.holder.Traits = names.TraitsOf(wanted.name)
	for _, chain := range rows.Chains(wanted.name) {
		insert := func(position int) (*rows.Holder, error) {
			return r.rows.InsertHolder(ctx, chain.Key(position), wanted.holder)
		}
		if err := r.walk(ctx, wanted, chain, insert); err != nil {
			return err
		}
	}
	return nil
}

// walk follows a chain to the name's row, or to a free one. It returns an error if a holder stands in the way.
func (r *reserver) walk(
	ctx context.Context, wanted *reservation, chain rows.Chain, holderAt func(position int) (*rows.Holder, error),
) error {
	for position := range rows.ChainRowsMax {
		holder, err := holderAt(position)
		if err != nil || holder == nil {
			return err
		}
		if chain.IsDistinct(holder) {
			continue
		}
		if wanted.holder.Invited && chain == rows.LookupChain(wanted.name) { // that chain is written first
			if err := r.takeOverSpare(ctx, wanted, holder); err != nil {
				return err
			}
		}
		if err := r.checkHolder(ctx, wanted, holder); err != nil {
			return err
		}
		// A shared row with other traits does not protect the name. If Ian becomes "lan", Lan could still pass it.
		if chain.EndsAt(holder) {
			return nil
		}
	}
	return registry.TakenError(wanted.name)
}

// takeOverSpare replaces the reservation's new user by the holder, if that is a spare user with this name.
func (r *reserver) takeOverSpare(ctx context.Context, wanted *reservation, holder *rows.Holder) error {
	if holder.User == wanted.holder.User {
		return nil
	}
	spare, err := r.directory.isSpare(ctx, holder, wanted.name)
	if spare {
		wanted.holder.User = holder.User
	}
	return err
}

// checkHolder returns an error if the holder of a row stands in the way of the reservation.
func (r *reserver) checkHolder(ctx context.Context, wanted *reservation, holder *rows.Holder) error {
	// Both users are empty if both names stand in the journal. The registry then decides whether the name is free.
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
