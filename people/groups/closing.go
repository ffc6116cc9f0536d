package groups

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/people/internal/journal"
	"github.com/placed-board/placed/store"
)

// After an event's closing, players cannot change how its groups have ranked (ADR 0033).
// They may still change groups, because the result counts the followers at the closing.

// CurrentEvent is the event that the board hosts now. history.CurrentEvent describes the methods.
type CurrentEvent interface {
	StartMs(context.Context) (int64, error)
	Closing(context.Context) (*board.SettingsRecord, error)
}

var errInResult = refused("the event has closed, and this group is part of its result. " +
	"Try again when the board reopens or the next event starts, or ask a moderator")

// submitUnlessInResult submits a player's change that would rename or dissolve a group. It refuses one that is part of a result.
// Accepting it, and keeping the old group in the result, would leave a name there that moderators cannot reach.
func (s *Service) submitUnlessInResult(ctx context.Context, decide func(*state) (*event, error)) error {
	var closing *board.SettingsRecord
	if s.cfg.Event != nil {
		var err error
		if closing, err = s.cfg.Event.Closing(ctx); err != nil {
			return err
		}
	}
	return s.submit(ctx, journal.Ordinary, func(st *state) (*event, error) {
		e, err := decide(st)
		if err == nil && e != nil && closing != nil && st.groups[e.Group].foundedMs <= closing.AtMs {
			return nil, errInResult
		}
		return e, err
	})
}

// FinalFollowers remembers who followed which group at a closing. The zero value is empty. It is not safe for concurrent use.
type FinalFollowers struct {
	closedMs  int64
	version   uint64 // of the last record that was read
	complete  bool   // the record after it is newer than the closing
	following map[board.UserID]board.GroupID
}

// EachGroupAt is like EachGroup, with the followers at a closing. The first call for a closing reads the journal up to it into final.
// Groups have their present names, and those that moderation hides are missing.
func (s *Service) EachGroupAt(
	ctx context.Context, closedMs int64, final *FinalFollowers, f func(board.GroupID, board.Name, []board.UserID),
) error {
	if err := s.awaitLoaded(ctx); err != nil {
		return err
	}
	if final.closedMs != closedMs {
		*final = FinalFollowers{closedMs: closedMs, following: map[board.UserID]board.GroupID{}}
	}
	if err := final.catchUp(ctx, s.cfg.Store); err != nil {
		return fmt.Errorf("groups: read the followers at the closing: %w", err)
	}
	followers := map[board.GroupID][]board.UserID{}
	for user, id := range final.following {
		followers[id] = append(followers[id], user)
	}
	for id := range followers {
		if name := read(s, func(st *state) board.Name { return st.nameInResult(id, closedMs) }); name != "" {
			f(id, name, followers[id])
		}
	}
	return nil
}

// catchUp reads the records up to the closing. Until it has seen a later one, an earlier one may still be on its way.
func (final *FinalFollowers) catchUp(ctx context.Context, st store.Journals) error {
	if final.complete {
		return nil
	}
	for stored, err := range st.Journal(ctx, store.Groups(), final.version+1) {
		var e event
		if err == nil {
			err = json.Unmarshal(stored.Value, &e)
		}
		if err != nil {
			return err
		}
		if final.complete = e.AtMs > final.closedMs; final.complete {
			break
		}
		final.apply(&e)
		final.version = stored.Version
	}
	return nil
}

func (final *FinalFollowers) apply(e *event) {
	for user, id := range e.Follows {
		if final.following[user] = id; id == "" {
			delete(final.following, user)
		}
	}
	if e.Kind == kindFounded {
		final.following[e.User] = e.Group
	} else if e.Kind == kindErased {
		delete(final.following, e.User)
	}
}

// nameInResult returns the name of a group in the result of a closing, or "" if it is not part of that.
func (st *state) nameInResult(id board.GroupID, closedMs int64) board.Name {
	switch g := st.groups[id]; {
	case g != nil:
		return g.Name
	case st.dissolvedMs[id] > closedMs: // its last editor was erased
		return neutralName(id)
	}
	return ""
}
