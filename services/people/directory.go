package people

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/store"
)

// readsAtOnce is how many rows one request reads or reserves at once.
const readsAtOnce = 16

// Directory looks up names and entries, in the journal and in the rows. It changes nothing.
//
// The methods that look for an entry return board.ErrEntryUnknown if there is none, and board.ErrEntryRevoked or
// board.ErrEntryExpired if it is no longer valid. Even then, the result has the user's ID and name.
// Any other error is the store's.
type Directory struct {
	journal  *event.Journal
	registry *registry.Registry // guarded by the journal's lock
	rows     *rows.Table
	store    store.Store
	signIn   string
}

// isStoreError reports whether a lookup has failed, rather than found no valid entry.
func isStoreError(err error) bool {
	noValidEntry := errors.Is(err, board.ErrEntryUnknown) ||
		errors.Is(err, board.ErrEntryRevoked) ||
		errors.Is(err, board.ErrEntryExpired)
	return err != nil && !noValidEntry
}

// Owner returns the entry of the user who has or had exactly this name.
// If nobody has, it treats the name as a user ID.
func (d *Directory) Owner(ctx context.Context, name board.Name) (board.NameEntry, error) {
	p, err := d.find(ctx, name)
	if err != nil {
		return board.NameEntry{}, err
	}
	hasClaimed := p.Claim != nil && p.Claim.Link != ""
	if d.signIn == "invite" && !hasClaimed && !d.inJournal(p.User) {
		// Everybody here has an invite, and another node may have made it a moment ago.
		if err := d.journal.Refresh(ctx, event.PublicQueue); err != nil {
			return board.NameEntry{}, err
		}
		p, err = d.findUncached(ctx, name)
		if err != nil {
			return board.NameEntry{}, err
		}
	}
	return d.newestEntry(p)
}

// EntryOf returns a user's newest entry. link is the ID that the caller expects, or "" for any.
// Before EntryOf returns another entry, it reads the store again, because another node may have just made that link.
func (d *Directory) EntryOf(ctx context.Context, user board.UserID, link string) (board.NameEntry, error) {
	p, readErr := d.getPerson(ctx, user)
	entry, invalid := d.newestEntry(p)
	asExpected := link == "" || entry.ID == link
	if readErr != nil || asExpected {
		return entry, cmp.Or(readErr, invalid)
	}

	// The expected link may be in a newer row, or else in a newer event.
	p, readErr = d.loadPerson(ctx, user)
	entry, _ = d.newestEntry(p)
	if readErr == nil && entry.ID != link {
		readErr = d.journal.Refresh(ctx, event.PublicQueue)
	}
	entry, invalid = d.newestEntry(p)
	return entry, cmp.Or(readErr, invalid)
}

// JournalEntryOf is like EntryOf, but reads only memory, and so sees no rows.
// board.ErrEntryUnknown means that the journal has neither an entry nor an erasure of the user.
// So nothing has ended their sign-ins.
func (d *Directory) JournalEntryOf(user board.UserID) (board.NameEntry, error) {
	return d.newestEntry(registry.Person{User: user})
}

// ByAccount returns the entry of an account.
func (d *Directory) ByAccount(ctx context.Context, account string) (board.NameEntry, error) {
	user, err := d.userOfAccount(ctx, account)
	if err != nil {
		return board.NameEntry{}, err
	}
	if user == "" {
		return board.NameEntry{}, board.ErrEntryUnknown
	}
	d.journal.RLock()
	takenOver := d.registry.TakenOver(user)
	d.journal.RUnlock()
	if takenOver {
		return board.NameEntry{}, board.ErrEntryRevoked
	}
	p, err := d.loadPerson(ctx, user)
	if err != nil {
		return board.NameEntry{}, err
	}
	return d.newestEntry(p)
}

// userOfAccount returns "" for an account without a name.
func (d *Directory) userOfAccount(ctx context.Context, account string) (board.UserID, error) {
	d.journal.RLock()
	user := d.registry.UserOfAccount(account)
	d.journal.RUnlock()
	if user != "" {
		return user, nil
	}
	holder, err := d.rows.LoadHolder(ctx, rows.AccountKey(account))
	if err != nil || holder == nil {
		return "", err
	}
	return holder.User, nil
}

// Has reports whether the journal has an entry with this ID, valid or not.
func (d *Directory) Has(id string) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.ByID(id) != nil
}

// LinkReplaced reports whether a user has ever got a new link. It reads only memory.
func (d *Directory) LinkReplaced(user board.UserID) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.LinkReplaced(user)
}

// LockedOut reports whether the staff has signed out a user of an identity provider or a proxy. It reads only memory.
func (d *Directory) LockedOut(user board.UserID) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.LockedOut(user)
}

// NoteNewUser tells the cache about an ID that this node has just generated at random.
// That user has no row, so their first requests need no read.
func (d *Directory) NoteNewUser(user board.UserID) { d.rows.NoteMissing(rows.UserKey(user)) }

// getPerson reads a user's row through the cache. After an error, the result still has the user.
// It skips the row if the journal has all about the user.
func (d *Directory) getPerson(ctx context.Context, user board.UserID) (registry.Person, error) {
	d.journal.RLock()
	needsRow := d.registry.NeedsRow(user)
	hasRow := d.registry.HasNameInRow(user)
	d.journal.RUnlock()
	if user == "" || !needsRow {
		return registry.Person{User: user}, nil
	}
	claim, err := d.rows.GetClaim(ctx, user)
	if hasRow && claim == nil && err == nil { // the cache has not yet heard of a row that another node has inserted
		return d.loadPerson(ctx, user)
	}
	return registry.Person{User: user, Claim: claim}, err
}

// loadPerson reads a user's row from the store. After an error, the result still has the user.
func (d *Directory) loadPerson(ctx context.Context, user board.UserID) (registry.Person, error) {
	claim, err := d.rows.LoadClaim(ctx, user)
	return registry.Person{User: user, Claim: claim}, err
}

// newestEntry describes a person's newest entry. The error says why it is invalid.
func (d *Directory) newestEntry(p registry.Person) (board.NameEntry, error) {
	d.journal.RLock()
	defer d.journal.RUnlock()
	entry := d.registry.EntryOf(p)
	described := d.registry.Describe(p, entry)
	if d.registry.Names.IsErased(p.User) { // even if they have no entry
		return described, board.ErrEntryRevoked
	}
	return described, d.registry.Check(entry, time.Now().UnixMilli())
}

// byLink returns the person whose link this is, and a copy of the link's entry. The entry is nil if there is none.
// It has no name until describe adds it. An entry in a row counts as revoked if the journal has one of the same user.
func (d *Directory) byLink(ctx context.Context, id string) (registry.Person, *board.NameEntry, error) {
	if entry := d.copyFromJournal(id); entry != nil {
		p, err := d.getPerson(ctx, entry.User)
		return p, entry, err
	}
	var nobody registry.Person
	key, ok := rows.LinkKey(id)
	if !ok {
		return nobody, nil, nil
	}
	holder, err := d.rows.LoadHolder(ctx, key)
	if err != nil || holder == nil {
		return nobody, nil, err
	}
	p, err := d.loadPerson(ctx, holder.User)
	if err != nil || p.Claim == nil || p.Claim.Link != id {
		return nobody, nil, err
	}
	entry := p.Claim.Entry(p.User)
	d.journal.RLock()
	defer d.journal.RUnlock()
	if newer := d.registry.ByUser(p.User); newer != nil {
		entry.RevokedMs = newer.AtMs
	}
	return p, entry, nil
}

// copyFromJournal returns a copy of the journal's entry with an ID, or nil.
func (d *Directory) copyFromJournal(id string) *board.NameEntry {
	d.journal.RLock()
	defer d.journal.RUnlock()
	entry := d.registry.ByID(id)
	if entry == nil {
		return nil
	}
	return new(*entry)
}

// inJournal reports whether the journal has an entry of the user, or has erased them.
func (d *Directory) inJournal(user board.UserID) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.HasEntryOrErased(user)
}

// wasInvited reports whether a user has ever had an invite that was made without a role.
func (d *Directory) wasInvited(user board.UserID) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.WasInvited(user)
}
