package actors

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/region"
)

// Drain prepares the node for stopping. It hands its shards and regions to other nodes or, without others, refuses new placements. It returns
// when no placement is unfinished, or when ctx ends. transport asks the sessions to move.
func (s *System) Drain(ctx context.Context) {
	s.draining.Store(true)
	if s.config.Network != nil {
		s.announceServing()
	}
	s.checkHealth()
	for ctx.Err() == nil && s.unfinishedPlacements() > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(drainPollMs * time.Millisecond):
		}
	}
}

// Stop writes snapshots and stops the actors. Clients retry placements that have no answer yet.
func (s *System) Stop(ctx context.Context) {
	regions := s.router.allRegions()
	done := make(chan struct{}, len(regions))
	for _, pid := range regions {
		s.env.Send(pid, region.SnapshotBlocks{Reply: func() { done <- struct{}{} }})
	}
	for range regions {
		select {
		case <-done:
		case <-ctx.Done():
		}
	}
	s.stop()
	s.timers.Wait()
	r := s.router
	s.process.shutdown(slices.Concat(slices.Collect(maps.Values(r.allRegions())), r.shards, r.subscribers, []*actor.PID{r.feed, r.settings}))
}

// unfinishedPlacements counts the unfinished placements of all shards. It takes at most ShardCountTimeout.
func (s *System) unfinishedPlacements() int {
	answers := make(chan int, len(s.router.shards))
	for shard := range s.router.shards {
		s.env.Send(s.router.shards[shard], getUnfinished{func(n int) { offer(answers, n) }})
	}
	total := 0
	timeout := time.After(ShardCountTimeout)
	for answered := range s.router.shards {
		select {
		case n := <-answers:
			total += n
		case <-timeout: // each shard that has not answered counts as one
			return total + len(s.router.shards) - answered
		case <-s.ctx.Done():
			return 0
		}
	}
	return total
}
