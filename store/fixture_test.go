package store_test

import (
	"context"
	"iter"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// fixture writes placements as nodes do: one per commit, with the links of tiles' and users' histories, and users' rows.
type fixture struct {
	t         *testing.T
	st        *mem.Store
	versions  map[board.BlockID]uint64
	sequences map[board.ChunkID]uint64
	last      map[board.Point]uint64           // the commit that placed a tile last
	newest    map[board.UserID]board.CommitRef // with a user's newest placement
	turns     map[board.UserID]uint64
}

func newFixture(t *testing.T) *fixture {
	return &fixture{
		t: t, st: mem.New(), versions: map[board.BlockID]uint64{}, sequences: map[board.ChunkID]uint64{},
		last: map[board.Point]uint64{}, newest: map[board.UserID]board.CommitRef{}, turns: map[board.UserID]uint64{},
	}
}

func (f *fixture) add(p board.Placement, at board.Point) {
	p.Chunk, p.Tile = at.Chunk(), uint16(at.Tile())
	b := p.Chunk.Block()
	f.versions[b]++
	f.sequences[p.Chunk]++
	p.Sequence, p.PreviousVersion, f.last[at] = f.sequences[p.Chunk], f.last[at], f.versions[b]
	if p.Kind == board.KindUser {
		p.UserPrevious, f.newest[p.User] = f.newest[p.User], board.CommitRef{Block: b, Version: f.versions[b]}
		f.turns[p.User]++
		p.Turn = f.turns[p.User]
		shard := store.Shard(p.User.Shard())
		p.Ticket = board.Ticket{Shard: uint8(p.User.Shard()), Commit: f.st.Data().Head(shard).Version + 1}
		row := store.UserRow{Turn: p.Turn, At: at, Colour: p.Colour, AtMs: p.AtMs, Sequence: p.Sequence, LastApplied: f.newest[p.User]}
		f.commit(shard, store.Row{Key: string(p.User), Value: row.AppendTo(nil)})
	}
	commit := store.BlockCommit{Placements: []board.Placement{p}}
	f.commit(store.Block(b), store.Row{Value: commit.AppendTo(nil)})
}

func (f *fixture) commit(p store.Partition, row store.Row) {
	version := f.st.Data().Head(p).Version + 1
	c := &store.Commit{Partition: p, Head: store.Head{Version: version, Attempt: version}, Rows: []store.Row{row}}
	if r, err := f.st.Commit(f.t.Context(), c); err != nil || !r.Applied {
		f.t.Fatalf("commit %d of %v: %+v, %v", version, p, r, err)
	}
}

// writeSnapshots writes a snapshot of each block, as nodes do every thousand placements.
func (f *fixture) writeSnapshots() {
	for b := range f.versions {
		state, _, err := store.ReplayBlock(f.t.Context(), f.st, b)
		if err != nil {
			f.t.Fatal(err)
		}
		f.st.Data().PutSnapshot(b, store.Snapshot{Version: state.Version, Data: state.AppendTo(nil)})
	}
}

var everywhere = board.Rect{Width: 1000, Height: 1000}

const hourMs = 3600 * 1000

// countingStore counts the reads of a store.
type countingStore struct {
	store.Store
	reads int
}

func (c *countingStore) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	return func(yield func(store.JournalEntry, error) bool) {
		for e, err := range c.Store.Journal(ctx, p, from) {
			if c.reads++; !yield(e, err) {
				return
			}
		}
	}
}

func (c *countingStore) Row(ctx context.Context, p store.Partition, key string) ([]byte, error) {
	c.reads++
	return c.Store.Row(ctx, p, key)
}

func (c *countingStore) Snapshot(ctx context.Context, b board.BlockID, maxVersion uint64) (store.Snapshot, error) {
	c.reads++
	return c.Store.Snapshot(ctx, b, maxVersion)
}
