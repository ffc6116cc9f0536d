package heat

import (
	"context"
	"iter"
	"slices"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

func newHeatMaps(st history.Reader) *Maps {
	fromTheStart := func(context.Context, board.BlockID, int64) (uint64, error) { return 0, nil }
	return &Maps{Store: st, Rules: history.NewRuleCache(st), VersionBefore: fromTheStart}
}

// The window slides, jumps, goes back and changes its length, and the board shrinks at 20,000 ms.
func TestHeatAgreesWithTheJournals(t *testing.T) {
	st, placements := mem.New(), historytest.RandomPlacements(3000)
	storetest.CommitPlacements(t, st, placements)
	heatMaps := newHeatMaps(st)
	for _, span := range [][2]int64{{0, 7000}, {5000, 12_000}, {5003, 12_003}, {4000, 11_000}, {6000, 8000}, {12_500, 19_500}, {14_000, 21_000}, {20_000, 27_000}, {26_000, 33_000}, {32_000, 39_000}} {
		side := 200
		if span[1] >= 20_000 {
			side = 150
		}
		heat, err := heatMaps.Heat(t.Context(), span[0], span[1], board.Rect{Width: side, Height: side}, 1)
		if err != nil {
			t.Fatal(err)
		}
		want, latest := make([]uint32, side*side), map[board.BlockID]int64{}
		for _, p := range placements {
			atMs := max(p.AtMs, latest[p.Chunk.Block()])
			latest[p.Chunk.Block()] = atMs
			if at := p.Point(); atMs >= span[0] && atMs < span[1] && at.X < side && at.Y < side {
				want[at.Y*side+at.X]++
			}
		}
		if heat.Width != side || !slices.Equal(heat.Counts, want) {
			t.Errorf("wrong counts for %v", span)
		}
	}
	if len(heatMaps.windows) > windowsMax {
		t.Errorf("%d windows are kept", len(heatMaps.windows))
	}
}

func TestHeatReadsOnlyWhatChanged(t *testing.T) {
	st := &storetest.CountingStore{Store: mem.New()}
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(2000))
	heatMaps := newHeatMaps(st)
	var reads []int
	for _, fromMs := range []int64{2000, 2100} {
		st.Reads = 0
		if _, err := heatMaps.Heat(t.Context(), fromMs, fromMs+17_000, board.Rect{Width: 200, Height: 200}, 1); err != nil {
			t.Fatal(err)
		}
		reads = append(reads, st.Reads)
	}
	if reads[1] > 40 || reads[0] < 400 {
		t.Errorf("%d reads for 1,700 placements, then %d for 10 that entered and 10 that left", reads[0], reads[1])
	}
}

// TestHeatKeepsItsProgress: on a large board, a heat map may time out or take longer than its span. It must not start again then.
func TestHeatKeepsItsProgress(t *testing.T) {
	st := &storetest.CountingStore{Store: mem.New()}
	storetest.CommitPlacements(t, st, historytest.RandomPlacements(2000))
	failing := &failingJournal{Store: st}
	heatMaps, area := newHeatMaps(failing), board.Rect{Width: 200, Height: 200}
	must(heatMaps.Heat(t.Context(), 17_000, 18_000, area, 10))
	failing.partition = store.Block(board.NewBlockID(1, 1))
	if _, err := heatMaps.Heat(t.Context(), 18_500, 19_500, area, 10); err == nil {
		t.Fatal("the failure went unnoticed")
	}
	failing.partition, st.Reads = store.Partition{}, 0
	got, reads := must(heatMaps.Heat(t.Context(), 18_600, 19_600, area, 10)), st.Reads
	want := must(newHeatMaps(st).Heat(t.Context(), 18_600, 19_600, area, 10))
	if !slices.Equal(got.Counts, want.Counts) || slices.Max(got.Counts) == 0 || 4*reads > st.Reads-reads {
		t.Errorf("the counts differ from those of a new window, or took %d reads against its %d", reads, st.Reads-reads)
	}
}

// failingJournal cannot read the journal of one partition.
type failingJournal struct {
	history.Store
	partition store.Partition
}

func (f *failingJournal) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	if p == f.partition {
		return func(yield func(store.JournalEntry, error) bool) {
			yield(store.JournalEntry{}, context.DeadlineExceeded)
		}
	}
	return f.Store.Journal(ctx, p, from)
}
