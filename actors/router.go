package actors

import (
	"cmp"
	"maps"
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

// Ownership tells which node owns a shard or a region. A wrong answer only costs time: the store decides which write wins.
type Ownership interface {
	// ShardOwner returns the address of the node that owns a shard.
	ShardOwner(shard int) string
	// RegionOwner returns the address of the node that owns a region.
	RegionOwner(id board.RegionID) string
	// Alive reports whether the node at an address can be reached.
	Alive(address string) bool
}

// Alone is the Ownership of a node without others.
type Alone struct{ Address string }

// ShardOwner implements Ownership.
func (a Alone) ShardOwner(int) string { return a.Address }

// RegionOwner implements Ownership.
func (a Alone) RegionOwner(board.RegionID) string { return a.Address }

// Alive implements Ownership.
func (a Alone) Alive(address string) bool { return address == a.Address }

// waiterBit marks session IDs that stand for a waiting request instead of a session.
const waiterBit wire.SessionID = 1 << 63

// waiter is a request of this process that waits for an answer of an actor, here or elsewhere. Its functions must not block.
type waiter struct {
	outcome func(board.PlaceOutcome)
	status  func(board.UserStatus)
	tile    func(region.TileKnown)
	jobs    func(envelope.JobsReply)
}

// router delivers messages to actors, on this node or on another one. It routes placements in open_placements.go, and publishes them in
// publish.go.
type router struct {
	env       environment
	node      Node
	ownership Ownership
	network   Network // nil: no other nodes
	metrics   *metrics
	rules     atomic.Pointer[partition.Rules] // the newest settings that this node has read

	shards      []*actor.PID
	feed        *actor.PID
	settings    *actor.PID
	subscribers []*actor.PID
	spawnRegion func(board.RegionID) *actor.PID

	regionsMu sync.RWMutex // guards regions
	regions   map[board.RegionID]*actor.PID

	waiters  sync.Map              // wire.SessionID -> waiter
	waiterID func() wire.SessionID // returns an unused ID
	deltas   deltas
	awaiting awaitingSettings
	open     openPlacements
}

// send sends a message to another node. It counts messages that cannot be sent, by the kind of their receiver; their senders retry.
func (r *router) send(to, kind string, message any) { _ = r.trySend(to, kind, message) }

// trySend does the same as send, and reports whether the message may arrive.
func (r *router) trySend(to, kind string, message any) bool {
	if r.network != nil && r.network.Send(to, envelope.Encode(message)) {
		return true
	}
	r.metrics.undeliverable.WithLabelValues(kind).Inc()
	return false
}

// toShard delivers a message that a shard actor understands to the shard's owner.
func (r *router) toShard(shard int, message any) {
	r.toShardAt(r.ownership.ShardOwner(shard), shard, message)
}

// toShardAt delivers a message to the shard actor of a node.
func (r *router) toShardAt(address string, shard int, message any) {
	if address == r.node.Address {
		r.env.Send(r.shards[shard], message)
		return
	}
	switch m := message.(type) {
	case user.StartJob:
		message = envelope.JobRequest{Job: m.Job, To: r.ask(waiter{jobs: func(t envelope.JobsReply) {
			if err := t.Err(); err != nil || len(t.Jobs) == 0 {
				m.Reply(m.Job, err)
			} else {
				m.Reply(t.Jobs[0], nil)
			}
		}})}
	case user.GetJobs:
		message = envelope.JobRequest{List: true, To: r.ask(waiter{jobs: func(t envelope.JobsReply) {
			if t.Err() == nil {
				m.Reply(t.Jobs) // otherwise the caller times out
			}
		}})}
	}
	r.send(address, "shard", message)
}

// tellNextOwner tells the current owner of a shard that this node has left it.
func (r *router) tellNextOwner(shard int) {
	if owner := r.ownership.ShardOwner(shard); owner != r.node.Address && r.ownership.Alive(owner) {
		r.send(owner, "shard", user.ShardLeft{Shard: shard})
	}
}

// receiveForUser delivers a message for a user that came from another node. If this node does not own the shard, it forwards the message, but only
// once: a message that was forwarded before is handled here.
func (r *router) receiveForUser(f user.Addressed) {
	shard := f.User.Shard()
	owner := r.ownership.ShardOwner(shard)
	if marked, wasForwarded := user.MarkForwarded(f.Message); owner != r.node.Address && !wasForwarded {
		r.send(owner, "shard", user.Addressed{User: f.User, Message: marked})
		return
	}
	r.env.Send(r.shards[shard], f)
}

// passOn forwards a user's message if another node owns the shard, unless the message was forwarded before. It reports whether it did.
func (r *router) passOn(shard int, f user.Addressed) bool {
	owner := r.ownership.ShardOwner(shard)
	if owner == r.node.Address {
		return false
	}
	marked, wasForwarded := user.MarkForwarded(f.Message)
	if !wasForwarded {
		r.toShardAt(owner, shard, user.Addressed{User: f.User, Message: marked})
	}
	return !wasForwarded
}

// ask registers a request to another node and returns the address for its answer. The request times out after askTimeout.
func (r *router) ask(w waiter) user.SessionRef {
	id := r.waiterID()
	r.waiters.Store(id, w)
	r.env.After(askTimeout, func() { r.waiters.Delete(id) })
	return user.SessionRef{Node: r.node.Address, Session: id}
}

// answerWaiter passes an answer to the request that waits for it.
func (r *router) answerWaiter(to user.SessionRef, answer func(waiter)) {
	if w, ok := r.waiters.LoadAndDelete(to.Session); ok {
		answer(w.(waiter))
	}
}

// toUser delivers a message to a user, by way of its shard.
func (r *router) toUser(userID board.UserID, message user.Message) {
	r.toShard(userID.Shard(), user.Addressed{User: userID, Message: message})
}

// toBlock delivers a message to the region that runs a block under the newest settings of this node. The region is spawned
// at first use.
func (r *router) toBlock(block board.BlockID, message region.Message) {
	id := block.Region(r.rules.Load().Settings().RegionSize)
	r.toRegionAt(r.ownership.RegionOwner(id), id, message)
}

// placeHere delivers placements that came from another node to their region. If this node does not own the region, it forwards them, but only
// once.
func (r *router) placeHere(m region.ApplyPlacements) {
	id := m.Block.Region(r.rules.Load().Settings().RegionSize)
	if owner := r.ownership.RegionOwner(id); owner != r.node.Address && !m.Forwarded {
		m.Forwarded = true
		r.send(owner, "region", m)
		return
	}
	r.env.Send(r.region(id), m)
}

// requeue takes a message of a region that has stopped, and delivers it to the one that runs the block now. It drops placements that would
// have to be forwarded a second time; their shard retries them.
func (r *router) requeue(block board.BlockID, message region.Message) {
	if m, ok := message.(region.ApplyPlacements); ok {
		m.SettingsVersion = r.rules.Load().Version()
		if m.Forwarded && !r.ownsBlock(block) {
			r.metrics.undeliverable.WithLabelValues("region").Inc()
			return
		}
		r.placeHere(m)
		return
	}
	r.toBlock(block, message)
}

// toRegionAt delivers a message to the region actor of a node.
func (r *router) toRegionAt(address string, id board.RegionID, message region.Message) {
	if address == r.node.Address {
		r.env.Send(r.region(id), message)
		return
	}
	switch m := message.(type) {
	case region.EnsureLoaded:
		r.send(address, "region", region.PullBlock{Block: m.Block, From: r.node.Address})
	case region.PullBlock:
		r.send(address, "region", region.PullBlock{Block: m.Block, From: cmp.Or(m.From, r.node.Address)})
	case region.GetTile:
		r.send(address, "region", envelope.TileRequest{At: m.At, To: r.ask(waiter{tile: m.Reply})})
	case region.ApplyPlacements:
		r.send(address, "region", m)
	case region.BlockLoaded, region.HeadChecked, region.SlotGranted, region.CommitDone, region.SnapshotDone, region.SnapshotBlocks: // never leave their node
	}
}

// pull asks the owner of a block to send its images to this node's feed.
func (r *router) pull(block board.BlockID) { r.toBlock(block, region.PullBlock{Block: block}) }

// ownsBlock reports whether this node owns the region that runs a block.
func (r *router) ownsBlock(block board.BlockID) bool {
	return r.ownership.RegionOwner(block.Region(r.rules.Load().Settings().RegionSize)) == r.node.Address
}

func (r *router) region(id board.RegionID) *actor.PID {
	r.regionsMu.RLock()
	pid := r.regions[id]
	r.regionsMu.RUnlock()
	if pid != nil {
		return pid
	}
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	if pid = r.regions[id]; pid == nil {
		pid = r.spawnRegion(id)
		r.regions[id] = pid
	}
	return pid
}

// allRegions returns the regions that run on this node.
func (r *router) allRegions() map[board.RegionID]*actor.PID {
	r.regionsMu.RLock()
	defer r.regionsMu.RUnlock()
	return maps.Clone(r.regions)
}

// forgetRegion removes a region that is about to stop from the directory.
func (r *router) forgetRegion(id board.RegionID) {
	r.regionsMu.Lock()
	defer r.regionsMu.Unlock()
	delete(r.regions, id)
}

// toFeed delivers a message to this node's feed.
func (r *router) toFeed(message feed.Message) { r.env.Send(r.feed, message) }

// toSubscriber delivers a message to one subscriber of this node.
func (r *router) toSubscriber(index int, message feed.SubscriberMessage) {
	r.env.Send(r.subscribers[index], message)
}

// toSubscribers delivers a message to all subscribers of this node.
func (r *router) toSubscribers(message feed.SubscriberMessage) {
	for _, pid := range r.subscribers {
		r.env.Send(pid, message)
	}
}

func (r *router) subscriberOf(id wire.SessionID) int {
	return int(id % wire.SessionID(len(r.subscribers)))
}

// answer delivers an outcome to a session or to a waiting request.
func (r *router) answer(to user.SessionRef, outcome board.PlaceOutcome) {
	r.metrics.answer(&outcome)
	r.toSession(to, feed.Answered{Session: to.Session, Outcome: outcome})
}

// status delivers a user's status to a session or to a waiting request.
func (r *router) status(to user.SessionRef, status board.UserStatus) {
	r.toSession(to, feed.StatusChanged{Session: to.Session, Status: status})
}

func (r *router) toSession(to user.SessionRef, message feed.SubscriberMessage) {
	if to.Node != r.node.Address {
		r.send(to.Node, "subscriber", envelope.ToSession{To: to.Session, Message: message})
		return
	}
	r.answerHere(to.Session, message)
}

// answerHere delivers an answer to a session or a waiting request of this node.
func (r *router) answerHere(to wire.SessionID, message feed.SubscriberMessage) {
	if m, ok := message.(feed.Answered); ok && r.network != nil {
		m.Outcome = r.open.answered(to, m.Outcome)
		message = m
	}
	if to&waiterBit == 0 {
		r.toSubscriber(r.subscriberOf(to), message)
		return
	}
	found, ok := r.waiters.Load(to)
	if !ok {
		return
	}
	switch m := message.(type) {
	case feed.Answered:
		if w := found.(waiter); w.outcome != nil {
			w.outcome(m.Outcome)
		}
	case feed.StatusChanged:
		if w := found.(waiter); w.status != nil {
			w.status(m.Status)
		}
	default: // nothing else answers a request
	}
}
