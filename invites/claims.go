package invites

import (
	"cmp"
	"context"
	"crypto/subtle"
	"fmt"

	"github.com/placed-board/placed/board"
)

const (
	// claimsMax is the size of the book at which claims are refused. The rest of CountMax stays free for invites and moderators.
	claimsMax = CountMax - 1000
	// claimRetryMs is how long a claim can be retried after a lost response.
	claimRetryMs = 10 * 60 * 1000
)

// ClaimName gives the name to the first caller who claims it. It returns board.ErrNameTaken if the name, or one that looks like it, has an owner.
func (s *Service) ClaimName(ctx context.Context, c board.Claim) (board.Invite, error) {
	c.ID = cmp.Or(c.ID, randomHex(idBytes))
	var id string
	err := s.submitAsGuest(ctx, func(b *Book, nowMs int64) (e *event, err error) {
		id, e, err = b.claim(&c, nowMs)
		return e, err
	})
	if err != nil {
		return board.Invite{}, err
	}
	return s.copies([]string{id})[0], nil
}

// claim returns the ID of the claimant's entry, and the event that creates it unless it exists.
func (b *Book) claim(c *board.Claim, nowMs int64) (string, *event, error) {
	if entry := b.byAccount[c.Account]; entry != nil {
		return entry.ID, nil, b.check(entry, nowMs)
	}
	if entry := b.byUser[c.Name]; entry != nil && b.hasPassword(entry, c.Password) {
		return entry.ID, nil, b.check(entry, nowMs)
	}
	if entry := b.byID[c.ID]; entry != nil {
		if entry.Name != c.Name || entry.Role != board.RoleNone || nowMs > entry.UsedMs+claimRetryMs {
			return "", nil, fmt.Errorf("%w: you have already chosen the name %q", board.ErrRefused, entry.Name)
		}
		return entry.ID, nil, b.check(entry, nowMs)
	}
	if err := b.checkFree(c.Name); err != nil {
		return "", nil, err
	}
	if len(b.list) >= claimsMax {
		return "", nil, fmt.Errorf("%w: this board has no room for more names", board.ErrInvitesFull)
	}
	return c.ID, &event{
		Kind: kindClaimed, IDs: []string{c.ID}, Names: []board.UserID{c.Name}, AtMs: nowMs,
		SinceMs: c.SinceMs, WaitMs: c.WaitMs, Account: c.Account, Password: c.Password,
	}, nil
}

func (b *Book) hasPassword(entry *board.Invite, hash string) bool {
	return hash != "" && subtle.ConstantTimeCompare([]byte(b.passwords[entry.ID]), []byte(hash)) == 1
}

// CheckFree returns board.ErrNameTaken if the name, or one that looks like it, has an owner. It reads only memory.
func (s *Service) CheckFree(name board.UserID) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.book.checkFree(name)
}

// Has reports whether the book has an entry with this ID, valid or not. It reads only memory.
func (s *Service) Has(id string) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.book.byID[id] != nil
}

// Moved reports whether a host has ever moved the name to a new link. It reads only memory.
func (s *Service) Moved(name board.UserID) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.book.moved[name]
}

// Owner returns the entry that owns exactly this name. It reads only memory. The error is board.ErrInviteUnknown if there is none;
// an entry that is no longer valid comes with ErrInviteRevoked or ErrInviteExpired.
func (s *Service) Owner(name board.UserID) (board.Invite, error) {
	return s.lookUpInMemory(func(b *Book) *board.Invite { return b.byUser[name] })
}

// Entry returns the used entry with this ID. Errors are those of Owner, or the store's.
func (s *Service) Entry(ctx context.Context, id string) (board.Invite, error) {
	return s.lookUp(ctx, func(b *Book) *board.Invite {
		if entry := b.byID[id]; entry != nil && entry.Name != "" {
			return entry
		}
		return nil
	})
}

// ByAccount returns the entry of an account. Errors are those of Entry.
func (s *Service) ByAccount(ctx context.Context, account string) (board.Invite, error) {
	return s.lookUp(ctx, func(b *Book) *board.Invite { return b.byAccount[account] })
}

// ByPassword returns the entry that claimed the name with this password hash. It reads only memory. Errors are those of Owner.
func (s *Service) ByPassword(name board.UserID, hash string) (board.Invite, error) {
	return s.lookUpInMemory(func(b *Book) *board.Invite {
		if entry := b.byUser[name]; entry != nil && b.hasPassword(entry, hash) {
			return entry
		}
		return nil
	})
}

// Room returns the random seed from which nodes derive the room code, or "" if the room needs no code.
func (s *Service) Room() string {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.book.room
}

// SetRoom replaces the room code, or turns it off.
func (s *Service) SetRoom(ctx context.Context, on bool, by, why string) error {
	return s.submit(ctx, func(_ *Book, nowMs int64) (*event, error) {
		e := &event{Kind: kindRoom, AtMs: nowMs, By: by, Why: why}
		if on {
			e.Room = randomHex(idBytes) // a counter would bring old codes back after a restore
		}
		return e, nil
	})
}
