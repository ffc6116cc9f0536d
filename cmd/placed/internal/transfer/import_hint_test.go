package transfer

import (
	"bytes"
	"slices"
	"testing"

	"github.com/placed-board/placed/services/archive"
)

// TestExtentWriter reads rows that come in pieces of every size.
func TestExtentWriter(t *testing.T) {
	const rows = archive.Header2017 + "\n1,\"a,9999,9999,b\",12,34,5\n2,c,56,7,31\n3,d,0,0,0\n"
	for size := 1; size <= len(rows); size++ {
		var out bytes.Buffer
		e := extentWriter{w: &out}
		for piece := range slices.Chunk([]byte(rows), size) {
			if n, err := e.Write(piece); n != len(piece) || err != nil {
				t.Fatal(n, err)
			}
		}
		if e.width != 57 || e.height != 35 || out.String() != rows {
			t.Fatalf("in pieces of %d: got %dx%d, want 57x35", size, e.width, e.height)
		}
	}
}
