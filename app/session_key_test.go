package app

import (
	"errors"
	"testing"

	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/mem"
)

// Boards and backups of 0.3.0 have no hash of their key. A key that is younger than their players is still noticed.
func TestLostKeyOfAnOldBoard(t *testing.T) {
	const made = "a key that the new server has made"
	wantWarning := func(st store.Store, key string, madeMs int64, want bool) {
		t.Helper()
		if warning, err := CheckSessionKey(t.Context(), st, []byte(key), madeMs, ""); err != nil || (warning != "") != want {
			t.Errorf("%s: got %q, %v; want a warning: %v", key, warning, err, want)
		}
	}
	newBoard := func(createdMs int64) store.Store {
		st := mem.New()
		st.Data().Create(store.Meta{Format: store.FormatVersion, CreatedAtMs: createdMs})
		return st
	}
	withNames, empty, restored := newBoard(1), newBoard(3), newBoard(1)
	wantWarning(empty, made, 2, false)
	name := store.ClaimKey{Partition: store.Claims(9), Key: store.UserPrefix + "Ada"}
	_, err := name.Update(t.Context(), withNames, nil, store.Insert([]byte("Ada")))
	if err = errors.Join(err, CarryKeyHash(t.Context(), empty, restored)); err != nil {
		t.Fatal(err)
	}
	wantWarning(withNames, made, 2, true)
	wantWarning(withNames, made, 0, true) // at later starts
	wantWarning(restored, made, 0, true)
	wantWarning(restored, "the key from the old server", 0, false)
}
