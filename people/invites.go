package people

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people/internal/event"
	"github.com/placed-board/placed/people/internal/registry"
	"github.com/placed-board/placed/people/internal/rows"
)

// CountMax is how many valid invites a board may have. Claims do not count, and neither do revoked or expired invites.
const CountMax = registry.InvitesMax

// Invites makes and lists the entries that hosts and operators hand out.
type Invites struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	directory *Directory
	reserver  *reserver
}

// Create makes invites, all of them or none. The request has a name for each invite, or no names.
// A host may hand out names that were claimed in another sign-in mode.
func (iv *Invites) Create(ctx context.Context, r board.InviteRequest) ([]board.NameEntry, error) {
	named := len(r.Names) > 0
	if named && len(r.Names) != r.Count {
		return nil, fmt.Errorf("people: %d names for %d invites", len(r.Names), r.Count)
	}
	created := event.Created{ExpiresMs: r.ExpiresMs, By: r.By, Why: r.Why}
	var ids []string
	for i := range r.Count {
		invite := event.NewEntry{ID: event.NewID()}
		if named {
			invite.Owner.Name = board.Name(r.Names[i])
		}
		created.Entries = append(created.Entries, invite)
		ids = append(ids, invite.ID)
	}
	if named {
		if err := iv.reserveNames(ctx, &created); err != nil {
			return nil, err
		}
	}
	err := iv.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return iv.registry.DecideInvites(created, nowMs)
	})
	if err != nil {
		return nil, err
	}
	return iv.directory.describeLinks(ctx, ids), nil
}

// reserveNames reserves the names of new invites.
// If a name is handed out again, it sets the invite's Owner.User to the user who has had it.
func (iv *Invites) reserveNames(ctx context.Context, created *event.Created) error {
	if err := iv.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return err
	}
	nowMs := time.Now().UnixMilli()
	err := worker.InParallel(readsAtOnce, len(created.Entries), func(i int) (err error) {
		owner := &created.Entries[i].Owner
		owner.User, err = iv.earlierUser(ctx, owner.Name)
		return err
	})
	if err != nil {
		return err
	}

	// A reservation cannot be undone, so all that may refuse the invites comes first.
	_, err = iv.journal.DryRun(func(nowMs int64) (*event.Event, error) {
		return iv.registry.DecideInvites(*created, nowMs)
	})
	if err != nil {
		return err
	}
	if _, tooLarge := event.Encode(&event.Event{Body: *created}); tooLarge != nil {
		return tooLarge
	}

	var wanted []reservation
	for _, invite := range created.Entries {
		wanted = append(wanted, iv.reservationFor(invite.Owner, nowMs))
	}
	return iv.reserver.reserve(ctx, wanted...)
}

// earlierUser returns the user who has a name, if an invite may hand it out. That is somebody whose link has expired or
// is from another sign-in mode, or a renamed user without an entry. The result is "" if the name is new.
func (iv *Invites) earlierUser(ctx context.Context, name board.Name) (board.UserID, error) {
	p, err := iv.directory.find(ctx, name)
	if err != nil {
		return "", err
	}
	iv.journal.RLock()
	defer iv.journal.RUnlock()
	if iv.registry.EntryOf(p) == nil {
		if iv.registry.Names.Current(p.User) == name {
			return p.User, nil
		}
		return "", nil
	}
	if iv.registry.CanReassign(p, name, time.Now().UnixMilli()) {
		return p.User, nil
	}
	return "", registry.TakenError(name)
}

// reservationFor returns the reservation of an invite's name.
// The name's rows may belong to the invited user, or to somebody whose name may be given out again.
func (iv *Invites) reservationFor(invited event.Owner, nowMs int64) reservation {
	mayShare := func(ctx context.Context, other rows.Holder) (bool, error) {
		p, err := iv.directory.getPerson(ctx, other.User)
		if err != nil {
			return false, err
		}
		if other.User != "" && other.User == invited.User {
			return true, nil
		}
		iv.journal.RLock()
		defer iv.journal.RUnlock()
		return iv.registry.CanReassign(p, invited.Name, nowMs), nil
	}
	return reservation{name: invited.Name, mayShare: mayShare}
}

// GuestCalled returns the invited guest who has or had this name, in any case. The result is "" if there is none.
// A guest stays one for good: also after a rename, a new role, a revocation, an expiry or an erasure.
func (iv *Invites) GuestCalled(ctx context.Context, name board.Name) (board.UserID, error) {
	p, err := iv.directory.find(ctx, name) // the name may be in a row
	if err != nil {
		return "", err
	}
	iv.journal.RLock()
	defer iv.journal.RUnlock()
	user := cmp.Or(iv.registry.Names.UserOfAnyCase(name), p.User)
	if !iv.registry.WasInvited(user) {
		return "", nil
	}
	return user, nil
}

// List returns the entries that hosts and operators have made, oldest first.
func (iv *Invites) List(ctx context.Context) []board.NameEntry {
	var ids []string
	iv.journal.RLock()
	for _, entry := range iv.registry.Entries() {
		if registry.IsInvite(entry) {
			ids = append(ids, entry.ID)
		}
	}
	iv.journal.RUnlock()
	return iv.directory.describeLinks(ctx, ids)
}

// IDsFrom returns the IDs of invites, valid or not, from memory. It begins at a position in the list of all entries.
// A caller that passes 0 at first, and then each time the last result next, gets every invite once.
func (iv *Invites) IDsFrom(position int) (ids []string, next int) {
	iv.journal.RLock()
	defer iv.journal.RUnlock()
	entries := iv.registry.Entries()
	for _, entry := range entries[position:] {
		if registry.IsInvite(entry) {
			ids = append(ids, entry.ID)
		}
	}
	return ids, len(entries)
}
