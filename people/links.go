package people

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/feature"
	"github.com/placed-board/placed/internal/names"
)

// UseLink returns the entry of a link. An invite without a name gets the given one at its first use.
// user is then the ID that the guest has had so far; "" makes the name the ID.
func (s *Service) UseLink(ctx context.Context, id string, user board.UserID, name board.Name) (board.NameEntry, error) {
	p, entry, err := s.byLink(ctx, id)
	if err == nil && (entry == nil || entry.UsedMs == 0) { // another node may have newer events
		if err = s.refresh(ctx, s.submitPublic); err == nil {
			p, entry, err = s.byLink(ctx, id)
		}
	}
	if err == nil {
		err = read(s, func(reg *Registry) error { return reg.check(entry, time.Now().UnixMilli()) })
	}
	switch {
	case err != nil:
	case entry.UsedMs == 0:
		if err = s.firstUse(ctx, entry, user, name); err == nil {
			p, entry, err = s.byLink(ctx, id)
		}
	case p.claim != nil && p.claim.Address != "": // a person has taken over a program's name
		err = s.forgetAddress(ctx, p.user)
	}
	if err != nil {
		return board.NameEntry{}, err
	}
	return read(s, func(reg *Registry) board.NameEntry { return reg.describe(p, entry) }), nil
}

// firstUse records that an invite's link was used.
func (s *Service) firstUse(ctx context.Context, invite *board.NameEntry, user board.UserID, name board.Name) error {
	use := func(reg *Registry, nowMs int64) (*event, error) { return reg.use(invite.ID, user, name, nowMs) }
	if invite.User != "" {
		return s.submitPublic(ctx, use)
	}
	return s.claims.run(ctx, invite.ID, func(ctx context.Context) error {
		if err := s.dryRun(use); err != nil || s.copyOf(invite.ID).UsedMs != 0 {
			return err
		}
		if err := s.reserve(ctx, &reservation{name: name}); err != nil {
			return err
		}
		return s.submitPublic(ctx, use)
	})
}

// use returns the event for a use of the link, or nil if the link was used before.
func (reg *Registry) use(id string, user board.UserID, name board.Name, nowMs int64) (*event, error) {
	entry := reg.byID[id]
	if err := reg.check(entry, nowMs); err != nil {
		return nil, err
	}
	e := &event{Kind: kindLinkUsed, IDs: []string{id}, AtMs: nowMs}
	switch {
	case entry.UsedMs != 0:
		return nil, nil
	case entry.User != "":
		e.Names = []board.Name{board.Name(entry.User)} // 0.1.0 and 0.2.0 need one
		return e, nil
	case name == "":
		return nil, board.ErrNameNeeded
	}
	e.Names = []board.Name{name}
	if user != "" && reg.hasRows() && !reg.hasEntryOrErased(user) { // 0.2.0 would make the name the ID
		e.Users = []board.UserID{user}
	}
	if err := reg.names.checkFree(name, nil); err != nil {
		return nil, err
	}
	return e, nil
}

// ReplaceLink gives a user a new entry, and returns it. The old link, its sign-ins and its password end. The user keeps everything else.
func (s *Service) ReplaceLink(ctx context.Context, c board.PersonChange) (board.NameEntry, error) {
	id := randomHex(idBytes)
	newLink := func(reg *Registry, p person, nowMs int64) (*event, error) { return reg.newLink(p, c.Link, id, nowMs) }
	if err := s.changePerson(ctx, feature.NewLinks, &c, newLink); err != nil {
		return board.NameEntry{}, err
	}
	return s.described(ctx, []string{id})[0], nil
}

// newLink returns the event that replaces a person's entry by one with newID. If oldID is not empty, their entry must be valid and have it.
func (reg *Registry) newLink(p person, oldID, newID string, nowMs int64) (*event, error) {
	if isExternal(reg.signIn) && reg.lockedOut[p.user] {
		return reg.letBackIn(p.user, newID), nil
	}
	old := reg.describe(p, reg.entryOf(p))
	expired := old.Expired(nowMs) || !reg.validInMode(&old)
	switch {
	case reg.names.isErased(p.user):
		return nil, erasedError(old.FullName())
	case oldID != "" && (old.ID != oldID || old.RevokedMs != 0):
		return nil, board.ErrEntryRevoked
	case old.ID == "":
		return nil, fmt.Errorf("%w: %q has no link. Make an invite with that name", board.ErrRefused, old.FullName())
	case names.IsGenerated(old.Name):
		return nil, fmt.Errorf("%w: this player is anonymous, and has no link. They can join again", board.ErrRefused)
	case expired && (oldID != "" || isExternal(reg.signIn)):
		return nil, fmt.Errorf("%w: the link of %q has expired. Ask a host for a new one", board.ErrRefused, old.FullName())
	case expired: // the new link is an invite without an end. The role has ended with the old one
		old.SignIn, old.ExpiresMs, old.Role = "", 0, board.RoleNone
	case old.RevokedMs != 0:
		old.Role = board.RoleNone // the revocation has ended it
	}
	return &event{
		Kind: kindNewLink, IDs: []string{newID}, Users: []board.UserID{p.user}, Modes: []string{old.SignIn},
		Role: old.Role, ExpiresMs: old.ExpiresMs, SinceMs: old.AtMs, WaitMs: old.WaitMs,
	}, nil
}

// findEntry returns the entry that an operator names by its ID or by its user. Case and the way in which accents are stored do not matter.
// A name that only looks like somebody else's is refused, because it may be a typo.
func (s *Service) findEntry(ctx context.Context, text string) (*board.NameEntry, error) {
	if _, entry, err := s.byLink(ctx, text); entry != nil || err != nil {
		return entry, err
	}
	name := board.Name(text)
	p, err := s.findNow(ctx, name)
	if err != nil {
		return nil, err
	}
	if owner, _ := s.entryOf(p); owner.ID != "" && !s.IsErasedName(p.user, name) {
		return &owner, nil
	}
	like, err := s.Like(ctx, name)
	if err != nil {
		return nil, err
	}
	same := slices.DeleteFunc(slices.Clone(like), func(other board.NameEntry) bool { return !names.Same(other.FullName(), name) })
	switch {
	case len(same) == 1:
		return &same[0], nil
	case len(like) > 0:
		return nil, fmt.Errorf("%w: %q; did you mean %q?", board.ErrEntryUnknown, text, like[0].FullName())
	}
	return nil, fmt.Errorf("%w: %q", board.ErrEntryUnknown, text)
}

// isStoreError reports whether a lookup has failed, rather than found no valid entry.
func isStoreError(err error) bool {
	return err != nil && !errors.Is(err, board.ErrEntryUnknown) && !errors.Is(err, board.ErrEntryRevoked) && !errors.Is(err, board.ErrEntryExpired)
}
