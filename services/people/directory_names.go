package people

import (
	"cmp"
	"context"
	"crypto/sha256"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
	"github.com/placed-board/placed/services/people/names"
)

// This file translates between the IDs of users and their names.

// NameOf returns a user's current name. After an error, the result is the user's ID.
func (d *Directory) NameOf(ctx context.Context, user board.UserID) (board.Name, error) {
	if name, known := d.nameInMemory(user); known {
		return name, nil
	}
	p, err := d.getPerson(ctx, user)
	return d.currentName(p), err
}

// NamesOf is NameOf for several users. The result has all of them, even after an error.
func (d *Directory) NamesOf(ctx context.Context, users []board.UserID) (map[board.UserID]board.Name, error) {
	found := make(map[board.UserID]board.Name, len(users))
	var unread []board.UserID
	for _, user := range users {
		if _, seen := found[user]; seen {
			continue
		}
		name, known := d.nameInMemory(user)
		found[user] = name
		if !known {
			unread = append(unread, user)
		}
	}
	read := make([]board.Name, len(unread))
	err := worker.InParallel(readsAtOnce, len(unread), func(i int) (err error) {
		read[i], err = d.NameOf(ctx, unread[i])
		return err
	})
	for i, name := range read {
		if name != "" { // after an error, some were not read
			found[unread[i]] = name
		}
	}
	return found, err
}

// nameInMemory returns a user's name. If the name may be in a row, it returns their ID and false.
func (d *Directory) nameInMemory(user board.UserID) (name board.Name, known bool) {
	d.journal.RLock()
	defer d.journal.RUnlock()
	if name := d.registry.Names.Current(user); name != "" {
		return name, true
	}
	mayBeInRow := names.IsGenerated(user) // any other ID is the name itself
	return board.Name(user), !mayBeInRow
}

// currentName returns a person's name, or else their ID.
func (d *Directory) currentName(p registry.Person) board.Name {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.NameOf(p)
}

// nameInJournal returns the name that events have given a user, or "".
func (d *Directory) nameInJournal(user board.UserID) board.Name {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.Names.Current(user)
}

// checkFreeInJournal returns an error if the journal has the name, or one that looks like it.
func (d *Directory) checkFreeInJournal(name board.Name) error {
	d.journal.RLock()
	defer d.journal.RUnlock()
	return d.registry.Names.CheckFree(name)
}

// mayGetName reports whether a person has neither an entry nor another name.
func (d *Directory) mayGetName(p registry.Person, name board.Name) bool {
	return !d.inJournal(p.User) && (p.Claim == nil || *p.Claim == rows.Claim{Name: name})
}

// isSpare reports whether the holder of a name's row is a spare user (see newNames) who can get exactly this name.
func (d *Directory) isSpare(ctx context.Context, holder *rows.Holder, name board.Name) (bool, error) {
	if !holder.Invited || holder.Erased || d.inJournal(holder.User) {
		return false, nil
	}
	p, err := d.loadPerson(ctx, holder.User)
	return err == nil && d.mayGetName(p, name), err
}

// UserCalled returns the user who has this name now, or whose generated ID it is.
// For a former name it returns "", because the public must not learn whose that was.
func (d *Directory) UserCalled(ctx context.Context, name board.Name) (board.UserID, error) {
	p, err := d.find(ctx, name)
	if err != nil {
		return "", err
	}
	if names.IsGenerated(name.Short()) || registry.IsFormOf(d.currentName(p), name) {
		return p.User, nil
	}
	return "", nil
}

// UserOfProvider returns the user whom an identity provider or a proxy means by a name.
// So people keep the tiles and bans of another sign-in mode.
//
// Only one of a user's names leads to them in this way (registry.Names.AnswersTo).
// Any other name of theirs gets a separate user, whose ID is generated from the name's hash.
func (d *Directory) UserOfProvider(ctx context.Context, name board.UserID) (board.UserID, error) {
	p, err := d.find(ctx, board.Name(name))
	if err != nil {
		return p.User, err
	}
	d.journal.RLock()
	answers := d.registry.Names.AnswersTo(p.User, board.Name(name))
	d.journal.RUnlock()
	if answers {
		return p.User, nil
	}
	sum := sha256.Sum256([]byte(name))
	return names.GeneratedID(sum[:]), nil
}

// IsErasedName reports whether the staff must not find a user by this text, because the user was erased.
// Only two texts still find such a user: the label that shows in place of their name, and a generated ID.
func (d *Directory) IsErasedName(user board.UserID, text board.Name) bool {
	d.journal.RLock()
	defer d.journal.RUnlock()
	if !d.registry.Names.IsErased(user) {
		return false
	}
	label := d.registry.Names.Current(user)
	return text != label && !names.IsGenerated(text.Short())
}

// find returns who has or had exactly this name. It tries, in this order:
//
//  1. a current name in the journal,
//  2. a generated ID,
//  3. a name in a row,
//  4. a former name in the journal,
//  5. the name as an ID. The user is "" if it cannot be an ID.
func (d *Directory) find(ctx context.Context, name board.Name) (registry.Person, error) {
	d.journal.RLock()
	userInJournal := d.registry.Names.UserOf(name)
	isCurrent := registry.IsFormOf(d.registry.Names.Current(userInJournal), name)
	d.journal.RUnlock()
	if isCurrent {
		return d.getPerson(ctx, userInJournal)
	}
	asID, _ := board.ParseUserID(string(name))
	if names.IsGenerated(asID) {
		return d.getPerson(ctx, asID)
	}
	fallback := cmp.Or(userInJournal, asID)
	held, err := rows.ReadChains(ctx, d.rows.GetHolder, rows.LookupChain(name))
	if err != nil || len(held) == 0 { // without a holder, no row has this name
		return registry.Person{User: fallback}, err
	}
	for _, row := range held {
		p, err := d.getPerson(ctx, row.User)
		if err == nil && p.Claim == nil && row.User != "" { // the cache may remember the user from before their claim
			p, err = d.loadPerson(ctx, row.User)
		}
		if err != nil {
			return p, err
		}
		if p.Claim != nil && registry.IsFormOf(p.Claim.Name, name) { // the holder's name may only look like this one
			return p, nil
		}
	}
	return d.getPerson(ctx, fallback)
}

// findUncached is like find, but reads the store. Changes by the staff use it, because the cache may be outdated.
func (d *Directory) findUncached(ctx context.Context, name board.Name) (registry.Person, error) {
	chain := rows.LookupChain(name)
	for position := range rows.ChainRowsMax {
		d.rows.Evict(chain.Key(position))
	}
	p, err := d.find(ctx, name)
	if err != nil || p.Claim == nil {
		return p, err
	}
	return d.loadPerson(ctx, p.User)
}
