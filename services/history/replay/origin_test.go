package replay

import (
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// A store that was set back may reach the same versions at the same times. Clips and stored boards must not fit then.
func TestClipsAndFingerprintsOfAnotherHistory(t *testing.T) {
	cacheDir, seen := t.TempDir(), seenPictures{}
	for _, colour := range []board.Colour{3, 5} {
		e := historytest.NewEvent(t, mem.New())
		for n := range 8 { // two whole segments
			e.Paint("ann", historytest.TilesOf(stage)[n%2], colour)
		}
		p := startNode(e, 4, cacheDir)
		if err := check(e, p, e.NowMs-1); err != nil {
			t.Errorf("colour %d: %v", colour, err)
		}
		if err := seen.check(t.Context(), p, e.NowMs-1); err != nil {
			t.Errorf("colour %d: %v", colour, err)
		}
	}
}

func TestPatchesOfALostJobAreIgnored(t *testing.T) {
	cacheDir := t.TempDir()
	for _, rolledBack := range []bool{true, false} {
		e, at := historytest.NewEvent(t, mem.New()), historytest.TilesOf(stage)[0]
		e.Paint("bob", at, 3)
		paintedMs := e.NowMs
		e.Paint("ann", at, 5) // so that the rollback writes nothing
		if rolledBack {
			e.Run(store.Job{Rect: stage, SinceMs: 1, Users: []board.UserID{"bob"}})
		}
		if err := check(e, startNode(e, 4, cacheDir), paintedMs); err != nil {
			t.Errorf("rolled back %v: %v", rolledBack, err)
		}
	}
}
