package ops

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/placed-board/placed/actors/internal/membership"
	"github.com/placed-board/placed/actors/internal/node"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/verify"
)

// ShardCountTimeout is how long Unfinished waits for the shards to count their placements.
const ShardCountTimeout = time.Second

// Status returns a summary of this node for operators.
//
// A placement is unfinished until its shard has brought it to the board. The API calls unfinished placements "open
// charges", and the shards call them "pending".
func (o *Operator) Status(context.Context) board.Status {
	rules := o.node.Rules() // the node's newest settings
	st := board.Status{
		Version:         o.node.Version,
		Commit:          o.node.Commit,
		Epoch:           fmt.Sprintf("%016x", o.node.Meta.Epoch),
		Incarnation:     fmt.Sprintf("%016x", o.node.Self.Incarnation),
		Store:           o.node.Store.Capabilities().Name,
		Readiness:       o.readiness(),
		StoreDown:       o.health.StoreDown(),
		Sessions:        o.node.Online.Sessions(),
		Online:          o.reader.Online(),
		SettingsVersion: rules.Version(),
		InForce:         true, // all shards use the newest settings; checked below
		OpenCharges:     o.Unfinished(),
		Regions:         o.regionsByOwner()[o.node.Self.Address],
		Blocks:          int(o.node.Blocks.Load()),
		Users:           int(o.node.Users.Load()),
	}
	unfinishedWithOldSettings := 0
	for i := range board.Shards {
		shard := o.node.Shards.Get(i)
		st.ShardsInForce = append(st.ShardsInForce, shard.Version) // each shard's settings version
		st.InForce = st.InForce && shard.Version == rules.Version()
		unfinishedWithOldSettings += shard.PendingWithOldSettings
	}
	// A frozen board refuses new placements, but unfinished placements still appear. It is fully frozen once they have.
	st.FrozenFully = rules.Settings().Frozen && st.InForce && unfinishedWithOldSettings == 0
	total := o.node.Subscribers.Total()
	// subscriber.Counters explains these counters. A tick is a frame.
	st.Counters = map[string]int64{
		"sends":         total.Sends,
		"send_bytes":    total.SendBytes,
		"lags":          total.Lags,
		"recoveries":    total.Recoveries,
		"notes_dropped": total.RepliesDropped, // the API calls replies "notes"
		"repairs":       total.Repairs,
		"resumes":       total.Resumes,
		"ticks":         int64(o.node.FrameNumber.Load()),
	}
	return st
}

// readiness returns whether people can place through this node. Unlike /readyz, it counts an edge as ready only if the
// edge's owner is reachable and ready too.
func (o *Operator) readiness() board.Readiness {
	r := o.reader.Readiness()
	if o.node.CheckOwner() != nil {
		r.Reasons = append(r.Reasons, "this edge cannot reach its owner: people can watch but not place")
	} else if o.node.Role == node.RoleEdge {
		o.peers.Each(func(address string, peer *membership.PeerStatus) {
			if !peer.Ready && address == o.router.Ownership.ShardOwner(0) { // an edge's owner has every shard
				r.Reasons = append(r.Reasons, "the owner is not ready: run placed ctl status there")
			}
		})
	}
	r.Ready = len(r.Reasons) == 0
	return r
}

// Unfinished counts the placements that this node's shards have not brought to the board yet. It takes at most
// ShardCountTimeout.
func (o *Operator) Unfinished() int {
	answers := make(chan int, board.Shards)
	reply := func(n int) { node.Offer(answers, n) } // sends without blocking
	for shard := range board.Shards {
		o.node.Env.Send(o.router.Local.Shards[shard], router.GetUnfinished{Reply: reply})
	}
	total := 0
	timeout := time.After(ShardCountTimeout)
	for answered := range board.Shards {
		select {
		case n := <-answers:
			total += n
		case <-timeout: // a silent shard may still have work, so it counts as one placement
			return total + board.Shards - answered
		case <-o.node.Ctx.Done():
			return 0
		}
	}
	return total
}

// Verify checks that the stored board is consistent (invariants I1 to I6 of ARCHITECTURE.md). It replays every block's
// journal, and compares the result with the settings' history, the shards' rows and the board that this node shows.
func (o *Operator) Verify(ctx context.Context, progress func(done, total int)) (board.VerifyReport, error) {
	return verify.Board(ctx, o.node.Store, verify.Options{
		Settings: o.SettingsHistory,
		Progress: progress,
		Served: func(c board.ChunkID) (uint64, *board.Tiles, bool) {
			image, ok := o.reader.Chunk(ctx, c)
			return image.Sequence, image.Tiles, ok
		},
	})
}

// Cluster returns the nodes of the board as this node sees them.
func (o *Operator) Cluster(context.Context) board.ClusterReport {
	report := board.ClusterReport{
		Node: o.node.Self.Address, JobsNode: o.reader.JobsNode(), StoreDown: o.health.StoreDown(),
		Faults: o.health.NodeFaults(), Stopped: o.peers.Stopped(), Overloaded: o.health.Overloaded(),
	}
	members := o.members()
	reports, regions := o.heardNodes(), o.regionsByOwner()
	for _, info := range members {
		member := reports[info.Address] // empty if the member has sent no status lately
		member.Address = info.Address
		member.Incarnation = fmt.Sprintf("%016x", info.Incarnation)
		member.Serving = info.Serving
		member.Edge = info.Edge
		member.Version = info.Version
		member.Regions = regions[info.Address]
		for shard := range board.Shards {
			if o.router.Ownership.ShardOwner(shard) == info.Address {
				member.Shards++
			}
		}
		report.Members = append(report.Members, member)
	}
	slices.SortFunc(report.Members, func(a, b board.NodeReport) int { return cmp.Compare(a.Address, b.Address) })
	return report
}

// members returns the members of the cluster. Without a cluster, this node is the only member.
func (o *Operator) members() []node.MemberInfo {
	if o.node.Network != nil {
		return o.node.Network.Members()
	}
	return []node.MemberInfo{{
		Address:     o.node.Self.Address,
		Incarnation: o.node.Self.Incarnation,
		Version:     o.node.Version,
		Serving:     !o.node.Draining.Load(),
	}}
}

// heardNodes returns the figures of this node and of each node whose status has arrived lately, by address.
func (o *Operator) heardNodes() map[string]board.NodeReport {
	reports := map[string]board.NodeReport{}
	reports[o.node.Self.Address] = board.NodeReport{
		Heard:           true,
		Ready:           o.readiness().Ready,
		Sessions:        o.node.Online.Sessions(),
		Online:          o.node.Online.People(),
		Blocks:          int(max(0, o.node.Blocks.Load())),
		Users:           int(max(0, o.node.Users.Load())),
		SettingsVersion: o.node.Rules().Version(),
	}
	o.peers.Each(func(address string, peer *membership.PeerStatus) {
		reports[address] = board.NodeReport{
			Heard:           true,
			Ready:           peer.Ready,
			SkewMs:          peer.SkewMs(o.node.Clock.Read()),
			Sessions:        peer.Sessions,
			Online:          peer.Online,
			Blocks:          peer.BlocksLoaded,
			Users:           peer.Users,
			SettingsVersion: peer.SettingsVersion,
		}
	})
	return reports
}

// HostAndJoinFaults returns the Cassandra hosts that this node avoids, and the nodes that it refuses as members.
func (o *Operator) HostAndJoinFaults() []board.Fault { return o.health.HostAndJoinFaults() }

// OthersServe reports whether another node could take over this node's shards and regions.
func (o *Operator) OthersServe() bool { return o.node.OthersServe() }
