package people

import (
	"cmp"
	"context"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
)

// The staff signs somebody out by revoking their entry. A user without one, such as an anonymous visitor, gets an entry
// that is revoked from the start. An identity provider or a proxy would sign its user in again at once.
// So a revocation in those modes locks the user out, until they get a new entry.

// Revoke revokes all of the named entries or none, and returns those that were not revoked before.
// It also signs out the given users, who need no entry. The error may wrap feature.ErrWaiting.
func (s *Service) Revoke(
	ctx context.Context, idsOrNames []string, by, why string, users ...board.UserID,
) ([]board.NameEntry, error) {
	if err := s.refresh(ctx, s.submit); err != nil {
		return nil, err
	}
	entries, err := s.entriesToRevoke(ctx, idsOrNames, users)
	if err != nil {
		return nil, err
	}
	if isExternal(s.cfg.SignIn) {
		if err := s.UseFeature(ctx, feature.ExternalSignOuts); err != nil {
			return nil, err
		}
	}
	var ids []string
	err = s.submit(ctx, func(reg *Registry, nowMs int64) (*event, error) {
		e := reg.about(kindRevoked, reg.notRevoked(entries)...)
		e.AtMs, e.By, e.Why = nowMs, by, why
		ids = e.IDs
		if len(ids) == 0 {
			return nil, nil
		}
		return e, nil
	})
	if err != nil {
		return nil, err
	}
	return s.described(ctx, ids), nil
}

// entriesToRevoke returns the named entries, followed by one for each user.
func (s *Service) entriesToRevoke(
	ctx context.Context, idsOrNames []string, users []board.UserID,
) ([]*board.NameEntry, error) {
	entries := make([]*board.NameEntry, len(idsOrNames)+len(users))
	err := forEach(len(entries), func(i int) (err error) {
		if i < len(idsOrNames) {
			entries[i], err = s.findEntry(ctx, idsOrNames[i])
		} else {
			entries[i], err = s.entryOrStandIn(ctx, users[i-len(idsOrNames)])
		}
		return err
	})
	return entries, err
}

// entryOrStandIn returns a user's entry. If they have none, it makes one up, which only the revocation stores.
func (s *Service) entryOrStandIn(ctx context.Context, user board.UserID) (*board.NameEntry, error) {
	p, err := s.loadPerson(ctx, user)
	if err != nil {
		return nil, err
	}
	entry, _ := s.entryOf(p)
	if entry.ID != "" {
		return &entry, nil
	}
	entry.ID, entry.SignIn = randomHex(idBytes), s.cfg.SignIn
	if isExternal(s.cfg.SignIn) { // Revoke uses a later feature
		return &entry, nil
	}
	return &entry, s.UseFeature(ctx, feature.SignOuts)
}

// notRevoked returns the entries whose revocation would change something, each once.
func (reg *Registry) notRevoked(entries []*board.NameEntry) (left []*board.NameEntry) {
	for _, entry := range entries {
		revoked := cmp.Or(reg.byID[entry.ID], entry).RevokedMs != 0
		if isExternal(reg.signIn) && entry.User != "" { // a revocation from another mode does not count there
			revoked = reg.lockedOut[entry.User]
		}
		repeated := slices.ContainsFunc(left, func(other *board.NameEntry) bool {
			bothUnstored := reg.byID[entry.ID] == nil && reg.byID[other.ID] == nil
			return other.ID == entry.ID || bothUnstored && other.User == entry.User
		})
		if !revoked && !repeated {
			left = append(left, entry)
		}
	}
	return left
}

// LockedOut reports whether the staff has signed out a user of an identity provider or a proxy. It reads only memory.
func (s *Service) LockedOut(user board.UserID) bool {
	return read(s, func(reg *Registry) bool { return reg.lockedOut[user] })
}

// letBackIn returns the event that ends a lockout, by giving the user a new entry without a role.
func (reg *Registry) letBackIn(user board.UserID, id string) *event {
	return &event{Kind: kindNewLink, IDs: []string{id}, Users: []board.UserID{user}, Modes: []string{reg.signIn}}
}
