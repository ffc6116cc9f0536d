package regionadvice

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

func TestFor(t *testing.T) {
	var (
		idle      = board.RegionReport{}
		elsewhere = board.RegionReport{Owner: "another node"}
		fast      = board.RegionReport{PerSecond: 5000, WaitMs: slowMs - 1}
		slow      = board.RegionReport{PerSecond: 1, WaitMs: slowMs}
		stalled   = board.RegionReport{RefusedPerSecond: 0.1}
	)
	for i, c := range []struct {
		size    int
		regions []board.RegionReport
		want    string
	}{
		{100, []board.RegionReport{idle}, "No tile"},
		{500, []board.RegionReport{fast, idle}, "keep up"},
		{100, []board.RegionReport{slow, fast}, "no size divides"},
		{100, []board.RegionReport{stalled, idle}, "no size divides"},
		{500, []board.RegionReport{slow, slow, fast}, "Size 100"},
		{500, []board.RegionReport{slow}, "Size 100"},
		{500, []board.RegionReport{slow, slow, elsewhere}, "Size 100"},
		{500, []board.RegionReport{slow, stalled, idle}, "Smaller regions would not help"},
	} {
		c.regions[0].Rect.Width = c.size
		if got := For(c.regions); !strings.Contains(got, c.want) {
			t.Errorf("case %d: got %q, want %q", i, got, c.want)
		}
	}
}
