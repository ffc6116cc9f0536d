package people

import (
	"cmp"
	"context"
	"crypto/subtle"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// claimRetryMs is how long a claim can be retried after a lost response.
const claimRetryMs = 10 * 60 * 1000

// ClaimName gives a name to the first user who claims it. The error wraps board.ErrNameTaken if the name, or one that looks like it, is reserved.
// A user who has an entry gets it again if the claim is a retry, or has their account, password or address.
//
// A claim reserves the name, then inserts the user's row, then that of their account. A retry finishes whatever a crash has left undone.
func (s *Service) ClaimName(ctx context.Context, c board.Claim) (entry board.NameEntry, err error) {
	c.User, c.ID = cmp.Or(c.User, board.Name(c.Name).Short()), cmp.Or(c.ID, randomHex(idBytes))
	err = s.claims.run(ctx, string(c.User), func(ctx context.Context) (err error) {
		if c.Account != "" {
			entry, err = s.claimForAccount(ctx, &c)
		} else {
			entry, err = s.claim(ctx, &c)
		}
		return err
	})
	if err != nil {
		return board.NameEntry{}, err
	}
	return entry, nil
}

func (s *Service) claim(ctx context.Context, c *board.Claim) (board.NameEntry, error) {
	value, err := s.rows.get(ctx, userKey(c.User))
	switch {
	case err != nil:
	case value != nil: // its proofs may have ended since it was cached
		value, err = s.rows.load(ctx, userKey(c.User))
	case !s.inJournal(c.User):
		value, err = s.writeClaim(ctx, c)
	}
	record, err := decodeRecord[claimRecord](value, err)
	if err != nil {
		return board.NameEntry{}, err
	}
	p := person{c.User, record}
	entry, invalid := s.entryOf(p)
	name := board.Name(c.Name)
	switch {
	case read(s, func(reg *Registry) bool { return reg.proves(c, p, time.Now().UnixMilli()) }):
		return entry, invalid
	case hasName(entry.FullName(), name) || c.User == name.Short() || record != nil && hasName(record.Name, name):
		return board.NameEntry{}, takenError(name, "")
	}
	return board.NameEntry{}, fmt.Errorf("%w: you have already chosen the name %q", board.ErrRefused, entry.FullName())
}

// writeClaim reserves the name and inserts the user's row. It returns that row, which is another claim's if that was faster.
func (s *Service) writeClaim(ctx context.Context, c *board.Claim) ([]byte, error) {
	if err := s.upgrade(ctx); err != nil || s.inJournal(c.User) { // the upgrade reads all names that older nodes have given out
		return nil, err
	}
	name, nowMs := board.Name(c.Name), time.Now().UnixMilli()
	wanted := &reservation{name: name, holder: holder{User: c.User}}
	if c.User == c.Name { // look-alike names of one address share a row, so only their IDs can tell them apart
		wanted.holder.Address = c.Address
	}
	if read(s, func(reg *Registry) bool { return reg.names.current[c.User] == name }) { // the staff gave it to a user without an entry
		wanted.shares = func(_ context.Context, other holder) (bool, error) { return other == holder{}, nil }
	} else if err := s.checkJournal(name); err != nil {
		return nil, err
	}
	if err := s.reserve(ctx, wanted); err != nil {
		return nil, err
	}
	record := claimRecord{
		Name: name, Link: linkID(c.User, c.ID), SignIn: s.cfg.SignIn, AtMs: cmp.Or(c.SinceMs, nowMs), UsedMs: nowMs, WaitMs: c.WaitMs,
		Password: c.Password, // package auth has hashed it
	}
	switch {
	case c.Account != "":
		record.Account = accountKey(c.Account).key
	case c.Password == "":
		record.Address = c.Address
	}
	link, _ := linkKey(record.Link)
	return s.rows.insert(ctx, userKey(c.User), encodeRecord(record), store.Row{Key: link.key, Value: encodeRecord(holder{User: c.User})})
}

// claimForAccount returns the entry of an account, and claims the name if the account has none.
func (s *Service) claimForAccount(ctx context.Context, c *board.Claim) (board.NameEntry, error) {
	if user, err := s.userOfAccount(ctx, c.Account); user != "" || err != nil {
		return s.ByAccount(ctx, c.Account)
	}
	if _, err := s.claim(ctx, c); err != nil {
		return board.NameEntry{}, err
	}
	if _, err := s.rows.insert(ctx, accountKey(c.Account), encodeRecord(holder{User: c.User})); err != nil {
		return board.NameEntry{}, err
	}
	return s.ByAccount(ctx, c.Account)
}

// inJournal reports whether the journal has an entry of the user, or has erased them.
func (s *Service) inJournal(user board.UserID) bool {
	return read(s, func(reg *Registry) bool { return reg.hasEntryOrErased(user) })
}

func (reg *Registry) hasEntryOrErased(user board.UserID) bool {
	return reg.byUser[user] != nil || reg.names.isErased(user)
}

// proves reports whether a claim comes from the person who has the user's entry.
func (reg *Registry) proves(c *board.Claim, p person, nowMs int64) bool {
	entry := reg.entryOf(p)
	switch {
	case entry == nil:
		return false
	case c.Password != "" && subtle.ConstantTimeCompare([]byte(reg.passwordHash(p, entry)), []byte(c.Password)) == 1:
		return true
	case p.claim == nil || reg.byUser[p.user] != nil: // the proofs below are too weak for a role, and end with a new link
		return false
	case c.Account != "":
		return p.claim.Account == accountKey(c.Account).key
	case c.Address != "" && p.claim.Address == c.Address:
		return true
	}
	return entry.ID == linkID(c.User, c.ID) && p.claim.Name == board.Name(c.Name) && nowMs <= entry.UsedMs+claimRetryMs
}

// passwordHash returns the hash of the password with which an entry was claimed, or "".
func (reg *Registry) passwordHash(p person, entry *board.NameEntry) string {
	if p.claim != nil && p.claim.Link == entry.ID {
		return p.claim.Password
	}
	return reg.passwordHashes[entry.ID]
}

// forgetAddress ends the rule that a program gets its name again at its address.
func (s *Service) forgetAddress(ctx context.Context, user board.UserID) error {
	return s.changeClaim(ctx, user, func(record *claimRecord) { record.Address = "" })
}

// changeClaim changes a user's row. A user without one gets a row that no claim can replace.
func (s *Service) changeClaim(ctx context.Context, user board.UserID, change func(*claimRecord)) error {
	_, err := s.rows.update(ctx, userKey(user), func(current []byte) []byte {
		before, _ := decodeRecord[claimRecord](current, nil) // a corrupt row is replaced
		after := *cmp.Or(before, &claimRecord{})
		if change(&after); before != nil && *before == after {
			return nil
		}
		return encodeRecord(after)
	})
	return err
}
