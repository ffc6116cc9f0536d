package groups

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/placed-board/placed/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// CarryDecisions copies the staff's decisions from a newer board to a restored one, and returns how many were new.
// Each keeps its author and time. It leaves out those about groups that this board lacks. It can be interrupted and called again.
// It skips what it cannot read, and calls unreadable.
func (s *Service) CarryDecisions(ctx context.Context, from store.Journals, unreadable func(error)) (count int, _ error) {
	replaced, err := readDecisions(ctx, from)
	if err != nil {
		unreadable(err)
	}
	if len(replaced) == 0 {
		return 0, nil
	}
	own, err := readDecisions(ctx, s.cfg.Store)
	if err != nil {
		unreadable(fmt.Errorf("the backup's own groups are damaged: %w", err))
		return 0, nil
	}
	known := map[string]bool{}
	for _, e := range own {
		known[e.Attempt] = true
	}
	for _, e := range replaced {
		if known[e.Attempt] {
			continue
		}
		err := s.submit(ctx, journal.Urgent, func(st *state) (*event, error) { return st.decideCarried(e) })
		if err == nil {
			count++
		} else if !errors.Is(err, errNotConcerned) {
			return count, err
		}
	}
	return count, nil
}

var errNotConcerned = errors.New("the decision does not concern this board")

// decideCarried returns another board's decision, or errNotConcerned if its group is missing or removed here.
// Version 0.3.0 takes any event about a removed group for damage.
func (st *state) decideCarried(e *event) (*event, error) {
	g := st.all[e.Group]
	if g == nil || e.Kind != kindRestored && g.view.removal.value && g.removals.newest().value {
		return nil, errNotConcerned
	}
	if e.HandedBy != "" { // the other editors are those of this board
		e.Editors = g.withRoomFor(e.User).editorsLedBy(e.User)
	}
	return e, nil
}

// readDecisions returns the events that the staff has made. After an error it returns those read so far.
func readDecisions(ctx context.Context, st store.Journals) (decisions []*event, _ error) {
	for stored, err := range st.Journal(ctx, store.Groups(), 1) {
		var e event
		if err == nil {
			err = json.Unmarshal(stored.Value, &e)
		}
		if err != nil {
			return decisions, fmt.Errorf("groups: read: %w", err)
		}
		if e.staff() != "" {
			decisions = append(decisions, &e)
		}
	}
	return decisions, nil
}
