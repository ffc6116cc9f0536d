package replay

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
	"github.com/placed-board/placed/store/storetest"
)

// The tails of all blocks can hold most of a board's history. If a node reads them again after a restart,
// or for the first job, visitors wait many seconds for a past board.
func TestTailIsReadOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const placements = 1000
		st, cacheDir := &storetest.CountingStore{Store: mem.New()}, t.TempDir()
		e := historytest.NewEvent(t, st)
		e.Paint("troll", board.Point{X: stage.X, Y: stage.Y}, 15)
		firstMs := e.NowMs
		for i := range placements {
			e.NowMs += 60_000
			e.Paint("ann", historytest.TilesOf(stage)[1+i%11], board.Colour(i%5))
		}
		wantBoards := func(when string, past *Past, readsMax int) {
			st.Reads = 0
			for _, atMs := range []int64{firstMs, (firstMs + e.NowMs) / 2, e.NowMs} {
				got := stageOf(must(publicAt(t.Context(), past, atMs)))
				if want := historytest.ReplayOf(e.Public(), atMs); !slices.Equal(got, want) {
					t.Errorf("%s, at %d: got %v, want %v", when, atMs, got, want)
				}
			}
			if st.Reads > readsMax {
				t.Errorf("%s: %d reads, want at most %d", when, st.Reads, readsMax)
			}
		}
		wantBoards("at first", startNode(e, placements, cacheDir), 2*placements)
		restarted := startNode(e, placements, cacheDir)
		wantBoards("after a restart", restarted, placements/8)
		e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"troll"}})
		time.Sleep(history.RuleMaxAge + 1)
		wantBoards("after the first job", restarted, placements/8)
	})
}
