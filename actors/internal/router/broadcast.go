package router

import (
	"time"

	"github.com/placed-board/placed/actors/feed"
	"github.com/placed-board/placed/actors/internal/envelope"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/actors/subscriber"
	"github.com/placed-board/placed/board"
)

// RegisterAgainMs is how long the other nodes get to learn of a membership change. After this time, the sessions
// whose shards have moved register again with their user actors.
const RegisterAgainMs = 1500

// ApplySettings installs rules as the node's settings, unless the node already has that version or a newer one. It
// tells the shards, the feed, the regions and the other nodes. It retires the region actors that the new
// layout has replaced or moved.
func (r *Router) ApplySettings(rules *partition.Rules) {
	if rules.Version() <= r.node.Rules().Version() {
		return
	}
	r.node.SetRules(rules)
	for _, pid := range r.Local.Shards {
		r.node.Env.Send(pid, shard.SettingsChanged{Rules: rules})
	}
	r.ToFeed(feed.SettingsChanged{Rules: rules})
	for id, pid := range r.AllRegions() {
		if !rules.Settings().HasRegion(id) {
			r.retire(id, pid)
			continue
		}
		r.node.Env.Send(pid, RulesChanged{Rules: rules})
	}
	// Placements from other nodes may have been waiting for these settings.
	r.deliverAwaiting()
	if r.node.Network != nil {
		r.ToPeers(envelope.NodeStatus{SettingsVersion: rules.Version()})
	}
	r.node.Log.Info("settings changed", "version", rules.Version(), "by", rules.Record.By, "why", rules.Record.Why)
}

// ViewChange says what a new view means for this node.
type ViewChange struct {
	MemberLeft bool // a member of the previous view is gone
	// Merged says that a node has appeared that was already serving. It may have run any shard or region meanwhile.
	Merged bool
}

// ApplyView passes the newest view to the actors. It also retires the regions that this node has lost, and resends
// orphans. The node must have a network. Calls must not overlap.
func (r *Router) ApplyView() ViewChange {
	ownership := r.Ownership.(*clusterOwnership)
	before, now := ownership.refresh()
	change := ViewChange{MemberLeft: now.lostMemberSince(before), Merged: now.hasServerBeyond(before)}
	// A member that vanishes while it serves may only be cut off, and then takes everything over on its side.
	contested := change.Merged || before.hasServerBeyond(now)
	var movedShards []int
	for shardIndex, owner := range now.shards {
		previousOwner := before.shards[shardIndex]
		r.node.Env.Send(r.Local.Shards[shardIndex], shard.ViewChanged{
			Owned:      owner == r.node.Self.Address,
			MemberLeft: change.MemberLeft,
			Contested:  contested,
			Handover:   now.alive[previousOwner] && previousOwner != r.node.Self.Address,
		})
		if owner != previousOwner {
			movedShards = append(movedShards, shardIndex)
		}
	}
	for id, pid := range r.AllRegions() {
		if ownership.RegionOwner(id) != r.node.Self.Address {
			r.retire(id, pid)
		} else if contested {
			r.node.Env.Send(pid, ViewChanged{})
		}
	}
	for _, address := range now.restartedSince(before) {
		r.remote.markOrphans(address)
	}
	r.resendOrphans(false /* includeResent */)
	// The new owners may not have this view yet, so the orphans go a second time later. The sessions wait until then,
	// which also lets the new owners load their shards first.
	r.node.Env.After(RegisterAgainMs*time.Millisecond, func() {
		r.resendOrphans(true /* includeResent */)
		for _, shard := range movedShards {
			r.ToSubscribers(subscriber.RegisterAgain{Shard: shard})
		}
	})
	return change
}

// RegisterSessionsAgain registers this node's sessions again with their user actors. Call it after the other nodes have
// taken this node for dead, and have forgotten its sessions. The sessions register after RegisterAgainMs, so that the
// other nodes can first notice that this node is alive.
func (r *Router) RegisterSessionsAgain() {
	r.node.Env.After(RegisterAgainMs*time.Millisecond, func() {
		for shard := range board.Shards {
			r.ToSubscribers(subscriber.RegisterAgain{Shard: shard})
		}
	})
}

// ReloadOwned makes every shard and region of this node reload from the store, after the process was frozen. It retires
// the region actors; the next message for a region spawns a fresh actor.
func (r *Router) ReloadOwned() {
	for _, pid := range r.Local.Shards {
		r.node.Env.Send(pid, ProcessResumed{})
	}
	for id, pid := range r.AllRegions() {
		r.retire(id, pid)
	}
}
