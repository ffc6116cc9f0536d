package archive

import (
	"context"
	"iter"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// countingStore counts the journal entries and snapshots that are read.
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

func (c *countingStore) Snapshot(ctx context.Context, b board.BlockID, limit uint64) (store.Snapshot, error) {
	c.reads++
	return c.Store.Snapshot(ctx, b, limit)
}

// A picture of today's board comes from snapshots. It costs the same after a year as on the first day.
func TestPictureOfALongHistory(t *testing.T) {
	rect := board.Rect{Width: 200, Height: 200}
	reads := func(placements int) int {
		list := randomPlacements(placements + 400)
		st := mem.New()
		storetest.CommitPlacements(t, st, list[:placements])
		blocks, _ := st.Blocks(t.Context())
		for _, b := range blocks {
			state, _, err := store.ReplayBlock(t.Context(), st, b)
			if err != nil {
				t.Fatal(err)
			}
			st.Data().PutSnapshot(b, store.Snapshot{Version: state.Version, Data: state.AppendTo(nil)})
		}
		commitEach(t, st, list[placements:]) // after the snapshots
		c := &countingStore{Store: st}
		export(t, c, ExportConfig{Format: FormatPNG, Span: Span{Rect: rect}, Palette: board.DefaultPalette()})
		got, err := BoardNow(t.Context(), st, rect)
		want, errWant := BoardAt(t.Context(), st, rect, 1<<60)
		if err != nil || errWant != nil || !slices.Equal(got.Colours, want.Colours) {
			t.Fatalf("BoardNow differs from a replay of the journals (%v, %v)", err, errWant)
		}
		return c.reads
	}
	if few, many := reads(1000), reads(5000); few != many || many > 500 {
		t.Errorf("a picture takes %d reads after 1,000 placements, %d after 5,000", few, many)
	}
}
