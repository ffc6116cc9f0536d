package replay

import (
	"bytes"
	"testing"

	"github.com/placed-board/placed/services/history/historytest"
	"github.com/placed-board/placed/store"
)

func TestUpToEndsAtTheLastPlacementOfATime(t *testing.T) {
	placements := historytest.RandomPlacements(5 * markEvery)
	whole, segment := newClip(&store.Checkpoint{}), store.Segment{MaxDelayMs: 40}
	ends := make([]int, len(placements))
	for i := range placements {
		whole.add(&placements[i])
		_, encoded := whole.parts()
		ends[i] = len(encoded)
	}
	_, all := whole.parts()
	for atMs := int64(990); atMs <= whole.latestMs; atMs++ {
		want := 0
		for i := range placements {
			if placements[i].AtMs <= atMs {
				want = ends[i]
			}
		}
		if got := whole.upTo(segment, atMs); !bytes.Equal(got, all[:want]) {
			t.Fatalf("at %d: got %d bytes, want %d", atMs, len(got), want)
		}
	}
}
