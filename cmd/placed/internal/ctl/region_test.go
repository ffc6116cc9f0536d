package ctl

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
)

// TestRegionMap draws a letter for each region's owner and a shade for its rate.
func TestRegionMap(t *testing.T) {
	var regions []board.RegionReport
	for i, r := range []struct {
		owner string
		rate  float64
	}{{"b:1", 0}, {"a:1", 0.1}, {"b:1", 10}, {"", 0}, {"a:1", 5}, {"b:1", 9.9}} {
		regions = append(regions, board.RegionReport{Rect: board.NewBlockID(i%3, i/3).Rect(), Owner: r.owner, PerSecond: r.rate})
	}
	const want = "c b.c@\n" +
		"a b+c%\n" +
		"a = nobody\nb = a:1\nc = b:1\n" +
		"\" .:-=+*#%@\": from 0 to 10.0 placements a second\n"
	if got := regionMap(regions); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
	for i := range regions {
		regions[i].PerSecond = 0
	}
	if got := regionMap(regions); !strings.HasPrefix(got, "c b c \na b c \n") {
		t.Errorf("idle board: got\n%s\nwant no shades", got)
	}
}
