package history

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// A board can host several events in a row. Each event ends with a clear of the whole board (store.Job.EndsEvent), which cannot be undone.
// The journals keep all events. Public histories, heat maps and the time range of the past cover only the current one.

// Event is the period of a finished event: after StartMs, and before EndMs.
type Event struct {
	Number         int    // from 1
	EndJob         string // the ID of the job that ended it. Unlike Number, it does not return after a reset
	StartMs, EndMs int64
	// Jobs counts the jobs up to the last one that may have changed the event's public past; see Rule.Origin.
	// Moderators can still roll back parts of a finished event.
	Jobs int
}

// FinishedEvents returns the events before the current one, oldest first.
func (r *Rule) FinishedEvents() []Event {
	var events []Event
	startMs := int64(0)
	reachesMs := map[uint64]int64{} // by job: the earliest time that it affects
	for i := range r.jobs {
		j := &r.jobs[i]
		switch {
		case j.Undoes != 0:
			reachesMs[j.Number] = reachesMs[j.Undoes]
		case j.Paints():
			reachesMs[j.Number] = j.AtMs
		default:
			reachesMs[j.Number] = j.SinceMs
		}
		for n := range events {
			if reachesMs[j.Number] < events[n].EndMs {
				events[n].Jobs = i + 1
			}
		}
		if j.EndsEvent != 0 {
			endJob := fmt.Sprintf("%016x", j.Number)
			ended := Event{Number: j.EndsEvent, EndJob: endJob, StartMs: startMs, EndMs: j.AtMs, Jobs: i + 1}
			events = append(events, ended)
			startMs = j.AtMs
		}
	}
	return events
}

// SameEvent reports whether the current event is the same as under an older rule.
func (r *Rule) SameEvent(older *Rule) bool { return r.lastEnd == nil || older.known[r.lastEnd.Number] }

// InEvent reports whether a placement belongs to the current event. The clear that ended the previous one does not.
func (r *Rule) InEvent(p *board.Placement) bool {
	return r.lastEnd == nil || p.AtMs > r.lastEnd.AtMs && (InUserHistory(p) || p.JobNumber() != r.lastEnd.Number)
}

// EventTimes is like Times, for the current event. If an event has ended before, firstMs is the time when the board reopened.
func (r *Rule) EventTimes(ctx context.Context, j Reader) (firstMs, lastMs int64, ok bool, err error) {
	firstMs, lastMs, ok, err = Times(ctx, j)
	if err != nil || r.lastEnd == nil {
		return firstMs, lastMs, ok, err
	}
	records, err := store.ReadSettings(ctx, j, 1)
	if err != nil {
		return 0, 0, false, fmt.Errorf("history: %w", err)
	}
	for i := range records {
		if opened := &records[i]; opened.AtMs > r.lastEnd.AtMs && !opened.Frozen && opened.AtMs <= lastMs {
			return opened.AtMs, lastMs, true, nil
		}
	}
	return 0, 0, false, nil
}
