package groups

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// After an event's closing, players cannot change how its groups have ranked (ADR 0033).
// They may still follow another group, because the result counts the followers at the closing.

// CurrentEvent is the event that the board hosts now. history.CurrentEvent implements it.
type CurrentEvent interface {
	// StartMs returns when the event began.
	StartMs(context.Context) (int64, error)
	// Closing returns the settings that have closed the event, or nil if it has not closed.
	Closing(context.Context) (*board.SettingsRecord, error)
}

var errInResult = refused("the event has closed, and this group is part of its result. " +
	"Try again when the board reopens or the next event starts, or ask a moderator")

// EventHasClosed reports whether the event is over.
// A board that is frozen because it has not opened yet has not closed.
func (s *Service) EventHasClosed(ctx context.Context) (bool, error) {
	closing, err := s.closing(ctx)
	return closing != nil, err
}

// closing returns the settings that have closed the event, or nil if it has not closed.
func (s *Service) closing(ctx context.Context) (*board.SettingsRecord, error) {
	if s.cfg.Event == nil {
		return nil, nil
	}
	return s.cfg.Event.Closing(ctx)
}

// submitUnlessInResult submits a player's change that would rename or dissolve a group.
// It refuses the change if the group is part of a result. Accepting it, and keeping the old group in the result,
// would leave a name there that moderators cannot reach.
func (s *Service) submitUnlessInResult(ctx context.Context, decide decideFunc) error {
	closing, err := s.closing(ctx)
	if err != nil {
		return err
	}
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event.Event, error) {
		e, err := decide(st)
		if err != nil || e == nil {
			return nil, err
		}
		if closing != nil && st.shown[e.Group].foundedMs <= closing.AtMs {
			return nil, errInResult
		}
		return e, nil
	})
}

// EachRanked calls f with each group that has a rank. closedMs is the time of the event's closing, or 0.
// Groups have their present names, and those that moderation hides are missing. f must not call the service.
func (s *Service) EachRanked(ctx context.Context, closedMs int64, f func(board.GroupID, board.Name)) error {
	if closedMs == 0 && !s.journal.IsLoaded() {
		return nil // the state may still have a group that was removed
	}
	if err := s.awaitLoaded(ctx); err != nil {
		return err
	}
	s.lockForReading()
	defer s.mu.RUnlock()
	for id, g := range s.state.shown {
		f(id, g.Name)
	}
	for id, dissolvedMs := range s.state.dissolvedMs {
		if closedMs != 0 && dissolvedMs > closedMs { // its last editor was erased
			f(id, neutralName(id))
		}
	}
	return nil
}

// EachFollow visits the journal's events from a version on. It stops at the first one after closedMs, unless that is 0.
// Before the closing, it leaves the events that this node has not seen yet to a later call.
// follows has the new group of each user, or "" for none. The followers of a dissolved group get no such event.
func (s *Service) EachFollow(
	ctx context.Context, from uint64, closedMs int64,
	visit func(version uint64, atMs int64, follows map[board.UserID]board.GroupID) error,
) error {
	var journals store.Journals = s.cfg.Store
	if closedMs == 0 { // finding the journal's end would cost Cassandra a serial read
		journals = store.UpTo(journals, read(s, func(st *state) uint64 { return st.version }))
	}
	for e, err := range readEvents(ctx, journals, from) {
		if err != nil {
			return fmt.Errorf("groups: read who follows whom: %w", err)
		}
		if closedMs != 0 && e.AtMs > closedMs {
			break
		}
		if err := visit(e.version, e.AtMs, followsOf(e.Event)); err != nil {
			return err
		}
	}
	return nil
}

// followsOf returns the users whose group an event changes, each with their new group, or "" for none.
func followsOf(e *event.Event) map[board.UserID]board.GroupID {
	switch body := e.Body.(type) {
	case event.Followed:
		return body.Follows
	case event.Founded:
		return map[board.UserID]board.GroupID{body.User: e.Group}
	case event.Erased:
		return map[board.UserID]board.GroupID{body.User: ""}
	default:
		return nil
	}
}
