package groups

import (
	"context"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/worker"
	"github.com/placed-board/placed/people/internal/journal"
)

const (
	// followsQueuedMax is how many follows may wait for a commit. More are refused with board.ErrRegistryBusy.
	followsQueuedMax = 4096
	// followsPerCommit is how many follows share an event. That many fit into a commit even if JSON escapes each byte of the users' IDs.
	followsPerCommit = 100
	// followPause is the time between two such commits. It lets a crowd share them, and leaves the store to placements.
	followPause = 50 * time.Millisecond
)

type waitingFollow struct {
	follow
	done chan error
}

// Follow makes a user follow a group instead of their current one. An empty ID leaves.
func (s *Service) Follow(ctx context.Context, user board.UserID, id board.GroupID) error {
	f := waitingFollow{follow{user, id}, make(chan error, 1)}
	select {
	case s.follows <- f:
		return s.journal.Await(ctx, f.done)
	default:
		return board.ErrRegistryBusy
	}
}

// batchFollows waits for a follow, commits it with the others that wait, and pauses. Errors go to the callers of Follow.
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
	err := s.submit(ctx, journal.Urgent, func(st *state) (e *event, _ error) {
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
