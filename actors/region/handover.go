package region

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/store"
)

// This file handles changes of a block's owner: commits of other nodes, membership changes, and a region that retires.

// headChecked reloads the block if another node has committed to it. The reload also publishes that node's placements,
// which this node's feed may lack. The answer is ignored while a commit is in flight, because that commit will reveal
// any conflict.
func (b *Block) headChecked(wallMs int64, m HeadChecked) {
	if m.Failed || m.Generation != b.generation || !b.loaded || b.commits.InFlight != nil {
		return
	}
	if m.Head.Version <= b.commits.Version {
		// No other node has committed. Double the interval at most once for each periodic check. When two groups of
		// nodes merge, EnsureLoaded causes an extra check, and extra doublings would delay the next check by minutes.
		if b.checkIsPeriodic {
			b.headCheck.BackOff(wallMs)
		}
		b.checkIsPeriodic = false
		return
	}
	b.requestSettingsIfNewer(m.Head)
	b.unload(wallMs)
}

// unload discards the state, so that advance loads the block again. Uncommitted placements are deferred until that load
// ends, up to blockDeferredMax deliveries.
func (b *Block) unload(wallMs int64) {
	deferred := b.takeUncommitted()
	b.generation++
	b.reset()
	b.loadAtMs = wallMs
	for len(deferred) > blockDeferredMax {
		last := len(deferred) - 1
		b.dropped += len(deferred[last].Placements)
		deferred = deferred[:last]
	}
	b.deferred = deferred
}

// takeUncommitted removes and returns the placements that are deferred, queued, or part of a commit that has just lost
// a conflict. It groups them into deliveries again. These rebuilt deliveries lack low-water marks, which is harmless:
// each shard's next delivery brings its mark.
func (b *Block) takeUncommitted() []ApplyPlacements {
	deliveries := b.deferred // empty if the block is loaded
	waiting := b.queue       // empty if the block is not loaded
	if b.commits.InFlight == nil {
		// Any entries that are still sealed belong to a commit that has lost a conflict.
		waiting = slices.Concat(b.sealedEntries, b.queue)
	}
	for _, entry := range waiting {
		delete(b.byTicket, entry.Ticket)
		shard := int(entry.Ticket.Shard)
		i := slices.IndexFunc(deliveries, func(m ApplyPlacements) bool {
			return m.Shard == shard && m.From == entry.from && m.NoForward == entry.noForward
		})
		if i < 0 {
			i = len(deliveries)
			delivery := ApplyPlacements{Shard: shard, Block: b.id, From: entry.from, NoForward: entry.noForward}
			deliveries = append(deliveries, delivery)
		}
		deliveries[i].Placements = append(deliveries[i].Placements, entry.OutboxRecord)
	}
	b.queue, b.deferred = nil, nil
	return deliveries
}

// lostConflict handles a conflict: the store has a newer head, which another commit wrote.
func (b *Block) lostConflict(wallMs int64, head store.Head) {
	// Yield only to a winner with current settings. A winner with older settings may have owned the block under the
	// previous region size, and be about to give it up (ADR 0017).
	if head.Owner.SettingsVersion >= b.rules.Version() {
		b.conflict.RecordLoss(wallMs, head, b.node.Address, b.random)
	}
	b.requestSettingsIfNewer(head)
	b.unload(wallMs)
}

// ViewChanged handles a membership change: a node has joined or left this node's view of the cluster. The block stops
// yielding, and loads if necessary. It also schedules a head check, because a node that left may have committed.
func (b *Block) ViewChanged(wallMs int64) []Effect {
	b.dropEffects()
	b.conflict.StopYielding()
	b.headCheck.Restart(wallMs, partition.HeadCheckMs)
	b.advance(wallMs)
	return b.out
}

// Retire removes and returns the waiting placements, for the block's next owner. It answers waiting GetTile requests
// with OK set to false. busy reports whether the block still awaits a slot or the outcome of a commit. If so, the
// caller must call Retire again after that answer has arrived.
func (b *Block) Retire() (deliveries []ApplyPlacements, busy bool) {
	for _, t := range b.tileRequests {
		t.Reply(TileState{})
	}
	b.tileRequests = nil
	return b.takeUncommitted(), b.commits.InFlight != nil || b.commits.WantsSlot
}
