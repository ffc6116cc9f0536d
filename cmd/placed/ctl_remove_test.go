package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/testport"
)

// raid lets count anonymous players paint the first tiles of row 0, and returns a file with their names.
func (s *testNode) raid(count int) string {
	s.t.Helper()
	names := make([]string, count)
	var painting sync.WaitGroup
	for x := range count {
		api := &client.API{URL: s.board}
		signedIn, err := api.Anonymous(s.t.Context())
		if err != nil {
			s.t.Fatal(err)
		}
		names[x] = string(signedIn.User)
		painting.Go(func() { place(s.t, api, client.PostRequest{X: x, Colour: 5}) })
	}
	painting.Wait()
	return tempFile(s.t, "trolls.txt", strings.Join(names, "\r\n"))
}

// wantRaid checks whether the first count tiles show the raid, and whether their painters may place.
func (s *testNode) wantRaid(count int, removed bool) {
	s.t.Helper()
	colour, banned := board.Colour(5), 0
	if removed {
		colour, banned = 0, count
	}
	eventually(s.t, fmt.Sprintf("%d tiles of colour %d, and %d bans", count, colour, banned), func() bool {
		var bans []board.Ban
		s.ctlJSON(&bans, "ban", "list", "--search", "raid")
		return len(bans) == banned && slices.Equal(s.colours(count), slices.Repeat([]board.Colour{colour}, count))
	})
}

// A node that stops during a removal finishes it after its restart. A restore keeps the newer undo, without a second request.
func TestRemovalSurvivesARestartAndARestore(t *testing.T) {
	const count = 120
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := startServe(t, "--width", "200", "--height", "200")
	remove := []string{"remove", "--users-from", s.raid(count), "--since", "1h", "--why", "a raid", "--png", filepath.Join(t.TempDir(), "result.png")}
	wantContains(t, s.mustCtl(remove...).stdout, "120 users would be rolled back", "banned permanently", "120 tiles would change, and 120 placements would leave", "200x200")
	var removal, again board.Removal
	s.ctlJSON(&removal, append(remove, "--yes")...)
	s.stop()
	s = startServe(t)
	s.wantRaid(count, true)
	if s.ctlJSON(&again, append(remove, "--yes", "--wait")...); again.ID != removal.ID || again.Placed != count {
		t.Errorf("repeating the request gives %+v, want the removal %s", again, removal.ID)
	}
	wantContains(t, s.mustCtl("jobs").stdout, "removal "+removal.ID)

	archive := filepath.Join(t.TempDir(), "x.tar")
	mustRun(t, "backup", archive, "--admin", s.admin)
	wantContains(t, s.mustCtl("remove", "--undo", removal.ID, "--yes", "--wait").stdout, "120 users is undone")
	s.wantRaid(count, false)
	s.stop()
	mustRun(t, "restore", archive, "--yes")
	s = startServe(t)
	s.wantRaid(count, false)
	s.verify()
}

func TestRemovalThroughAnEdge(t *testing.T) {
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	remote := testport.Command.Free(t)
	owner := startServe(t, "--width", "100", "--height", "100", "--gossip-listen", "127.0.0.1:0", "--remote-listen", remote)
	edge := startServe(t, "--edge-of", remote)
	var removal board.Removal
	edge.raid(3)
	api := &client.API{URL: edge.board}
	if _, err := api.Anonymous(t.Context()); err != nil {
		t.Fatal(err)
	}
	place(t, api, client.PostRequest{Y: 1, Colour: 6}) // the filter by colour leaves this player out
	trolls := filepath.Join(t.TempDir(), "trolls.txt")
	eventually(t, "three new names that have painted in colour 5", func() bool {
		var found board.Painters
		edge.ctlJSON(&found, "painters", "0,0,9,9", "--colour", "5", "--joined-since", "10m", "--save", trolls)
		return found.Total == 3
	})
	wantContains(t, edge.mustCtl("painters", "0,0,9,9", "--joined-until", "10m").stdout, "None of the 4 people")
	edge.ctlJSON(&removal, "remove", "--users-from", trolls, "--since", "1h", "--for", "1h", "--reason", "Raid", "--yes", "--wait")
	owner.wantRaid(3, true)
	edge.mustCtl("remove", "--undo", removal.ID, "--yes", "--wait")
	owner.wantRaid(3, false)
}

// An operator must read first that a removal takes most of the board, and must not read it about one troll.
func TestPreviewWarnsOfALargeRemoval(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := startServe(t, "--width", "200", "--height", "200")
	names, picture := s.raid(6), filepath.Join(t.TempDir(), "result.png")
	s.wantRaid(6, false)
	for _, command := range [][]string{{"remove", "--users-from", names}, {"rollback", "--rect", "0,0,200,200"}} {
		out := s.mustCtl(append(command, "--since", "1h", "--png", picture)...).stdout
		if !strings.HasPrefix(out, "Warning: this is large. It would change 6 of 6 painted tiles") {
			t.Errorf("the preview of %v does not begin with the warning:\n%s", command, out)
		}
		wantContains(t, out, "look at the picture before you add --yes")
	}
	eventually(t, "a small preview without a warning", func() bool { // the node learns of active painters a little later
		out := s.mustCtl("rollback", "--rect", "0,0,1,1", "--since", "1h", "--png", picture).stdout
		return strings.HasPrefix(out, "1 tile would change") && strings.Contains(out, "add --yes to run the rollback")
	})
}
