package restore

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/placed-board/placed/app"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/store"
)

// This file keeps hidden events hidden.
//
// A board hosts one event after another. Each event ends with a job that clears the board, the end job. Afterwards,
// a host can store a correction, for example to change the event's title, or to hide the event from the public.
// To show an event is to make it public again.
//
// A correction names its event by the end job. A backup from before the end has the event's tiles, but not that job.
// So this file recognises an event by its start time. If the event must be hidden, the restore ends it again.

const (
	// endTimeout is how long a restore tries to end a hidden event. After that, it reports that the event is public.
	endTimeout = 30 * time.Second
	// endRetryEvery is the pause between attempts. An attempt fails if an overdue plan changes the settings first.
	endRetryEvery = 20 * time.Millisecond
	// hiddenAgainWhy is the reason in the moderators' log.
	hiddenAgainWhy = "it was hidden before the restore"
)

// event is a finished event of a board, or its current event.
type event struct {
	number  int
	startMs int64  // when the board was created, or when the event before it ended
	endJob  string // the ID of the end job; "" for the current event
}

// readEvents returns the finished events of a board, and then the current event.
// If some jobs are unreadable, it returns the error together with the events that it has found.
func readEvents(ctx context.Context, st store.Store) ([]event, error) {
	meta, err := st.Meta(ctx)
	if err != nil {
		return nil, err
	}
	jobs, err := readJobRows(ctx, st)
	events := []event{{number: 1, startMs: meta.CreatedAtMs}}
	for _, job := range jobs {
		if job.EndsEvent != 0 { // the number of the event that this job has ended
			events[len(events)-1].endJob = job.ID
			events = append(events, event{number: job.EndsEvent + 1, startMs: job.AtMs})
		}
	}
	return events, err
}

// keepCorrections hides each event of the target that a host has hidden and has not made public again.
// It also keeps the corrected titles.
// keepPeople has copied the newer corrections already. But a correction has no effect if it names an end job that
// the target lacks.
//
// The report counts each event that was hidden again or has a kept correction. An event that could not be hidden is
// reported as a loss instead.
func (k *keeper) keepCorrections(ctx context.Context, services *app.Offline) error {
	events, err := readEvents(ctx, k.target)
	if err != nil {
		return err
	}
	if current := events[len(events)-1]; k.closedEarlierMs != 0 && current.startMs >= k.closedEarlierMs {
		k.noteEndedAgain(current.number - 1)
	}
	starts := k.readEventStarts(ctx)
	allCorrections := services.People.Corrections.All() // the backup's own corrections, and the kept ones
	hidesOrShows := lastHideOrShowByStart(allCorrections, starts)
	titles := lastTitleByStart(allCorrections, starts)
	countsAsKept := map[int]bool{} // by the event's number
	for _, e := range events {
		lastHideOrShow, ok := hidesOrShows[e.startMs] // a correction whose Hidden is not nil
		mustBeHidden := ok && *lastHideOrShow.Hidden
		countsAsKept[e.number] = k.hasKeptCorrection(e.endJob)
		isHidden := history.Event{EndJob: e.endJob}.Hidden(services.People.Corrections)
		if mustBeHidden && !isHidden {
			err := k.endAndHide(ctx, services, e, lastHideOrShow)
			if err != nil {
				k.report.addLossf("Event %d was hidden, and is public again: %v. "+
					"End it if it is not over, and hide it.", e.number, err)
			}
			countsAsKept[e.number] = err == nil
		}
	}
	k.noteUnusedCorrections(events, starts)

	events, err = readEvents(ctx, k.target) // one more event may have finished
	if err != nil {
		return err
	}
	for _, e := range events[:len(events)-1] {
		isRenamed := k.keepTitle(ctx, services, e, titles[e.startMs], starts)
		if isRenamed || countsAsKept[e.number] {
			k.report.Counts[HiddenEvents]++
		}
	}
	return ctx.Err()
}

// hasKeptCorrection reports whether keepPeople has copied a correction that names an end job.
func (k *keeper) hasKeptCorrection(endJob string) bool {
	return slices.ContainsFunc(k.keptCorrections, func(c corrections.Correction) bool { return c.EndJob == endJob })
}

// eventStarts has the startMs of each event of the newer boards, by the ID of the event's end job.
type eventStarts map[string]int64

func (k *keeper) readEventStarts(ctx context.Context) eventStarts {
	starts := eventStarts{}
	for _, from := range k.newer {
		events, _ := readEvents(ctx, from) // keepJobs has reported the damage
		for _, e := range events {
			starts[e.endJob] = e.startMs
		}
	}
	return starts
}

// of returns the start of the event that a correction is about. The corrections of release 0.4.0 lack StartMs,
// so their start is looked up by the end job.
func (starts eventStarts) of(c corrections.Correction) (startMs int64, known bool) {
	if c.StartMs != 0 {
		return c.StartMs, true
	}
	startMs, known = starts[c.EndJob]
	return startMs, known
}

// lastHideOrShowByStart returns the newest correction that hides or shows each event, by the event's start.
func lastHideOrShowByStart(all []corrections.Correction, starts eventStarts) map[int64]corrections.Correction {
	return lastByStart(all, starts, func(c corrections.Correction) bool { return c.Hidden != nil })
}

func lastByStart(
	all []corrections.Correction, starts eventStarts, matches func(corrections.Correction) bool,
) map[int64]corrections.Correction {
	newest := map[int64]corrections.Correction{}
	for _, c := range all {
		startMs, known := starts.of(c)
		if known && matches(c) && c.AtMs >= newest[startMs].AtMs {
			newest[startMs] = c
		}
	}
	return newest
}

// endAndHide hides an event of the target. original is the correction that hid the event before the restore.
// The new correction gets the same author as original.
// Only a finished event can be hidden, so endAndHide first ends the event if that is the current event.
func (k *keeper) endAndHide(
	ctx context.Context, services *app.Offline, e event, original corrections.Correction,
) error {
	if e.endJob == "" {
		k.triedToEndEvent = true
		if err := endEvent(ctx, services, e.number, original.By); err != nil {
			return err
		}
		k.finishModeration(ctx, services) // waits for the end job to clear the board
		k.noteEndedAgain(e.number)
	}
	// Start from all that hosts have corrected about the event, so that a corrected title is kept too.
	correction := services.People.Corrections.EventCorrection(original.EndJob)
	correction.Hidden = new(true)
	return services.Moderation.CorrectEvent(ctx, e.number, correction, original.By, hiddenAgainWhy)
}

func (k *keeper) noteEndedAgain(number int) {
	k.report.addNotef("Event %d is hidden, and the backup is from before its end. "+
		"So the restore has ended it again, and the board is empty. "+
		"To go on with that event instead, make it public with placed ctl event show %[1]d, "+
		"and repeat the restore.", number)
}

// endEvent ends the current event. It retries conflicts for up to endTimeout.
func endEvent(ctx context.Context, services *app.Offline, number int, by string) error {
	ctx, cancel := context.WithTimeout(ctx, endTimeout)
	defer cancel()
	for {
		_, err := services.Moderation.EndEvent(ctx, number, by, hiddenAgainWhy)
		if !errors.Is(err, board.ErrConflict) {
			return err
		}
		if !worker.Sleep(ctx, endRetryEvery) {
			return err
		}
	}
}

// noteUnusedCorrections reports each kept correction that matches no finished event of the target.
// It skips corrections from before the target was created, because a reset has deleted their events.
func (k *keeper) noteUnusedCorrections(events []event, starts eventStarts) {
	if !k.triedToEndEvent { // after a failed end, the report has a loss instead
		events = events[:len(events)-1] // the current event is not finished
	}
	for _, c := range k.keptCorrections {
		startMs, known := starts.of(c)
		concerns := func(e event) bool {
			hasSameStart := known && e.startMs == startMs
			return e.endJob == c.EndJob || hasSameStart
		}
		switch {
		case slices.ContainsFunc(events, concerns): // the target has this event
		case c.AtMs <= k.meta.CreatedAtMs: // the correction is from before a reset
		case !known && c.Hidden != nil && *c.Hidden:
			k.report.addLossf("Event %d was hidden, and the restore cannot tell if the backup has that event.",
				c.Number)
		default:
			k.report.addNotef("A correction of event %d is left out, because the backup has no such finished event.",
				c.Number)
		}
	}
}
