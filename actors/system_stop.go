package actors

import (
	"context"
	"time"
)

// Drain prepares the node for stopping. It hands its shards and regions to other nodes or, without others, refuses new placements. It returns
// when no placement is pending, or when ctx ends. transport asks the sessions to move.
func (s *System) Drain(ctx context.Context) {
	s.draining.Store(true)
	if s.config.Network != nil {
		s.announceServing()
	}
	s.checkHealth()
	for ctx.Err() == nil && s.pendingPlacements() > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(DrainPollMs * time.Millisecond):
		}
	}
}

// Stop writes snapshots and stops the actors. Clients retry placements that have no answer yet.
func (s *System) Stop(ctx context.Context) {
	regions := s.router.allRegions()
	left := make(chan struct{}, len(regions))
	for _, pid := range regions {
		s.root.Send(pid, SnapshotBlocks{Reply: func() { left <- struct{}{} }})
	}
	for range regions {
		select {
		case <-left:
		case <-ctx.Done():
		}
	}
	s.stop()
	s.timers.Wait()
	for _, pid := range s.router.allRegions() {
		s.root.Stop(pid)
	}
	for _, pid := range s.router.shards {
		s.root.Stop(pid)
	}
	for _, pid := range append(s.router.subscribers, s.router.feed, s.router.settings) {
		s.root.Stop(pid)
	}
	s.actors.Shutdown()
	s.workers.close()
}
