package people

import (
	"context"
	"errors"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/networks"
	"github.com/placed-board/placed/store"
)

const (
	// erasureRetryEvery is how often a node tries again to blank a user's rows.
	erasureRetryEvery = time.Second
	// erasureGraceMs is how long the network of an erased user stays, and how long an ID that was their name still
	// works in a rollback or a removal. Otherwise trolls could escape by erasing themselves.
	erasureGraceMs = 24 * 60 * 60 * 1000
)

// Erasures erases users, in two steps. An event hides the name on every node and ends the user's sign-ins.
// Then every node that has read the event blanks the user's rows: it removes the name and the proofs from them.
//
// Nodes read all events at startup. So they also finish an erasure after a crash, or after a restore.
type Erasures struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	rows      *rows.Table
	directory *Directory
	changer   *personChanger
	store     store.Store
	wake      chan struct{} // capacity 1: the journal has new erasures

	// Only the worker uses these. They count how far it has come in the list of erased users.
	blanked, networksErased int
}

// Erase erases a user, and returns their entry with the name that shows from now on.
// Their tiles and bans stay. Erasing again changes nothing.
func (e *Erasures) Erase(ctx context.Context, change board.PersonChange) (board.NameEntry, error) {
	if _, err := e.changer.submit(ctx, change, e.registry.DecideErase); err != nil {
		return board.NameEntry{}, err
	}
	// Blank the rows now, so that the next backup lacks the name. After an error, the worker does it.
	_ = e.blank(ctx, change.User)
	entry, _ := e.directory.EntryOf(ctx, change.User, "") // even after an error, it has the new name from the journal
	return entry, nil
}

// ErasedEarlier returns the user whom the context's request has erased before, or "".
// Unlike Service.ChangedEarlier, it first reads the events of other nodes.
func (e *Erasures) ErasedEarlier(ctx context.Context) (board.UserID, error) {
	if err := e.journal.Refresh(ctx, event.PublicQueue); err != nil {
		return "", err
	}
	earlier := e.journal.Earlier(ctx)
	if earlier == nil {
		return "", nil
	}
	erased, _ := earlier.Body.(event.Erased)
	return erased.User, nil
}

// Erased returns all erased users, in the order of their erasure. Callers must not change the list.
func (e *Erasures) Erased() []board.UserID {
	e.journal.RLock()
	defer e.journal.RUnlock()
	return e.registry.Names.Erased()
}

// ErasedAtMs returns when a user was erased, or 0.
func (e *Erasures) ErasedAtMs(user board.UserID) int64 {
	e.journal.RLock()
	defer e.journal.RUnlock()
	return e.registry.Names.ErasedAtMs(user)
}

// KeepsName reports whether an erasure only hides one of a user's names, because a journal has that name.
func (e *Erasures) KeepsName(user board.UserID) bool {
	e.journal.RLock()
	defer e.journal.RUnlock()
	return e.registry.Names.InJournal(user)
}

// RecentlyErased reports whether a user was erased less than a day ago.
func (e *Erasures) RecentlyErased(user board.UserID) bool {
	erasedMs := e.ErasedAtMs(user)
	return erasedMs != 0 && time.Now().UnixMilli() < erasedMs+erasureGraceMs
}

// BlankAll blanks the rows of all erased users now. A restore calls it, so that no node starts with their names.
func (e *Erasures) BlankAll(ctx context.Context) error {
	for _, user := range e.Erased() {
		if err := e.blank(ctx, user); err != nil {
			return err
		}
	}
	return nil
}

func (e *Erasures) worker() worker.Worker {
	return worker.Worker{
		Name:   "erasures",
		Round:  e.finish,
		Wake:   e.wake,
		Every:  erasureRetryEvery,
		Outage: "cannot remove an erased player's name from the store, so it is only hidden",
	}
}

// finish blanks the rows of the users who were erased since its last call. A day later, it removes their networks.
func (e *Erasures) finish(ctx context.Context) error {
	for _, user := range e.Erased()[e.blanked:] {
		if err := e.blank(ctx, user); err != nil {
			return err
		}
		e.blanked++
	}
	for _, user := range e.Erased()[e.networksErased:] {
		if e.RecentlyErased(user) {
			break
		}
		if err := e.eraseNetwork(ctx, user); err != nil {
			return err
		}
		e.networksErased++
	}
	return nil
}

func (e *Erasures) eraseNetwork(ctx context.Context, user board.UserID) error {
	ctx, cancel := context.WithTimeout(ctx, journal.CommitTimeout)
	defer cancel()
	return networks.Erase(ctx, e.store, user)
}

// blank removes a user's name and proofs from the rows. It changes the name's rows first, because only the user's row
// leads to them. The name's rows no longer say whose name it was, but they stay, so that nobody else takes it.
func (e *Erasures) blank(ctx context.Context, user board.UserID) error {
	ctx, cancel := context.WithTimeout(ctx, journal.CommitTimeout)
	defer cancel()
	claim, err := e.rows.LoadClaim(ctx, user)
	if err != nil && !errors.Is(err, store.ErrCorrupt) { // a corrupt row is replaced below
		return err
	}
	if claim != nil {
		if *claim == claim.Blanked() {
			return nil
		}
		held, err := rows.ReadChains(ctx, e.loadIntactHolder, rows.Chains(claim.Name)...)
		if err != nil {
			return err
		}
		wasGuest := e.directory.wasInvited(user)
		for _, row := range held {
			if err := e.rows.EraseHolder(ctx, row.Key, user, wasGuest); err != nil {
				return err
			}
		}
	}
	return e.rows.ChangeClaim(ctx, user, func(row *rows.Claim) { *row = row.Blanked() })
}

// loadIntactHolder takes a corrupt row for a missing one, so that it cannot stop an erasure.
func (e *Erasures) loadIntactHolder(ctx context.Context, key store.ClaimKey) (*rows.Holder, error) {
	value, err := e.rows.Load(ctx, key)
	holder, _ := rows.Decode[rows.Holder](value)
	return holder, err
}
