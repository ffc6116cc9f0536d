package groups

import (
	"context"
	"time"

	"github.com/placed-board/placed/services/people/groups/internal/event"
	"github.com/placed-board/placed/services/people/internal/journal"
)

// The quotas of pictures and changes count only what has happened during the current event. Nothing stores that:
// a node learns when the event began, and compares that with the times in the journal.

// eventCheckTimeout limits the wait to learn when the event began.
// After a timeout, the quotas of the last event apply a little longer.
const eventCheckTimeout = time.Second

// renewQuotas starts the quotas anew if another event has begun.
func (s *Service) renewQuotas(ctx context.Context) {
	if s.cfg.Event == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, eventCheckTimeout)
	defer cancel()
	startMs, err := s.cfg.Event.StartMs(ctx)
	if err != nil {
		s.cfg.Log.Debug("cannot tell whether the quotas of groups start anew", "err", err)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.state.beginEvent(startMs)
}

// renewQuotasIfDue is renewQuotas, at most once per journal.PollEvery. Only the journal's goroutine calls it.
func (s *Service) renewQuotasIfDue(ctx context.Context) {
	if time.Since(s.renewedAt) >= journal.PollEvery {
		s.renewQuotas(ctx)
		s.renewedAt = time.Now()
	}
}

// beginEvent resets the quotas, unless the state knows that event already.
func (st *state) beginEvent(startMs int64) {
	if startMs <= st.eventStartMs {
		return
	}
	st.eventStartMs = startMs
	st.changes = 0
	st.pictureBytes = 0
	for _, g := range st.all {
		g.pictureBytes = 0
	}
}

// charge counts an applied event of the journal against the quotas.
func (st *state) charge(e *event.Event) {
	changes := 1
	if followed, ok := e.Body.(event.Followed); ok {
		changes = len(followed.Follows)
	}
	st.allChanges += changes
	if e.AtMs < st.eventStartMs {
		return
	}
	st.changes += changes
	if uploaded, ok := e.Body.(event.Uploaded); ok {
		st.all[e.Group].pictureBytes += uploaded.Bytes
		st.pictureBytes += uploaded.Bytes
	}
}

// full reports whether the journal takes no more edits and follows.
func (st *state) full() bool { return st.changes >= changesMax || st.allChanges >= allChangesMax }
