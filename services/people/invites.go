package people

import (
	"context"
	"fmt"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
)

// CountMax is how many valid invites a board may have. Claims do not count, and neither do revoked or expired invites.
const CountMax = registry.InvitesMax

// Invites makes and lists the entries that hosts and operators hand out.
type Invites struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	directory *Directory
	reserver  *reserver
	newNames  *newNames
}

// Create makes invites, all of them or none. The request has a name for each invite, or no names.
// A host may hand out names that were claimed in another sign-in mode.
func (iv *Invites) Create(ctx context.Context, r board.InviteRequest) ([]board.NameEntry, error) {
	named := len(r.Names) > 0
	if named && len(r.Names) != r.Count {
		return nil, fmt.Errorf("people: %d names for %d invites", len(r.Names), r.Count)
	}
	created := event.Created{ExpiresMs: r.ExpiresMs, By: r.By, Why: r.Why}
	for i := range r.Count {
		invite := event.NewEntry{ID: event.NewID()}
		if named {
			invite.Owner.Name = board.Name(r.Names[i])
		}
		created.Entries = append(created.Entries, invite)
	}
	if named {
		err := iv.storeNames(ctx, &created)
		isRepeat := iv.journal.Earlier(ctx) != nil // its first attempt has taken the names
		if err != nil && !isRepeat {
			return nil, err
		}
	}
	stored, err := iv.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return iv.registry.DecideInvites(created, nowMs)
	})
	if err != nil {
		return nil, err
	}
	list, _ := iv.directory.describeLinks(ctx, entryIDsOf(stored)) // the invites exist, even if a read fails
	return list, nil
}

// storeNames stores the names of new invites, and sets their users.
func (iv *Invites) storeNames(ctx context.Context, created *event.Created) error {
	if err := iv.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return err
	}
	nowMs := time.Now().UnixMilli()
	wanted := make([]*reservation, len(created.Entries))
	err := worker.InParallel(readsAtOnce, len(wanted), func(i int) (err error) {
		wanted[i], err = iv.plan(ctx, &created.Entries[i].Owner, nowMs)
		return err
	})
	if err != nil {
		return err
	}

	// A reservation cannot be undone, so all that may refuse the invites comes first.
	planned, err := iv.journal.DryRun(func(nowMs int64) (*event.Event, error) {
		return iv.registry.DecideInvites(*created, nowMs)
	})
	if err != nil {
		return err
	}
	if _, tooLarge := event.Encode(planned); tooLarge != nil {
		return tooLarge
	}

	if err := iv.newNames.store(ctx, wanted...); err != nil {
		return err
	}
	for i, stored := range wanted {
		if stored.holder.User != "" { // it may be a spare user by now
			created.Entries[i].Owner = stored.owner()
		}
	}
	return nil
}

// plan sets the user of an invite, and returns the reservation of its name.
// A name that is handed out again goes to the user who has had it.
func (iv *Invites) plan(ctx context.Context, owner *event.Owner, nowMs int64) (_ *reservation, err error) {
	owner.User, err = iv.earlierUser(ctx, owner.Name)
	if err != nil {
		return nil, err
	}
	if owner.User != "" {
		return iv.reservationFor(*owner, nowMs), nil
	}
	wanted, err := iv.newNames.plan(ctx, owner.Name, "")
	if err != nil {
		return nil, err
	}
	*owner = wanted.owner()
	if owner.User == "" {
		return iv.reservationFor(*owner, nowMs), nil
	}
	return wanted, nil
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

// reservationFor returns the reservation of an invite's name that needs no new user's row.
// The name's rows may belong to the invited user, or to somebody whose name may be given out again.
func (iv *Invites) reservationFor(invited event.Owner, nowMs int64) *reservation {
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
	return &reservation{name: invited.Name, mayShare: mayShare}
}

// CheckFree is like Names.CheckFree, but accepts the names that a failed call of Create has left reserved.
func (iv *Invites) CheckFree(ctx context.Context, name board.Name) error {
	return iv.reserver.checkFree(ctx, name, true)
}

// List returns the entries that hosts and operators have made, oldest first.
func (iv *Invites) List(ctx context.Context) ([]board.NameEntry, error) {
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
