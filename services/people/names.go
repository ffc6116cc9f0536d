package people

import (
	"cmp"
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/gate"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
)

// Names gives players the names that they claim, and renames them.
type Names struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	rows      *rows.Table
	directory *Directory
	reserver  *reserver
	changer   *personChanger
	claimGate *gate.Gate
	signIn    string
}

// Claim gives a name to the first user who claims it. The error wraps board.ErrNameTaken if the name, or one that looks
// like it, is reserved. A user who has an entry gets it again if the claim is a retry, or has their account, password
// or address.
//
// A claim reserves the name, then inserts the user's row, then that of their account.
// A retry finishes whatever a crash has left undone.
func (n *Names) Claim(ctx context.Context, c board.Claim) (board.NameEntry, error) {
	entry, _, err := n.ClaimWithProof(ctx, c)
	return entry, err
}

// ClaimWithProof is Claim. It also reports whether nothing but the claim's address has proven who owns the entry.
func (n *Names) ClaimWithProof(ctx context.Context, c board.Claim) (entry board.NameEntry, byAddress bool, err error) {
	c.User = cmp.Or(c.User, board.Name(c.Name).Short())
	c.ID = cmp.Or(c.ID, event.NewID())
	var proof registry.Proof
	err = n.claimGate.Run(ctx, string(c.User), func(ctx context.Context) (err error) {
		if c.Account != "" {
			entry, err = n.claimForAccount(ctx, &c)
		} else {
			entry, proof, err = n.claimForUser(ctx, &c)
		}
		return err
	})
	if err != nil {
		return board.NameEntry{}, false, err
	}
	return entry, proof == registry.ByAddress, nil
}

// claimForAccount returns the entry of an account, and claims the name if the account has none.
func (n *Names) claimForAccount(ctx context.Context, c *board.Claim) (board.NameEntry, error) {
	user, err := n.directory.userOfAccount(ctx, c.Account)
	if err != nil || user != "" { // after an error, ByAccount reads once more
		return n.directory.ByAccount(ctx, c.Account)
	}
	if _, _, err := n.claimForUser(ctx, c); err != nil {
		return board.NameEntry{}, err
	}
	if _, err := n.rows.InsertHolder(ctx, rows.AccountKey(c.Account), rows.Holder{User: c.User}); err != nil {
		return board.NameEntry{}, err
	}
	return n.directory.ByAccount(ctx, c.Account)
}

// claimForUser claims the name if the user has none. It returns their entry if the claim proves to come from them.
func (n *Names) claimForUser(ctx context.Context, c *board.Claim) (board.NameEntry, registry.Proof, error) {
	row, err := n.readOrInsertRow(ctx, c)
	if err != nil {
		return board.NameEntry{}, registry.NoProof, err
	}
	p := registry.Person{User: c.User, Claim: row}
	entry, invalid := n.directory.newestEntry(p)
	n.journal.RLock()
	proof := n.registry.ProofOf(c, p, time.Now().UnixMilli())
	n.journal.RUnlock()

	if proof == registry.ByAddress {
		if err := n.rows.ChangeClaim(ctx, c.User, func(row *rows.Claim) { row.Reissued = true }); err != nil {
			return board.NameEntry{}, registry.NoProof, err
		}
	}
	if proof != registry.NoProof {
		return entry, proof, invalid
	}
	// The same link means that this caller made the row. Nobody else may learn the user's current name.
	madeTheRow := row != nil && row.Link == rows.LinkID(c)
	if madeTheRow && row.Name != board.Name(c.Name) {
		return board.NameEntry{}, registry.NoProof, registry.AlreadyNamedError(entry.FullName())
	}
	return board.NameEntry{}, registry.NoProof, registry.TakenError(board.Name(c.Name))
}

// readOrInsertRow returns the user's row, and first inserts it for a new user.
// The result is nil for a user who is only in the journal.
func (n *Names) readOrInsertRow(ctx context.Context, c *board.Claim) (*rows.Claim, error) {
	cached, err := n.rows.Get(ctx, rows.UserKey(c.User))
	if err != nil {
		return nil, err
	}
	if cached != nil {
		return n.rows.LoadClaim(ctx, c.User) // its proofs may have ended since it was cached
	}
	if n.directory.inJournal(c.User) {
		return nil, nil
	}
	return n.insertRow(ctx, c)
}

// insertRow reserves the name, inserts the user's row, and returns it.
// If another claim has inserted a row for the user first, it returns that one.
func (n *Names) insertRow(ctx context.Context, c *board.Claim) (*rows.Claim, error) {
	nowMs := time.Now().UnixMilli()
	if err := n.reserveClaimed(ctx, c); err != nil {
		return nil, err
	}
	row := rows.Claim{
		Name:     board.Name(c.Name),
		Link:     rows.LinkID(c),
		SignIn:   n.signIn,
		AtMs:     cmp.Or(c.SinceMs, nowMs),
		UsedMs:   nowMs,
		WaitMs:   c.WaitMs,
		Password: c.Password, // package auth has hashed it
	}
	switch {
	case c.Account != "":
		row.Account = rows.AccountKey(c.Account).Key
	case c.Password == "":
		row.Address = c.Address
	}
	return n.rows.InsertClaim(ctx, c.User, row)
}

// reserveClaimed reserves the name of a claim.
func (n *Names) reserveClaimed(ctx context.Context, c *board.Claim) error {
	name := board.Name(c.Name)
	wanted := &reservation{name: name, holder: rows.Holder{User: c.User}}
	// Bots at one network address may take names that look alike, such as bot1 and botl. They share the row
	// of the holder with that address. The row names only the first user, so a lookup by name finds the others
	// only through their ID. That is why they may share it only if the name is the ID.
	nameIsID := c.User == c.Name
	if nameIsID {
		wanted.holder.Address = c.Address
	}
	if n.directory.nameInJournal(c.User) == name { // the staff has given this name to a user without an entry
		wanted.mayShare = func(_ context.Context, other rows.Holder) (bool, error) {
			heldByJournal := other.User == "" && !other.Erased
			return heldByJournal, nil
		}
	} else if err := n.directory.checkFreeInJournal(name); err != nil {
		return err
	}
	return n.reserver.reserve(ctx, wanted)
}

// CheckFree returns an error that wraps board.ErrNameTaken if the name, or one that looks like it, is reserved.
func (n *Names) CheckFree(ctx context.Context, name board.Name) error {
	return n.reserver.checkFree(ctx, name, false)
}

// Rename gives a user another name, and returns their entry. Its ID is empty if they have none.
// The old name stays reserved for the user. A crash may leave the new name reserved, and a retry can still take it.
func (n *Names) Rename(ctx context.Context, change board.PersonChange) (board.NameEntry, error) {
	p, err := n.directory.loadPerson(ctx, change.User)
	if err != nil {
		return board.NameEntry{}, err
	}
	// A reservation cannot be undone, so all that may refuse the rename comes first.
	_, err = n.journal.DryRun(func(nowMs int64) (*event.Event, error) {
		return n.registry.DecideRename(p, change, nowMs)
	})
	if err != nil {
		return board.NameEntry{}, err
	}
	if err := n.reserveNext(ctx, change.User, change.Name); err != nil {
		return board.NameEntry{}, err
	}
	if _, err := n.changer.submit(ctx, change, n.registry.DecideRename); err != nil {
		return board.NameEntry{}, err
	}
	entry, _ := n.directory.newestEntry(p) // a user without a valid entry can be renamed too
	return entry, nil
}

// reserveNext reserves a user's next name, which may look like one that they have had.
func (n *Names) reserveNext(ctx context.Context, user board.UserID, name board.Name) error {
	// Bots at one address share the reservation of names that look alike.
	// So the user may hold the reservation although another bot has exactly this name.
	owner, err := n.directory.find(ctx, name)
	if err != nil {
		return err
	}
	if owner.Claim != nil && owner.User != user {
		return registry.TakenError(name)
	}
	isOwn := func(_ context.Context, other rows.Holder) (bool, error) { return other.User == user, nil }
	return n.reserver.reserve(ctx, &reservation{name: name, mayShare: isOwn})
}
