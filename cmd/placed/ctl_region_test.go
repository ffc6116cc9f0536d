package main

import (
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/internal/testkit/testjson"
)

// TestRegionCommands shows the regions of a board, the busiest first, and changes their size.
func TestRegionCommands(t *testing.T) {
	s := serve(t, "--store", "mem", "--width", "300", "--height", "200", "--cooldown", "0s")
	api := s.login("ann")
	for _, at := range []board.Point{{X: 10, Y: 10}, {X: 250, Y: 150}, {X: 251, Y: 150}, {X: 252, Y: 150}, {X: 150, Y: 50}, {X: 151, Y: 50}} {
		place(t, api, client.PostRequest{X: at.X, Y: at.Y, Colour: 3})
	}
	wantSuccess := func(args ...string) string {
		t.Helper()
		r := s.ctl(args...)
		if r.code != 0 || r.stderr != "" {
			t.Fatalf("%v: code %d, %s", args, r.code, r.stderr)
		}
		return r.stdout
	}
	var top []board.RegionReport
	eventually(t, "the busiest regions to be known", func() bool {
		testjson.Decode(t, wantSuccess("region", "top", "-n", "2", "--output", "json"), &top)
		return len(top) == 2 && top[0].Placements == 3 && top[1].Placements == 2
	})
	if top[0].Col != 2 || top[0].Row != 1 || top[1].Col != 1 || top[1].Row != 0 {
		t.Errorf("got %+v, want regions 2,1 and 1,0", top)
	}
	lines := strings.Split(wantSuccess("region", "top", "-n", "1"), "\n")
	if len(lines) != 5 || strings.Fields(lines[1])[0] != "2,1" || !strings.Contains(lines[1], " ms ") || !strings.HasSuffix(lines[3], ".") {
		t.Errorf("region top: got %q, want only region 2,1 with its waiting time, and advice", lines)
	}
	wantContains(t, wantSuccess("region", "size", "200"), "200 (was 100)", "2 (was 6)", "blocks move")
	wantContains(t, wantSuccess("region", "size", "200"), "nothing moves")
	for size, want := range map[string]int{"100": 6, "200": 2} {
		if printed := wantSuccess("region", "size", size, "--why", "a test"); !strings.Contains(printed, size) {
			t.Errorf("region size %s: %s", size, printed)
		}
		var regions []board.RegionReport
		eventually(t, "regions of "+size, func() bool {
			testjson.Decode(t, wantSuccess("region", "list", "--output", "json"), &regions)
			return len(regions) == want
		})
		if listed := wantSuccess("region", "list"); !strings.Contains(listed, "\na = "+regions[0].Owner+"\n") {
			t.Errorf("no map in\n%s", listed)
		}
	}
	for want, args := range map[string][]string{"--count 0": {"top", "-n", "0"}, "region size 150": {"size", "150", "--why", "a test"}} {
		wantExit(t, s.ctl(append([]string{"region"}, args...)...), 2, want)
	}
}
