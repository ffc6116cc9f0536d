package restore

import (
	"fmt"
	"strings"
	"testing"

	engine "github.com/cockroachdb/pebble/v2"

	"github.com/placed-board/placed/store/backup"
	"github.com/placed-board/placed/store/pebble"
)

func TestAReplacedBoardWithDamagedMetadataKeepsItsBansAndWarns(t *testing.T) {
	metaKey := []byte("m")
	for name, damage := range map[string]func(*engine.DB) error{
		"garbled": func(db *engine.DB) error { return db.Set(metaKey, []byte("{"), engine.Sync) },
		"missing": func(db *engine.DB) error { return db.Delete(metaKey, engine.Sync) },
	} {
		t.Run(name, func(t *testing.T) {
			dir := newDataDir(t, banning(t, "eve"))
			db, err := engine.Open(dir.Board(), &engine.Options{ErrorIfNotExists: true})
			must(t, err)
			must(t, damage(db))
			must(t, db.Close())
			st, result := restored(t, Request{Dir: dir, From: archiveOf(t, nothing)})
			wantBanned(t, st, map[string]bool{"eve": true})
			if !strings.Contains(fmt.Sprint(result.Lost), "cannot tell whether the backup belongs") {
				t.Errorf("got the losses %q, want one about the replaced board", result.Lost)
			}
		})
	}
}

func TestAStoreWithoutABoardIsNoLoss(t *testing.T) {
	dir := backup.DataDir{Dir: t.TempDir()}
	must(t, backup.WithBoard(dir.Board(), quiet, func(*pebble.Store) error { return nil }))
	if _, result := restored(t, Request{Dir: dir, From: archiveOf(t, nothing)}); len(result.Lost) > 0 {
		t.Errorf("got the losses %q, want none", result.Lost)
	}
}
