package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// TestBadRowsOnAFullDisk: the import succeeds, and the command reports that the file of bad rows is incomplete.
func TestBadRowsOnAFullDisk(t *testing.T) {
	path := writeHistory(t, "1490991480000,ann,1,1,1", "no row", "1490991481000,ann,2,2,2")
	r := runPlaced(t.Context(), "import", "--data-dir", filepath.Join(t.TempDir(), "data"), "--quiet", "--bad-rows-file", "/dev/full", path)
	if r.code != 1 || !strings.Contains(r.stderr, "no space left") || !strings.Contains(r.stderr, "the file for bad rows is incomplete") ||
		!strings.Contains(r.stdout, "imported 2 placements") {
		t.Errorf("got %+v, want 2 placements imported and an error about the file", r)
	}
}
