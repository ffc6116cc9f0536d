package history_test

import (
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// A picture of today's board comes from snapshots. It costs the same after a year as on the first day.
func TestPictureOfALongHistory(t *testing.T) {
	rect := board.Rect{Width: 200, Height: 200}
	reads := func(placements int) int {
		list := historytest.RandomPlacements(placements + 400)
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
		historytest.CommitEach(t, st, list[placements:]) // after the snapshots
		c := &storetest.CountingStore{Store: st}
		got, err := history.BoardNow(t.Context(), c, rect)
		want, errWant := history.BoardAt(t.Context(), st, rect, 1<<60)
		if err != nil || errWant != nil || !slices.Equal(got.Colours, want.Colours) {
			t.Fatalf("BoardNow differs from a replay of the journals (%v, %v)", err, errWant)
		}
		return c.Reads
	}
	if few, many := reads(1000), reads(5000); few != many || many > 500 {
		t.Errorf("a picture takes %d reads after 1,000 placements, %d after 5,000", few, many)
	}
}
