package actors

import (
	"sync"
	"sync/atomic"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/envelope"
	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/wire"
)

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
	unpublished unpublished
	awaiting    awaitingSettings
	remote      remotePlacements
}

// place sends a placement to the node that owns the user's shard.
func (r *router) place(m user.PlaceTile) {
	addressed := user.Addressed{User: m.Request.User, Message: m}
	shard := addressed.User.Shard()
	owner := r.ownership.ShardOwner(shard)
	if owner == r.node.Address {
		r.env.Send(r.shards[shard], addressed)
		return
	}
	r.remote.add(m, owner)
	if r.send(owner, "shard", addressed) {
		return
	}
	if owner != "" && !r.ownership.Alive(owner) {
		return // the owner has just left: resendOrphans sends the placement to its successor
	}
	r.answer(m.ReplyTo, refusalOf(m.Request, board.CodeBusy, user.BusyRetryMs)) // safe, because nothing was sent
}

// toUser delivers a message to a user, through its shard.
func (r *router) toUser(userID board.UserID, message user.Message) {
	r.toShard(userID.Shard(), user.Addressed{User: userID, Message: message})
}

// send sends a message to another node. It returns false if the message was certainly not sent. Most callers ignore that, because they retry
// anyway. The parameter kind names the receiver, such as "shard", and labels the metric of failures.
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
		onReply := func(reply envelope.JobsReply) {
			if err := reply.Err(); err != nil || len(reply.Jobs) == 0 {
				m.Reply(m.Job, err)
			} else {
				m.Reply(reply.Jobs[0], nil)
			}
		}
		return envelope.JobRequest{Job: m.Job, To: r.addExpiringWaiter(waiter{jobs: onReply})}
	case user.GetJobs:
		onReply := func(reply envelope.JobsReply) {
			if reply.Err() == nil {
				m.Reply(reply.Jobs) // otherwise the caller times out
			}
		}
		return envelope.JobRequest{List: true, To: r.addExpiringWaiter(waiter{jobs: onReply})}
	}
	return message
}

func (r *router) ownsShard(shard int) bool { return r.ownership.ShardOwner(shard) == r.node.Address }

// tellNewOwner tells a shard's new owner that this node has released it.
func (r *router) tellNewOwner(shard int) {
	if owner := r.ownership.ShardOwner(shard); owner != r.node.Address && r.ownership.Alive(owner) {
		r.send(owner, "shard", user.ShardReleased{Shard: shard})
	}
}

// receiveForUser delivers a message for a user that came from another node.
func (r *router) receiveForUser(m user.Addressed) {
	if shard := m.User.Shard(); !r.forwardIfNotOwner(shard, m) {
		r.env.Send(r.shards[shard], m)
	}
}

// forwardIfNotOwner forwards a user's message if another node owns the shard, and reports whether it did. It never forwards a message a second
// time, so nodes that disagree about the owner cannot pass it back and forth.
func (r *router) forwardIfNotOwner(shard int, m user.Addressed) bool {
	owner := r.ownership.ShardOwner(shard)
	if owner == r.node.Address {
		return false
	}
	marked, alreadyForwarded := user.MarkNoForward(m.Message)
	if alreadyForwarded {
		return false
	}
	r.send(owner, "shard", user.Addressed{User: m.User, Message: marked})
	return true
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
