package remote

import (
	"context"
	"fmt"

	"github.com/placed-board/placed/store"
)

// A process may have kept what it read before the server restarted, and the server's data may have been set back since.
// So each Server has a random ID, and refuses the requests of a Store that knows another one.

// restartCheck is a run of Store.CheckRestart. err is set before done is closed.
type restartCheck struct {
	done chan struct{}
	err  error
}

// exchange sends a request. If the server has restarted, it waits for the check, and sends the request again.
func (s *Store) exchange(ctx context.Context, q request) (r reply, _ error) {
	q.Server = s.server.Load()
	b, err := s.send(ctx, requests.encode(&q))
	if err == nil {
		err = replies.decode(b, &r)
	}
	if err != nil {
		return reply{}, err
	}
	if !r.Restarted {
		s.server.CompareAndSwap(0, r.Server)
		return r, nil
	}
	if err := s.accept(ctx, r.Server); err != nil {
		return reply{}, fmt.Errorf("%w: the server has restarted: %w", store.ErrClosed, err)
	}
	return s.exchange(ctx, q)
}

// accept checks a new server, and uses it from then on. The check goes on if ctx ends, since most calls are short.
func (s *Store) accept(ctx context.Context, server uint64) error {
	s.checking.Lock()
	if s.check == nil && s.server.Load() != server {
		s.check = &restartCheck{done: make(chan struct{})}
		go s.runCheck(s.check, server)
	}
	check := s.check
	s.checking.Unlock()
	if check == nil {
		return nil
	}
	select {
	case <-check.done:
		return check.err
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *Store) runCheck(check *restartCheck, server uint64) {
	if s.CheckRestart != nil {
		restarted := New(s.board, s.send)
		restarted.server.Store(server)
		check.err = s.CheckRestart(context.Background(), restarted) // each of its calls has a time limit
	}
	s.checking.Lock()
	defer s.checking.Unlock()
	if check.err == nil {
		s.server.Store(server)
	}
	s.check = nil
	close(check.done)
}
