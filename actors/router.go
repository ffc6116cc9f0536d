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

func newOwnership(config Config) Ownership {
	if config.Network == nil {
		return Alone{config.Node.Address}
	}
	return newClusterOwnership(config.Network)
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

// waiter holds the callbacks of a request that waits for an actor's answer, such as an HTTP request. They must not block.
type waiter struct {
	outcome func(board.PlaceOutcome)
	status  func(board.UserStatus)
	tile    func(region.TileKnown)
	jobs    func(envelope.JobsReply)
}

// router delivers messages to actors, on this node or on another one. This file routes to shards, the feed and subscribers.
// router_regions.go routes to regions, router_answers.go back to clients, and publish.go to the feeds of all nodes.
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

	waiters     sync.Map      // wire.SessionID -> waiter
	lastSession atomic.Uint64 // the newest ID of a session or waiter
	deltas      deltas
	awaiting    awaitingSettings
	open        openPlacements
}

// send sends a message to another node, and reports whether it may arrive. Most callers ignore that, because they retry anyway. Failures are
// counted by kind, the type of the receiving actor.
func (r *router) send(to, kind string, message any) bool {
	if r.network != nil && r.network.Send(to, envelope.Encode(message)) {
		return true
	}
	r.metrics.undeliverable.WithLabelValues(kind).Inc()
	return false
}

// toShard delivers a message to the shard actor on the node that owns the shard.
func (r *router) toShard(shard int, message any) {
	r.toShardAt(r.ownership.ShardOwner(shard), shard, message)
}

// toShardAt delivers a message to the shard actor of a node.
func (r *router) toShardAt(address string, shard int, message any) {
	if address == r.node.Address {
		r.env.Send(r.shards[shard], message)
		return
	}
	r.send(address, "shard", r.withoutCallback(message))
}

// withoutCallback prepares a shard's message for another node. A Reply function cannot travel, so it stays here as a waiter.
func (r *router) withoutCallback(message any) any {
	switch m := message.(type) {
	case user.StartJob:
		return envelope.JobRequest{Job: m.Job, To: r.ask(waiter{jobs: func(reply envelope.JobsReply) {
			if err := reply.Err(); err != nil || len(reply.Jobs) == 0 {
				m.Reply(m.Job, err)
			} else {
				m.Reply(reply.Jobs[0], nil)
			}
		}})}
	case user.GetJobs:
		return envelope.JobRequest{List: true, To: r.ask(waiter{jobs: func(reply envelope.JobsReply) {
			if reply.Err() == nil {
				m.Reply(reply.Jobs) // otherwise the caller times out
			}
		}})}
	}
	return message
}

// tellNextOwner tells the current owner of a shard that this node has left it.
func (r *router) tellNextOwner(shard int) {
	if owner := r.ownership.ShardOwner(shard); owner != r.node.Address && r.ownership.Alive(owner) {
		r.send(owner, "shard", user.ShardLeft{Shard: shard})
	}
}

// receiveForUser delivers a message for a user that came from another node.
func (r *router) receiveForUser(m user.Addressed) {
	if shard := m.User.Shard(); !r.passOn(shard, m) {
		r.env.Send(r.shards[shard], m)
	}
}

// passOn forwards a user's message if another node owns the shard, and reports whether it did. It never forwards a message a second
// time, so nodes that disagree about the owner cannot pass it back and forth.
func (r *router) passOn(shard int, m user.Addressed) bool {
	owner := r.ownership.ShardOwner(shard)
	if owner == r.node.Address {
		return false
	}
	marked, wasForwarded := user.MarkForwarded(m.Message)
	if wasForwarded {
		return false
	}
	r.send(owner, "shard", user.Addressed{User: m.User, Message: marked})
	return true
}

// addWaiter registers a request and returns the address for its answer. The caller must call removeWaiter.
func (r *router) addWaiter(w waiter) user.SessionRef {
	id := r.newSessionID() | waiterBit
	r.waiters.Store(id, w)
	return user.SessionRef{Node: r.node.Address, Session: id}
}

func (r *router) removeWaiter(ref user.SessionRef) {
	r.waiters.Delete(ref.Session)
	r.open.forget(ref.Session)
}

// ask is addWaiter for callers that cannot wait. It removes the waiter after askTimeout.
func (r *router) ask(w waiter) user.SessionRef {
	ref := r.addWaiter(w)
	r.env.After(askTimeout, func() { r.removeWaiter(ref) })
	return ref
}

func (r *router) newSessionID() wire.SessionID { return wire.SessionID(r.lastSession.Add(1)) }

// answerWaiter passes an answer to the request that waits for it.
func (r *router) answerWaiter(to user.SessionRef, answer func(waiter)) {
	if w, ok := r.waiters.LoadAndDelete(to.Session); ok {
		answer(w.(waiter))
	}
}

// toUser delivers a message to a user, through its shard.
func (r *router) toUser(userID board.UserID, message user.Message) {
	r.toShard(userID.Shard(), user.Addressed{User: userID, Message: message})
}

// toBlock delivers a message to the region that runs a block, on the node that owns it.
func (r *router) toBlock(block board.BlockID, message region.Message) {
	id := r.regionOf(block)
	r.toRegionAt(r.ownership.RegionOwner(id), id, message)
}

// placeHere delivers placements that came from another node to their region. If this node does not own the region, it forwards them, but only
// once.
func (r *router) placeHere(m region.ApplyPlacements) {
	id := r.regionOf(m.Block)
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
	case region.BlockLoaded, region.HeadChecked, region.SlotGranted, region.CommitDone, region.SnapshotDone, region.SnapshotBlocks:
		// These never leave their node.
	}
}

// regionOf returns the region that runs a block under the newest settings of this node.
func (r *router) regionOf(block board.BlockID) board.RegionID {
	return block.Region(r.rules.Load().Settings().RegionSize)
}

// ownsBlock reports whether this node owns the region that runs a block.
func (r *router) ownsBlock(block board.BlockID) bool {
	return r.ownership.RegionOwner(r.regionOf(block)) == r.node.Address
}

// region returns the actor of a region on this node, and spawns it at first use.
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
