package main

import (
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/services/people"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/store/backup"
)

// serveWithTrolls starts a board on which troll, vandal and ann have painted the first three tiles, and backs it up.
func serveWithTrolls(t *testing.T) (s *testNode, archive string) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s, archive = startServe(t, "--width=20", "--height=20"), filepath.Join(t.TempDir(), "backup.tar")
	for x, user := range []string{"troll", "vandal", "ann"} {
		s.paint(user, x, 5)
	}
	mustRun(t, "backup", archive, "--admin", s.admin)
	return s, archive
}

// moderate removes troll, rolls vandal back, clears the board and stops the node.
func (s *testNode) moderate() {
	s.mustCtl("remove", "troll", "--since=1h", "--yes", "--wait")
	s.mustCtl("rollback", "--user=vandal", "--since=1h", "--yes", "--wait")
	s.mustCtl("clear", "0,0,20,20", "--yes", "--wait")
	s.stop()
}

// wantStoredColours checks the first tiles of the board in the data directory, on which no node runs.
func wantStoredColours(t *testing.T, want ...board.Colour) {
	t.Helper()
	st, err := datadir.OpenQuietly(os.Getenv("PLACED_DATA_DIR"), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	state, _, err := store.ReplayBlock(t.Context(), st, 0)
	if err != nil {
		t.Fatal(err)
	}
	if got := state.Chunks[0].Tiles[:len(want)]; !slices.Equal(got, want) {
		t.Errorf("got the colours %v, want %v", got, want)
	}
}

// No visitor can see the trolls' tiles, because they are gone before a node starts.
func TestRestoreAppliesNewerModeration(t *testing.T) {
	s, archive := serveWithTrolls(t)
	s.moderate()
	wantContains(t, runPlaced(t.Context(), "restore", archive, "--yes").stdout, "  removals: 1\n  rollbacks: 1\n", "like other newer tiles: 1.")
	wantStoredColours(t, 0, 0, 5)
	wantContains(t, runPlaced(t.Context(), "restore", archive, "--yes").stdout, "  removals: 1\n  rollbacks: 1\n")
	wantStoredColours(t, 0, 0, 5)

	s = startServe(t)
	var jobs []board.Job
	if s.ctlJSON(&jobs, "jobs"); len(jobs) != 2 || jobs[0].Placed != 1 || jobs[1].Placed != 1 {
		t.Fatalf("got the jobs %+v, want two that have changed one tile each", jobs)
	}
	s.mustCtl("remove", "--undo", jobs[0].Removal, "--yes", "--wait")
	s.mustCtl("rollback", "--undo", jobs[1].ID, "--yes", "--wait")
	s.verify()
	s.stop()
	wantStoredColours(t, 5, 5, 5)
}

// A restore carries a newer removal out again. That must not extend it to the time of the restore.
func TestRestoreKeepsWhatARemovedPlayerMadeLater(t *testing.T) {
	s, archive := serveWithTrolls(t)
	troll := s.login("later")
	place(t, troll, client.PostRequest{X: 3, Colour: 5})
	report := func(x int) {
		if err := troll.Report(t.Context(), board.Point{X: x}, "picture", ""); err != nil {
			t.Fatal(err)
		}
	}
	report(1)
	s.mustCtl("remove", "later", "--since=1h", "--no-ban", "--yes", "--wait")
	removedMs := time.Now().UnixMilli()
	eventually(t, "the next millisecond", func() bool { return time.Now().UnixMilli() > removedMs })
	report(2)
	s.stop()
	for range 2 {
		mustRun(t, "restore", archive, "--yes")
		s = startServe(t)
		var reports []board.Report
		s.ctlJSON(&reports, "reports")
		if len(reports) != 1 || reports[0].X != 2 {
			t.Errorf("got %+v, want only the report from after the removal", reports)
		}
		s.stop()
	}
}

// A restore by 0.4.0 has died before it applied the moderation. The next start does that.
func TestInterruptedRestoreKeepsModeration(t *testing.T) {
	s, archive := serveWithTrolls(t)
	s.moderate()
	dir, log := backup.DataDir{Dir: s.dir}, slog.New(slog.DiscardHandler)
	err := dir.StageDraft(log, func(draft string) error {
		_, err := dir.Unpack(t.Context(), backup.Archive(strings.NewReader(readText(t, archive))), draft, log, nil)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	wantStoredColours(t, 0, 0, 5)
	s = startServe(t)
	if jobs := s.mustCtl("-o", "json", "jobs").stdout; strings.Count(jobs, `"id"`) != 2 {
		t.Errorf("want each job once: %s", jobs)
	}
	s.verify()
}

func TestUnfinishedRemovalGoesOnAfterAMove(t *testing.T) {
	s, archive := serveWithTrolls(t)
	var troll board.Painters
	s.ctlJSON(&troll, "painters", "0,0,1,1")
	s.stop()
	storeRemoval(t, s.dir, troll.People[0].ID)
	mustRun(t, "backup", archive+".2")
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, "restore", archive+".2")
	startServe(t).wantRaid(1, true)
}

// storeRemoval leaves a stopped board as a node does that dies right after it has accepted a removal.
func storeRemoval(t *testing.T, dir string, user board.UserID) {
	st, err := datadir.OpenQuietly(dir, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	meta, _ := st.Meta(t.Context())
	service, err := people.Open(t.Context(), people.Config{Store: st, Epoch: meta.Epoch, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer service.Close()
	scope := board.RemovalScope{Rect: board.Rect{Width: 20, Height: 20}, SinceMs: 1, BanUntilMs: board.BannedForever}
	if _, err := service.Bulk.BeginRemoval(t.Context(), board.BulkAction{By: "op", Why: "a raid", Users: []board.UserID{user}, Scope: scope}); err != nil {
		t.Fatal(err)
	}
}

// The backup still has the closing on its plan, so the restored board closes again.
func TestRestoreRepeatsNoPlannedWebhook(t *testing.T) {
	hooks := startHookServer(t)
	s, archive := serveWithTrolls(t)
	s.planSoon("--frozen")
	mustRun(t, "backup", archive+".2", "--admin", s.admin)
	s.stop()
	t.Setenv("PLACED_WEBHOOKS", hooks.list("gone"))
	for range 2 {
		s = startServe(t)
		eventually(t, "the closing", func() bool { return s.settings("get").Frozen })
		s.stop() // sends what is left
		mustRun(t, "restore", archive+".2", "--yes")
	}
	if types, _ := hooks.received(); !slices.Equal(types, []string{"board.closed"}) {
		t.Errorf("got %q, want one closing", types)
	}
}
