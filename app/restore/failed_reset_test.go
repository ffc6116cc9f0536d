package restore

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

// The reset's new board has a lasting error. A restore is the operator's way out.
func TestAResetThatCannotFinishBlocksNoRestore(t *testing.T) {
	for _, isDamaged := range []bool{false, true} {
		dir := newDataDir(t, banning(t, "eve"))
		must(t, PrepareReset(t.Context(), dir, board.DefaultSettings(), "op", "", quiet))
		if isDamaged {
			must(t, backup.WithBoard(dir.Board()+".restored", quiet, func(st *pebble.Store) error {
				_, err := store.Append(t.Context(), st, store.People(), 1, []byte("no event"))
				return err
			}))
			_, err := Finish(t.Context(), dir, quiet)
			if err == nil || !strings.Contains(err.Error(), "delete that folder") {
				t.Errorf("a start: got %v, want an error with a way out", err)
			}
		}
		var log strings.Builder
		request := Request{Dir: dir, From: archiveOf(t, banning(t, "bob"))}
		request.Log = slog.New(slog.NewTextHandler(&log, nil))
		result, err := IntoDataDir(t.Context(), request)
		must(t, err)
		wantBanned(t, opened(t, dir), map[string]bool{"eve": true, "bob": true})
		if strings.Contains(log.String(), "cancels") != isDamaged || len(result.Lost) > 0 {
			t.Errorf("damaged %t: got the losses %q and the log %s", isDamaged, result.Lost, &log)
		}
	}
}
