package groups

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
)

const (
	// followsQueuedMax is how many follows may wait for a commit. More are refused with board.ErrRegistryBusy.
	followsQueuedMax = 4096
	// followsPerCommit is how many follows share an event.
	// That many fit into a commit even if JSON escapes each byte of the users' IDs.
	followsPerCommit = 100
	// followPause is the time between two such commits.
	// It lets a crowd share them, and leaves the store to placements.
	followPause = 50 * time.Millisecond
)

// follow is a user's wish to follow a group, or none.
type follow struct {
	user  board.UserID
	group board.GroupID
}

// waitingFollow is a follow in the queue.
type waitingFollow struct {
	follow
	done chan error
}

// Follow makes a user follow a group instead of their current one. An empty ID leaves.
func (s *Service) Follow(ctx context.Context, user board.UserID, id board.GroupID) error {
	f := waitingFollow{follow: follow{user: user, group: id}, done: make(chan error, 1)}
	select {
	case s.follows <- f:
		return s.journal.Await(ctx, f.done)
	default:
		return board.ErrRegistryBusy
	}
}

// batchFollows waits for a follow, commits it with the others that wait, and pauses.
// Errors go to the callers of Follow.
func (s *Service) batchFollows(ctx context.Context) error {
	select {
	case <-ctx.Done():
	case first := <-s.follows:
		batch := []waitingFollow{first}
		for range min(len(s.follows), followsPerCommit-1) {
			batch = append(batch, <-s.follows)
		}
		s.commitFollows(ctx, batch)
	}
	worker.Sleep(ctx, followPause)
	return nil
}

func (s *Service) commitFollows(ctx context.Context, batch []waitingFollow) {
	follows := make([]follow, len(batch))
	for i, f := range batch {
		follows[i] = f.follow
	}
	var refusals []error
	err := s.submit(ctx, journal.Urgent, func(st *state) (e *event.Event, _ error) {
		e, refusals = st.decideFollows(follows)
		return e, nil
	})
	for i, f := range batch {
		if err != nil {
			f.done <- err
		} else {
			f.done <- refusals[i]
		}
	}
}

// decideFollows returns one event for many follows, and for each of them the reason to refuse it, or nil.
func (st *state) decideFollows(follows []follow) (*event.Event, []error) {
	accepted := map[board.UserID]board.GroupID{}
	refusals := make([]error, len(follows))
	for i, f := range follows {
		wanted := st.shown[f.group] // nil for a user who leaves
		current := st.following[f.user]
		isCounted := current != nil && current.view.shown
		addsFollower := wanted != nil && !isCounted
		switch {
		case st.erased[f.user]:
			refusals[i] = errErased
		case wanted == nil && f.group != "":
			refusals[i] = board.ErrNoGroup
		case wanted == current:
			delete(accepted, f.user) // this wish cancels an earlier one in the batch
		case wanted != nil && st.full():
			refusals[i] = errJournalFull
		case addsFollower && st.followers+len(accepted) >= followersMax:
			refusals[i] = refused("%d players follow a group, and this board has no room for more. Tell the host",
				followersMax)
		default:
			accepted[f.user] = f.group
		}
	}
	if len(accepted) == 0 {
		return nil, refusals
	}
	return &event.Event{Body: event.Followed{Follows: accepted}}, refusals
}
