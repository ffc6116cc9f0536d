package groups

import (
	"context"
	"errors"
	"fmt"

	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// Carried counts the decisions of a newer board that a restored board lacked.
type Carried struct {
	Copied  int
	LeftOut int // their groups are missing or removed on the restored board
}

// CarryDecisions copies the staff's decisions from a newer board to a restored one. Each keeps its author and time.
// It can be interrupted and called again. It skips what it cannot read, and calls unreadable.
func (s *Service) CarryDecisions(ctx context.Context, from store.Journals, unreadable func(error)) (Carried, error) {
	var c Carried
	newer, err := readDecisions(ctx, from)
	if err != nil {
		unreadable(err)
	}
	if len(newer) == 0 {
		return c, nil
	}
	own, err := readDecisions(ctx, s.cfg.Store)
	if err != nil {
		unreadable(fmt.Errorf("the backup's own groups are damaged: %w", err))
		return c, nil
	}
	known := map[string]bool{}
	for _, e := range own {
		known[e.Attempt] = true
	}
	for _, e := range newer {
		if known[e.Attempt] {
			continue
		}
		err := s.submit(ctx, journal.Urgent, func(st *state) (*event.Event, error) { return st.decideCarried(e) })
		switch {
		case err == nil:
			c.Copied++
		case errors.Is(err, errNotConcerned):
			c.LeftOut++
		default:
			return c, err
		}
	}
	return c, nil
}

var errNotConcerned = errors.New("the decision does not concern this board")

// decideCarried returns another board's decision, or errNotConcerned if its group is missing or removed here.
func (st *state) decideCarried(e *event.Event) (*event.Event, error) {
	g := st.all[e.Group]
	if g == nil {
		return nil, errNotConcerned
	}
	// The view leaves out the decisions that an undo has reversed, and the history does not. Both have to agree.
	removed := g.view.removal.value && g.removals.newest().value
	_, restores := e.Body.(event.Restored)
	if removed && !restores {
		return nil, errNotConcerned
	}
	if handover, ok := e.Body.(event.HandedOver); ok { // the other editors are those of this board
		handover.Editors = g.withRoomFor(handover.Founder).editorsLedBy(handover.Founder)
		e.Body = handover
	}
	return e, nil
}

// readDecisions returns the events that the staff has made. After an error it returns those read so far.
func readDecisions(ctx context.Context, st store.Journals) ([]*event.Event, error) {
	var decisions []*event.Event
	for e, err := range readEvents(ctx, st, 1) {
		if err != nil {
			return decisions, fmt.Errorf("groups: read: %w", err)
		}
		if e.Staff().By != "" {
			decisions = append(decisions, e.Event)
		}
	}
	return decisions, nil
}
