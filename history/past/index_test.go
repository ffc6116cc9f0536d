package past

import (
	"context"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/history"
	"github.com/placed-board/placed/history/historytest"
	"github.com/placed-board/placed/store/mem"
)

// Visitors wait for a query, so it leaves most index files to later queries and to the worker.
func TestIndexFilesAreSavedGradually(t *testing.T) {
	const blocks = 2*indexSavesMax + 1
	st, cacheDir := mem.New(), t.TempDir()
	e := historytest.NewEvent(t, st)
	for i := range blocks {
		e.Paint("ann", board.Point{X: i * board.BlockSize}, 1)
	}
	settings := func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{{Settings: board.DefaultSettings()}}, nil
	}
	p := New(st, history.NewRuleCache(st), settings, cacheDir, 1)
	p.step = savesPerTail // each placement makes an index file outdated
	must(publicAt(t.Context(), p, e.NowMs))
	if got := len(filesIn(cacheDir)); got != indexSavesMax {
		t.Errorf("a query has saved %d files, want %d", got, indexSavesMax)
	}
	if err := p.catchUp(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := len(filesIn(cacheDir)); got != blocks {
		t.Errorf("the worker has left %d files, want %d", got, blocks)
	}
}
