package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

const levelRiseLog = "older releases can no longer open it"

func (s *testNode) upgradeReport() board.UpgradeReport {
	s.t.Helper()
	var status board.Status
	s.ctlJSON(&status, "status")
	return status.Upgrade
}

// foundGroupAs lets a new player paint enough to found a group.
func (s *testNode) foundGroupAs(name string) (*client.API, board.GroupID) {
	s.t.Helper()
	player := s.login(name)
	for x := range 5 {
		if _, err := player.PostPlacement(s.t.Context(), strconv.Itoa(x), client.PostRequest{X: x, Colour: 5}); err != nil {
			s.t.Fatal(err)
		}
	}
	group, err := player.FoundGroup(s.t.Context(), "Owls")
	if err != nil {
		s.t.Fatal(err)
	}
	return player, group.ID
}

func wantLacks(t *testing.T, got string, words ...string) {
	t.Helper()
	for _, word := range words {
		if strings.Contains(got, word) {
			t.Errorf("%q must not be in:\n%s", word, got)
		}
	}
}

// Without a hold, a player can end the way back. The operator must learn of that.
func TestStatusAndLogSayWhenTheWayBackEnds(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := serve(t, "--width=50", "--height=50", "--cooldown=0s")
	wantContains(t, s.mustCtl("status").stdout, "0.2.0 is the oldest release")
	wantLacks(t, s.stderr.String(), levelRiseLog)
	ann, group := s.foundGroupAs("Ann")
	wantContains(t, s.stderr.String(), levelRiseLog+`" oldest_release=0.3.0 why="first use of groups"`)
	wantContains(t, s.mustCtl("upgrade", "finish", "--yes").stdout, "not held", "0.3.0 is the oldest release")

	if _, err := ann.SetGroupListed(t.Context(), group, true); err != nil {
		t.Fatal(err)
	}
	wantContains(t, s.stderr.String(), levelRiseLog+`" oldest_release=0.4.0 why="first use of listed groups"`)
	status := s.mustCtl("status").stdout
	wantContains(t, status, "0.4.0 is the oldest release")
	wantLacks(t, status, "wait", "held")
	s.stop()
	wantLacks(t, serve(t).stderr.String(), levelRiseLog, "held", "--hold-level")
}

// The hold must outlast a forgotten flag, and its end must outlast a flag that was left in place.
func TestHoldLastsUntilTheOperatorEndsIt(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := serve(t, "--width=50", "--height=50", "--cooldown=0s", "--hold-level", "0.3.0")
	wantContains(t, s.stderr.String(), "the board is held")
	wantLacks(t, s.stderr.String(), "no effect")
	s.stop()
	wantExit(t, runPlaced(t.Context(), slices.Concat(freePorts, []string{"--private", "--auth=invite", "--log-level=error"})...), 1,
		"start without --private", "placed ctl upgrade finish")

	s = serve(t)
	ann, group := s.foundGroupAs("Ann") // she needs no invite, because the refused start has stored nothing
	_, err := ann.SetGroupListed(t.Context(), group, true)
	if p, ok := errors.AsType[*client.Problem](err); !ok || !strings.Contains(p.Detail, "until the board's upgrade is finished") {
		t.Errorf("a player lists her group: got %v", err)
	}
	wantExit(t, s.ctl("settings", "set", "--private"), 1, "private boards must wait", "0.3.0", "placed ctl upgrade finish")
	wantContains(t, s.mustCtl("status").stdout, "0.3.0 is the oldest release", "listed groups", "placed ctl upgrade finish")
	if r := s.ctl("upgrade", "finish"); r.code == 0 || s.upgradeReport().HeldFor != "0.3.0" {
		t.Errorf("the upgrade was finished without a confirmation: %+v", r)
	}

	wantContains(t, s.mustCtl("--by=zoe", "upgrade", "finish", "--yes").stdout, "0.7.0 is the oldest release")
	wantContains(t, s.stderr.String(), levelRiseLog+`" oldest_release=0.7.0 by=zoe`)
	s.stop()
	s = serve(t, "--hold-level", "0.3.0")
	wantContains(t, s.stderr.String(), "--hold-level has no effect")
	s.mustCtl("settings", "set", "--private")
}

func TestHoldForAReleaseOfTheSameLevelHoldsNothing(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := serve(t, "--width=50", "--height=50", "--hold-level", "0.7.0")
	wantContains(t, s.stderr.String(), "--hold-level makes no feature wait")
	wantLacks(t, s.stderr.String(), "the board is held", "no effect")
	s.mustCtl("settings", "set", "--private")
}

func TestHoldForTooOldAReleaseNamesTheRightOne(t *testing.T) {
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := serve(t, "--width=50", "--height=50", "--cooldown=0s")
	s.foundGroupAs("Ann")
	s.stop()
	log := serve(t, "--hold-level", "0.2.0").stderr.String()
	wantContains(t, log, `Name the oldest release instead" release=0.2.0 oldest_release=0.3.0`)
	wantLacks(t, log, "Remove the flag")
}

func TestRestoreSaysIfItEndsTheWayBack(t *testing.T) {
	early, late := filepath.Join(t.TempDir(), "early.tar"), filepath.Join(t.TempDir(), "late.tar")
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	s := serve(t, "--width=50", "--height=50", "--hold-level", "0.3.0")
	mustRun(t, "backup", early, "--admin", s.admin)
	s.mustCtl("upgrade", "finish", "--yes")
	mustRun(t, "backup", late, "--admin", s.admin)
	s.stop()

	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, "restore", early)
	restore := func(archive string) string { return runPlaced(t.Context(), "restore", archive, "--yes").stdout }
	wantLacks(t, restore(early), "The backup needs")
	wantContains(t, restore(late), "The backup needs 0.7.0 or later")
	wantLacks(t, restore(late), "The backup needs")
}

func TestUndoOfAModeratorSaysThatGroupsWait(t *testing.T) {
	s := serve(t, "--width=50", "--height=50", "--cooldown=0s", "--hold-level", "0.3.0")
	_, group := s.foundGroupAs("Ann")
	s.mustCtl("moderator", "add", "Mal")
	s.mustCtl("--by=Mal", "groups", "remove", string(group), "--yes")

	undo := []string{"moderator", "undo", "Mal", "--since=1h", "--yes"}
	wantContains(t, s.mustCtl(undo...).stdout, "That leaves out 1 decision about groups")
	wantContains(t, s.mustCtl("groups", "list").stdout, "No group")
	s.mustCtl("upgrade", "finish", "--yes")
	wantLacks(t, s.mustCtl(undo...).stdout, "leaves out")
	eventually(t, "the group to be back", func() bool { return strings.Contains(s.mustCtl("groups", "list").stdout, "Owls") })
}

// 0.4.0 ignores a stored hold, so its answer does not show that the board has none.
func TestOlderNodeCannotFinishAnUpgrade(t *testing.T) {
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "{}") }))
	defer older.Close()
	t.Setenv("PLACED_ADMIN_TOKEN", "a token that the older node accepts")
	wantExit(t, runPlaced(t.Context(), "ctl", "--admin", older.URL, "upgrade", "finish", "--yes"), 1, "upgrade it first")
}

func TestHoldLevelNeedsAnEarlierRelease(t *testing.T) {
	wantExit(t, runPlaced(t.Context(), "--hold-level", "0.1.0"), 2, "--hold-level", "0.2.0, 0.3.0, 0.4.0")
}
