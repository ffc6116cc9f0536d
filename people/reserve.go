package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Whoever gives out a name first reserves it: it inserts a row for each of the name's skeletons. The store lets only one insert succeed, so
// two people never get names that look alike. Bots at one address count as one person. A reservation is never released.
// After a crash, a retry finds its own rows and continues. Nodes of 0.2.0 do not see these rows, but only the journal gives out
// names while they run.

// reservation is a name that is being reserved.
type reservation struct {
	name   board.Name
	holder holder
	// shares reports whether the name may be given out although another holder has one of its rows. It may be nil.
	shares func(ctx context.Context, other holder) (bool, error)
}

// reserve reserves all the names, or returns an error that wraps board.ErrNameTaken.
// It reads all rows before it writes one, so only a race leaves names reserved in vain.
func (s *Service) reserve(ctx context.Context, wanted ...*reservation) error {
	if len(wanted) == 0 {
		return nil
	}
	err := forEach(len(wanted), func(i int) error { return s.checkHolders(ctx, wanted[i], s.rows.get) })
	for i := 0; i < len(wanted) && err == nil; i++ {
		err = s.prepareName(ctx, wanted[i].name)
	}
	if err != nil {
		return err
	}
	return forEach(len(wanted), func(i int) error {
		return s.checkHolders(ctx, wanted[i], func(ctx context.Context, key store.ClaimKey) ([]byte, error) {
			return s.rows.update(ctx, key, store.Insert(encodeRecord(wanted[i].holder)))
		})
	})
}

// checkHolders gets each row of a name by calling row, and stops at the first one that stands in the way.
func (s *Service) checkHolders(ctx context.Context, r *reservation, row func(context.Context, store.ClaimKey) ([]byte, error)) error {
	for _, key := range nameKeys(r.name) {
		value, err := row(ctx, key)
		if err == nil {
			err = s.checkHolder(ctx, r, value)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// checkHolder returns an error if the value of a name's row stands in the way of the reservation.
func (s *Service) checkHolder(ctx context.Context, r *reservation, value []byte) error {
	other, err := decodeRecord[holder](value, nil)
	if other == nil || err != nil {
		return err
	}
	ours := other.User == r.holder.User && !other.Erased
	sameAddress := other.Address != "" && other.Address == r.holder.Address
	if ours || sameAddress {
		return nil
	}
	if r.shares != nil {
		if shared, err := r.shares(ctx, *other); shared || err != nil {
			return err
		}
	}
	return s.heldError(ctx, r.name, *other)
}

// heldError returns the error for a name that somebody else has reserved.
func (s *Service) heldError(ctx context.Context, name board.Name, by holder) error {
	theirs, _ := s.NameOf(ctx, by.User) // without it, the error only says less
	return takenError(name, theirs)
}

// checkJournal returns an error if the journal has the name, or one that looks like it.
func (s *Service) checkJournal(name board.Name) error {
	return read(s, func(reg *Registry) error { return reg.names.checkFree(name, nil) })
}

// CheckFree returns an error that wraps board.ErrNameTaken if the name, or one that looks like it, is reserved.
func (s *Service) CheckFree(ctx context.Context, name board.Name) error {
	if err := s.checkJournal(name); err != nil || !s.hasRows() {
		return err
	}
	for _, key := range nameKeys(name) {
		other, err := decodeRecord[holder](s.rows.load(ctx, key))
		if err != nil {
			return err
		}
		if other != nil {
			return s.heldError(ctx, name, *other)
		}
	}
	return nil
}
