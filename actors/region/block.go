package region

import (
	"slices"

	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
)

// Bounds of a block.
const (
	// blockQueueMax is how many placements of a block can wait for a commit. Each shard limits its unconfirmed
	// placements for one block. This is the sum of those limits, so the queue should never overflow. Any excess is
	// dropped and counted, and the shards retry it.
	blockQueueMax = board.UserShards*shard.BlockUnconfirmedMax + shard.JobBlockUnconfirmedMax
	// blockDeferredMax is how many deliveries can wait until a block is loaded. More are dropped and counted, and the
	// shards retry them. There is room for several from each shard, because a new owner also gets the deliveries that
	// the previous owner forwards.
	blockDeferredMax = 4 * board.Shards
	// blockTileRequestsMax is how many GetTile requests can wait until a block is loaded. More are answered with OK set
	// to false.
	blockTileRequestsMax = 64
	// snapshotAfterPlacements is the number of placements after which a block writes a snapshot.
	snapshotAfterPlacements = 1000
	// snapshotAfterMs is the time after which a changed block writes a snapshot.
	snapshotAfterMs = 60_000
)

// Block puts the placements of one block in order and writes them to its journal.
//
// Shards send placements as ApplyPlacements. Block applies each ticket only once. It does not check the settings,
// because the shard has done so. It numbers the placements of each chunk without gaps. After the commit, it tells
// the feed (Publish) and the shards (AnswerShard).
type Block struct {
	id         board.BlockID
	node       partition.Node
	random     func() uint64
	generation uint64
	commits    partition.Committer
	rules      *partition.Rules

	loaded       bool
	loading      bool              // LoadBlock has no answer yet
	loadAtMs     int64             // earliest time of the next load
	tileRequests []GetTile         // requests that wait until the block is loaded
	deferred     []ApplyPlacements // deliveries that wait until the block is loaded

	conflict partition.Conflict
	// headCheck schedules head checks: reads of the block's head, which reveal other nodes' commits.
	// The interval between the checks doubles while they find no such commit.
	headCheck       partition.HeadCheck
	checkIsPeriodic bool // a periodic head check awaits its result; only such a check may double the interval

	state                *store.BlockState            // nil until the block is loaded
	queue                []*queueEntry                // placements that wait for a commit, oldest first
	byTicket             map[board.Ticket]*queueEntry // the entries of queue and sealedEntries
	uncommittedLowWaters map[uint8]uint64             // by shard, low-water marks raised since the last commit
	sealed               store.BlockCommit            // the content of the commit in flight
	sealedEntries        []*queueEntry                // the entries of sealed.Placements, in the same order

	snapshotVersion     uint64 // the block's version in its newest snapshot
	snapshotInFlight    bool   // WriteSnapshot has no answer yet
	snapshotEveryCommit bool   // the node is stopping, and a current snapshot speeds up the next start
	sinceSnapshot       int    // placements since the newest snapshot
	changedAtMs         int64  // time of the first placement since the newest snapshot; 0 if there is none

	dropped int      // how many placements the block has dropped
	out     []Effect // the effects of the current call
}

// queueEntry is a placement that the block has received but not committed yet.
type queueEntry struct {
	store.OutboxRecord
	from      string // address of the node that gets the confirmation
	noForward bool   // its delivery was forwarded once, and must not be forwarded again
}

// NewBlock returns the core of a block that still has to load.
func NewBlock(id board.BlockID, node partition.Node, rules *partition.Rules, random func() uint64) *Block {
	b := &Block{
		id:     id,
		node:   node,
		random: random,
		rules:  rules,
		// Answers for an earlier Block with this ID may still arrive. A random generation will not match theirs.
		generation: random(),
		headCheck:  partition.NewHeadCheck(random),
		commits:    partition.NewCommitter(store.Block(id), node, random),
	}
	b.reset()
	return b
}

// reset puts the block into the state before loading.
func (b *Block) reset() {
	b.commits.Reset()
	b.loaded = false
	b.loading = false
	b.state = nil

	b.queue = nil
	b.byTicket = map[board.Ticket]*queueEntry{}
	b.uncommittedLowWaters = map[uint8]uint64{}
	b.sealed = store.BlockCommit{}
	b.sealedEntries = nil

	b.snapshotVersion = 0
	b.snapshotInFlight = false
	b.sinceSnapshot = 0
	b.changedAtMs = 0
}

// Receive handles one message at wall time wallMs (Unix milliseconds) and returns what to do. The result is valid until
// the next call.
func (b *Block) Receive(wallMs int64, message Message) []Effect {
	b.dropEffects()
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
		if b.loaded { // otherwise advance starts the load, and blockLoaded publishes the images
			b.publishImages(thisNode)
		}
		if b.loaded && !m.SkipHeadCheck {
			b.emit(CheckHead{Block: b.id, Generation: b.generation})
		}
	case HeadChecked:
		b.headChecked(wallMs, m)
	case GetImages:
		if b.loaded {
			b.publishImages(m.From)
		}
	case GetTile:
		if b.loaded {
			m.Reply(b.tile(m.At))
		} else if len(b.tileRequests) < blockTileRequestsMax {
			b.tileRequests = append(b.tileRequests, m)
		} else {
			m.Reply(TileState{})
		}
	case SnapshotBlocks:
		b.snapshotEveryCommit = true
		b.startSnapshot()
	}
	b.advance(wallMs)
	return b.out
}

// Tick starts the snapshots, head checks and loads that are due.
func (b *Block) Tick(wallMs int64) []Effect {
	b.dropEffects()
	if b.changedAtMs != 0 && partition.Elapsed(wallMs, b.changedAtMs, snapshotAfterMs) {
		b.startSnapshot()
	}
	if b.loaded && b.node.Shared && b.headCheck.Due(wallMs) {
		b.headCheck.Reschedule(wallMs)
		b.checkIsPeriodic = true
		b.emit(CheckHead{Block: b.id, Generation: b.generation})
	}
	b.advance(wallMs)
	return b.out
}

// SetRules gives the block newer settings.
func (b *Block) SetRules(rules *partition.Rules) {
	if rules.Version() > b.rules.Version() {
		b.rules = rules
	}
}

// ID returns the block's ID.
func (b *Block) ID() board.BlockID { return b.id }

// Loaded reports whether the block has its state from the store.
func (b *Block) Loaded() bool { return b.loaded }

// Generation returns a number that grows each time the block reloads. Answers to an older generation are ignored.
func (b *Block) Generation() uint64 { return b.generation }

// Winner returns the address of the node that won the last conflict, or "" once the block is loaded again.
func (b *Block) Winner() string { return b.conflict.Winner }

// Dropped returns how many placements the block has dropped, for lack of room or because they belong to another block.
// Their shards retry them.
func (b *Block) Dropped() int { return b.dropped }

func (b *Block) emit(e Effect) { b.out = append(b.out, e) }

// dropEffects forgets the effects of the previous call. It zeroes them, or an idle block would keep its last images or
// snapshot in memory.
func (b *Block) dropEffects() {
	clear(b.out)
	b.out = b.out[:0]
}

// advance takes the next possible step: it loads the block, or asks for a store slot.
func (b *Block) advance(wallMs int64) {
	switch {
	case b.conflict.IsYielding(wallMs):
		// Leave the block to the winner of the conflict.
	case !b.loaded:
		if !b.loading && !partition.StillWaiting(wallMs, b.loadAtMs, partition.LoadRetryMs) {
			b.loading = true
			b.emit(LoadBlock{Block: b.id, Generation: b.generation})
		}
	case len(b.queue) > 0:
		// TryRequestSlot only notes that a slot is wanted. It returns false if a slot is requested already, or a commit
		// is in flight. The effect TakeSlot asks for the slot, which a later message grants.
		mustAsk := b.commits.TryRequestSlot()
		if mustAsk {
			b.emit(TakeSlot{Block: b.id})
		}
	}
}

// applyPlacements receives a delivery: a shard.Delivery, which this package calls ApplyPlacements. New placements are
// only queued here, and a later commit puts them on the board.
// A block that yields forwards the delivery, and a block that is not loaded defers it.
func (b *Block) applyPlacements(wallMs int64, m ApplyPlacements) {
	if b.conflict.IsYielding(wallMs) {
		if !m.NoForward {
			m.NoForward = true
			b.emit(ForwardPlacements{Address: b.conflict.Winner, Message: m})
			return
		}
		b.conflict.StopYielding() // forwarding the delivery a second time could cause a loop, so handle it here
	}
	if !b.loaded {
		if len(b.deferred) >= blockDeferredMax {
			b.dropped += len(m.Placements)
			return
		}
		b.deferred = append(b.deferred, m)
		return
	}
	b.queueOrConfirm(m)
}

// queueOrConfirm queues the placements with new tickets, and confirms the placements that are on the board already.
// It also adopts the delivery's low-water mark.
func (b *Block) queueOrConfirm(m ApplyPlacements) {
	tickets := b.state.Shard(uint8(m.Shard))
	if m.LowWater > tickets.LowWater {
		tickets.RaiseLowWater(m.LowWater)
		b.uncommittedLowWaters[uint8(m.Shard)] = m.LowWater
	}
	var results []shard.ConfirmedTicket
	for _, p := range m.Placements {
		if p.Ticket.Commit < tickets.LowWater {
			// This is a late repeat. The block has forgotten the ticket, and so cannot give its sequence number.
			results = append(results, shard.ConfirmedTicket{Ticket: p.Ticket, BelowLowWater: true})
			continue
		}
		if seen, ok := tickets.Seen[store.SeenTicket{Commit: p.Ticket.Commit, Index: p.Ticket.Index}]; ok {
			confirmed := shard.ConfirmedTicket{Ticket: p.Ticket, Sequence: seen.Sequence, Version: seen.Version}
			results = append(results, confirmed)
			continue
		}
		if entry := b.byTicket[p.Ticket]; entry != nil {
			// The placement is queued or in flight. Its shard may have moved, so confirm it to the latest sender.
			entry.from, entry.noForward = m.From, m.NoForward
			continue
		}
		if len(b.queue) >= blockQueueMax || p.At.Block() != b.id {
			b.dropped++
			continue
		}
		entry := &queueEntry{OutboxRecord: p, from: m.From, noForward: m.NoForward}
		b.queue = append(b.queue, entry)
		b.byTicket[p.Ticket] = entry
	}
	if len(results) > 0 {
		confirmed := shard.PlacementsConfirmed{Shard: m.Shard, Block: b.id, Results: results}
		b.emit(AnswerShard{To: m.From, Message: confirmed})
	}
}

// Sizes of the parts of an encoded commit, in bytes.
const (
	headerBytesMax    = 16
	lowWaterBytesMax  = 16
	placementSizeHint = 80 // enough for nearly every placement
)

// slotGranted uses a slot for the next commit, or returns the slot if the block cannot commit now.
func (b *Block) slotGranted(wallMs int64) {
	wanted := b.commits.WantsSlot
	b.commits.WantsSlot = false
	if !wanted || !b.loaded || len(b.queue) == 0 || b.conflict.IsYielding(wallMs) {
		b.emit(DropSlot{})
		return
	}
	b.commitQueued()
}

// commitQueued seals and sends a commit with as many queued placements as fit. This is where placements get their
// sequence numbers.
func (b *Block) commitQueued() {
	freeBytes := store.CommitRowBytesMax - headerBytesMax - lowWaterBytesMax*len(b.uncommittedLowWaters)
	count := min(len(b.queue), store.CommitRowsMax, freeBytes/store.PlacementBytesMax)
	commit := store.BlockCommit{LowWaters: b.takeLowWaters(), Placements: make([]board.Placement, 0, count)}
	version := b.commits.Version + 1
	var countInChunk [board.BlockChunks]uint64
	placedInCommit := make(map[board.Point]bool, count)
	for _, entry := range b.queue[:count] {
		chunk := entry.At.Chunk().IndexInBlock()
		countInChunk[chunk]++
		p := b.placement(entry, countInChunk[chunk])
		if placedInCommit[entry.At] {
			p.PreviousVersion = version // the tile's previous placement is in this same commit
		}
		placedInCommit[entry.At] = true
		commit.Placements = append(commit.Placements, p)
	}
	b.sealed = commit
	b.sealedEntries = b.queue[:count:count]
	b.queue = b.queue[count:]
	sizeHint := lowWaterBytesMax*len(commit.LowWaters) + (count+1)*placementSizeHint // +1 leaves room for the header
	buffer := make([]byte, 0, sizeHint)
	rows := []store.Row{{Value: commit.AppendTo(buffer)}}
	b.emit(MakeCommit{Block: b.id, Commit: b.commits.Seal(b.rules.Version(), nil, rows)})
}

// takeLowWaters removes and returns the uncommitted low-water marks. They are sorted by shard, so that equal commits
// have equal bytes.
func (b *Block) takeLowWaters() []store.LowWater {
	lowWaters := make([]store.LowWater, 0, len(b.uncommittedLowWaters))
	for shard := range uint8(board.Shards) {
		if lowWater, ok := b.uncommittedLowWaters[shard]; ok {
			lowWaters = append(lowWaters, store.LowWater{Shard: shard, Commit: lowWater})
		}
	}
	clear(b.uncommittedLowWaters)
	return lowWaters
}

// placement returns the journal record for an entry. In the next commit, the entry is the nth placement of its chunk,
// counting from 1.
func (b *Block) placement(entry *queueEntry, nth uint64) board.Placement {
	p := board.Placement{
		Chunk:           entry.At.Chunk(),
		Tile:            uint16(entry.At.Tile()),
		Colour:          entry.Colour,
		Kind:            entry.Kind,
		User:            entry.User,
		Turn:            entry.Turn,
		Nonce:           entry.Nonce,
		AtMs:            entry.AtMs,
		SettingsVersion: entry.SettingsVersion,
		Node:            entry.Node,
		Ticket:          entry.Ticket,
		UserPrevious:    entry.UserPrevious,
		Sequence:        nth,
	}
	if c := b.state.Chunks[p.Chunk.IndexInBlock()]; c != nil { // the chunk has earlier placements
		p.Sequence = c.Sequence + nth
		p.PreviousVersion = c.Versions.At(int(p.Tile))
	}
	return p
}

func (b *Block) commitDone(wallMs int64, m CommitDone) {
	sent := b.commits.InFlight // Result clears InFlight
	switch b.commits.Result(m.Attempt, m.Result) {
	case partition.OutcomeCommitted:
		b.committed(wallMs, sent.Rows[0].Value)
	case partition.OutcomeConflict:
		b.lostConflict(wallMs, m.Result.Head)
	case partition.OutcomeNone: // keep waiting
	}
}

// committed updates the state after the store has accepted the commit. It publishes and confirms the placements, and
// starts a snapshot if one is due. journalRow is the encoded commit.
func (b *Block) committed(wallMs int64, journalRow []byte) {
	if err := b.state.Apply(b.commits.Version, &b.sealed); err != nil {
		panic(err) // a bug: the commit does not follow from the state
	}
	// Publish before confirming. Jobs read tiles from the feed, so the feed must have every placement that a shard
	// counts as done.
	committed := Committed{Block: b.id, Version: b.commits.Version, Tiles: publishedTiles(b.sealed.Placements)}
	b.emit(Publish{Message: committed, JournalRow: journalRow})
	b.confirmSealed()
	b.headCheck.RecordCommit(wallMs, b.node.Shared)
	b.sinceSnapshot += len(b.sealedEntries)
	b.startSnapshotTimer(wallMs)
	b.sealedEntries, b.sealed = nil, store.BlockCommit{}
	if b.sinceSnapshot >= snapshotAfterPlacements || b.snapshotEveryCommit {
		b.startSnapshot()
	}
}

// confirmSealed tells the shards that the placements of the last commit are on the board.
func (b *Block) confirmSealed() {
	var answers []AnswerShard // one per shard; few enough for a linear search
	for n, entry := range b.sealedEntries {
		delete(b.byTicket, entry.Ticket)
		shardIndex := int(entry.Ticket.Shard)
		i := slices.IndexFunc(answers, func(a AnswerShard) bool {
			return a.To == entry.from && a.Message.Shard == shardIndex
		})
		if i < 0 {
			i = len(answers)
			confirmed := shard.PlacementsConfirmed{Shard: shardIndex, Block: b.id}
			answers = append(answers, AnswerShard{To: entry.from, Message: confirmed})
		}
		answers[i].Message.Results = append(answers[i].Message.Results, shard.ConfirmedTicket{
			Ticket: entry.Ticket, Sequence: b.sealed.Placements[n].Sequence, Version: b.commits.Version,
		})
	}
	for _, e := range answers {
		b.emit(e)
	}
}

func publishedTiles(placements []board.Placement) []PublishedTile {
	tiles := make([]PublishedTile, len(placements))
	for i := range placements {
		p := &placements[i]
		tiles[i] = PublishedTile{
			Chunk: p.Chunk, Tile: p.Tile, Colour: p.Colour, Kind: p.Kind, Sequence: p.Sequence, User: p.User,
		}
	}
	return tiles
}

func (b *Block) tile(p board.Point) TileState {
	c := b.state.Chunks[p.Chunk().IndexInBlock()]
	if c == nil {
		return TileState{OK: true}
	}
	return TileState{OK: true, Colour: c.Tiles[p.Tile()], Version: c.Versions.At(p.Tile())}
}
