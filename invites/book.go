// Package invites records who owns which name, who has a role, and what players have reported. This registry is called the book.
// An entry (a board.Invite) begins as a host's invite, as a name that a player claims, or as an account at a provider.
//
// The book is a journal of events in the store, one conditional commit each (ADR 0014). A node writes version n only after it has read
// all earlier ones, so a name has one owner even with several nodes. Book is the state after all events; Service commits and reads them.
// Begin reading at Book.
package invites

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/names"
	"github.com/placed-board/placed/store"
)

// CountMax is how many entries a board may have, revoked ones included.
const CountMax = 100_000

// idBytes is the size of an entry's ID, which is written in hexadecimal.
const idBytes = 8

// Book is the state after the events up to a version. It does no I/O and reads no clock.
type Book struct {
	signIn    string // the node's sign-in mode; it affects decisions, never how events are applied
	version   uint64
	list      []*board.Invite // oldest first
	byID      map[string]*board.Invite
	byUser    map[board.UserID]*board.Invite
	byAccount map[string]*board.Invite
	passwords map[string]string     // hashes, by entry ID
	names     *names.Index          // of byUser; old books may have names that look alike
	moved     map[board.UserID]bool // names that a host has moved to a new link
	room      string                // the seed of the room code
	hadHost   bool
	actions   []board.Action
	reports   reports
	bans      []board.Ban // see RecordBan
}

// NewBook returns the book before the first event.
func NewBook() *Book {
	return &Book{
		byID: map[string]*board.Invite{}, byUser: map[board.UserID]*board.Invite{}, byAccount: map[string]*board.Invite{},
		passwords: map[string]string{}, moved: map[board.UserID]bool{}, names: names.NewIndex(),
		reports: reports{sentMs: map[board.UserID][]int64{}},
	}
}

// external reports whether names come from an identity provider or a proxy. The book then holds only their roles.
func (b *Book) external() bool { return b.signIn == "jwt" || b.signIn == "proxy" }

// apply applies the next event, and returns the users whose sign-ins it ends. An event that contradicts the state is corrupt, and changes
// nothing.
func (b *Book) apply(version uint64, e *event) ([]board.UserID, error) {
	if version != b.version+1 {
		return nil, fmt.Errorf("invites: event %d after %d: %w", version, b.version, store.ErrCorrupt)
	}
	if err := b.validate(e); err != nil {
		return nil, fmt.Errorf("invites: event %d: %w: %w", version, store.ErrCorrupt, err)
	}
	b.version = version
	b.hadHost = b.hadHost || e.Role == board.RoleHost
	switch e.Kind {
	case kindRoom:
		b.room = e.Room
	case kindReported, kindSettled:
		b.reports.apply(e)
	case kindBanned:
		b.bans = appendLatest(b.bans, *e.Ban, actionsMax)
	}
	var signedOut []board.UserID
	for i := range e.IDs {
		if user := b.applyTo(e, i); user != "" {
			signedOut = append(signedOut, user)
		}
	}
	b.recordAction(e)
	return signedOut, nil
}

// applyTo applies the event to its i-th entry, and returns the user whose sign-ins end, if any.
func (b *Book) applyTo(e *event, i int) (signedOut board.UserID) {
	entry := b.byID[e.IDs[i]]
	switch {
	case entry == nil:
		entry = b.addEntry(e, e.IDs[i])
	case e.Kind == kindTaken:
		entry.UsedMs = e.AtMs
	case e.Kind == kindRole:
		entry.Role = e.Role
	case e.Kind == kindRevoked:
		entry.RevokedMs = e.AtMs
		return entry.Name
	}
	entry.HadRole = entry.HadRole || entry.Role != board.RoleNone
	if entry.Name != "" || len(e.Names) == 0 {
		return ""
	}
	return b.assignName(entry, e.Names[i], e)
}

// addEntry adds an entry without a name.
func (b *Book) addEntry(e *event, id string) *board.Invite {
	entry := &board.Invite{ID: id, AtMs: cmp.Or(e.SinceMs, e.AtMs), By: e.By, Why: e.Why, ExpiresMs: e.ExpiresMs, Role: e.Role, WaitMs: e.WaitMs}
	if e.Kind != kindMade {
		entry.UsedMs = e.AtMs
	}
	if e.Kind == kindClaimed || e.External {
		entry.SignIn = e.SignIn
	}
	if e.Password != "" {
		b.passwords[id] = e.Password
	}
	b.list = append(b.list, entry)
	b.byID[id] = entry
	return entry
}

// assignName gives an entry its name, and returns the name if another entry loses it. A host's invite and the first host replace an owner.
// Other events find the name taken only after a restore has joined two journals; then the first owner stays.
func (b *Book) assignName(entry *board.Invite, name board.UserID, e *event) (signedOut board.UserID) {
	entry.Name = name
	switch owner := b.byUser[name]; {
	case owner != nil && e.Kind != kindMade && e.Kind != kindHosted, b.byAccount[e.Account] != nil:
		entry.RevokedMs = e.AtMs
		return ""
	case owner != nil:
		owner.RevokedMs, b.moved[name] = cmp.Or(owner.RevokedMs, e.AtMs), true
		if owner.ID != e.Replaces {
			signedOut = name
			break
		}
		// A player has become the first host. Their page reconnects by itself, and their account now maps to the new entry.
		for account, old := range b.byAccount {
			if old == owner {
				b.byAccount[account] = entry
			}
		}
	default:
		b.names.Add(name)
	}
	b.byUser[name] = entry
	if e.Account != "" {
		b.byAccount[e.Account] = entry
	}
	return signedOut
}

// validate checks that the event is well formed and can be applied to the book.
func (b *Book) validate(e *event) error {
	switch {
	case (e.Report != nil) != (e.Kind == kindReported || e.Kind == kindSettled), (e.Ban != nil) != (e.Kind == kindBanned):
		return fmt.Errorf("%s: a report or ban is missing or misplaced", e.Kind)
	case (len(e.IDs) == 0) != (e.Kind == kindRoom || e.Report != nil || e.Ban != nil):
		return fmt.Errorf("%s: %d invites", e.Kind, len(e.IDs))
	case len(e.Names) != 0 && len(e.Names) != len(e.IDs):
		return fmt.Errorf("%d names for %d invites", len(e.Names), len(e.IDs))
	case (e.Kind == kindTaken || e.Kind == kindClaimed || e.Kind == kindHosted) && len(e.Names) != 1:
		return fmt.Errorf("%s: %d names", e.Kind, len(e.Names))
	}
	for i, id := range e.IDs {
		// The IDs of claims and of the first host are not random, so joined journals may repeat them. The repeat changes nothing.
		_, exists := b.byID[id]
		duplicate := exists && e.Kind == kindMade || slices.Contains(e.IDs[:i], id)
		missing := !exists && !e.creates()
		if duplicate || missing {
			return fmt.Errorf("%s: invite %q", e.Kind, id)
		}
	}
	return nil
}

// checkCapacity returns an error unless count more entries fit.
func (b *Book) checkCapacity(count int) error {
	if len(b.list)+count > CountMax {
		return fmt.Errorf("%w: %d of %d", board.ErrInvitesFull, len(b.list), CountMax)
	}
	return nil
}

// checkFree returns an error if the name, or one that looks like it, has an owner.
func (b *Book) checkFree(name board.UserID) error {
	if like := b.names.Like(name); len(like) > 0 {
		return nameTakenError(name, like)
	}
	return nil
}

// validInMode reports whether an entry is valid in the node's sign-in mode. A name claimed in open mode gives no access in invite mode.
func (b *Book) validInMode(entry *board.Invite) bool {
	return entry.SignIn == b.signIn || entry.SignIn == "" && !b.external()
}

// createInvites returns the event that creates invites with the IDs. A host may hand out names that were claimed in another sign-in mode.
func (b *Book) createInvites(r *board.InviteRequest, ids []string, nowMs int64) (*event, error) {
	if err := b.checkCapacity(len(ids)); err != nil {
		return nil, err
	}
	requested := names.NewIndex()
	for _, name := range r.Names {
		owned := slices.DeleteFunc(b.names.Like(name), func(other board.UserID) bool { return !b.validInMode(b.byUser[other]) })
		if like := append(owned, requested.Like(name)...); len(like) > 0 {
			return nil, nameTakenError(name, like)
		}
		requested.Add(name)
	}
	return &event{Kind: kindMade, IDs: ids, Names: r.Names, AtMs: nowMs, ExpiresMs: r.ExpiresMs, By: r.By, Why: r.Why}, nil
}

// nameTakenError returns the error for a name that equals or resembles the names in like.
func nameTakenError(name board.UserID, like []board.UserID) error {
	if slices.Contains(like, name) {
		return fmt.Errorf("%w: %q is taken", board.ErrNameTaken, name)
	}
	return fmt.Errorf("%w: %q looks like %q", board.ErrNameTaken, name, like[0])
}

// use returns the event for a use of the link, or nil if the link was used before.
func (b *Book) use(id string, name board.UserID, nowMs int64) (*event, error) {
	invite := b.byID[id]
	if err := b.check(invite, nowMs); err != nil {
		return nil, err
	}
	switch {
	case invite.UsedMs != 0:
		return nil, nil
	case invite.Name != "":
		name = invite.Name
	case name == "":
		return nil, board.ErrNameNeeded
	default:
		if err := b.checkFree(name); err != nil {
			return nil, err
		}
	}
	return &event{Kind: kindTaken, IDs: []string{id}, Names: []board.UserID{name}, AtMs: nowMs}, nil
}

// check returns nil for a valid invite, or else the reason why it is invalid. invite may be nil.
func (b *Book) check(invite *board.Invite, nowMs int64) error {
	switch {
	case invite == nil:
		return board.ErrInviteUnknown
	case invite.RevokedMs != 0:
		return board.ErrInviteRevoked
	case invite.Expired(nowMs):
		return board.ErrInviteExpired
	case !b.validInMode(invite):
		return fmt.Errorf("%w: people sign in to this board in another way now", board.ErrInviteExpired)
	}
	return nil
}

// revoke returns the event that revokes invites, named by ID or by user, or nil if all of them are revoked already.
func (b *Book) revoke(wanted []string, by, why string, nowMs int64) (*event, error) {
	e := &event{Kind: kindRevoked, AtMs: nowMs, By: by, Why: why}
	for _, name := range wanted {
		invite, err := b.find(name)
		if err != nil {
			return nil, err
		}
		if invite.RevokedMs == 0 && !slices.Contains(e.IDs, invite.ID) {
			e.IDs = append(e.IDs, invite.ID)
		}
	}
	if len(e.IDs) == 0 {
		return nil, nil
	}
	return e, nil
}

// find returns the invite that an operator names by its ID or by its user. Case and the way in which accents are stored do not matter;
// a name that only looks like another guest's is refused, because it may be a typo.
func (b *Book) find(name string) (*board.Invite, error) {
	user := board.UserID(name)
	if invite := cmp.Or(b.byID[name], b.byUser[user]); invite != nil {
		return invite, nil
	}
	like := b.names.Like(user)
	same := slices.DeleteFunc(slices.Clone(like), func(other board.UserID) bool { return foldName(other) != foldName(user) })
	switch {
	case len(same) == 1:
		return b.byUser[same[0]], nil
	case len(like) > 0:
		return nil, fmt.Errorf("%w: %q; did you mean one of these? %q", board.ErrInviteUnknown, name, like)
	}
	return nil, fmt.Errorf("%w: %q", board.ErrInviteUnknown, name)
}

// foldName returns a name normalised and in lower case.
func foldName(name board.UserID) string {
	if normalised, err := names.Parse(string(name)); err == nil {
		name = normalised
	}
	return name.FoldName()
}

// invites returns copies of the entries with the IDs.
func (b *Book) invites(ids []string) []board.Invite {
	var list []board.Invite
	for _, id := range ids {
		list = append(list, *b.byID[id])
	}
	return list
}
