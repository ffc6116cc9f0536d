package restore

import (
	"context"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/corrections"
)

// This file keeps the corrected title of an event that the target has ended with a different job (see events.go).

// renamedAgainWhy is the reason in the moderators' log.
const renamedAgainWhy = "it had this title before the restore"

// keepTitle gives a finished event the title in newest, and reports whether it has stored a correction.
// newest is the newest correction with a title for any event with the same start, or the zero value.
//
// Only a title that a newer board shows is kept. Any other title is for an ending that an earlier restore has undone.
// The event went on after that, perhaps under another title.
func (k *keeper) keepTitle(
	ctx context.Context, services *app.Offline, e event, newest corrections.Correction, starts eventStarts,
) bool {
	if newest.Title == nil || newest.EndJob == e.endJob {
		return false
	}
	current := services.People.Corrections.EventCorrection(e.endJob).Title
	if current != nil && *current == *newest.Title {
		return false
	}
	if _, isShown := starts[newest.EndJob]; !isShown {
		if k.hasKeptCorrection(newest.EndJob) {
			k.report.addNotef("The corrected title %q is left out, because event %d has a different end in the backup.",
				*newest.Title, e.number)
		}
		return false
	}
	change := board.EventCorrection{Title: newest.Title}
	err := services.Moderation.CorrectEvent(ctx, e.number, change, newest.By, renamedAgainWhy)
	if err != nil {
		k.report.addLossf("Event %d has lost its corrected title %q: %v. Rename it again.",
			e.number, *newest.Title, err)
	}
	return err == nil
}

// lastTitleByStart returns the newest correction of each event's title, by the event's start.
func lastTitleByStart(all []corrections.Correction, starts eventStarts) map[int64]corrections.Correction {
	return lastByStart(all, starts, func(c corrections.Correction) bool { return c.Title != nil })
}
