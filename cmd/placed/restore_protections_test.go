package main

import (
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/store"
)

// These tests go back in time, and check that no protection is undone.

const (
	mayLackProtections = "WARNING: the board may lack newer protections"
	endOfProtections   = "cannot know what happened after"
)

// thisMoment returns the time for --at, and waits until it is over.
func thisMoment(t *testing.T) string {
	now := time.Now()
	eventually(t, "a later time", func() bool { return time.Since(now) > 2*time.Millisecond })
	return now.UTC().Truncate(time.Millisecond).Add(time.Microsecond).Format(time.RFC3339Nano) // a whole second would include its fractions
}

// lostServer returns the continuous backup of a stopped board, and a time in it. Before that time, Annabel and troll
// have painted. After it, bob has painted, Annabel was erased, troll was removed, and the board became private.
func lostServer(t *testing.T) (folder, at string) {
	folder = filepath.Join(t.TempDir(), "copy")
	s := startServe(t, backedUpFlags(folder)...)
	ann := visitor{t: t, url: s.board, header: http.Header{"Origin": {s.board}}} // as the page, so her name is stored
	for _, path := range []string{"/api/v1/anonymous", "/api/login/Annabel"} {
		ann.token = decodeReply[client.SignedIn](ann.send("POST", path, "").want(200)).Token
	}
	ann.paint(0, 0, 5)
	s.paint("troll", 1, 5)
	s.awaitGreenBackup()
	at = thisMoment(t)
	s.paint("bob", 2, 5)
	s.mustCtl("people", "erase", "Annabel", "--yes")
	s.mustCtl("remove", "troll", "--since=1h", "--yes", "--wait")
	s.awaitGreenBackup()
	s.settings("set", "--private")
	s.stop()
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	return folder, at
}

func restoreOutput(t *testing.T, args ...string) string {
	t.Helper()
	r := runPlaced(t.Context(), append([]string{"restore", "--yes"}, args...)...)
	if r.code != 0 {
		t.Fatalf("placed restore: %+v", r)
	}
	return r.stdout
}

// wantProtections checks the board of lostServer.
func (s *testNode) wantProtections(erasedAndRemoved, private bool) {
	s.t.Helper()
	painters := s.mustCtl("painters", "0,0,3,1", "--since=1h").stdout
	banned := strings.Contains(s.mustCtl("ban", "list").stdout, "troll")
	if strings.Contains(painters, "Annabel") == erasedAndRemoved || banned != erasedAndRemoved || strings.Contains(painters, "bob") {
		s.t.Errorf("got a ban: %t, and the painters\n%s", banned, painters)
	}
	if got := s.settings("get").Private; got != private {
		s.t.Errorf("the board is private: %t, want %t", got, private)
	}
	s.verify()
}

// storedClaims returns the values of all claims of the board in the data directory, on which no node runs.
func storedClaims(t *testing.T) string {
	st, err := datadir.OpenQuietly(os.Getenv("PLACED_DATA_DIR"), t.Output())
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	var all []byte
	for n := range math.MaxUint8 + 1 {
		for row := range st.Rows(t.Context(), store.Claims(uint8(n)), "") {
			all = append(all, row.Value...)
		}
	}
	return string(all)
}

func TestAnEarlierCopyKeepsNewerProtections(t *testing.T) {
	folder, at := lostServer(t)
	output := restoreOutput(t, folder, "--at", at)
	wantContains(t, output, "  erasures: 1\n", "  removals: 1\n", "  being private\n", endOfProtections)
	wantLacks(t, output, mayLackProtections)
	wantStoredColours(t, 5, 0, 0)
	wantLacks(t, storedClaims(t), "Annabel")
	s := startServe(t, backedUpFlags(folder)...)
	s.wantProtections(true, true)
	if !s.awaitGreenBackup().Waiting {
		t.Error("the kept protections have turned a trial restore into a takeover")
	}
	s.stop()

	output = restoreOutput(t, folder, "--at", at, "--exact")
	wantContains(t, output, "Because of --exact")
	wantStoredColours(t, 5, 5, 0)
	wantContains(t, storedClaims(t), "Annabel")
	startServe(t).wantProtections(false, false)
}

// The restore keeps what the newest whole copy has, and names the damage.
func TestAnEarlierCopyWithADamagedNewerOne(t *testing.T) {
	folder, at := lostServer(t)
	logs, _ := filepath.Glob(filepath.Join(folder, "*", "*", "*.log"))
	for _, log := range slices.Backward(logs) { // the stop may have sent one more
		if err := os.WriteFile(log, []byte("decayed, but not empty"), 0o600); err != nil {
			t.Fatal(err)
		}
		output := restoreOutput(t, folder, "--at", at, "--data-dir", t.TempDir())
		wantContains(t, output, mayLackProtections, "cannot read the newest copy", "  erasures: 1\n")
		if !strings.Contains(output, "being private") {
			break
		}
	}
	restoreOutput(t, folder, "--at", at)
	startServe(t).wantProtections(true, false)
}

// The operator has replaced a key that had leaked. Neither an earlier copy nor an old disk may bring it back.
func TestAnEarlierCopyKeepsTheNewerSessionKey(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "copy")
	s := startServe(t, backedUpFlags(folder)...)
	s.paint("ann", 0, 5)
	s.stop()
	at, oldDisk := thisMoment(t), copyDataDir(t, s.dir)
	t.Setenv("PLACED_DATA_DIR", s.dir)
	keyFile := filepath.Join(s.dir, datadir.SessionKeyFile)
	if err := os.Remove(keyFile); err != nil {
		t.Fatal(err)
	}
	s = startServe(t, backedUpFlags(folder)...)
	forget := regexp.MustCompile(`--forget-session-key \w+`).FindString(s.mustCtl("status").stdout)
	s.stop()
	startServe(t, append(backedUpFlags(folder), strings.Fields(forget)...)...).stop()
	for _, dir := range []string{t.TempDir(), oldDisk} {
		wantLacks(t, restoreOutput(t, folder, "--at", at, "--data-dir", dir), "WARNING")
		if readText(t, filepath.Join(dir, datadir.SessionKeyFile)) != readText(t, keyFile) {
			t.Errorf("%s has the old key", dir)
		}
	}
}

// Two servers have continued the board. The restore must say that it has not read the other one's decisions.
func TestRestoreNamesNewerCopiesOfAnotherBoard(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "copy")
	first := startServe(t, backedUpFlags(folder)...)
	first.paint("ann", 0, 5)
	firstID := first.awaitGreenBackup().Board
	first.stop()
	second := startServe(t, backedUpFlags(t.TempDir())...) // a node creates no board beside the first one's backup
	second.paint("bob", 0, 5)
	second.stop()
	second = startServe(t, append(backedUpFlags(folder), "--data-dir", second.dir)...)
	secondID := second.awaitGreenBackup().Board
	second.stop()
	restore := func(id string) string { return restoreOutput(t, folder, "--board", id, "--data-dir", t.TempDir()) }
	wantContains(t, restore(firstID), mayLackProtections, "newer copies of 1 other board")
	wantLacks(t, restore(secondID), mayLackProtections)
}

func TestAScheduledBackupKeepsTheProtectionsOfLaterOnes(t *testing.T) {
	s, archive := serveWithTrolls(t)
	folder := t.TempDir()
	scheduled := func(epoch, day string) string {
		return filepath.Join(folder, "placed-scheduled-"+strings.Repeat(epoch, 16)+"-202701"+day+"T000000Z.tar")
	}
	write := func(path, content string) {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(scheduled("a", "01"), readText(t, archive))
	s.mustCtl("ban", "troll")
	mustRun(t, "backup", scheduled("a", "02"), "--admin", s.admin)
	s.stop()
	restore := func(day string) string { return restoreOutput(t, scheduled("a", day), "--data-dir", t.TempDir()) }
	wantContains(t, restore("01"), "  bans and unbans: 1\n")
	wantLacks(t, restore("01"), mayLackProtections)
	wantLacks(t, restore("02"), "were kept")

	whole := readText(t, archive)
	write(scheduled("a", "03"), whole[:len(whole)-2000])
	write(scheduled("b", "04"), whole)
	wantContains(t, restore("01"), "  bans and unbans: 1\n", mayLackProtections, "20270103T000000Z.tar: damaged", "of another board")
}

func TestRestoreKeepsAnEventHidden(t *testing.T) {
	s, archive := serveWithTrolls(t)
	s.mustCtl("event", "next", "--yes", "--wait")
	s.mustCtl("event", "rename", "1", "Spring")
	s.mustCtl("event", "hide", "1")
	s.settings("set", "--no-frozen")
	s.mustCtl("event", "next", "--yes", "--wait")
	s.mustCtl("event", "hide", "2")
	s.settings("set", "--protect-add", "0,0,2,2")
	s.stop()
	events := func() (list []board.FinishedEvent) {
		s = startServe(t)
		s.ctlJSON(&list, "event", "list")
		return list
	}
	output := restoreOutput(t, archive)
	wantContains(t, output, "  hidden or corrected events: 1\n", "has ended it again", "event 2 is left out")
	wantLacks(t, output, mayLackProtections)
	wantLacks(t, output, endOfProtections)
	wantLacks(t, output, "open again")
	wantLacks(t, output, "was reset")
	wantStoredColours(t, 0, 0, 0)
	if got := events(); len(got) != 1 || !got[0].Hidden || got[0].Title != "Spring" || len(s.settings("get").Protected) != 1 {
		t.Fatalf("got %+v and %+v, want Spring hidden, and the protected area", got, s.settings("get"))
	}

	s.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "last.tar"))
	s.stop()
	wantContains(t, restoreOutput(t, archive), "has ended it again", "was reset after this backup")
	if got := events(); len(got) != 1 || !got[0].Hidden {
		t.Fatalf("after a reset: got %+v, want one hidden event", got)
	}

	s.mustCtl("event", "show", "1")
	s.stop()
	output = restoreOutput(t, archive)
	wantContains(t, output, "it is open again")
	wantLacks(t, output, "has ended it again")
	wantStoredColours(t, 5, 5, 5)
}
