package people

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/internal/gate"
	"github.com/placed-board/placed/services/people/internal/registry"
	"github.com/placed-board/placed/services/people/internal/rows"
)

// Links signs people in by their links, and replaces and revokes links.
type Links struct {
	journal   *event.Journal
	registry  *registry.Registry // guarded by the journal's lock
	rows      *rows.Table
	directory *Directory
	newNames  *newNames
	changer   *personChanger
	claimGate *gate.Gate
	signIn    string
}

// Use returns the entry of a link. An invite without a name gets the given one at its first use.
// user is then the ID that the guest has had as an anonymous player, or "".
func (l *Links) Use(ctx context.Context, id string, user board.UserID, name board.Name) (board.NameEntry, error) {
	p, entry, err := l.validEntry(ctx, id)
	if err != nil {
		return board.NameEntry{}, err
	}
	switch {
	case entry.UsedMs == 0:
		if err := l.recordFirstUse(ctx, entry, user, name); err != nil {
			return board.NameEntry{}, err
		}
		p, entry, err = l.directory.byLink(ctx, id)
	case p.Claim != nil && p.Claim.Address != "":
		// A person has taken over a bot's name. The bot's network address no longer proves who owns it.
		err = l.rows.ChangeClaim(ctx, p.User, func(row *rows.Claim) { row.Address = "" })
	}
	if err != nil {
		return board.NameEntry{}, err
	}
	return l.directory.describe(p, entry), nil
}

// validEntry returns the entry of a link and its person, or the reason why the link does not work.
func (l *Links) validEntry(ctx context.Context, id string) (registry.Person, *board.NameEntry, error) {
	p, entry, err := l.directory.byLink(ctx, id)
	if err != nil {
		return p, nil, err
	}
	if entry == nil || entry.UsedMs == 0 { // another node may have just made or used the link
		if err := l.journal.Refresh(ctx, event.PublicQueue); err != nil {
			return p, nil, err
		}
		p, entry, err = l.directory.byLink(ctx, id)
		if err != nil {
			return p, nil, err
		}
	}
	l.journal.RLock()
	defer l.journal.RUnlock()
	return p, entry, l.registry.Check(entry, time.Now().UnixMilli())
}

// recordFirstUse records that a guest has used an invite's link. If the invite has no name, it stores the guest's.
func (l *Links) recordFirstUse(ctx context.Context, invite *board.NameEntry, user board.UserID, name board.Name) error {
	guest := event.Owner{Name: name}
	decide := func(nowMs int64) (*event.Event, error) { return l.registry.DecideLinkUse(invite.ID, guest, nowMs) }
	if invite.User != "" {
		return l.journal.Submit(ctx, event.PublicQueue, decide)
	}
	return l.claimGate.Run(ctx, invite.ID, func(ctx context.Context) (err error) {
		if _, err := l.journal.DryRun(decide); err != nil { // a reservation cannot be undone
			return err
		}
		usedMeanwhile := func() bool { return l.directory.copyFromJournal(invite.ID).UsedMs != 0 }
		if usedMeanwhile() {
			return nil
		}
		guest, err = l.newNames.give(ctx, name, user)
		if usedMeanwhile() { // on another node, perhaps with this very name
			return nil
		}
		if err != nil {
			return err
		}
		return l.journal.Submit(ctx, event.PublicQueue, decide)
	})
}

// Replace gives a user a new entry, and returns it.
// The old link, its sign-ins and its password end. The user keeps everything else.
func (l *Links) Replace(ctx context.Context, change board.PersonChange) (board.NameEntry, error) {
	return l.ReplaceWith(ctx, change, event.NewID())
}

// ReplaceWith is like Replace, but the caller chooses the ID of the new entry. No entry may have that ID yet.
func (l *Links) ReplaceWith(ctx context.Context, change board.PersonChange, newID string) (board.NameEntry, error) {
	decide := func(p registry.Person, change board.PersonChange, nowMs int64) (*event.Event, error) {
		return l.registry.DecideNewLink(p, change, newID, nowMs)
	}
	stored, err := l.changer.submit(ctx, change, decide)
	if err != nil {
		return board.NameEntry{}, err
	}
	return l.directory.describeLink(ctx, entryIDsOf(stored)[0]), nil
}
