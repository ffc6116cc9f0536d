package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testjson"
)

// TestRegionCommands shows the regions of a board, the busiest first, and changes their size.
func TestRegionCommands(t *testing.T) {
	s := startServe(t, "--store", "mem", "--width", "300", "--height", "200", "--cooldown", "0s")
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

// TestRegionLayoutCommands splits, merges and moves regions. The layout has a history, and survives a restart.
func TestRegionLayoutCommands(t *testing.T) {
	flags := []string{"--data-dir", t.TempDir(), "--width", "400", "--height", "200", "--region-size", "200"}
	s := startServe(t, flags...)
	change := func(args ...string) (rects []string) {
		t.Helper()
		var regions []board.RegionReport
		s.ctlJSON(&regions, append([]string{"region"}, args...)...)
		for _, r := range regions {
			rects = append(rects, fmt.Sprint(r.Col, r.Row, r.Rect, r.MovedTo != ""))
		}
		return rects
	}
	want := func(got []string, want ...string) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	var cluster board.ClusterReport
	s.ctlJSON(&cluster, "cluster", "status")

	want(change("split", "150,150", "--why", "a banner"), "0 0 {0 0 100 100} false", "1 0 {100 0 100 100} false",
		"0 1 {0 100 100 100} false", "1 1 {100 100 100 100} false")
	want(change("merge", "0,0,200,1"), "0 0 {0 0 200 100} false")
	want(change("move", "399,0", cluster.Node), "2 0 {200 0 200 200} true")
	wantExit(t, s.ctl("region", "split", "0,100"), 2, "a block stores its placements in one sequence")
	wantExit(t, s.ctl("region", "merge", "100,100,101,1"), 2, "merge the area 0,0,400,200")
	wantExit(t, s.ctl("region", "move", "0,0", "10.0.0.9:1"), 1, "These are: "+cluster.Node)
	wantExit(t, s.ctl("region", "split", "500,0"), 2, "not on the board")
	wantExit(t, s.ctl("region", "split", "left"), 2, "X,Y")
	wantContains(t, s.ctl("settings", "history").stdout, "a banner", "region 200,0,200,200 on "+cluster.Node)
	wantContains(t, s.ctl("region", "list").stdout, cluster.Node+" (moved)", "\na a a \na a a \n")
	wantContains(t, s.ctl("cluster", "balance", "--yes").stdout, "Balancing would not help")

	s.stop()
	s = startServe(t, flags...)
	want(change("list"), "0 0 {0 0 200 100} false", "2 0 {200 0 200 200} true",
		"0 1 {0 100 100 100} false", "1 1 {100 100 100 100} false")
	want(change("move", "399,0", "any"), "2 0 {200 0 200 200} false")
	wantContains(t, s.ctl("region", "size", "200").stdout, "2 (was 4)", "undone")
	want(change("list"), "0 0 {0 0 200 200} false", "1 0 {200 0 200 200} false")
}
