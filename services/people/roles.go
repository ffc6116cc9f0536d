package people

import (
	"context"
	"slices"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/registry"
)

// Roles makes people moderators and hosts, and knows who is or was one.
type Roles struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	directory *Directory
	newNames  *newNames
	links     *Links
}

// Set gives a name a role or removes it, and returns the name's entry. A name without an entry gets a new one.
// If a guest owns the name, the request must choose: Existing promotes that guest, and NewLink replaces their entry.
func (r *Roles) Set(ctx context.Context, request board.RoleRequest) (board.NameEntry, error) {
	if err := r.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return board.NameEntry{}, err
	}
	stored := r.journal.Earlier(ctx)
	if stored == nil {
		var err error
		stored, err = r.store(ctx, request)
		if err != nil {
			return board.NameEntry{}, err
		}
	}
	return r.directory.describeLink(ctx, entryIDsOf(stored)[0]), nil
}

// store appends the event for a request, and returns it.
func (r *Roles) store(ctx context.Context, request board.RoleRequest) (*event.Event, error) {
	p, err := r.directory.findUncached(ctx, board.Name(request.Name))
	if err != nil {
		return nil, err
	}
	fresh := event.NewEntry{ID: event.NewID()}
	decide := func(nowMs int64) (*event.Event, error) { return r.registry.DecideRole(request, p, fresh, nowMs) }
	planned, err := r.journal.DryRun(decide)
	if err != nil {
		return nil, err
	}
	if created, ok := planned.Body.(event.Created); ok {
		fresh.Owner, err = r.prepareName(ctx, created)
		if err != nil {
			return nil, err
		}
	}
	return r.journal.SubmitOnce(ctx, event.StaffQueue, decide)
}

// prepareName stores the name of a new entry with a role, and returns its owner. That is empty unless the name is new.
func (r *Roles) prepareName(ctx context.Context, created event.Created) (event.Owner, error) {
	name := created.Entries[0].Owner.Name
	keepsName := name == ""
	if keepsName || created.External { // a provider's names need no reservation
		return event.Owner{}, nil
	}
	return r.newNames.give(ctx, name, "")
}

// Moderators returns the valid entries that have a role, oldest first.
func (r *Roles) Moderators(ctx context.Context) []board.NameEntry {
	var ids []string
	r.journal.RLock()
	for _, entry := range r.registry.WithRole(time.Now().UnixMilli()) {
		ids = append(ids, entry.ID)
	}
	r.journal.RUnlock()
	list, _ := r.directory.describeLinks(ctx, ids) // hosts see the staff even while the store is down
	return list
}

// Of returns the role of a user's entry, for example to protect moderators from bans.
// It must not authorise a request: somebody who signed in before the user had an entry may still be using the name.
func (r *Roles) Of(user board.UserID) board.Role {
	entry, invalid := r.directory.JournalEntryOf(user)
	if invalid != nil {
		return board.RoleNone
	}
	return entry.Role
}

// OfLink returns the role with which a link signs in. A link that has ended has none.
func (r *Roles) OfLink(id string) board.Role {
	r.journal.RLock()
	defer r.journal.RUnlock()
	entry := r.registry.ByID(id)
	if invalid := r.registry.Check(entry, time.Now().UnixMilli()); invalid != nil {
		return board.RoleNone
	}
	return entry.Role
}

// HadRole reports whether a user has ever been a moderator or host, also under an earlier link.
func (r *Roles) HadRole(user board.UserID) bool {
	r.journal.RLock()
	defer r.journal.RUnlock()
	return slices.ContainsFunc(r.registry.Entries(), func(entry *board.NameEntry) bool {
		return entry.User == user && entry.HadRole
	})
}

// HadHost reports whether anybody has ever been a host.
func (r *Roles) HadHost() bool {
	r.journal.RLock()
	defer r.journal.RUnlock()
	return r.registry.HadHost()
}

// EverHosts returns each entry that has ever been a host's, and all later entries of the same users.
// The entries have no names.
func (r *Roles) EverHosts() []board.NameEntry {
	r.journal.RLock()
	defer r.journal.RUnlock()
	var entries []board.NameEntry
	hosts := map[board.UserID]bool{}
	for _, entry := range r.registry.Entries() {
		if entry.WasHost && entry.User != "" {
			hosts[entry.User] = true
		}
		if hosts[entry.User] {
			entries = append(entries, *entry)
		}
	}
	return entries
}
