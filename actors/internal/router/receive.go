package router

import (
	"errors"
	"sync"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/settings"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
)

// Receive delivers a message that came from another node.
func (r *Router) Receive(message any) {
	if r.node.Role == node.RoleEdge && mayLoadPartition(message) {
		return // an edge must never act as an owner; the sender retries, and finds the real owner
	}
	switch m := message.(type) {
	case user.Addressed:
		r.receiveForUser(r.withTurnReport(m))
	case region.ApplyPlacements:
		r.receivePlacements(m)
	case shard.PlacementsConfirmed:
		r.node.Env.Send(r.Local.Shards[m.Shard], m)
	case shard.Released:
		r.node.Env.Send(r.Local.Shards[m.Shard], m)
	case envelope.PublishedBatches:
		for _, batch := range m.Batches {
			r.ToFeed(batch)
		}
	case envelope.RecentCommits:
		r.cacheCommits(m.Commits...)
	case feed.BlockImages:
		r.ToFeed(m)
	case region.GetImages:
		if r.OwnsBlock(m.Block) { // otherwise the sender's feed retries at the real owner
			r.ToBlock(m.Block, m)
		}
	case envelope.TileRequest:
		r.receiveTileRequest(m)
	case envelope.JobRequest:
		r.receiveJobRequest(m)
	case envelope.TileReply:
		r.finishWaiter(m.To, func(w waiter) { w.tile(m.Tile) })
	case envelope.JobsReply:
		r.finishWaiter(m.To, func(w waiter) { w.jobs(m) })
	case envelope.TurnBegun:
		r.reserved.begin(m.To, m.Turn, m.Nonce)
		r.remote.turnBegun(m)
	case envelope.ToSession:
		if answered, ok := m.Message.(subscriber.Answered); ok {
			r.reserved.answer(m.To, answered.Outcome)
		}
		r.toLocalSession(m.To, m.Message)
	}
}

// mayLoadPartition reports whether a message from another node can make this node load a shard or a block that it does
// not own.
func mayLoadPartition(message any) bool {
	switch message.(type) {
	case user.Addressed, region.ApplyPlacements:
		return true
	}
	return false
}

// AwaitingSettingsMax is how many messages with placements can wait until this node has read newer settings. Further
// messages are dropped and counted, and their shards send them again.
const AwaitingSettingsMax = 1024

// awaitingSettings are placements that were sent under newer settings than this node has read.
type awaitingSettings struct {
	mu   sync.Mutex // guards list
	list []region.ApplyPlacements
}

// receivePlacements passes placements from another node's shard to their region. Placements that were sent under
// newer settings wait until this node has read those settings. They must wait because a new region size may have moved
// the block to another region.
func (r *Router) receivePlacements(m region.ApplyPlacements) {
	r.awaiting.mu.Lock()
	newer := m.SettingsVersion > r.node.Rules().Version()
	full := len(r.awaiting.list) >= AwaitingSettingsMax
	if newer && !full {
		r.awaiting.list = append(r.awaiting.list, m)
	}
	r.awaiting.mu.Unlock()
	if !newer {
		r.applyOrForward(m)
		return
	}
	if full {
		r.node.Metrics.Envelopes.WithLabelValues("newer_settings").Inc()
	}
	r.NeedSettings(m.SettingsVersion)
}

// deliverAwaiting delivers the waiting placements whose settings the node has read by now. The rest wait again.
func (r *Router) deliverAwaiting() {
	r.awaiting.mu.Lock()
	list := r.awaiting.list
	r.awaiting.list = nil
	r.awaiting.mu.Unlock()
	for _, m := range list {
		r.receivePlacements(m)
	}
}

// Awaiting returns how many messages wait for newer settings.
func (r *Router) Awaiting() int {
	r.awaiting.mu.Lock()
	defer r.awaiting.mu.Unlock()
	return len(r.awaiting.list)
}

// receiveTileRequest answers another node's request for a tile. The answer is empty unless this node owns the block.
func (r *Router) receiveTileRequest(m envelope.TileRequest) {
	reply := func(tile region.TileState) { r.send(m.To.Node, "region", envelope.TileReply{To: m.To, Tile: tile}) }
	if r.OwnsBlock(m.At.Block()) {
		r.ToBlock(m.At.Block(), region.GetTile{At: m.At, Reply: reply})
	} else {
		reply(region.TileState{})
	}
}

// receiveJobRequest lists the jobs or starts a job, for an operator whose request another node has forwarded.
func (r *Router) receiveJobRequest(m envelope.JobRequest) {
	reply := func(jobs []board.Job, err error) {
		r.send(m.To.Node, "shard", envelope.NewJobsReply(m.To, jobs, err))
	}
	opsShard := r.Local.Shards[board.OpsShard]
	switch {
	case !r.OwnsShard(board.OpsShard):
		reply(nil, errors.New("actors: the ops shard is moving: try again"))
	case m.List:
		r.node.Env.Send(opsShard, shard.GetJobs{Reply: reply})
	default:
		onStarted := func(job board.Job, err error) { reply([]board.Job{job}, err) }
		r.node.Env.Send(opsShard, shard.StartJob{Job: m.Job, Reply: onStarted})
	}
}

// NeedSettings tells the settings actor that a newer version exists, so that the actor reads it from the store.
func (r *Router) NeedSettings(version uint64) {
	r.node.Env.Send(r.Local.Settings, settings.NewerExists{Version: version})
}

// ReloadSettings makes the settings actor look in the store for versions that no node has announced.
func (r *Router) ReloadSettings() { r.node.Env.Send(r.Local.Settings, settings.Reload{}) }
