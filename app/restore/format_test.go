package restore

import (
	"errors"
	"fmt"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/migrate"
	"github.com/placed-board/placed/store/pebble"
)

// The target gets the replaced board's records, so a release that cannot read those must not open it.
func TestRestoreOverABoardMigratesTheBackup(t *testing.T) {
	migrated := func(st *pebble.Store) { must(t, migrate.To(t.Context(), st, migrate.Newest())) }
	st, _ := restoreOver(t, nothing, migrated)
	if format, err := migrate.Read(t.Context(), st); format != migrate.Newest() || err != nil {
		t.Errorf("the restored board has format %d (%v), want %d", format, err, migrate.Newest())
	}
}

// Such a restore would replace a working board by one that no node can serve.
func TestBackupOfANewerReleaseIsRefused(t *testing.T) {
	newer := archiveOf(t, func(st *pebble.Store) {
		event := fmt.Appendf(nil, `{"kind":"upgraded","level":%d}`, migrate.Newest()+1)
		_, err := store.Append(t.Context(), st, store.People(), 1, event)
		must(t, err)
	})
	dir := newDataDir(t, banning(t, "eve"))
	_, err := IntoDataDir(t.Context(), Request{Dir: dir, From: newer, Exact: true, Log: quiet})
	if !errors.Is(err, store.ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
	wantBanned(t, opened(t, dir), map[string]bool{"eve": true})
}
