package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
)

func backedUpFlags(folder string) []string {
	return []string{"--width=100", "--height=100", "--cooldown=0s", "--title=Party", "--backup-to", folder, "--backup-to-every=1s"}
}

func (s *testNode) backupStatus() board.BackupStatus {
	var status board.Status
	s.ctlJSON(&status, "status")
	return *status.Backup
}

func (s *testNode) awaitGreenBackup() board.BackupStatus {
	s.t.Helper()
	var b board.BackupStatus
	eventually(s.t, "a backup with every change", func() bool {
		b = s.backupStatus()
		return b.Copied && b.BehindMs == 0 && b.Error == ""
	})
	return b
}

// serveRestored restores a continuous backup into a new data directory, and serves it with the old flags.
func serveRestored(t *testing.T, folder string) *testNode {
	dir := filepath.Join(t.TempDir(), "data")
	mustRun(t, "restore", folder, "--data-dir", dir)
	t.Setenv("PLACED_DATA_DIR", dir)
	defer os.Unsetenv("PLACED_DATA_DIR")
	return startServe(t, backedUpFlags(folder)...)
}

// The copy of a busy board has placements under way. A spare server finishes them, and must still send nothing.
func TestRehearsalBesideABusyBoard(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "copy")
	live := startServe(t, backedUpFlags(folder)...)
	live.paint("first", 0, 5)
	id := live.awaitGreenBackup().Board
	var painters sync.WaitGroup
	stop := make(chan struct{})
	for y := range 8 {
		api := live.login(fmt.Sprint("painter", y))
		painters.Go(func() {
			for x := 0; ; x++ {
				select {
				case <-stop:
					return
				default:
					request := client.PostRequest{X: x % 100, Y: y, Colour: 5}
					_, _ = api.PostPlacement(t.Context(), fmt.Sprint(x), request) // a refusal does no harm
				}
			}
		})
	}
	eventually(t, "a copy from the middle of the painting", func() bool {
		logs, _ := filepath.Glob(filepath.Join(folder, "*", "*", "*.log"))
		return len(logs) > 2
	})
	spare := serveRestored(t, folder)
	close(stop)
	painters.Wait()
	eventually(t, "the end of the placements under way", func() bool {
		var status board.Status
		spare.ctlJSON(&status, "status")
		return status.OpenCharges == 0
	})
	spare.verify()
	if b := spare.awaitGreenBackup(); !b.Waiting || b.Board != id {
		t.Errorf("the spare server has the status %+v, want it to wait beside the board %s", b, id)
	}
	wantContains(t, spare.mustCtl("status").stdout, "sends nothing yet", "last checked")
	if spare.stop() != 0 || live.stop() != 0 {
		t.Errorf("a stop has failed: %s%s", &spare.stderr, &live.stderr)
	}
	if epochs, _ := filepath.Glob(filepath.Join(folder, "[0-9a-f]*")); len(epochs) != 1 {
		t.Errorf("the backup has %q, want only the live board", epochs)
	}
}

// The old flags no longer match the stored settings, so the trial restore stores them again. That is no change either.
func TestRehearsalWithFlagsThatAreStored(t *testing.T) {
	folder, dir := filepath.Join(t.TempDir(), "copy"), filepath.Join(t.TempDir(), "data")
	live := startServe(t, backedUpFlags(folder)...)
	live.paint("ann", 0, 5)
	live.stop()
	mustRun(t, "restore", folder, "--data-dir", dir)
	t.Setenv("PLACED_DATA_DIR", dir)
	spare := startServe(t, append(backedUpFlags(folder), "--private", "--auth=invite")...)
	if !spare.awaitGreenBackup().Waiting || !spare.settings("get").Private {
		t.Error("want a private board that sends nothing")
	}
	wantLacks(t, spare.mustCtl("status").stdout, "Unless this is a trial restore")
	spare.settings("set", "--title=Real")
	if spare.awaitGreenBackup().Waiting {
		t.Error("the board still sends nothing after a change")
	}
}

// A location that is a folder too high or too low must not make an operator believe that the key is lost.
func TestALocationBesideTheBackup(t *testing.T) {
	const keyLost, subfolder, flag = "is missing", `folder "boards/party" has a backup`, "--backup-passphrase-file"
	top, passphrase := t.TempDir(), tempFile(t, "passphrase", "a long passphrase for this test")
	folder := filepath.Join(top, "boards", "party")
	s := startServe(t, append(backedUpFlags(folder), flag, passphrase)...)
	s.paint("ann", 0, 5)
	s.stop()
	list := func(args ...string) string {
		return runPlaced(t.Context(), append([]string{"restore", "--list"}, args...)...).stderr
	}
	epochs, _ := filepath.Glob(filepath.Join(folder, strings.Repeat("[0-9a-f]", 16)))
	wantContains(t, list(top), subfolder, flag)
	wantContains(t, list(top, flag, passphrase), subfolder)
	wantContains(t, list(epochs[0]), "name the whole backup")
	wantLacks(t, list(top)+list(epochs[0])+list(folder), keyLost)
	wantLacks(t, list(folder)+list(t.TempDir()), "has a backup")
	if err := os.RemoveAll(filepath.Join(folder, "encryption")); err != nil {
		t.Fatal(err)
	}
	wantContains(t, list(folder), keyLost, flag)
}

// A spare server takes over, and the old one comes back. Both warn, until the operator deletes one board.
func TestASecondBoardIsShownAndDeleted(t *testing.T) {
	const warning = "the backup also has the board "
	folder := filepath.Join(t.TempDir(), "copy")
	live := startServe(t, backedUpFlags(folder)...)
	live.paint("ann", 0, 5)
	id := live.awaitGreenBackup().Board
	live.stop()
	spare := serveRestored(t, folder)
	restart := func(s *testNode) *testNode { // a start checks the backup at once
		s.stop()
		t.Setenv("PLACED_DATA_DIR", s.dir)
		s = startServe(t, backedUpFlags(folder)...)
		s.awaitGreenBackup()
		return s
	}
	spare.paint("bob", 1, 6)
	spare.paint("cid", 2, 6)
	spareID := spare.awaitGreenBackup().Board
	if got := spare.mustCtl("status").stdout; strings.Contains(got, warning) {
		t.Errorf("a server that has simply taken over warns:\n%s", got)
	}
	live, spare = restart(live), restart(spare)
	wantContains(t, live.mustCtl("status").stdout, warning+spareID, "as board "+id)
	wantContains(t, spare.mustCtl("status").stdout, warning+id)
	spare.stop()

	r := runPlaced(t.Context(), "test-backup", folder)
	if r.code != 1 {
		t.Errorf("got %+v, want the choice of a board", r)
	}
	wantContains(t, strings.Join(strings.Fields(r.stderr), " "), id, spareID, ` 1 "Party"`, ` 3 "Party"`, "Add --board")
	if r := runPlaced(t.Context(), "delete-backup", folder, "--board", spareID); r.code != 2 || !strings.Contains(r.stderr, "--yes") {
		t.Errorf("got %+v, want a question", r)
	}
	mustRun(t, "delete-backup", folder, "--board", " "+strings.ToUpper(spareID), "--yes")
	if got := restart(live).mustCtl("status").stdout; strings.Contains(got, warning) {
		t.Errorf("the warning stays:\n%s", got)
	}
	wantContains(t, runPlaced(t.Context(), "test-backup", folder).stdout, id)
}

// A script must be able to delete the server after an exit code of 0, and only then.
func TestExitCodeSaysIfTheLastChangesAreSafe(t *testing.T) {
	disk := filepath.Join(t.TempDir(), "disk")
	folder := filepath.Join(disk, "copy")
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	paintAndLoseTheBackup := func(user string, x int) *testNode {
		s := startServe(t, "--width=100", "--height=100", "--backup-to", folder, "--backup-to-every=1h") // only the stop sends
		eventually(t, "the end of the first round", func() bool {
			return strings.Contains(s.mustCtl("status").stdout, sameDiskWarning) && s.backupStatus().Copied
		})
		s.paint(user, x, 5)
		if err := os.RemoveAll(disk); err != nil {
			t.Fatal(err)
		}
		return s
	}
	s := paintAndLoseTheBackup("ann", 0)
	if code := s.stop(); code != 0 {
		t.Fatalf("got the exit code %d, want a repair: %s", code, &s.stderr)
	}
	wantContains(t, strings.Join(strings.Fields(runPlaced(t.Context(), "test-backup", folder).stdout), " "), "placements 1")

	s = paintAndLoseTheBackup("bob", 1)
	if err := os.WriteFile(disk, []byte("a file in the place of a folder"), 0o600); err != nil {
		t.Fatal(err)
	}
	if code := s.stop(); code != 1 {
		t.Errorf("got the exit code %d without a backup", code)
	}
	wantContains(t, s.stderr.String(), "the backup may lack its last changes", "is not a folder")
}

func TestBackupMayBeTooOld(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "copy")
	s := startServe(t, backedUpFlags(folder)...)
	s.paint("ann", 0, 5)
	s.stop()
	for age, tooOld := range map[string]bool{"1ms": true, "1 day": false} {
		r := runPlaced(t.Context(), "test-backup", folder, "--max-age", age, "-o", "json")
		var report struct {
			OK     bool
			TooOld bool `json:"too_old"`
		}
		err := json.Unmarshal([]byte(r.stdout), &report)
		if err != nil || report.OK == tooOld || report.TooOld != tooOld || (r.code == 1) != tooOld {
			t.Errorf("--max-age %s: got %+v, want too old: %t", age, r, tooOld)
		}
	}
}
