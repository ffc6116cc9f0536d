package main

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

// paint places the tile (x, 0) as the user.
func (s *testNode) paint(user string, x int, colour board.Colour) {
	s.t.Helper()
	place(s.t, s.login(user), client.PostRequest{X: x, Colour: int(colour)})
}

// colours returns the colours of the first tiles of row 0.
func (s *testNode) colours(n int) []board.Colour {
	s.t.Helper()
	colours := make([]board.Colour, n)
	for x := range colours {
		tile, err := (&client.API{URL: s.board}).Tile(s.t.Context(), x, 0)
		if err != nil {
			s.t.Fatal(err)
		}
		colours[x] = tile.Colour
	}
	return colours
}

// TestRollbackOfSeveralUsers: repeated --user creates one job, and the job list names all its users.
func TestRollbackOfSeveralUsers(t *testing.T) {
	s := startServe(t, "--width", "50", "--height", "50", "--cooldown", "0s", "--store", "mem")
	const mallory = "mallory, esq." // a comma must not split the name
	colours := map[string]board.Colour{"ann": 2, "eve": 6, mallory: 5}
	for x, users := range [][]string{{"ann", "eve", mallory}, {"ann", mallory, "eve"}, {"eve", "ann"}} {
		for _, user := range users {
			s.paint(user, x, colours[user])
		}
	}
	if got := s.colours(3); !slices.Equal(got, []board.Colour{5, 6, 2}) {
		t.Fatalf("got colours %v, want [5 6 2]", got)
	}
	both := []string{"rollback", "--user", "eve", "--user", "mallory, esq.", "--since", "1h"}
	if r := s.ctl(append(both, "--png", filepath.Join(t.TempDir(), "result.png"))...); !strings.Contains(r.stdout, "\n2 tiles would change, 4 placements would be reverted") {
		t.Errorf("dry run: got %+v, want 2 tiles", r)
	}
	var job board.Job
	decode(t, s.ctl(append([]string{"-o", "json"}, append(both, "--yes", "--wait")...)...), &job)
	if job.User != "eve" || job.Users != board.NewUserList("eve", "mallory, esq.") || job.Placed != 2 {
		t.Errorf("got job %+v, want both users and 2 tiles", job)
	}
	if got := s.colours(3); !slices.Equal(got, []board.Colour{2, 2, 2}) {
		t.Errorf("after the rollback: got %v, want ann's colour everywhere", got)
	}
	if r := s.ctl("jobs"); !strings.Contains(r.stdout, "eve, mallory, esq. since ") {
		t.Errorf("the job list lacks a user: %s", r.stdout)
	}
	var jobs []board.Job
	if decode(t, s.ctl("-o", "json", "jobs"), &jobs); len(jobs) != 1 || jobs[0] != job {
		t.Errorf("got jobs %+v, want only %+v", jobs, job)
	}
	s.checkPublicHistory(1)
	many := []string{"rollback", "--since", "1h"}
	for i := range board.JobUsersMax + 1 {
		many = append(many, "--user", fmt.Sprint("user ", i))
	}
	wantExit(t, s.ctl(many...), 2, "at most 50")
}

// checkPublicHistory checks that a reverted tile has all released fields, with "moderator" in place of the operator's name.
// It names its painter, and its history has no other placement.
func (s *testNode) checkPublicHistory(x int) {
	s.t.Helper()
	api := client.API{URL: s.board}
	tile, err := api.Tile(s.t.Context(), x, 0)
	want := board.TileDetails{X: x, Colour: 2, Placed: true, User: "moderator", AtMs: tile.AtMs, Kind: "rollback", Sequence: tile.Sequence, Painter: tile.Painter}
	if err != nil || tile != want || tile.AtMs == 0 || tile.Painter == nil || tile.Painter.User != "ann" {
		s.t.Errorf("the tile is %+v, %v; want %+v", tile, err, want)
	}
	page, err := api.TileHistory(s.t.Context(), x, 0, "", 0)
	var got []string
	for _, p := range page.Items {
		got = append(got, fmt.Sprintf("%s %s %d", p.Kind, p.User, p.Colour))
	}
	if want := []string{"user ann 2"}; err != nil || !slices.Equal(got, want) {
		s.t.Errorf("the tile's history is %q, %v; want %q", got, err, want)
	}
}

// TestClearDryRun: a dry run prints how many tiles would change, and changes none.
func TestClearDryRun(t *testing.T) {
	s := startServe(t, "--width", "50", "--height", "50", "--cooldown", "0s", "--store", "mem")
	s.paint("ann", 0, 2)
	s.paint("ann", 1, 3)
	s.paint("ann", 2, 3)
	var plan board.RollbackPlan
	eventually(t, "the tiles on the board", func() bool {
		decode(t, s.ctl("-o", "json", "clear", "0,0,2,9", "--dry-run"), &plan)
		return plan.Tiles == 2
	})
	if r := s.ctl("clear", "0,0,2,9", "--dry-run"); !strings.HasPrefix(r.stdout, "2 tiles would be set back to colour 0, in the 2x9 area at (0,0).\n") {
		t.Errorf("dry run: got %+v, want 2 tiles", r)
	}
	if got := s.colours(3); !slices.Equal(got, []board.Colour{2, 3, 3}) {
		t.Errorf("after the dry run: got %v, want [2 3 3]", got)
	}
}
