package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/shard"
)

// How the ops shard reads the board for its jobs.
//
// Operators often protect an area or pause the board, and start a clear right afterwards. Placements that were recorded
// just before the change may still be on their way, and would land on the cleared area. So a job reads nothing until
// the shards have settled: each shard uses the new settings, and has no pending placement from older settings.

// readForJob starts the read in a.jobRead. If it is too early for the read, the next shard.Tick tries again.
func (a *shardActor) readForJob(self *actor.PID) {
	if a.jobRead == nil {
		return
	}
	if a.jobsAwaitSettings != 0 {
		if !a.node.Shards.Settled(a.jobsAwaitSettings) {
			return
		}
		a.jobsAwaitSettings = 0
		a.settledMs = a.node.MonoMs()
	}
	if e, ok := a.jobRead.(shard.NeedPlan); ok {
		a.store.PlanChunk(self, e)
	}
	if e, ok := a.jobRead.(shard.NeedChunk); ok {
		if a.node.Loading.Count() > 0 {
			return // the feed would report a chunk that is still loading as empty
		}
		if a.feedMayLag() {
			return
		}
		reply := func(i region.ChunkImage) { a.node.Env.Send(self, shard.ChunkRead{Chunk: i.Chunk, Tiles: i.Tiles}) }
		a.router.ToFeed(feed.GetTiles{Chunk: e.Chunk, Reply: reply})
	}
	a.jobRead = nil
}

// feedLagMs is how long a clear waits for other nodes' placements to reach this node's feed. Nodes publish their
// placements at least once every feed.TickMs.
const feedLagMs = 2 * feed.TickMs

// feedMayLag reports whether the feed may lack a placement that was accepted just before the shards settled.
// A clear would take that tile for blank, and leave it on the board.
func (a *shardActor) feedMayLag() bool {
	othersCommit := a.node.Network != nil && a.node.Role == node.RolePeer
	return othersCommit && a.node.MonoMs()-a.settledMs < feedLagMs
}
