package actors

import (
	"slices"

	"github.com/asynkron/protoactor-go/actor"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// simRegion is the region actor of a node.
type simRegion struct {
	n        *simNode
	instance int // of the node's process
	id       board.RegionID
	pid      *actor.PID
	box      *box
	blocks   []*simBlock
	retired  bool // removed from the router
	ending   bool // stops when its mailbox is empty
	usedMs   int64
	slots    int // requested and not granted yet; survives a panic
}

// regionPoison ends a region.
type regionPoison struct{}

func (n *simNode) newRegion(id board.RegionID) *actor.PID {
	r := &simRegion{n: n, instance: n.instance, id: id}
	r.box = n.w.newBox(n, n.node.Address+"/region"+id.String(), r.receive)
	r.pid = n.mailbox("region-"+id.String(), func(m any) { r.box.put(m) })
	n.regions = append(n.regions, r)
	return r.pid
}

func (r *simRegion) receive(m any) {
	n := r.n
	if r.instance != n.instance || n.boxes[r.pid] == nil {
		return
	}
	switch m := m.(type) {
	case regionPoison:
		delete(n.boxes, r.pid)
		n.regions = slices.DeleteFunc(n.regions, func(o *simRegion) bool { return o == r })
	case retireRegion:
		r.retire()
	case viewChanged:
		for _, b := range r.blocks {
			b.do(b.core.ViewChanged(n.wallMs()))
		}
	case SettingsChanged:
		for _, b := range r.blocks {
			b.core.SetRules(m.Rules)
		}
	case SnapshotBlocks:
		for _, b := range r.blocks {
			b.do(b.core.Receive(n.wallMs(), m))
		}
	case RegionMessage:
		r.get(m)
	}
}

// get gives a message to its block. A retired region passes new work on, as the shell does.
func (r *simRegion) get(m RegionMessage) {
	n, id := r.n, blockOf(m)
	if r.retired && isWork(m) {
		n.sys.router.requeue(id, m)
		return
	}
	if isWork(m) {
		r.usedMs = n.wallMs()
	}
	if _, ok := m.(BlockSlotGranted); ok {
		r.slots--
	}
	b := r.block(id)
	if mutate := n.w.mutant.block; mutate != nil {
		m = mutate(b, m)
	}
	generation := b.core.generation
	b.do(b.core.Receive(n.wallMs(), m))
	if b.core.generation != generation && n.sys.winnerIsGone(b.core.conflict.winner) {
		b.do(b.core.ViewChanged(n.wallMs()))
	}
	if r.retired {
		r.retire()
	}
}

// tick advances time. A region that another node owns stops after a while without work.
func (r *simRegion) tick() {
	n := r.n
	for _, b := range r.blocks {
		b.do(b.core.Tick(n.wallMs()))
	}
	size := n.rules().Settings().RegionSize
	if r.retired || r.id.Size == size && n.sys.router.ownership.RegionOwner(r.id) == n.node.Address || !elapsed(n.wallMs(), r.usedMs, ForwardedGraceMs) {
		return
	}
	n.sys.router.forgetRegion(r.id)
	r.retire()
}

// retire ends the region once nothing is in flight.
func (r *simRegion) retire() {
	r.retired = true
	busy := r.slots > 0
	for _, b := range r.blocks {
		unplaced, inFlight := b.core.Retire()
		busy = busy || inFlight
		for _, m := range unplaced {
			r.n.sys.router.requeue(b.id, m)
		}
	}
	if !busy && !r.ending {
		r.ending = true
		r.box.put(regionPoison{})
	}
}

// restart gives the region fresh cores, as a panic does.
func (r *simRegion) restart() { r.blocks, r.retired, r.ending = nil, false, false }

// simBlock is a block of a region.
type simBlock struct {
	r    *simRegion
	n    *simNode
	id   board.BlockID
	core *Block
	box  *box // of the region
}

func (r *simRegion) block(id board.BlockID) *simBlock {
	for _, b := range r.blocks {
		if b.id == id {
			return b
		}
	}
	b := &simBlock{r: r, n: r.n, id: id, box: r.box, core: NewBlock(id, r.n.node, r.n.rules(), r.n.random)}
	r.blocks = append(r.blocks, b)
	return b
}

// blocks returns the blocks of all regions of the node.
func (n *simNode) blocks() []*simBlock {
	var list []*simBlock
	for _, r := range n.regions {
		list = append(list, r.blocks...)
	}
	return list
}

func (b *simBlock) do(effects []RegionEffect) {
	n, w := b.n, b.n.w
	for _, effect := range effects {
		if mutate := w.mutant.blockEffect; mutate != nil {
			effect = mutate(b, effect)
		}
		switch e := effect.(type) {
		case AnswerShard:
			n.sys.router.toShardAt(e.To, e.Message.Shard, e.Message)
		case LoadBlock:
			n.loadBlock(b, e.Generation)
		case CheckHead:
			checked := HeadChecked{Block: b.id, Generation: e.Generation}
			n.read("check head", func() { checked.Head = w.core.Head(store.Block(b.id)) }, func() {}, func(failed bool) {
				checked.Failed = failed
				b.box.put(checked)
			})
		case TakeBlockSlot:
			b.r.slots++
			n.takeSlot(b.box, BlockSlotGranted(e))
		case DropBlockSlot:
			n.release()
		case MakeBlockCommit:
			n.commit(coreInstance{&b.core.commits, b.core.generation}, e.Commit, true, func(attempt uint64, r store.Result) {
				b.box.put(BlockCommitDone{Block: b.id, Attempt: attempt, Result: r})
			})
		case Publish:
			n.sys.router.publish(e.Message)
		case PublishImages:
			n.sys.router.publishImages(e)
		case RegionNeedsSettings:
			n.sys.needSettings(e.Version)
		case WriteSnapshot:
			n.writeSnapshot(b, e)
		case ForwardPlacements:
			n.sys.forwardPlacements(e)
		}
	}
}

func (n *simNode) writeSnapshot(b *simBlock, e WriteSnapshot) {
	w, instance := n.w, n.instance
	w.after(w.storeDelay(), "snapshot arrives", func() {
		failed := w.down || w.happens(w.odds.storeFail)
		if !failed {
			w.core.PutSnapshot(e.Block, e.Snapshot)
			w.check.snapshot(e.Block, e.Snapshot)
			if w.happens(0.1) {
				w.core.CorruptSnapshot(e.Block, e.Snapshot.Version)
			}
		}
		n.ifAlive(instance, func() { b.box.put(SnapshotDone{Block: e.Block, Version: e.Snapshot.Version, Failed: failed}) })
	})
}
