package actors

import (
	"fmt"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/internal/storeio"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// shells spawns the actors of a node, and holds what they share. Every shell embeds it.
type shells struct {
	node   *node.State
	router *router.Router
	store  *storeio.Calls
	peers  *membership.Peers
	health *membership.Health
	member *membership.Member

	crash            func(point string)          // Config.CrashPoint, never nil
	paceAboveViewers int                         // Config.PaceAboveViewers
	shardRowsMax     int                         // each shard's part of Config.CachedRows
	userProps        *actor.Props                // how protoactor spawns a user actor
	userInstances    atomic.Uint64               // gives each user core a unique number
	regionInstances  atomic.Uint64               // gives each region actor a unique name
	generations      [board.Shards]atomic.Uint64 // current generation of each shard, for new user actors
	active           activities                  // tells the timers which kinds of actor have work
}

// spawnPermanent starts the actors that run as long as the node: settings, feed, subscribers and shards. It registers
// them with the router. Regions and users are spawned at first use.
func (s *shells) spawnPermanent(processors int) {
	env := s.node.Env
	local := &s.router.Local
	subscribers := len(s.node.Subscribers)
	s.userProps = actor.PropsFromProducer(s.newUserActor,
		actor.WithMailbox(actor.UnboundedLockfree()), actor.WithDispatcher(node.Inline{}))
	local.SpawnRegion = s.spawnRegion
	local.Settings = env.Spawn("settings", func() actor.Actor { return &settingsActor{shells: s} })
	memory := &feedMemory{fanout: feed.NewFanout(subscribers, processors)}
	local.Feed = env.Spawn("feed", func() actor.Actor {
		return &feedActor{shells: s, feedMemory: memory, newBlocks: map[board.BlockID]bool{}}
	})
	for i := range subscribers {
		conns := map[wire.SessionID]wire.Conn{}
		producer := func() actor.Actor { return &subscriberActor{shells: s, index: i, conns: conns} }
		local.Subscribers = append(local.Subscribers, env.Spawn(fmt.Sprintf("subscriber-%d", i), producer))
	}
	for i := range board.Shards {
		local.Shards = append(local.Shards, env.Spawn(shardName(i), func() actor.Actor { return newShardActor(i, s) }))
	}
}

func (s *shells) newUserActor() actor.Actor { return &userActor{shells: s} }

// spawnRegion starts a region under a new name, because a region with the same ID may still be waiting for its last
// commit.
func (s *shells) spawnRegion(id board.Region) *actor.PID {
	memory := &regionMemory{}
	name := fmt.Sprintf("region-%s-%d", id.Key(), s.regionInstances.Add(1))
	return s.node.Env.Spawn(name, func() actor.Actor { return newRegionActor(id, s, memory) })
}
