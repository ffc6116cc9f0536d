package people

import (
	"cmp"
	"context"
	"time"

	"github.com/placed-board/placed/board"
)

// The methods that look for an entry return board.ErrEntryUnknown if there is none, and board.ErrEntryRevoked or board.ErrEntryExpired if it
// is no longer valid. Even then, the result has the user's ID and name. Any other error is the store's.

// person is a user together with their row. The Registry decides on the basis of this, so it needs no I/O.
type person struct {
	user  board.UserID
	claim *claimRecord // nil if there is none
}

// entryOf returns a person's newest entry, or nil.
func (reg *Registry) entryOf(p person) *board.NameEntry {
	if entry := reg.byUser[p.user]; entry != nil || p.claim == nil || p.claim.Link == "" {
		return entry
	}
	return p.claim.entry(p.user)
}

// nameOf returns a person's current name.
func (reg *Registry) nameOf(p person) board.Name {
	if name := reg.names.current[p.user]; name != "" || p.claim == nil {
		return cmp.Or(name, board.Name(p.user))
	}
	return cmp.Or(p.claim.Name, board.Name(p.user))
}

// describe returns a copy of one of a person's entries, with everything that is kept elsewhere. entry may be nil.
func (reg *Registry) describe(p person, entry *board.NameEntry) board.NameEntry {
	out := *cmp.Or(entry, &board.NameEntry{User: p.user})
	out.SetName(reg.nameOf(p))
	out.RevokedMs = cmp.Or(out.RevokedMs, reg.names.erasedMs[p.user])
	if p.claim != nil && p.claim.Link == out.ID {
		out.AtMs, out.UsedMs, out.WaitMs = p.claim.AtMs, p.claim.UsedMs, p.claim.WaitMs
	}
	out.AtMs = cmp.Or(out.AtMs, out.RevokedMs) // a sign-out has made the entry
	return out
}

// entryOf describes a person's newest entry, and says why it is invalid.
func (s *Service) entryOf(p person) (board.NameEntry, error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	reg := s.registry
	entry := reg.entryOf(p)
	if reg.names.isErased(p.user) {
		return reg.describe(p, entry), board.ErrEntryRevoked
	}
	return reg.describe(p, entry), reg.check(entry, time.Now().UnixMilli())
}

// person reads a user's row through the cache. After an error, the result still has the user.
func (s *Service) person(ctx context.Context, user board.UserID) (person, error) {
	invited := func(reg *Registry) bool { // an invite has no row, so hosts stay signed in while the store is down
		entry := reg.byUser[user]
		return entry != nil && !reg.beganAsRow[entry.ID] && reg.names.current[user] != ""
	}
	if user == "" || !s.hasRows() || read(s, invited) {
		return person{user: user}, nil
	}
	claim, err := decodeRecord[claimRecord](s.rows.get(ctx, userKey(user)))
	return person{user, claim}, err
}

// NoteNewUser tells the service of an ID that this node has just generated at random. It has no row, so its first requests need no read.
func (s *Service) NoteNewUser(user board.UserID) {
	s.rows.cache.ContainsOrAdd(userKey(user), time.Now().Add(missingFor))
}

// loadPerson is person without the cache.
func (s *Service) loadPerson(ctx context.Context, user board.UserID) (person, error) {
	claim, err := decodeRecord[claimRecord](s.rows.load(ctx, userKey(user)))
	return person{user, claim}, err
}

// Owner returns the entry of the user who has or had exactly this name. If nobody has, the name is the ID of a user without an entry.
func (s *Service) Owner(ctx context.Context, name board.Name) (board.NameEntry, error) {
	p, err := s.find(ctx, name)
	if err == nil && s.cfg.SignIn == "invite" && p.claim == nil && !s.inJournal(p.user) {
		err = s.refresh(ctx, s.submitPublic) // everybody here has an invite, and another node may have made it a moment ago
	}
	if err != nil {
		return board.NameEntry{}, err
	}
	return s.entryOf(p)
}

// EntryOf returns a user's newest entry. If link is not empty, the caller expects that ID.
// EntryOf then reads the store again before it returns anything else, because another node may have made the entry a moment ago.
func (s *Service) EntryOf(ctx context.Context, user board.UserID, link string) (board.NameEntry, error) {
	p, readErr := s.person(ctx, user)
	entry, err := s.entryOf(p)
	if readErr != nil || link == "" || entry.ID == link {
		return entry, cmp.Or(readErr, err)
	}
	p, readErr = s.loadPerson(ctx, user)
	if entry, _ = s.entryOf(p); readErr == nil && entry.ID != link {
		readErr = s.refresh(ctx, s.submitPublic)
	}
	entry, err = s.entryOf(p)
	return entry, cmp.Or(readErr, err)
}

// JournalEntryOf is EntryOf without I/O. It sees only the journal, so board.ErrEntryUnknown means that nothing has ended the user's sign-ins.
func (s *Service) JournalEntryOf(user board.UserID) (board.NameEntry, error) {
	return s.entryOf(person{user: user})
}

// Has reports whether the journal has an entry with this ID, valid or not.
func (s *Service) Has(id string) bool {
	return read(s, func(reg *Registry) bool { return reg.byID[id] != nil })
}

// LinkReplaced reports whether a user has ever got a new link. It reads only memory.
func (s *Service) LinkReplaced(user board.UserID) bool {
	return read(s, func(reg *Registry) bool { return reg.linkReplaced[user] })
}

// ByAccount returns the entry of an account.
func (s *Service) ByAccount(ctx context.Context, account string) (board.NameEntry, error) {
	user, err := s.userOfAccount(ctx, account)
	switch {
	case err != nil:
		return board.NameEntry{}, err
	case user == "":
		return board.NameEntry{}, board.ErrEntryUnknown
	case read(s, func(reg *Registry) bool { return reg.takenOver[user] }):
		return board.NameEntry{}, board.ErrEntryRevoked
	}
	p, err := s.loadPerson(ctx, user)
	if err != nil {
		return board.NameEntry{}, err
	}
	return s.entryOf(p)
}

// userOfAccount returns "" for an account without a name.
func (s *Service) userOfAccount(ctx context.Context, account string) (board.UserID, error) {
	if user := read(s, func(reg *Registry) board.UserID { return reg.byAccount[account] }); user != "" {
		return user, nil
	}
	held, err := decodeRecord[holder](s.rows.load(ctx, accountKey(account)))
	return cmp.Or(held, &holder{}).User, err
}

// byLink returns the entry with an ID as it is stored, and its person. The entry is nil if there is none.
// If the journal has replaced a claim's entry, the result is revoked.
func (s *Service) byLink(ctx context.Context, id string) (person, *board.NameEntry, error) {
	if entry := s.copyOf(id); entry != nil {
		p, err := s.person(ctx, entry.User)
		return p, entry, err
	}
	key, ok := linkKey(id)
	if !ok {
		return person{}, nil, nil
	}
	held, err := decodeRecord[holder](s.rows.load(ctx, key))
	if held == nil {
		return person{}, nil, err
	}
	p, err := s.loadPerson(ctx, held.User)
	if err != nil || p.claim == nil || p.claim.Link != id {
		return person{}, nil, err
	}
	return p, read(s, func(reg *Registry) *board.NameEntry {
		entry := p.claim.entry(p.user)
		if newer := reg.byUser[p.user]; newer != nil {
			entry.RevokedMs = newer.AtMs
		}
		return entry
	}), nil
}

// copyOf returns a copy of the journal's entry with an ID, or nil.
func (s *Service) copyOf(id string) *board.NameEntry {
	return read(s, func(reg *Registry) *board.NameEntry {
		if entry := reg.byID[id]; entry != nil {
			return new(*entry)
		}
		return nil
	})
}

// described returns the journal's entries with these IDs. If the store fails, an ID may stand in for a name.
func (s *Service) described(ctx context.Context, ids []string) []board.NameEntry {
	list := make([]board.NameEntry, len(ids))
	_ = forEach(len(ids), func(i int) error {
		p, entry, _ := s.byLink(ctx, ids[i])
		list[i] = read(s, func(reg *Registry) board.NameEntry { return reg.describe(p, entry) })
		return nil
	})
	return list
}
