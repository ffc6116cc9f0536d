package people

import (
	"cmp"
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/event"
)

// Corrections keeps the hosts' changes of finished events: new titles, and which events are hidden.
// Here, "event" means a period of play on the board. It is known by the ID of the job that has ended it.
type Corrections struct {
	journal        *event.Journal
	state          *correctionState // guarded by the journal's lock
	boardCreatedMs int64
}

// Correction is a stored change of a finished event.
type Correction struct {
	event.Corrected
	AtMs int64
}

type correctionState struct {
	all      []Correction                     // in the order of the journal
	byEndJob map[string]board.EventCorrection // the sum of each event's corrections
}

func (st *correctionState) apply(e *event.Event) {
	c, ok := e.Body.(event.Corrected)
	if !ok {
		return
	}
	if st.byEndJob == nil {
		st.byEndJob = map[string]board.EventCorrection{}
	}
	earlier := st.byEndJob[c.EndJob]
	st.byEndJob[c.EndJob] = board.EventCorrection{
		Title:  cmp.Or(c.Title, earlier.Title),
		Hidden: cmp.Or(c.Hidden, earlier.Hidden),
	}
	st.all = append(st.all, Correction{Corrected: c, AtMs: e.AtMs})
}

// Correct stores a correction of the event that a job has ended. previousEndMs is 0 for the board's first event.
// The caller has used feature.EventCorrections.
func (c *Corrections) Correct(
	ctx context.Context, previousEndMs int64, end board.Job, change board.EventCorrection, by, why string,
) error {
	corrected := event.Corrected{
		EndJob:          end.ID,
		Number:          end.EndsEvent,
		StartMs:         cmp.Or(previousEndMs, c.boardCreatedMs),
		EventCorrection: change,
		By:              by,
		Why:             why,
	}
	return c.journal.Submit(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return event.New(nowMs, corrected), nil
	})
}

// All returns all corrections, also of events that this board lacks. Callers must not change the list.
func (c *Corrections) All() []Correction {
	c.journal.RLock()
	defer c.journal.RUnlock()
	return c.state.all
}

// EventCorrection returns the sum of the corrections of the event that a job has ended.
func (c *Corrections) EventCorrection(endJob string) board.EventCorrection {
	c.journal.RLock()
	defer c.journal.RUnlock()
	return c.state.byEndJob[endJob]
}
