package region

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/internal/partition"
	"github.com/placed-board/placed/actors/shard"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const alice = board.UserID("alice")

// blockFixture is the core of block (0,0) on a store that answers when the test says so.
type blockFixture struct {
	t     *testing.T
	block *Block
	store *mem.Data
	nowMs int64
	rules *partition.Rules
	turn  uint64
}

func newBlockFixture(t *testing.T) *blockFixture {
	f := &blockFixture{t: t, store: mem.NewData(), nowMs: coretest.StartMs, rules: coretest.Rules(nil, nil)}
	f.restart(coretest.NodeA)
	return f
}

func (f *blockFixture) restart(node partition.Node) []Effect {
	f.block = NewBlock(0, node, f.rules, coretest.Random())
	return f.load(f.send(EnsureLoaded{}))
}

func (f *blockFixture) load(effects []Effect) []Effect {
	f.t.Helper()
	e := coretest.One[LoadBlock](f.t, effects)
	state := store.NewBlockState()
	for _, entry := range f.store.Journal(store.Block(0), 1) {
		c, err := store.DecodeBlockCommit(entry.Value)
		if err == nil {
			err = state.Apply(entry.Version, &c)
		}
		if err != nil {
			f.t.Fatal(err)
		}
	}
	return f.send(BlockLoaded{Generation: e.Generation, Head: f.store.Head(store.Block(0)), State: state})
}

func (f *blockFixture) send(m Message) []Effect {
	return slices.Clone(f.block.Receive(f.nowMs, m))
}

// pending returns a placement that shard 7 has recorded in the given commit.
func (f *blockFixture) pending(commit uint64, index int, at board.Point, colour board.Colour) store.OutboxRecord {
	f.turn++
	return store.OutboxRecord{
		Ticket: board.Ticket{Shard: 7, Commit: commit, Index: uint16(index)}, User: alice, Turn: f.turn, Nonce: f.turn, At: at, Colour: colour,
		AtMs: f.nowMs, SettingsVersion: 1, Node: 1,
	}
}

func (f *blockFixture) place(lowWater uint64, placements ...store.OutboxRecord) []Effect {
	return f.send(ApplyPlacements{Shard: 7, LowWater: lowWater, Placements: placements, From: coretest.NodeB.Address})
}

func (f *blockFixture) seal() *store.Commit {
	f.t.Helper()
	return coretest.One[MakeCommit](f.t, f.send(SlotGranted{})).Commit
}

func (f *blockFixture) apply(c *store.Commit) []Effect {
	return f.send(CommitDone{Attempt: c.Head.Attempt, Result: f.store.Commit(c)})
}

func (f *blockFixture) commit() []Effect {
	f.t.Helper()
	return f.apply(f.seal())
}

// last returns the newest entry of the journal.
func (f *blockFixture) last() store.BlockCommit {
	f.t.Helper()
	entries := f.store.Journal(store.Block(0), f.store.Head(store.Block(0)).Version)
	c, err := store.DecodeBlockCommit(entries[0].Value)
	if err != nil {
		f.t.Fatal(err)
	}
	return c
}

var tile = board.Point{X: 3, Y: 4}

func TestBlockAppliesTicketsOnce(t *testing.T) {
	f := newBlockFixture(t)
	a, b := f.pending(5, 0, tile, 1), f.pending(5, 1, board.Point{X: 60, Y: 4}, 2)
	coretest.One[TakeSlot](t, f.place(5, a, b))
	coretest.None[AnswerShard](t, f.place(5, a)) // already queued
	effects := f.commit()
	answer := coretest.One[AnswerShard](t, effects)
	want := []shard.ConfirmedTicket{{Ticket: a.Ticket, Sequence: 1, Version: 1}, {Ticket: b.Ticket, Sequence: 1, Version: 1}}
	if answer.To != coretest.NodeB.Address || answer.Message.Shard != 7 || !slices.Equal(answer.Message.Results, want) {
		t.Fatalf("got %+v, want %+v for shard 7 on node B", answer, want)
	}
	if p := coretest.One[Publish](t, effects).Message; p.Version != 1 || len(p.Tiles) != 2 || p.Tiles[0] != (PublishedTile{Chunk: 0, Tile: uint16(tile.Tile()), Colour: 1, Sequence: 1, User: a.User}) {
		t.Fatalf("published %+v, want both tiles at version 1", p)
	}
	if again := coretest.One[AnswerShard](t, f.place(5, a)); !slices.Equal(again.Message.Results, want[:1]) {
		t.Fatalf("a duplicate got %+v, want %+v", again, want[:1])
	}
	if c := f.last(); len(c.LowWaters) != 1 || c.LowWaters[0] != (store.LowWater{Shard: 7, Commit: 5}) {
		t.Fatalf("low-water marks %+v, want 5 for shard 7", c.LowWaters)
	}

	results := coretest.One[AnswerShard](t, f.place(6, a)).Message.Results
	if len(results) != 1 || !results[0].BelowLowWater || results[0].Ticket != a.Ticket {
		t.Fatalf("got %+v, want BelowLowWater", results)
	}
	if coretest.One[AnswerShard](t, f.place(1, a)); f.block.state.Shard(7).LowWater != 6 {
		t.Fatal("a late message lowered the low-water mark")
	}

	// A new owner recognises the same tickets.
	f.place(6, f.pending(6, 0, tile, 3))
	f.commit()
	f.restart(coretest.NodeB)
	if again := coretest.One[AnswerShard](t, f.place(1, a, f.pending(6, 0, tile, 3))).Message.Results; !again[0].BelowLowWater || again[1].Sequence != 2 {
		t.Fatalf("after a takeover: got %+v, want both tickets recognised", again)
	}
}

func TestBlockOrdersPlacements(t *testing.T) {
	f := newBlockFixture(t)
	f.place(1, f.pending(1, 0, tile, 1))
	f.commit()
	f.place(1, f.pending(2, 0, tile, 2), f.pending(2, 1, board.Point{X: 70, Y: 70}, 3), f.pending(2, 2, tile, 4), f.pending(2, 3, board.Point{X: 5, Y: 5}, 5))
	f.commit()
	var got [][3]uint64 // chunk, sequence, previous version
	for _, p := range f.last().Placements {
		got = append(got, [3]uint64{uint64(p.Chunk), p.Sequence, p.PreviousVersion})
	}
	far := uint64(board.Point{X: 70, Y: 70}.Chunk())
	want := [][3]uint64{{0, 2, 1}, {far, 1, 0}, {0, 3, 2}, {0, 4, 0}}
	if !slices.Equal(got, want) {
		t.Fatalf("placements %v, want %v", got, want)
	}
	known := TileState{}
	f.send(GetTile{At: tile, Reply: func(k TileState) { known = k }})
	if known != (TileState{OK: true, Colour: 4, Version: 2}) {
		t.Errorf("got %+v, want colour 4 at version 2", known)
	}
}

func TestBlockCommitStaysInItsBounds(t *testing.T) {
	f := newBlockFixture(t)
	long := board.UserID(strings.Repeat("x", board.UserBytesMax))
	for commit := range uint64(40) {
		var placements []store.OutboxRecord
		for i := range 10 {
			c := f.pending(1<<40+commit, i, tile, 1)
			c.User, c.Nonce, c.Node = long, 1<<63, 1<<63+commit
			placements = append(placements, c)
		}
		f.place(1<<40, placements...)
	}
	for sum := 0; sum < 400; {
		c := f.seal()
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		f.apply(c)
		n := len(f.last().Placements)
		if n == 0 || n > store.CommitRowsMax {
			t.Fatalf("%d placements in a commit", n)
		}
		sum += n
	}
	var many []store.OutboxRecord
	for i := range blockQueueMax + 10 {
		many = append(many, f.pending(1<<41, i, tile, 1))
	}
	if f.place(1, many...); len(f.block.queue) != blockQueueMax {
		t.Errorf("%d placements are queued, want %d", len(f.block.queue), blockQueueMax)
	}
	f = newBlockFixture(t)
	coretest.None[TakeSlot](t, f.place(1, f.pending(1, 0, board.Point{X: 100, Y: 0}, 1))) // a tile of another block
}

func TestBlockSnapshots(t *testing.T) {
	place := func(f *blockFixture, n int) []Effect {
		var placements []store.OutboxRecord
		for i := range n {
			placements = append(placements, f.pending(f.turn+1, i, tile, board.Colour(i%16)))
		}
		f.place(1, placements...)
		return f.commit()
	}
	t.Run("counting the placements of earlier owners", func(t *testing.T) {
		f := newBlockFixture(t)
		for range snapshotAfterPlacements - 1 {
			place(f, 1)
		}
		f.restart(coretest.NodeB)
		coretest.One[WriteSnapshot](t, place(f, 1))
	})
	t.Run("after a number of placements", func(t *testing.T) {
		f := newBlockFixture(t)
		for sum := 200; sum < snapshotAfterPlacements; sum += 200 {
			coretest.None[WriteSnapshot](t, place(f, 200))
		}
		e := coretest.One[WriteSnapshot](t, place(f, 200))
		state, err := store.DecodeBlockState(e.Snapshot.Data)
		if err != nil || state.Version != f.block.state.Version || e.Snapshot.Version != state.Version {
			t.Fatalf("snapshot of version %d: %v", e.Snapshot.Version, err)
		}
		coretest.None[WriteSnapshot](t, f.send(SnapshotBlocks{})) // one is being written
		if f.block.Flushed() {
			t.Error("Flushed = true before the snapshot is written")
		}
		f.send(SnapshotDone{Version: e.Snapshot.Version})
		if !f.block.Flushed() {
			t.Error("Flushed = false after the snapshot is written")
		}
		coretest.None[WriteSnapshot](t, f.send(SnapshotBlocks{})) // nothing has changed
	})
	t.Run("after a time", func(t *testing.T) {
		f := newBlockFixture(t)
		place(f, 1)
		f.nowMs += snapshotAfterMs - 1
		coretest.None[WriteSnapshot](t, f.block.Tick(f.nowMs))
		f.nowMs++
		e := coretest.One[WriteSnapshot](t, f.block.Tick(f.nowMs))
		coretest.None[WriteSnapshot](t, f.block.Tick(f.nowMs+snapshotAfterMs))
		f.send(SnapshotDone{Version: e.Snapshot.Version, Failed: true})
		coretest.None[WriteSnapshot](t, f.block.Tick(f.nowMs+snapshotAfterMs-1))
		coretest.One[WriteSnapshot](t, f.block.Tick(f.nowMs+snapshotAfterMs)) // it failed, so it is retried
	})
	t.Run("after replaying the journal", func(t *testing.T) {
		f := newBlockFixture(t)
		place(f, 1)
		f.restart(coretest.NodeA)
		coretest.One[WriteSnapshot](t, f.block.Tick(f.nowMs+snapshotAfterMs))
	})
	t.Run("on request", func(t *testing.T) {
		f := newBlockFixture(t)
		place(f, 1)
		f.place(1, f.pending(9, 0, tile, 1))
		c := f.seal()
		e := coretest.One[WriteSnapshot](t, f.send(SnapshotBlocks{}))
		f.send(SnapshotDone{Version: e.Snapshot.Version})
		coretest.One[WriteSnapshot](t, f.apply(c)) // including the commit that was in flight
		coretest.None[WriteSnapshot](t, newBlockFixture(t).send(SnapshotBlocks{}))
	})
}

func TestBlockLoads(t *testing.T) {
	f := newBlockFixture(t)
	f.place(1, f.pending(1, 0, tile, 9))
	f.commit()
	f.block = NewBlock(0, coretest.NodeA, f.rules, coretest.Random())
	load := f.place(1, f.pending(2, 0, tile, 8)) // waits until the block is loaded
	var known []TileState
	for range blockTileRequestsMax + 1 {
		f.send(GetTile{At: tile, Reply: func(k TileState) { known = append(known, k) }})
	}
	if len(known) != 1 || known[0].OK {
		t.Fatalf("beyond %d requests: got %+v, want one failure", blockTileRequestsMax, known)
	}
	for range blockDeferredMax {
		f.place(1, f.pending(3, 0, tile, 7))
	}
	if len(f.block.deferred) != blockDeferredMax {
		t.Fatalf("%d messages are deferred, want blockDeferredMax", len(f.block.deferred))
	}
	effects := f.load(load)
	if images := coretest.One[PublishImages](t, effects).Message; len(images.Chunks) != 1 || images.Chunks[0].Sequence != 1 || images.Chunks[0].Tiles[tile.Tile()] != 9 {
		t.Fatalf("got %+v, want one chunk with the stored tile", images)
	}
	coretest.One[TakeSlot](t, effects)
	if last := known[len(known)-1]; len(known) != blockTileRequestsMax+1 || !last.OK || last.Colour != 9 {
		t.Fatalf("got %d answers ending with %+v, want one for each request and colour 9", len(known), last)
	}
	coretest.One[PublishImages](t, f.send(GetImages{}))

	t.Run("it waits for newer settings and for the store", func(t *testing.T) {
		b := NewBlock(0, coretest.NodeA, f.rules, coretest.Random())
		e := coretest.One[LoadBlock](t, b.Receive(f.nowMs, EnsureLoaded{}))
		newer := BlockLoaded{Generation: e.Generation, Head: store.Head{Owner: store.Owner{SettingsVersion: 2}}, State: store.NewBlockState()}
		coretest.None[LoadBlock](t, b.Receive(f.nowMs, newer))
		coretest.One[LoadBlock](t, b.Tick(f.nowMs+partition.LoadRetryMs))
		coretest.None[LoadBlock](t, b.Receive(f.nowMs+partition.LoadRetryMs, BlockLoaded{Generation: e.Generation, Failed: true}))
		coretest.One[LoadBlock](t, b.Tick(f.nowMs+2*partition.LoadRetryMs))
		b.SetRules(coretest.Rules(f.rules, nil))
		if b.Receive(f.nowMs, BlockLoaded{Generation: e.Generation - 1, State: store.NewBlockState()}); b.loaded {
			t.Fatal("an answer to an earlier generation was accepted")
		}
		if b.Receive(f.nowMs, newer); !b.loaded {
			t.Error("not loaded although the settings have arrived")
		}
	})
}

// Most blocks of a large board are idle after their load. Their images would be one more copy of the board.
func TestIdleBlockKeepsNoEffects(t *testing.T) {
	f := newBlockFixture(t)
	f.send(GetImages{})
	effects := f.block.Tick(f.nowMs)
	for _, effect := range effects[len(effects):cap(effects)] {
		if effect != nil {
			t.Errorf("the block keeps a %T", effect)
		}
	}
}
