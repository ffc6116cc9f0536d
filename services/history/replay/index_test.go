package replay

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history"
	"github.com/placed-board/placed/services/history/historytest"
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
	p := New(st, history.NewRuleCache(st), settings, cacheDir, 1, noLog)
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

// The node makes a bad file again, so only a warning tells the operator of a failing disk.
func TestBadFilesAreReported(t *testing.T) {
	st, cacheDir := mem.New(), t.TempDir()
	e := historytest.NewEvent(t, st)
	for i := range 2*savesPerTail + 1 {
		e.Paint("ann", board.Point{X: i}, 1)
	}
	settings := func(context.Context) ([]board.SettingsRecord, error) {
		return []board.SettingsRecord{{Settings: board.DefaultSettings()}}, nil
	}
	startAndWork := func() (warnings string) {
		p := New(st, history.NewRuleCache(st), settings, cacheDir, 1, noLog)
		p.step = savesPerTail
		must(publicAt(t.Context(), p, e.NowMs-savesPerTail))
		if err := p.Worker(func() bool { return true }).Round(t.Context()); err != nil {
			t.Errorf("the worker fails: %v", err)
		}
		return strings.Join(p.Warnings(), "\n")
	}
	if got := startAndWork() + startAndWork(); got != "" {
		t.Fatalf("without files, and then with intact ones: %s", got)
	}
	folder := filepath.Join(newFiles(st, cacheDir, 1, noLog).dir, "0")
	for _, name := range []string{"index", "clip-1"} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte("garbage"), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := startAndWork(); !strings.Contains(got, name+": the file is damaged") {
			t.Errorf("with a damaged %s: %q", name, got)
		}
		if got := startAndWork(); got != "" {
			t.Errorf("after %s was made again: %s", name, got)
		}
	}
	if err := errors.Join(os.RemoveAll(folder), os.WriteFile(folder, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if got := startAndWork(); !strings.Contains(got, "cannot save") {
		t.Errorf("with a folder that cannot be made: %q", got)
	}
}
