package people

import (
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/services/people/names"
)

// UseHostLink is like Links.Use, for the link that nodes print at startup.
// Its first use creates the entry, unless the board has ever had a host.
//
// player is the caller's ID as a player, if any. The host stays that user if they are anonymous,
// or if they choose the name that they own.
func (r *Roles) UseHostLink(
	ctx context.Context, id string, player board.UserID, name board.Name,
) (board.NameEntry, error) {
	if !r.HadHost() {
		err := r.createFirstHost(ctx, id, player, name)
		if err != nil && !r.HadHost() { // a simultaneous use of the link may have taken the name
			return board.NameEntry{}, err
		}
	}
	return r.links.Use(ctx, id, "", name)
}

func (r *Roles) createFirstHost(ctx context.Context, id string, player board.UserID, name board.Name) error {
	if err := r.journal.Refresh(ctx, event.StaffQueue); err != nil {
		return err
	}
	if r.HadHost() {
		return nil
	}
	if name == "" {
		return board.ErrNameNeeded
	}
	own, err := r.directory.EntryOf(ctx, player, "")
	if isStoreError(err) {
		return err
	}
	keepsName := own.ID != "" && own.FullName() == name
	host := event.Owner{User: player}
	if !keepsName {
		if err := r.directory.checkFreeInJournal(name); err != nil {
			return err
		}
		if !names.IsGenerated(player) {
			player = ""
		}
		host, err = r.newNames.give(ctx, name, player)
		if err != nil {
			return err
		}
	}
	return r.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		if r.registry.HadHost() {
			return nil, nil
		}
		if !keepsName {
			if err := r.registry.CheckNewOwner(host); err != nil {
				return nil, err
			}
		}
		return event.New(nowMs, event.FirstHost{ID: id, Owner: host.ForJournal()}), nil
	})
}
