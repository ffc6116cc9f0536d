package people

import (
	"cmp"
	"context"
	"crypto/subtle"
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
	if s.NamesAreIDs() {
		if err := s.claimInJournal(ctx, &c); err != nil {
			return board.NameEntry{}, err
		}
	}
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
	return s.admit(ctx, c, person{c.User, record})
}

// admit returns a person's entry if the claim comes from them.
func (s *Service) admit(ctx context.Context, c *board.Claim, p person) (board.NameEntry, error) {
	entry, invalid := s.entryOf(p)
	sameClaim := p.claim != nil && p.claim.Link == linkID(c.User, c.ID)
	switch read(s, func(reg *Registry) proof { return reg.proofOf(c, p, time.Now().UnixMilli()) }) {
	case byAddress:
		if err := s.changeClaim(ctx, p.user, func(record *claimRecord) { record.Reissued = true }); err != nil {
			return board.NameEntry{}, err
		}
		return entry, invalid
	case bySecret:
		return entry, invalid
	case noProof:
	}
	if sameClaim && p.claim.Name != board.Name(c.Name) { // only the original claimant may learn the current name
		return board.NameEntry{}, alreadyNamedError(entry.FullName())
	}
	return board.NameEntry{}, takenError(board.Name(c.Name), "")
}

// writeClaim reserves the name and inserts the user's row. It returns that row, which is another claim's if that was faster.
func (s *Service) writeClaim(ctx context.Context, c *board.Claim) ([]byte, error) {
	if err := s.useRows(ctx); err != nil || s.inJournal(c.User) { // raising the level reads all names that older nodes have given out
		return nil, err
	}
	name, nowMs := board.Name(c.Name), time.Now().UnixMilli()
	wanted := &reservation{name: name, holder: holder{User: c.User}}
	// Bots at one network address may take names that look alike, such as bot1 and botl. These share a reservation, so it cannot lead to
	// each of the users. That is why the name has to be the ID.
	if c.User == c.Name {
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
		record.Account = accountKey(c.Account).Key
	case c.Password == "":
		record.Address = c.Address
	}
	link, _ := linkKey(record.Link)
	linkRow := store.Row{Key: link.Key, Value: encodeRecord(holder{User: c.User})}
	return s.rows.update(ctx, userKey(c.User), store.Insert(encodeRecord(record)), linkRow)
}

// claimForAccount returns the entry of an account, and claims the name if the account has none.
func (s *Service) claimForAccount(ctx context.Context, c *board.Claim) (board.NameEntry, error) {
	if user, err := s.userOfAccount(ctx, c.Account); user != "" || err != nil {
		return s.ByAccount(ctx, c.Account)
	}
	if _, err := s.claim(ctx, c); err != nil {
		return board.NameEntry{}, err
	}
	if _, err := s.rows.update(ctx, accountKey(c.Account), store.Insert(encodeRecord(holder{User: c.User}))); err != nil {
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

// proof says how a claim shows that it comes from the person who has an entry.
type proof uint8

const (
	noProof   proof = iota
	bySecret        // a password, an account, or the ID of the claim that made the entry
	byAddress       // other people may share it
)

func (reg *Registry) proofOf(c *board.Claim, p person, nowMs int64) proof {
	entry := reg.entryOf(p)
	switch {
	case entry == nil:
		return noProof
	case c.Password != "" && subtle.ConstantTimeCompare([]byte(reg.passwordHash(p, entry)), []byte(c.Password)) == 1:
		return bySecret
	case p.claim == nil && entry.ID == c.ID && !entry.HadRole && nowMs <= entry.UsedMs+claimRetryMs: // see claimInJournal
		return bySecret
	case p.claim == nil || reg.byUser[p.user] != nil: // after a role, a revocation or a new link, the proofs below no longer count
		return noProof
	case c.Account != "" && p.claim.Account == accountKey(c.Account).Key,
		entry.ID == linkID(c.User, c.ID) && p.claim.Name == board.Name(c.Name) && nowMs <= entry.UsedMs+claimRetryMs:
		return bySecret
	case c.Address != "" && p.claim.Address == c.Address:
		return byAddress
	}
	return noProof
}

// passwordHash returns the hash of the password with which an entry was claimed, or "".
func (reg *Registry) passwordHash(p person, entry *board.NameEntry) string {
	if p.claim != nil && p.claim.Link == entry.ID {
		return p.claim.Password
	}
	return reg.passwordHashes[entry.ID]
}

// forgetAddress stops accepting a bot's network address as proof that it owns its name.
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
