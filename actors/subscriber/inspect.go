package subscriber

import (
	"fmt"

	"github.com/placed-board/placed/board"
)

// Read-only views of the core, for the simulation.

// Check returns an error if a session has too many queued replies, or needs a retry that no tick would make.
func (s *Subscriber) Check() error {
	for _, sess := range s.order {
		if len(sess.replies) > sessionRepliesMax {
			return fmt.Errorf("session %d holds %d replies", sess.id, len(sess.replies))
		}
		if sess.isUnsettled() && !sess.inUnsettled {
			return fmt.Errorf("session %d waits for a tick that will not visit it", sess.id)
		}
	}
	return nil
}

// Hashes returns the hashes that heartbeats carry.
func (s *Subscriber) Hashes() board.Hashes { return s.hashes }
