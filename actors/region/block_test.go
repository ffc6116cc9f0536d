package region

import (
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/actors/internal/coretest"
	"github.com/placed-board/placed/actors/partition"
	"github.com/placed-board/placed/actors/user"
	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

const alice = board.UserID("alice")

// blockRig is the core of block (0,0) on a store that answers when the test says so.
type blockRig struct {
	t     *testing.T
	block *Block
	store *mem.Core
	nowMs int64
	rules *partition.Rules
	turn  uint64
}

func newBlockRig(t *testing.T) *blockRig {
	r := &blockRig{t: t, store: mem.NewCore(), nowMs: coretest.StartMs, rules: coretest.Rules(nil, nil)}
	r.restart(coretest.NodeA)
	return r
}

func (r *blockRig) restart(node partition.Node) []Effect {
	r.block = NewBlock(0, node, r.rules, coretest.Random())
	return r.load(r.send(EnsureLoaded{}))
}

func (r *blockRig) load(effects []Effect) []Effect {
	r.t.Helper()
	e := coretest.One[LoadBlock](r.t, effects)
	state := store.NewBlockState()
	for _, entry := range r.store.Journal(store.Block(0), 1) {
		c, err := store.DecodeBlockCommit(entry.Value)
		if err == nil {
			err = state.Apply(entry.Version, &c)
		}
		if err != nil {
			r.t.Fatal(err)
		}
	}
	return r.send(BlockLoaded{Generation: e.Generation, Head: r.store.Head(store.Block(0)), State: state})
}

func (r *blockRig) send(m Message) []Effect {
	return slices.Clone(r.block.Receive(r.nowMs, m))
}

// pending returns a placement that shard 7 has recorded in the given commit.
func (r *blockRig) pending(commit uint64, index int, at board.Point, colour board.Colour) store.Pending {
	r.turn++
	return store.Pending{
		Ticket: board.Ticket{Shard: 7, Commit: commit, Index: uint16(index)}, User: alice, Turn: r.turn, Nonce: r.turn, At: at, Colour: colour,
		AtMs: r.nowMs, SettingsVersion: 1, Node: 1,
	}
}

func (r *blockRig) place(lowWater uint64, placements ...store.Pending) []Effect {
	return r.send(ApplyPlacements{Shard: 7, LowWater: lowWater, Placements: placements, From: coretest.NodeB.Address})
}

func (r *blockRig) seal() *store.Commit {
	r.t.Helper()
	return coretest.One[MakeCommit](r.t, r.send(SlotGranted{})).Commit
}

func (r *blockRig) apply(c *store.Commit) []Effect {
	return r.send(CommitDone{Attempt: c.Head.Attempt, Result: r.store.Commit(c)})
}

func (r *blockRig) commit() []Effect {
	r.t.Helper()
	return r.apply(r.seal())
}

// last returns the newest entry of the journal.
func (r *blockRig) last() store.BlockCommit {
	r.t.Helper()
	entries := r.store.Journal(store.Block(0), r.store.Head(store.Block(0)).Version)
	c, err := store.DecodeBlockCommit(entries[0].Value)
	if err != nil {
		r.t.Fatal(err)
	}
	return c
}

var tile = board.Point{X: 3, Y: 4}

func TestBlockAppliesTicketsOnce(t *testing.T) {
	r := newBlockRig(t)
	a, b := r.pending(5, 0, tile, 1), r.pending(5, 1, board.Point{X: 60, Y: 4}, 2)
	coretest.One[TakeSlot](t, r.place(5, a, b))
	coretest.None[AnswerShard](t, r.place(5, a)) // already queued
	effects := r.commit()
	answer := coretest.One[AnswerShard](t, effects)
	want := []user.ConfirmedTicket{{Ticket: a.Ticket, Sequence: 1, Version: 1}, {Ticket: b.Ticket, Sequence: 1, Version: 1}}
	if answer.To != coretest.NodeB.Address || answer.Message.Shard != 7 || !slices.Equal(answer.Message.Results, want) {
		t.Fatalf("got %+v, want %+v for shard 7 on node B", answer, want)
	}
	if p := coretest.One[Publish](t, effects).Message; p.Version != 1 || len(p.Tiles) != 2 || p.Tiles[0] != (PublishedTile{Chunk: 0, Tile: uint16(tile.Tile()), Colour: 1, Sequence: 1, User: a.User}) {
		t.Fatalf("published %+v, want both tiles at version 1", p)
	}
	if again := coretest.One[AnswerShard](t, r.place(5, a)); !slices.Equal(again.Message.Results, want[:1]) {
		t.Fatalf("a duplicate got %+v, want %+v", again, want[:1])
	}
	if c := r.last(); len(c.LowWaters) != 1 || c.LowWaters[0] != (store.LowWater{Shard: 7, Commit: 5}) {
		t.Fatalf("low-water marks %+v, want 5 for shard 7", c.LowWaters)
	}

	settled := coretest.One[AnswerShard](t, r.place(6, a)).Message.Results
	if len(settled) != 1 || !settled[0].BelowLowWater || settled[0].Ticket != a.Ticket {
		t.Fatalf("got %+v, want BelowLowWater", settled)
	}
	if coretest.One[AnswerShard](t, r.place(1, a)); r.block.state.Shard(7).LowWater != 6 {
		t.Fatal("a late message lowered the low-water mark")
	}

	// A new owner recognises the same tickets.
	r.place(6, r.pending(6, 0, tile, 3))
	r.commit()
	r.restart(coretest.NodeB)
	if again := coretest.One[AnswerShard](t, r.place(1, a, r.pending(6, 0, tile, 3))).Message.Results; !again[0].BelowLowWater || again[1].Sequence != 2 {
		t.Fatalf("after a takeover: got %+v, want both tickets recognised", again)
	}
}

func TestBlockOrdersPlacements(t *testing.T) {
	r := newBlockRig(t)
	r.place(1, r.pending(1, 0, tile, 1))
	r.commit()
	r.place(1, r.pending(2, 0, tile, 2), r.pending(2, 1, board.Point{X: 70, Y: 70}, 3), r.pending(2, 2, tile, 4), r.pending(2, 3, board.Point{X: 5, Y: 5}, 5))
	r.commit()
	var got [][3]uint64 // chunk, sequence, previous version
	for _, p := range r.last().Placements {
		got = append(got, [3]uint64{uint64(p.Chunk), p.Sequence, p.PreviousVersion})
	}
	far := uint64(board.Point{X: 70, Y: 70}.Chunk())
	want := [][3]uint64{{0, 2, 1}, {far, 1, 0}, {0, 3, 2}, {0, 4, 0}}
	if !slices.Equal(got, want) {
		t.Fatalf("placements %v, want %v", got, want)
	}
	known := TileState{}
	r.send(GetTile{At: tile, Reply: func(k TileState) { known = k }})
	if known != (TileState{OK: true, Colour: 4, Version: 2}) {
		t.Errorf("got %+v, want colour 4 at version 2", known)
	}
}

func TestBlockCommitStaysInItsBounds(t *testing.T) {
	r := newBlockRig(t)
	long := board.UserID(strings.Repeat("x", board.UserBytesMax))
	for commit := range uint64(40) {
		var placements []store.Pending
		for i := range 10 {
			c := r.pending(1<<40+commit, i, tile, 1)
			c.User, c.Nonce, c.Node = long, 1<<63, 1<<63+commit
			placements = append(placements, c)
		}
		r.place(1<<40, placements...)
	}
	for sum := 0; sum < 400; {
		c := r.seal()
		if err := c.Validate(); err != nil {
			t.Fatal(err)
		}
		r.apply(c)
		n := len(r.last().Placements)
		if n == 0 || n > store.CommitRowsMax {
			t.Fatalf("%d placements in a commit", n)
		}
		sum += n
	}
	var many []store.Pending
	for i := range blockQueueMax + 10 {
		many = append(many, r.pending(1<<41, i, tile, 1))
	}
	if r.place(1, many...); len(r.block.queue) != blockQueueMax {
		t.Errorf("%d placements are queued, want %d", len(r.block.queue), blockQueueMax)
	}
	r = newBlockRig(t)
	coretest.None[TakeSlot](t, r.place(1, r.pending(1, 0, board.Point{X: 100, Y: 0}, 1))) // a tile of another block
}

func TestBlockSnapshots(t *testing.T) {
	place := func(r *blockRig, n int) []Effect {
		var placements []store.Pending
		for i := range n {
			placements = append(placements, r.pending(r.turn+1, i, tile, board.Colour(i%16)))
		}
		r.place(1, placements...)
		return r.commit()
	}
	t.Run("counting the placements of earlier owners", func(t *testing.T) {
		r := newBlockRig(t)
		for range snapshotPlacements - 1 {
			place(r, 1)
		}
		r.restart(coretest.NodeB)
		coretest.One[WriteSnapshot](t, place(r, 1))
	})
	t.Run("after a number of placements", func(t *testing.T) {
		r := newBlockRig(t)
		for sum := 200; sum < snapshotPlacements; sum += 200 {
			coretest.None[WriteSnapshot](t, place(r, 200))
		}
		e := coretest.One[WriteSnapshot](t, place(r, 200))
		state, err := store.DecodeBlockState(e.Snapshot.Data)
		if err != nil || state.Version != r.block.state.Version || e.Snapshot.Version != state.Version {
			t.Fatalf("snapshot of version %d: %v", e.Snapshot.Version, err)
		}
		coretest.None[WriteSnapshot](t, r.send(SnapshotBlocks{})) // one is being written
		if r.block.Flushed() {
			t.Error("Flushed = true before the snapshot is written")
		}
		r.send(SnapshotDone{Version: e.Snapshot.Version})
		if !r.block.Flushed() {
			t.Error("Flushed = false after the snapshot is written")
		}
		coretest.None[WriteSnapshot](t, r.send(SnapshotBlocks{})) // nothing has changed
	})
	t.Run("after a time", func(t *testing.T) {
		r := newBlockRig(t)
		place(r, 1)
		r.nowMs += snapshotMs - 1
		coretest.None[WriteSnapshot](t, r.block.Tick(r.nowMs))
		r.nowMs++
		e := coretest.One[WriteSnapshot](t, r.block.Tick(r.nowMs))
		coretest.None[WriteSnapshot](t, r.block.Tick(r.nowMs+snapshotMs))
		r.send(SnapshotDone{Version: e.Snapshot.Version, Failed: true})
		coretest.None[WriteSnapshot](t, r.block.Tick(r.nowMs+snapshotMs-1))
		coretest.One[WriteSnapshot](t, r.block.Tick(r.nowMs+snapshotMs)) // it failed, so it is retried
	})
	t.Run("after replaying the journal", func(t *testing.T) {
		r := newBlockRig(t)
		place(r, 1)
		r.restart(coretest.NodeA)
		coretest.One[WriteSnapshot](t, r.block.Tick(r.nowMs+snapshotMs))
	})
	t.Run("on request", func(t *testing.T) {
		r := newBlockRig(t)
		place(r, 1)
		r.place(1, r.pending(9, 0, tile, 1))
		c := r.seal()
		e := coretest.One[WriteSnapshot](t, r.send(SnapshotBlocks{}))
		r.send(SnapshotDone{Version: e.Snapshot.Version})
		coretest.One[WriteSnapshot](t, r.apply(c)) // including the commit that was in flight
		coretest.None[WriteSnapshot](t, newBlockRig(t).send(SnapshotBlocks{}))
	})
}

func TestBlockLoads(t *testing.T) {
	r := newBlockRig(t)
	r.place(1, r.pending(1, 0, tile, 9))
	r.commit()
	r.block = NewBlock(0, coretest.NodeA, r.rules, coretest.Random())
	load := r.place(1, r.pending(2, 0, tile, 8)) // waits until the block is loaded
	var known []TileState
	for range blockTileRequestsMax + 1 {
		r.send(GetTile{At: tile, Reply: func(k TileState) { known = append(known, k) }})
	}
	if len(known) != 1 || known[0].OK {
		t.Fatalf("beyond %d requests: got %+v, want one failure", blockTileRequestsMax, known)
	}
	for range blockDeferredMax {
		r.place(1, r.pending(3, 0, tile, 7))
	}
	if len(r.block.deferred) != blockDeferredMax {
		t.Fatalf("%d messages are deferred, want blockDeferredMax", len(r.block.deferred))
	}
	effects := r.load(load)
	if images := coretest.One[PublishImages](t, effects).Message; len(images.Chunks) != 1 || images.Chunks[0].Sequence != 1 || images.Chunks[0].Tiles[tile.Tile()] != 9 {
		t.Fatalf("got %+v, want one chunk with the stored tile", images)
	}
	coretest.One[TakeSlot](t, effects)
	if last := known[len(known)-1]; len(known) != blockTileRequestsMax+1 || !last.OK || last.Colour != 9 {
		t.Fatalf("got %d answers ending with %+v, want one for each request and colour 9", len(known), last)
	}
	coretest.One[PublishImages](t, r.send(PullBlock{}))

	t.Run("it waits for newer settings and for the store", func(t *testing.T) {
		b := NewBlock(0, coretest.NodeA, r.rules, coretest.Random())
		e := coretest.One[LoadBlock](t, b.Receive(r.nowMs, EnsureLoaded{}))
		newer := BlockLoaded{Generation: e.Generation, Head: store.Head{Owner: store.Owner{SettingsVersion: 2}}, State: store.NewBlockState()}
		coretest.None[LoadBlock](t, b.Receive(r.nowMs, newer))
		coretest.One[LoadBlock](t, b.Tick(r.nowMs+partition.LoadRetryMs))
		coretest.None[LoadBlock](t, b.Receive(r.nowMs+partition.LoadRetryMs, BlockLoaded{Generation: e.Generation, Failed: true}))
		coretest.One[LoadBlock](t, b.Tick(r.nowMs+2*partition.LoadRetryMs))
		b.SetRules(coretest.Rules(r.rules, nil))
		if b.Receive(r.nowMs, BlockLoaded{Generation: e.Generation - 1, State: store.NewBlockState()}); b.loaded {
			t.Fatal("an answer to an earlier generation was accepted")
		}
		if b.Receive(r.nowMs, newer); !b.loaded {
			t.Error("not loaded although the settings have arrived")
		}
	})
}
