package people

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// This file gives a restored board the events of a newer one.

// storedEvent is an event with its bytes. No two events have the same bytes.
type storedEvent struct {
	*event
	value string
}

// readEvents returns a board's journal. After an error it returns the events before it.
func readEvents(ctx context.Context, st store.Journals) (events []storedEvent, _ error) {
	for entry, err := range st.Journal(ctx, store.People(), 1) {
		if err != nil {
			return events, fmt.Errorf("people: read: %w", err)
		}
		e, err := decode(entry.Value)
		if err != nil {
			return events, err
		}
		events = append(events, storedEvent{e, string(entry.Value)})
	}
	return events, nil
}

// missingIn returns the events that another journal lacks.
func missingIn(other, events []storedEvent) []storedEvent {
	known := make(map[string]bool, len(other))
	for _, e := range other {
		known[e.value] = true
	}
	return slices.DeleteFunc(slices.Clone(events), func(e storedEvent) bool { return known[e.value] })
}

// carryEvents appends the events that the new board lacks. Each follows the events that it refers to, so appending them
// in order also merges journals that have diverged.
//
// The new board lacks the jobs of newer removals and their undos. So these arrive as unfinished, and are carried out again
// (ADR 0025). Only those from before the board was created stay finished, which after a reset is all of them.
func (c *Carried) carryEvents(ctx context.Context, from, to store.Store, unreadable func(error)) error {
	meta, err := to.Meta(ctx)
	if err != nil {
		return err
	}
	own, err := readEvents(ctx, to)
	if err != nil {
		return err
	}
	other, err := readEvents(ctx, from)
	if errors.Is(err, store.ErrFormat) {
		return err
	}
	if err != nil {
		unreadable(err)
	}
	onlyOwn := missingIn(other, own)
	c.SourceIsBehind = len(onlyOwn) > 0
	decidedMs := newestDecisions(onlyOwn)
	version := uint64(len(own))
	removals := map[string]bool{}
	for _, e := range missingIn(own, other) {
		if e.ThroughMs > meta.CreatedAtMs || e.AtMs < decidedMs[e.subject()] {
			continue
		}
		version++
		applied, err := store.Append(ctx, to, store.People(), version, []byte(e.value))
		if err != nil {
			return fmt.Errorf("people: write: %w", err)
		}
		if !applied {
			return fmt.Errorf("people: event %d is there already: %w", version, store.ErrCorrupt)
		}
		c.count(e.event, removals)
	}
	c.Removals = len(removals)
	return nil
}

// subject names the value that the event replaces, or returns "" if it only adds to what is there.
func (e *event) subject() string {
	switch {
	case e.Kind == kindRoom:
		return "room"
	case e.Kind == kindRole && len(e.IDs) == 1:
		return "role of " + e.IDs[0]
	case e.Kind == kindEventCorrected && e.Correction != nil && e.Correction.Hidden != nil:
		return "visibility of " + e.Correction.EndJob
	}
	return ""
}

// newestDecisions returns when each subject was last decided. An older decision of a diverged board must not replace that.
func newestDecisions(events []storedEvent) map[string]int64 {
	decidedMs := map[string]int64{}
	for _, e := range events {
		if subject := e.subject(); subject != "" {
			decidedMs[subject] = max(decidedMs[subject], e.AtMs)
		}
	}
	return decidedMs
}

// count counts a copied event. A removal may have several events, so count only adds its ID to removals.
func (c *Carried) count(e *event, removals map[string]bool) {
	switch {
	case e.Bulk != nil && e.Bulk.Kind == board.BulkRemoval:
		removals[e.Bulk.ID] = true
	case e.Bulk != nil:
		c.Undos++
	case e.Correction != nil:
		c.Corrections = append(c.Corrections, e.correction())
	case e.Kind == kindReportHandled && e.Report != nil:
		if e.Report.Job == "" && e.Report.State != board.ReportOpen { // the others follow from jobs
			c.Reports++
		}
	case e.Kind == kindErased:
		c.Erasures++
	case e.Kind == kindRenamed:
		c.Renames++
	case e.Kind == kindRoom:
		c.RoomCodes++
	case e.Kind == kindRole, e.Kind == kindRevoked, e.Kind == kindNewLink:
		c.RolesAndLinks += len(e.IDs)
	case e.creates():
		c.Names += len(e.IDs)
	}
}
