package history

import (
	"context"
	"fmt"
	"math"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A board can host several events in a row. Each ends with a clear of the whole board (store.Job.EndsEvent),
// which cannot be undone. The journals keep all events.
// Public histories, heat maps and the time range of the past cover only the current one.

// Event is a finished event.
type Event struct {
	Number  int    // from 1
	EndJob  string // the ID of the job that ended it. Unlike Number, it is not used again after a reset
	StartMs int64  // when the previous event ended, or 0
	EndMs   int64
	// Jobs says that the event's public past depends only on the board's first Jobs jobs.
	// The number can grow, because moderators can still roll back parts of a finished event. Pass it to Rule.Origin.
	Jobs int
}

// Corrections knows how hosts have changed finished events. Package people implements it.
type Corrections interface {
	// EventCorrection returns all corrections of an event, merged into one. endJob is its Event.EndJob.
	EventCorrection(endJob string) board.EventCorrection
}

// Hidden reports whether a host has hidden the event. If corrections is nil, no event is hidden.
func (e Event) Hidden(corrections Corrections) bool {
	if corrections == nil {
		return false
	}
	hidden := corrections.EventCorrection(e.EndJob).Hidden
	return hidden != nil && *hidden
}

func (e Event) includes(atMs int64) bool { return e.StartMs < atMs && atMs <= e.EndMs }

// FinishedEvents returns the events before the current one, oldest first.
func (r *Rule) FinishedEvents() []Event {
	var events []Event
	startMs := int64(0)
	affectsFromMs := map[uint64]int64{} // by the number of a job: the earliest time that it affects
	for i := range r.jobs {
		job := &r.jobs[i]
		jobCount := i + 1
		switch {
		case job.Undoes != 0:
			affectsFromMs[job.Number] = affectsFromMs[job.Undoes]
		case job.Paints():
			affectsFromMs[job.Number] = job.AtMs
		default: // a rollback
			affectsFromMs[job.Number] = job.SinceMs
		}
		for n := range events {
			if affectsFromMs[job.Number] < events[n].EndMs {
				events[n].Jobs = jobCount
			}
		}
		if job.EndsEvent != 0 {
			events = append(events, Event{
				Number:  job.EndsEvent,
				EndJob:  fmt.Sprintf("%016x", job.Number),
				StartMs: startMs,
				EndMs:   job.AtMs,
				Jobs:    jobCount,
			})
			startMs = job.AtMs
		}
	}
	return events
}

// EventStartMs returns when the current event began, or 0 during the first one.
func (r *Rule) EventStartMs() int64 { return store.EventStartMs(r.jobs, math.MaxInt64) }

// SameEvent reports whether the current event is the same as under an older rule.
func (r *Rule) SameEvent(older *Rule) bool {
	return r.lastEnd == nil || older.Knows(r.lastEnd.Number)
}

// InEvent reports whether a placement belongs to the current event. The clear that ended the previous one does not.
func (r *Rule) InEvent(p *board.Placement) bool {
	if r.lastEnd == nil {
		return true
	}
	partOfEndingClear := !InUserHistory(p) && p.JobNumber() == r.lastEnd.Number
	return p.AtMs > r.lastEnd.AtMs && !partOfEndingClear
}

// EventTimes is like Times, for the current event. After an earlier event, firstMs is when the board opened again.
func (r *Rule) EventTimes(ctx context.Context, st Reader) (firstMs, lastMs int64, ok bool, err error) {
	firstMs, lastMs, ok, err = Times(ctx, st)
	if err != nil || r.lastEnd == nil {
		return firstMs, lastMs, ok, err
	}
	versions, err := store.ReadSettings(ctx, st, 1)
	if err != nil {
		return 0, 0, false, fmt.Errorf("history: %w", err)
	}
	for i := range versions {
		version := &versions[i]
		reopens := !version.Frozen && version.AtMs > r.lastEnd.AtMs
		if reopens && version.AtMs <= lastMs {
			return version.AtMs, lastMs, true, nil
		}
	}
	return 0, 0, false, nil
}
