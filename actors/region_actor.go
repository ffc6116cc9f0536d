package actors

import (
	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/internal/router"
	"github.com/placed-board/placed/actors/region"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// regionTick makes a region check its timeouts. From: the node's timer.
type regionTick struct{}

// regionActor is the shell around the blocks of one region.
type regionActor struct {
	*shells
	*regionMemory
	id     board.Region
	blocks []*region.Block // in the order of first use, so that a simulated run repeats exactly
	byID   map[board.BlockID]*region.Block

	snapshotReplies []func() // the Reply functions of SnapshotBlocks, until replyIfFlushed calls them
	lastWorkMs      int64    // when the region last got new work

	// A slot is the permission to make one commit. The node has few slots, so none may be lost in a panic or a stop.
	holdsSlot bool // a block has a slot, and has not used or dropped it yet
}

// regionMemory is the part of a region actor that outlives a panic.
type regionMemory struct {
	// retired says that another region actor runs these blocks now. This actor only finishes its commits, then stops.
	retired        bool
	slotsRequested int // slots that have not arrived yet
}

func newRegionActor(id board.Region, s *shells, memory *regionMemory) *regionActor {
	return &regionActor{id: id, shells: s, regionMemory: memory, byID: map[board.BlockID]*region.Block{}}
}

// Receive implements actor.Actor.
func (a *regionActor) Receive(ctx actor.Context) {
	wallMs, _ := a.node.Clock.Now()
	if _, tick := ctx.Message().(regionTick); !tick {
		a.active.regions.record()
	}
	switch m := ctx.Message().(type) {
	case *actor.Started:
		if a.retired {
			a.retire(ctx)
		}
	case *actor.Restarting:
		a.node.Metrics.Restarts.WithLabelValues("region").Inc()
		a.node.Blocks.Add(-int64(len(a.blocks)))
		if a.holdsSlot {
			a.store.ReleaseSlot()
		}
		for _, b := range a.blocks { // the feeds may lack the block's last commit
			a.router.ToBlock(b.ID(), region.EnsureLoaded{Block: b.ID()})
		}
	case *actor.Stopped:
		a.node.Blocks.Add(-int64(len(a.blocks)))
	case regionTick:
		for _, b := range a.blocks {
			a.execute(ctx, b.Tick(wallMs))
		}
		a.replyIfFlushed()
		a.retireIfUnused(ctx, wallMs)
	case router.ViewChanged:
		for _, b := range a.blocks {
			a.execute(ctx, b.ViewChanged(wallMs))
		}
	case router.RulesChanged:
		for _, b := range a.blocks {
			b.SetRules(m.Rules)
		}
	case router.RetireRegion:
		a.retire(ctx)
	case region.SnapshotBlocks:
		a.snapshotReplies = append(a.snapshotReplies, m.Reply)
		for _, b := range a.blocks {
			a.execute(ctx, b.Receive(wallMs, m))
		}
		a.replyIfFlushed()
	case region.Message:
		a.passToBlock(ctx, wallMs, m)
	}
}

// passToBlock gives a message to its block, and carries out the effects. A retired region sends new work to the region
// that runs the block now.
func (a *regionActor) passToBlock(ctx actor.Context, wallMs int64, m region.Message) {
	id := blockOf(m)
	if a.retired && isNewWork(m) {
		a.router.Requeue(id, m)
		return
	}
	if isNewWork(m) {
		a.lastWorkMs = wallMs
	}
	if _, ok := m.(region.SlotGranted); ok {
		a.holdsSlot = true
		a.slotsRequested--
	}
	b := a.ensureBlock(id)
	generationBefore, droppedBefore := b.Generation(), b.Dropped()
	a.execute(ctx, b.Receive(wallMs, m))
	a.node.Metrics.Dropped.Add(float64(b.Dropped() - droppedBefore))
	if b.Generation() != generationBefore { // the block has found a commit that it did not know, and must reload
		a.node.Metrics.Reloads.WithLabelValues("block").Inc()
		// A block that loses a conflict forwards placements to the winning node for a while. If the winner has left the
		// cluster, end the forwarding at once, as a change of the cluster's members would.
		if a.router.IsGone(b.Winner()) {
			a.execute(ctx, b.ViewChanged(wallMs))
		}
	}
	if a.retired {
		a.retire(ctx) // stops the region if m was the last answer that the region waited for
	}
	a.replyIfFlushed()
}

// ensureBlock returns the core of a block, and creates it at first use.
func (a *regionActor) ensureBlock(id board.BlockID) *region.Block {
	b := a.byID[id]
	if b == nil {
		b = region.NewBlock(id, a.node.Self, a.node.Rules(), a.node.Env.Random)
		a.blocks = append(a.blocks, b)
		a.byID[id] = b
		a.node.Blocks.Add(1)
	}
	return b
}

// isNewWork reports whether a message is a request for whichever region runs the block.
func isNewWork(m region.Message) bool {
	switch m.(type) {
	case region.ApplyPlacements, region.EnsureLoaded, region.GetImages, region.GetTile:
		return true
	case region.BlockLoaded, region.HeadChecked, region.SlotGranted, region.CommitDone, region.SnapshotDone,
		region.SnapshotBlocks:
		// These messages are meant for this very actor.
	}
	return false
}

// blockOf returns the block that a message is for.
func blockOf(message region.Message) board.BlockID {
	switch m := message.(type) {
	case region.ApplyPlacements:
		return m.Block
	case region.BlockLoaded:
		return m.Block
	case region.HeadChecked:
		return m.Block
	case region.SlotGranted:
		return m.Block
	case region.CommitDone:
		return m.Block
	case region.SnapshotDone:
		return m.Block
	case region.EnsureLoaded:
		return m.Block
	case region.GetImages:
		return m.Block
	case region.GetTile:
		return m.At.Block()
	case region.SnapshotBlocks: // Receive passes it to all blocks
	}
	return 0
}

// execute carries out the effects of a block's core.
func (a *regionActor) execute(ctx actor.Context, effects []region.Effect) {
	self, env := ctx.Self(), a.node.Env
	for _, effect := range effects {
		switch e := effect.(type) {
		case region.AnswerShard:
			a.router.ToShardAt(e.To, e.Message.Shard, e.Message)
		case region.LoadBlock:
			a.store.LoadBlock(self, e.Block, e.Generation)
		case region.CheckHead:
			a.store.CheckHead(self, e.Block, e.Generation)
		case region.TakeSlot:
			a.slotsRequested++
			a.store.TakeSlot(func() { env.Send(self, region.SlotGranted(e)) })
		case region.DropSlot:
			a.holdsSlot = false
			a.store.ReleaseSlot()
		case region.MakeCommit:
			a.holdsSlot = false
			block, attempt := e.Block, e.Commit.Head.Attempt
			a.store.Commit(e.Commit, func(r store.Result) {
				env.Send(self, region.CommitDone{Block: block, Attempt: attempt, Result: r})
			})
		case region.Publish:
			a.router.Publish(e)
		case region.PublishImages:
			a.router.PublishImages(e)
		case region.NeedSettings:
			a.router.NeedSettings(e.Version)
		case region.WriteSnapshot:
			a.store.WriteSnapshot(self, e.Block, e.Snapshot)
		case region.ForwardPlacements:
			a.router.ForwardPlacements(e)
		}
	}
}

// retire sends the waiting placements to the regions that run the blocks now. It stops the actor, unless a slot or the
// outcome of a commit is still to come. passToBlock calls retire again after each answer.
func (a *regionActor) retire(ctx actor.Context) {
	a.retired = true
	busy := a.slotsRequested > 0 // requested slots still arrive, and a stopped region could not release them
	for _, b := range a.blocks {
		deliveries, inFlight := b.Retire()
		busy = busy || inFlight
		for _, m := range deliveries {
			a.router.Requeue(m.Block, m)
		}
	}
	if !busy {
		a.stop(ctx)
	}
}

// stop stops a retired region. The feed may be waiting for a block that has not loaded, so that block's next region
// must load it.
func (a *regionActor) stop(ctx actor.Context) {
	for _, b := range a.blocks {
		if !b.Loaded() {
			a.router.ToBlock(b.ID(), region.EnsureLoaded{Block: b.ID()})
		}
	}
	ctx.Poison(ctx.Self())
}

// retireIfUnused retires a region that should not run here, once it has had no work for partition.ForwardedGraceMs. A
// region should not run here if another node owns it, or if the layout no longer has it.
func (a *regionActor) retireIfUnused(ctx actor.Context, wallMs int64) {
	owned := a.node.Settings().HasRegion(a.id) && a.router.Ownership.RegionOwner(a.id) == a.node.Self.Address
	if a.retired || owned || !partition.Elapsed(wallMs, a.lastWorkMs, partition.ForwardedGraceMs) {
		return
	}
	a.router.ForgetRegion(a.id, ctx.Self())
	a.retire(ctx)
}

// replyIfFlushed answers the waiting SnapshotBlocks requests if all blocks are flushed. A block is flushed when it has
// no placement, commit or snapshot left to write.
func (a *regionActor) replyIfFlushed() {
	if len(a.snapshotReplies) == 0 {
		return
	}
	for _, b := range a.blocks {
		if !b.Flushed() {
			return
		}
	}
	for _, reply := range a.snapshotReplies {
		reply()
	}
	a.snapshotReplies = nil
}
