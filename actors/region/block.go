package region

import (
	"slices"

	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Bounds of a block.
const (
	// blockQueueMax is how many placements of a block can wait for a commit. More are dropped and counted, and their shards retry them. The
	// limits of the shards allow no more than this.
	blockQueueMax = board.Shards * user.ShardBlockUnconfirmedMax
	// blockEarlyMax is how many messages of shards can wait until a block is loaded. More are dropped and counted, and the shards retry them.
	// A new owner gets several from each shard: those that the previous owner forwards, and new ones.
	blockEarlyMax = 4 * board.Shards
	// blockTileRequestsMax is how many GetTile requests can wait until a block is loaded. More are answered with OK set to false.
	blockTileRequestsMax = 64
	// snapshotPlacements is the number of placements after which a block writes a snapshot.
	snapshotPlacements = 1000
	// snapshotMs is the time after which a changed block writes a snapshot.
	snapshotMs = 60_000
)

// Block puts the placements of one block in order and writes them to its journal. A region actor runs one core for each of its blocks.
//
// Shards send placements as ApplyPlacements. Block applies each ticket once (I3), without checking the settings again.
// It numbers the placements of each chunk (I4). After the commit it answers the shards (PlacementsConfirmed) and tells the feed (Publish).
type Block struct {
	id         board.BlockID
	node       partition.Node
	random     func() uint64
	generation uint64
	commits    partition.Committer
	rules      *partition.Rules

	loaded    bool
	loading   bool
	loadAtMs  int64 // earliest time of the next load
	conflict  partition.Conflict
	headCheck partition.HeadCheck

	state     *store.BlockState
	queue     []*arrival
	waiting   map[board.Ticket]*arrival // queued or in flight
	lowWaters map[uint8]uint64          // by shard, the low-water marks that have risen since the last commit
	sealed    store.BlockCommit         // the content of the commit in flight
	arrivals  []*arrival                // the placements in that commit

	snapshotVersion uint64 // the block's version in its newest snapshot
	snapshotBusy    bool
	flushing        bool              // the node is stopping, so every change must get into a snapshot
	sinceSnapshot   int               // placements since the newest snapshot
	changedAtMs     int64             // time of the first placement since the newest snapshot; 0 if there is none
	tileRequests    []GetTile         // requests that wait until the block is loaded
	early           []ApplyPlacements // deliveries that wait until the block is loaded
	dropped         int               // see Dropped
	out             []Effect
}

// arrival is a placement that the block has received but not committed yet.
type arrival struct {
	store.Pending
	from      string // address of the node that gets the confirmation
	forwarded bool
}

// NewBlock returns the core of a block that still has to load.
func NewBlock(id board.BlockID, node partition.Node, rules *partition.Rules, random func() uint64) *Block {
	// Answers to an earlier core of this block may still arrive. A random start keeps their generations apart from ours.
	b := &Block{id: id, node: node, random: random, rules: rules, generation: random(), headCheck: partition.NewHeadCheck(random)}
	b.commits = partition.NewCommitter(store.Block(id), node, random)
	b.reset()
	return b
}

// reset puts the block into the state before loading.
func (b *Block) reset() {
	b.commits.Reset()
	b.loaded, b.loading, b.state = false, false, nil
	b.queue, b.arrivals, b.sealed = nil, nil, store.BlockCommit{}
	b.waiting, b.lowWaters = map[board.Ticket]*arrival{}, map[uint8]uint64{}
	b.snapshotVersion, b.snapshotBusy, b.sinceSnapshot, b.changedAtMs = 0, false, 0, 0
}

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until the
// next call.
func (b *Block) Receive(wallMs int64, message Message) []Effect {
	b.out = b.out[:0]
	switch m := message.(type) {
	case ApplyPlacements:
		b.applyPlacements(wallMs, m)
	case BlockLoaded:
		b.blockLoaded(wallMs, m)
	case SlotGranted:
		b.slotGranted(wallMs)
	case CommitDone:
		b.commitDone(wallMs, m)
	case SnapshotDone:
		b.snapshotDone(wallMs, m)
	case EnsureLoaded:
		if b.loaded { // otherwise the block publishes once it has loaded
			b.publishImages("")
			b.emit(CheckHead{Block: b.id, Generation: b.generation})
		}
	case HeadChecked:
		b.headChecked(wallMs, m)
	case PullBlock:
		if b.loaded {
			b.publishImages(m.From)
		}
	case GetTile:
		if b.loaded {
			m.Reply(b.tile(m.At))
		} else if len(b.tileRequests) < blockTileRequestsMax {
			b.tileRequests = append(b.tileRequests, m)
		} else {
			m.Reply(TileKnown{})
		}
	case SnapshotBlocks:
		b.flushing = true
		b.snapshot()
	}
	b.drive(wallMs)
	return b.out
}

// Tick starts the snapshots, head checks and loads that are due.
func (b *Block) Tick(wallMs int64) []Effect {
	b.out = b.out[:0]
	if b.changedAtMs != 0 && partition.Elapsed(wallMs, b.changedAtMs, snapshotMs) {
		b.snapshot()
	}
	if b.loaded && b.node.Shared && b.headCheck.Due(wallMs) {
		b.headCheck.Again(wallMs)
		b.emit(CheckHead{Block: b.id, Generation: b.generation})
	}
	b.drive(wallMs)
	return b.out
}

// SetRules gives the block newer settings.
func (b *Block) SetRules(rules *partition.Rules) {
	if rules.Version() > b.rules.Version() {
		b.rules = rules
	}
}

// Generation returns a number that grows each time the block reloads. Answers to an older generation are ignored.
func (b *Block) Generation() uint64 { return b.generation }

// Winner returns the address of the node that won the last conflict, or "" once the block is loaded again.
func (b *Block) Winner() string { return b.conflict.Winner }

// Dropped returns how many placements the block has dropped because its queues were full. Their shards retry them.
func (b *Block) Dropped() int { return b.dropped }

func (b *Block) emit(e Effect) { b.out = append(b.out, e) }

// drive takes the next possible step: it loads the block, or asks for a store slot.
func (b *Block) drive(wallMs int64) {
	switch {
	case b.conflict.Yields(wallMs):
	case !b.loaded:
		if !b.loading && !partition.StillWaiting(wallMs, b.loadAtMs, partition.LoadRetryMs) {
			b.loading = true
			b.emit(LoadBlock{Block: b.id, Generation: b.generation})
		}
	case len(b.queue) > 0 && b.commits.AskSlot():
		b.emit(TakeSlot{Block: b.id})
	}
}

// applyPlacements queues the placements with new tickets, and answers those whose tickets have been applied before.
func (b *Block) applyPlacements(wallMs int64, m ApplyPlacements) {
	if b.conflict.Yields(wallMs) {
		if !m.Forwarded {
			m.Forwarded = true
			b.emit(ForwardPlacements{Address: b.conflict.Winner, Message: m})
			return
		}
		b.conflict.TryAgain() // the winner thinks that this node is the owner
	}
	if !b.loaded {
		if len(b.early) >= blockEarlyMax {
			b.dropped += len(m.Placements)
			return
		}
		b.early = append(b.early, m)
		return
	}
	known := b.state.Shard(uint8(m.Shard))
	if m.LowWater > known.LowWater {
		known.Raise(m.LowWater)
		b.lowWaters[uint8(m.Shard)] = m.LowWater
	}
	var results []user.ConfirmedTicket
	for _, c := range m.Placements {
		if c.Ticket.Commit < known.LowWater {
			results = append(results, user.ConfirmedTicket{Ticket: c.Ticket, BelowLowWater: true})
			continue
		}
		if seen, ok := known.Seen[store.SeenTicket{Commit: c.Ticket.Commit, Index: c.Ticket.Index}]; ok {
			results = append(results, user.ConfirmedTicket{Ticket: c.Ticket, Sequence: seen.Sequence, Version: seen.Version})
			continue
		}
		if a := b.waiting[c.Ticket]; a != nil {
			a.from, a.forwarded = m.From, m.Forwarded
			continue
		}
		if len(b.queue) >= blockQueueMax || c.At.Block() != b.id {
			b.dropped++
			continue
		}
		a := &arrival{Pending: c, from: m.From, forwarded: m.Forwarded}
		b.queue = append(b.queue, a)
		b.waiting[c.Ticket] = a
	}
	if len(results) > 0 {
		b.emit(AnswerShard{To: m.From, Message: user.PlacementsConfirmed{Shard: m.Shard, Block: b.id, Results: results}})
	}
}

// Sizes of the parts of an encoded commit, in bytes.
const (
	headerBytesMax       = 16
	lowWaterBytesMax     = 16
	placementBytesLikely = 80 // enough for nearly every placement
)

// slotGranted seals the next commit. This is where placements get their sequence numbers (I4).
func (b *Block) slotGranted(wallMs int64) {
	wanted := b.commits.WantsSlot
	b.commits.WantsSlot = false
	if !wanted || !b.loaded || len(b.queue) == 0 || b.conflict.Yields(wallMs) {
		b.emit(DropSlot{})
		return
	}
	room := store.CommitRowBytesMax - headerBytesMax - lowWaterBytesMax*len(b.lowWaters)
	take := min(len(b.queue), store.CommitRowsMax, room/store.PlacementBytesMax)
	commit := store.BlockCommit{LowWaters: make([]store.LowWater, 0, len(b.lowWaters)), Placements: make([]board.Placement, 0, take)}
	for shard := range uint8(board.Shards) { // in order, so that equal states have equal bytes
		if lowWater, ok := b.lowWaters[shard]; ok {
			commit.LowWaters = append(commit.LowWaters, store.LowWater{Shard: shard, Commit: lowWater})
		}
	}
	clear(b.lowWaters)
	version := b.commits.Version + 1
	var sequences [board.BlockChunks]uint64
	placedInCommit := make(map[board.Point]bool, take)
	for _, a := range b.queue[:take] {
		p := b.placement(a)
		slot := p.Chunk.Slot()
		sequences[slot]++
		p.Sequence += sequences[slot]
		if placedInCommit[a.At] {
			p.PreviousVersion = version // an earlier record of the same commit
		}
		placedInCommit[a.At] = true
		commit.Placements = append(commit.Placements, p)
	}
	b.sealed = commit
	b.arrivals, b.queue = b.queue[:take:take], b.queue[take:]
	buffer := make([]byte, 0, lowWaterBytesMax*len(commit.LowWaters)+(take+1)*placementBytesLikely)
	rows := []store.Row{{Value: commit.AppendTo(buffer)}}
	b.emit(MakeCommit{Block: b.id, Commit: b.commits.Seal(b.rules.Version(), nil, rows)})
}

// placement returns the journal record of an arrival, with the current sequence of its chunk.
func (b *Block) placement(a *arrival) board.Placement {
	p := board.Placement{
		Chunk: a.At.Chunk(), Tile: uint16(a.At.Tile()), Colour: a.Colour, Kind: a.Kind, User: a.User, Turn: a.Turn, Nonce: a.Nonce,
		AtMs: a.AtMs, SettingsVersion: a.SettingsVersion, Node: a.Node, Ticket: a.Ticket, UserPrevious: a.UserPrevious,
	}
	if c := b.state.Chunks[p.Chunk.Slot()]; c != nil {
		p.Sequence, p.PreviousVersion = c.Sequence, c.Versions.At(int(p.Tile))
	}
	return p
}

func (b *Block) commitDone(wallMs int64, m CommitDone) {
	switch b.commits.Result(m.Attempt, m.Result) {
	case partition.OutcomeCommitted:
		b.committed(wallMs)
	case partition.OutcomeConflict:
		b.lostConflict(wallMs, m.Result.Head)
	case partition.OutcomeStale, partition.OutcomeUnknown:
	}
}

// committed updates the state after the store has accepted the commit. It answers the shards and publishes the placements.
func (b *Block) committed(wallMs int64) {
	if err := b.state.Apply(b.commits.Version, &b.sealed); err != nil {
		panic(err) // a bug: the commit does not follow from the state
	}
	b.confirmSealed()
	b.emit(Publish{Committed{Block: b.id, Version: b.commits.Version, Tiles: appliedTiles(b.sealed.Placements)}})
	b.headCheck.Committed(wallMs, b.node.Shared)
	b.sinceSnapshot += len(b.arrivals)
	if b.changedAtMs == 0 {
		b.changedAtMs = max(wallMs, 1)
	}
	b.arrivals, b.sealed = nil, store.BlockCommit{}
	if b.sinceSnapshot >= snapshotPlacements || b.flushing {
		b.snapshot()
	}
}

// confirmSealed tells the shards that the placements of the last commit are on the board.
func (b *Block) confirmSealed() {
	var answers []AnswerShard // one per shard; few enough for a linear search
	for n, a := range b.arrivals {
		delete(b.waiting, a.Ticket)
		i := slices.IndexFunc(answers, func(e AnswerShard) bool { return e.To == a.from && e.Message.Shard == int(a.Ticket.Shard) })
		if i < 0 {
			i = len(answers)
			answers = append(answers, AnswerShard{To: a.from, Message: user.PlacementsConfirmed{Shard: int(a.Ticket.Shard), Block: b.id}})
		}
		answers[i].Message.Results = append(answers[i].Message.Results, user.ConfirmedTicket{
			Ticket: a.Ticket, Sequence: b.sealed.Placements[n].Sequence, Version: b.commits.Version,
		})
	}
	for _, e := range answers {
		b.emit(e)
	}
}

func appliedTiles(placements []board.Placement) []PublishedTile {
	tiles := make([]PublishedTile, len(placements))
	for i := range placements {
		p := &placements[i]
		tiles[i] = PublishedTile{Chunk: p.Chunk, Tile: p.Tile, Colour: p.Colour, Kind: p.Kind, Sequence: p.Sequence, User: p.User}
	}
	return tiles
}

func (b *Block) tile(p board.Point) TileKnown {
	c := b.state.Chunks[p.Chunk().Slot()]
	if c == nil {
		return TileKnown{OK: true}
	}
	return TileKnown{OK: true, Colour: c.Tiles[p.Tile()], Version: c.Versions.At(p.Tile())}
}
