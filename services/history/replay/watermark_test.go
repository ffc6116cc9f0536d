package replay

import (
	"context"
	"iter"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// journalCounter counts the requests for journals, also those that find no entry.
type journalCounter struct {
	store.Store
	requests atomic.Int64
}

func (c *journalCounter) Journal(ctx context.Context, p store.Partition, from uint64) iter.Seq2[store.JournalEntry, error] {
	c.requests.Add(1)
	return c.Store.Journal(ctx, p, from)
}

// On Cassandra, looking for new commits in all blocks keeps visitors waiting for seconds.
func TestASettledTimeStaysSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		st := &journalCounter{Store: mem.New()}
		e := historytest.NewEvent(t, st)
		e.Paint("ann", board.Point{X: stage.X, Y: stage.Y}, 3)
		past := startNode(e, 100, "")
		past.now = time.Now
		state := store.ShardState{LastAtMs: e.NowMs}
		must(st.Commit(t.Context(), &store.Commit{
			Partition: store.Shard(7), Head: store.Head{Version: 1, Attempt: 1, State: state.AppendTo(nil)},
		}))
		must(publicAt(t.Context(), past, e.NowMs))

		time.Sleep(time.Hour)
		st.requests.Store(0)
		if got := must(publicAt(t.Context(), past, e.NowMs)); !got.Settled || st.requests.Load() > 0 {
			t.Errorf("settled: %v, after %d requests; want true, after none", got.Settled, st.requests.Load())
		}
	})
}

// An edge runs no worker, so only its queries read new commits.
func TestAClockThatIsAheadHidesNoPlacementForLong(t *testing.T) {
	for name, c := range map[string]struct{ wait, stillAhead time.Duration }{
		"the clock is corrected": {0, 0},
		"the clock stays ahead":  {watermarkMaxAge, time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			e := historytest.NewEvent(t, mem.New())
			tile := board.Point{X: stage.X, Y: stage.Y}
			e.Paint("ann", tile, 3)
			past := startNode(e, 100, "")
			ahead := time.Hour
			past.now = func() time.Time { return time.UnixMilli(e.NowMs).Add(ahead) }
			must(publicAt(t.Context(), past, e.NowMs))

			time.Sleep(c.wait)
			e.NowMs += c.wait.Milliseconds()
			ahead = c.stillAhead
			e.Paint("bob", tile, 4)
			got := stageOf(must(publicAt(t.Context(), past, e.NowMs)))
			if want := historytest.ReplayOf(e.Public(), e.NowMs); !slices.Equal(got, want) {
				t.Errorf("%s: got %v, want %v", name, got, want)
			}
		})
	}
}
