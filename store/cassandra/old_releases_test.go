//go:build integration

package cassandra

import (
	"testing"

	"github.com/placed-board/placed/store"
)

// Version 0.2.0 must refuse the keyspace, while this one goes on as before. Copies of the board keep the usual format number.
func TestExcludeOldReleases(t *testing.T) {
	cfg := freshSchema(t)
	s := mustOpen(t, cfg)
	if err := s.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1}); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if err := s.ExcludeOldReleases(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	var stored int
	if err := s.serialQuery(t.Context(), "SELECT format FROM KEYSPACE.board WHERE id = ?", boardID).Scan(&stored); err != nil || stored == store.FormatVersion {
		t.Errorf("the keyspace has format %d: %v", stored, err)
	}
	if meta, err := mustOpen(t, cfg).Meta(t.Context()); err != nil || meta.Format != store.FormatVersion {
		t.Errorf("got %+v, %v", meta, err)
	}
	if err := s.checkWrites(t.Context()); err != nil {
		t.Error(err)
	}
}
