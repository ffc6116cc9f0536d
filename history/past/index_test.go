package past

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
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

// The node makes a bad file again, so only the worker's error tells the operator of a failing disk.
func TestWorkerReportsBadFiles(t *testing.T) {
	st, cacheDir := mem.New(), t.TempDir()
	e := historytest.NewEvent(t, st)
	for i := range 2*savesPerTail + 1 {
		e.Paint("ann", board.Point{X: i}, 1)
	}
	settings := func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{{Settings: board.DefaultSettings()}}, nil
	}
	startAndWork := func() error {
		p := New(st, history.NewRuleCache(st), settings, cacheDir, 1)
		p.step = savesPerTail
		must(publicAt(t.Context(), p, e.NowMs-savesPerTail))
		return p.Worker(func() bool { return true }).Round(t.Context())
	}
	if err := errors.Join(startAndWork(), startAndWork()); err != nil {
		t.Fatalf("without files, and then with intact ones: %v", err)
	}
	folder := filepath.Join(newFiles(st, cacheDir, 1).dir, "0")
	for _, name := range []string{"index", "clip-1"} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte("garbage"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := startAndWork(); err == nil || !strings.Contains(err.Error(), name+": the file is damaged") {
			t.Errorf("with a damaged %s: %v", name, err)
		}
		if err := startAndWork(); err != nil {
			t.Errorf("after %s was made again: %v", name, err)
		}
	}
	if err := errors.Join(os.RemoveAll(folder), os.WriteFile(folder, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if startAndWork() == nil {
		t.Error("the worker does not report a folder that cannot be made")
	}
}
