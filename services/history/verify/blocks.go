package verify

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/store"
)

// lostCommitsAdvice ends each violation which shows that a journal was once longer.
const lostCommitsAdvice = ". The store has lost commits: see placed revive --help"

// blockCheck replays the journals of blocks, one after the other.
type blockCheck struct {
	store  store.Store
	served ServedChunk // may be nil
	report *report

	commitUsers map[board.UserID]bool // the users of the current commit; checkUserLinks reuses it

	// What was skipped.
	chunksUnserved   int
	journalsCutShort int
}

// check replays one journal. On the way, it compares the block with its snapshot, and with what the node serves.
func (c *blockCheck) check(ctx context.Context, block board.BlockID) error {
	served := c.readServed(block)
	snapshot, hasSnapshot, err := c.readSnapshot(ctx, block)
	if err != nil {
		return err
	}
	state := store.NewBlockState()
	for commit, err := range store.Commits(ctx, c.store, block, 1) {
		if err != nil {
			return err
		}
		c.report.Commits++
		c.report.Placements += uint64(len(commit.Placements))
		c.checkTileLinks(state, &commit)
		c.checkUserLinks(block, &commit)
		if err := c.apply(state, &commit, served); err != nil {
			c.report.addViolation("I4", "%v", err)
			c.journalsCutShort++
			return nil // the rest cannot be replayed
		}
		if hasSnapshot && snapshot.Version == state.Version {
			c.compareSnapshot(block, snapshot, state)
			hasSnapshot = false
		}
	}
	if hasSnapshot {
		c.report.addViolation("I6", "%v: the snapshot of version %d is ahead of the journal's %d%s",
			store.Block(block), snapshot.Version, state.Version, lostCommitsAdvice)
	}
	for i, chunk := range served {
		if chunk.toCompare {
			c.report.addViolation("I5", "chunk %d: served at sequence %d, which the journal does not reach",
				block.Chunk(i), chunk.sequence)
		}
	}
	return nil
}

// checkTileLinks checks that each placement of a commit links to the previous one of its tile.
// It also checks that the writes of jobs are in no user's history. state is the block before the commit.
func (c *blockCheck) checkTileLinks(state *store.BlockState, commit *store.JournalCommit) {
	type tileKey struct {
		chunk board.ChunkID
		tile  uint16
	}
	inCommit := map[tileKey]bool{}
	for i := range commit.Placements {
		p := &commit.Placements[i]
		key := tileKey{chunk: p.Chunk, tile: p.Tile}
		var want uint64
		if chunk := state.Chunks[p.Chunk.IndexInBlock()]; chunk != nil {
			want = chunk.Versions.At(int(p.Tile))
		}
		if inCommit[key] {
			want = commit.Version
		}
		inCommit[key] = true
		if p.PreviousVersion != want {
			c.report.addViolation("I6", "chunk %d tile %d sequence %d: previous version %d, want %d",
				p.Chunk, p.Tile, p.Sequence, p.PreviousVersion, want)
		}
		if !history.InUserHistory(p) && p.UserPrevious.Version != 0 {
			c.report.addViolation("I6", "chunk %d sequence %d: a placement of kind %v is in a user's history",
				p.Chunk, p.Sequence, p.Kind)
		}
	}
}

// checkUserLinks checks a commit that has several placements of one user, as imports do.
// Each of them but the first must link to this commit itself.
// A link to another commit could make the user's history loop. The later userChain cannot detect that.
func (c *blockCheck) checkUserLinks(block board.BlockID, commit *store.JournalCommit) {
	if len(commit.Placements) < 2 {
		return
	}
	clear(c.commitUsers)
	thisCommit := board.CommitRef{Block: block, Version: commit.Version}
	for i := range commit.Placements {
		p := &commit.Placements[i]
		if !history.InUserHistory(p) {
			continue
		}
		linksElsewhere := p.UserPrevious.Version != 0 && p.UserPrevious != thisCommit
		if c.commitUsers[p.User] && linksElsewhere {
			c.report.addViolation("I6",
				"user %q: %v commit %d has two of the user's placements, and another commit's between them",
				p.User, store.Block(block), commit.Version)
		}
		c.commitUsers[p.User] = true
	}
}

// apply replays one commit. It fails if a sequence number is out of order.
// It applies one placement at a time, so that a served chunk can be compared at any sequence.
func (c *blockCheck) apply(state *store.BlockState, commit *store.JournalCommit, served *servedChunks) error {
	for i := range commit.Placements {
		p := &commit.Placements[i]
		c.checkTicket(state, p)
		single := store.BlockCommit{Placements: commit.Placements[i : i+1]}
		state.Version = commit.Version - 1 // Apply accepts only the next version
		if err := state.Apply(commit.Version, &single); err != nil {
			return err
		}
		c.compareServed(served, p, state)
	}
	for _, mark := range commit.LowWaters {
		state.Shard(mark.Shard).RaiseLowWater(mark.Commit)
	}
	state.Version = commit.Version
	return nil
}

// checkTicket checks that the block has not applied a placement's ticket before.
// The block forgets the tickets below a shard's low-water mark, but must not apply them any more.
func (c *blockCheck) checkTicket(state *store.BlockState, p *board.Placement) {
	ticket := p.Ticket
	shard := state.Shards[ticket.Shard]
	if p.Kind == board.KindImport || shard == nil { // imports have no ticket
		return
	}
	_, seen := shard.Seen[store.SeenTicket{Commit: ticket.Commit, Index: ticket.Index}]
	if seen || ticket.Commit < shard.LowWater {
		c.report.addViolation("I3", "ticket (%d, %d, %d) is on the board twice",
			ticket.Shard, ticket.Commit, ticket.Index)
	}
}

// chunkAsServed is a chunk as the node served it before its block's journal was read.
type chunkAsServed struct {
	toCompare bool // the chunk has placements, and the replay has not reached its sequence yet
	sequence  uint64
	tiles     *board.Tiles
}

type servedChunks [board.BlockChunks]chunkAsServed

func (c *blockCheck) readServed(block board.BlockID) *servedChunks {
	var chunks servedChunks
	if c.served == nil {
		return &chunks
	}
	for i := range chunks {
		sequence, tiles, ok := c.served(block.Chunk(i))
		if !ok {
			c.chunksUnserved++
		}
		chunks[i] = chunkAsServed{toCompare: ok && sequence > 0, sequence: sequence, tiles: tiles}
	}
	return &chunks
}

// compareServed compares a placement's chunk with what was served, if the placement has the served sequence.
func (c *blockCheck) compareServed(served *servedChunks, p *board.Placement, state *store.BlockState) {
	index := p.Chunk.IndexInBlock()
	chunk := &served[index]
	if !chunk.toCompare || chunk.sequence != p.Sequence {
		return
	}
	chunk.toCompare = false
	if chunk.tiles == nil || *chunk.tiles != state.Chunks[index].Tiles {
		c.report.addViolation("I5", "chunk %d: what is served differs from the journal at sequence %d",
			p.Chunk, p.Sequence)
	}
}

// readSnapshot returns the newest snapshot of a block. ok is false if there is none, or if it is damaged.
func (c *blockCheck) readSnapshot(
	ctx context.Context, block board.BlockID,
) (snapshot *store.BlockState, ok bool, err error) {
	stored, err := c.store.Snapshot(ctx, block, math.MaxUint64)
	if errors.Is(err, store.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	snapshot, err = store.DecodeBlockState(stored.Data)
	if errors.Is(err, store.ErrFormat) { // this release cannot read it, which does not make it wrong
		return nil, false, fmt.Errorf("snapshot of version %d: %w", stored.Version, err)
	}
	if err != nil || snapshot.Version != stored.Version {
		c.report.addViolation("I6", "%v: the snapshot of version %d does not decode: %v",
			store.Block(block), stored.Version, err)
		return nil, false, nil
	}
	return snapshot, true, nil
}

// compareSnapshot compares the chunks of a snapshot with those of the replay.
// It ignores low-water marks and tickets, because messages can raise the marks before a commit does.
func (c *blockCheck) compareSnapshot(block board.BlockID, snapshot, replayed *store.BlockState) {
	for i, got := range snapshot.Chunks {
		want := replayed.Chunks[i]
		if got == nil && want == nil {
			continue
		}
		if got == nil || want == nil || !got.Equal(want) {
			c.report.addViolation("I6", "%v: the snapshot of version %d differs from the journal in chunk %d",
				store.Block(block), snapshot.Version, block.Chunk(i))
		}
	}
}
