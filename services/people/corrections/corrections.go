// Package corrections keeps the hosts' changes of finished events: new titles, and which events are hidden.
// It stores them in the journal of package people.
//
// A finished event is a period of play on the board. It is known by the ID of the job that has ended it.
//
// Begin with Service.Correct.
package corrections

import (
	"cmp"
	"context"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/internal/event"
)

// Service keeps the corrections for one node. It is safe for concurrent use.
type Service struct {
	journal        *event.Journal
	state          *State // guarded by the journal's lock
	boardCreatedMs int64
}

// NewService returns a service. The caller applies the journal's events to the state.
func NewService(journal *event.Journal, state *State, boardCreatedMs int64) *Service {
	return &Service{journal: journal, state: state, boardCreatedMs: boardCreatedMs}
}

// Correction is a stored change of a finished event.
type Correction struct {
	event.Corrected
	AtMs int64
}

// State holds the corrections in the journal so far. The zero value holds none.
type State struct {
	all      []Correction                     // in the order of the journal
	byEndJob map[string]board.EventCorrection // each event's newest Title and newest Hidden
}

// Apply applies the journal's next event.
func (st *State) Apply(e *event.Event) {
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

// Correct stores a correction of the event that the job end has ended.
// previousEndMs is when the event before it ended, or 0 for the board's first event.
func (s *Service) Correct(
	ctx context.Context, previousEndMs int64, end board.Job, change board.EventCorrection, by, why string,
) error {
	corrected := event.Corrected{
		EndJob:          end.ID,
		Number:          end.EndsEvent,
		StartMs:         cmp.Or(previousEndMs, s.boardCreatedMs),
		EventCorrection: change,
		By:              by,
		Why:             why,
	}
	_, err := s.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return event.New(nowMs, corrected), nil
	})
	return err
}

// All returns all corrections, also of events that this board lacks. Callers must not change the list.
func (s *Service) All() []Correction {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return s.state.all
}

// EventCorrection returns the combined corrections of the event that a job has ended.
func (s *Service) EventCorrection(endJob string) board.EventCorrection {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return s.state.byEndJob[endJob]
}
