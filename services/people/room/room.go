// Package room keeps the room code, which is a shared password for new players. Nodes derive the code from a random
// seed, which is stored in the journal of package people.
//
// Begin with Service.Set.
package room

import (
	"context"
	"strconv"

	"github.com/placed-board/placed/services/people/internal/event"
)

// Service keeps the seed for one node. It is safe for concurrent use.
type Service struct {
	journal *event.Journal
	state   *State // guarded by the journal's lock
}

// NewService returns a service. The caller applies the journal's events to the state.
func NewService(journal *event.Journal, state *State) *Service {
	return &Service{journal: journal, state: state}
}

// State is the seed after the journal's events so far. The zero value is the state before the first event.
type State struct {
	seed    string
	offAtMs int64 // when the code was last turned off
}

// Apply applies the next event.
func (st *State) Apply(e *event.Event) {
	set, ok := e.Body.(event.RoomSet)
	if !ok {
		return
	}
	st.seed = set.Seed
	if set.Seed == "" {
		st.offAtMs = e.AtMs
	}
}

// Seed returns the seed of the code, or "" if the code is off.
func (s *Service) Seed() string {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return s.state.seed
}

// SpareSeed returns the seed for a private board that has neither a stored code nor another lock. Nothing has to be
// written first, so such a board is never open. Turning the code off changes this seed, so no withdrawn code returns.
func (s *Service) SpareSeed() string {
	s.journal.RLock()
	defer s.journal.RUnlock()
	return "spare " + strconv.FormatInt(s.state.offAtMs, 10)
}

// Set makes a new room code if on is true, and otherwise turns the code off.
func (s *Service) Set(ctx context.Context, on bool, by, why string) error {
	set := event.RoomSet{By: by, Why: why}
	if on {
		set.Seed = event.NewID() // a counter would bring old codes back after a restore
	}
	_, err := s.journal.SubmitOnce(ctx, event.StaffQueue, func(nowMs int64) (*event.Event, error) {
		return event.New(nowMs, set), nil
	})
	return err
}
