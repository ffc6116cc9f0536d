package people

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/corrections"
	"github.com/placed-board/placed/services/people/internal/event"
	"github.com/placed-board/placed/store"
)

// storedEvent is an event with its bytes. No two events have the same bytes.
type storedEvent struct {
	*event.Event
	value string
}

// carryEvents appends the events that the target lacks, and counts them.
// Each follows the events that it refers to, so appending them in order also merges journals that have diverged.
func carryEvents(ctx context.Context, source, target store.Store, unreadable func(error)) (Carried, error) {
	meta, err := target.Meta(ctx)
	if err != nil {
		return Carried{}, err
	}
	inTarget, err := readEvents(ctx, target)
	if err != nil {
		return Carried{}, err
	}
	version := uint64(len(inTarget))
	inSource, err := readEvents(ctx, source)
	if errors.Is(err, store.ErrFormat) {
		return Carried{}, err
	}
	if err != nil {
		unreadable(err)
	}
	// Each board has its own format, which only a migration of that board may raise.
	inTarget, inSource = slices.DeleteFunc(inTarget, isMigration), slices.DeleteFunc(inSource, isMigration)

	onlyInTarget := withoutEvents(inTarget, inSource)
	decidedMs := newestDecisions(onlyInTarget)
	carried := Carried{SourceIsBehind: len(onlyInTarget) > 0}
	removalIDs := map[string]bool{}
	for _, e := range withoutEvents(inSource, inTarget) {
		outdated := e.AtMs < decidedMs[subjectOf(e.Body)]
		if outdated || finishesLostWork(e.Body, meta.CreatedAtMs) {
			continue
		}
		version++
		applied, err := store.Append(ctx, target, store.People(), version, []byte(e.value))
		if err != nil {
			return carried, fmt.Errorf("people: write: %w", err)
		}
		if !applied {
			return carried, fmt.Errorf("people: event %d is there already: %w", version, store.ErrCorrupt)
		}
		carried.count(e.Event, removalIDs)
	}
	carried.Removals = len(removalIDs)
	return carried, nil
}

// readEvents returns a board's journal. After an error it returns the events before it.
func readEvents(ctx context.Context, st store.Journals) ([]storedEvent, error) {
	var events []storedEvent
	for stored, err := range st.Journal(ctx, store.People(), 1) {
		if err != nil {
			return events, fmt.Errorf("people: read: %w", err)
		}
		e, err := event.Decode(stored.Value)
		if err != nil {
			return events, err
		}
		events = append(events, storedEvent{Event: e, value: string(stored.Value)})
	}
	return events, nil
}

func isMigration(e storedEvent) bool {
	_, ok := e.Body.(event.Upgraded)
	return ok
}

// withoutEvents returns the events that are not among the others.
func withoutEvents(events, others []storedEvent) []storedEvent {
	known := make(map[string]bool, len(others))
	for _, e := range others {
		known[e.value] = true
	}
	return slices.DeleteFunc(slices.Clone(events), func(e storedEvent) bool { return known[e.value] })
}

// finishesLostWork reports whether an event finishes bulk actions whose jobs the target lacks. Such an event is
// not copied, so the target carries those actions out again (ADR 0025).
// Actions from before the target was created stay finished. After a reset, that is all of them.
func finishesLostWork(body event.Body, targetCreatedMs int64) bool {
	finished, ok := body.(event.BulkFinished)
	return ok && finished.ThroughMs > targetCreatedMs
}

// subjectOf names the value that an event replaces, or returns "" if the event only adds to what is there.
func subjectOf(body event.Body) string {
	switch body := body.(type) {
	case event.RoomSet:
		return "room"
	case event.RoleSet:
		return "role of " + body.Entry.ID
	case event.Corrected:
		if body.Hidden == nil {
			return ""
		}
		return "visibility of " + body.EndJob
	default:
		return ""
	}
}

// newestDecisions returns when each subject was last decided.
// An older decision of a board that has diverged must not replace that.
func newestDecisions(events []storedEvent) map[string]int64 {
	decidedMs := map[string]int64{}
	for _, e := range events {
		if subject := subjectOf(e.Body); subject != "" {
			decidedMs[subject] = max(decidedMs[subject], e.AtMs)
		}
	}
	return decidedMs
}

// count counts a copied event. A removal may have several events, so count only adds its ID to removalIDs.
func (c *Carried) count(e *event.Event, removalIDs map[string]bool) {
	switch body := e.Body.(type) {
	case event.Created:
		c.Names += len(body.Entries)
	case event.Claimed, event.FirstHost:
		c.Names++
	case event.Revoked:
		c.RolesAndLinks += len(body.Entries)
	case event.RoleSet, event.LinkReplaced:
		c.RolesAndLinks++
	case event.Renamed:
		c.Renames++
	case event.Erased:
		c.Erasures++
	case event.RoomSet:
		c.RoomCodes++
	case event.Corrected:
		c.Corrections = append(c.Corrections, corrections.Correction{Corrected: body, AtMs: e.AtMs})
	case event.ReportHandled:
		closed := body.Report.State != board.ReportOpen
		byJob := body.Report.Job != ""
		if closed && !byJob {
			c.Reports++
		}
	case event.BulkBegun:
		if body.Action.Kind == board.BulkRemoval {
			removalIDs[body.Action.ID] = true
		} else {
			c.Undos++
		}
	case event.LinkUsed, event.Upgraded, event.Reported, event.Banned, event.BansFound, event.BulkFinished:
		// Carried has no count for these.
	}
}
