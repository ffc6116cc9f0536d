package main

import (
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/test/kit/tests3"
)

// The server is lost, and its successor starts empty by mistake. One command brings back the tiles and the sign-ins.
func TestLoseTheServer(t *testing.T) {
	folder := filepath.Join(t.TempDir(), "copy")
	flags := []string{"--width=20", "--height=20", "--cooldown=0s", "--backup-to", folder, "--backup-to-every=1h"}
	lost := startServe(t, flags...)
	eventually(t, "the end of the first round", func() bool { return strings.Contains(lost.mustCtl("status").stdout, sameDiskWarning) })
	ann := lost.login("Ann")
	place(t, ann, client.PostRequest{X: 0, Y: 0, Colour: 5})
	wantContains(t, lost.mustCtl("status").stdout, "lacks the changes of the last")
	lost.stop() // only this sends the tile

	var report struct {
		OK         bool
		Epoch      string
		SessionKey string `json:"session_key"`
		Verify     board.VerifyReport
	}
	r := runPlaced(t.Context(), "test-backup", folder, "-o", "json")
	if err := json.Unmarshal([]byte(r.stdout), &report); err != nil || !report.OK || report.SessionKey != "right" || report.Verify.Placements != 1 {
		t.Fatalf("got %+v, want a good backup with one placement and its key", r)
	}

	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	wantExit(t, tryToServe(t, flags...), 2, "placed restore "+folder)
	startServe(t).stop() // makes an empty board with other keys
	failsWith(t, runPlaced(t.Context(), "restore", folder, "--at", "2 days ago"))
	wantContains(t, runPlaced(t.Context(), "restore", folder, "--list").stdout, report.Epoch)
	mustRun(t, "restore", folder, "--yes")
	wantStoredColours(t, 5, 0)
	s := startServe(t, flags...)
	for _, key := range []string{"session-key", "admin-token", "metrics-token"} {
		if readText(t, filepath.Join(s.dir, key)) != readText(t, filepath.Join(lost.dir, key)) {
			t.Errorf("the restore has not brought back %s", key)
		}
	}
	ann.URL = s.board
	place(t, ann, client.PostRequest{X: 1, Y: 0, Colour: 6})
	s.verify()

	s.mustCtl("board", "reset", "--yes", "--backup", filepath.Join(t.TempDir(), "last.tar"))
	s.paint("bob", 2, 7)
	s.stop()
	t.Setenv("PLACED_DATA_DIR", filepath.Join(t.TempDir(), "data"))
	mustRun(t, "restore", folder)
	wantStoredColours(t, 0, 0, 7)
}

// A place that is down does not stop the start. The status says so until the copy is current.
func TestBackupOutageIsShown(t *testing.T) {
	blocker := tempFile(t, "disk", "a file in the place of a folder")
	t.Setenv("PLACED_DATA_DIR", t.TempDir())
	startServe(t, "--width=20", "--height=20").stop()
	s := startServe(t, "--backup-to", filepath.Join(blocker, "copy"), "--backup-to-every=1s")
	eventually(t, "a failure", func() bool { return s.backupStatus().Error != "" && !s.backupStatus().Copied })
	if err := os.Remove(blocker); err != nil {
		t.Fatal(err)
	}
	s.awaitGreenBackup()
}

// People place while the bucket holds a request. Afterwards it goes down, and a restore gives the right advice.
func TestPlacementsDoNotWaitForTheBucket(t *testing.T) {
	held, release := make(chan context.Context, 100), make(chan struct{})
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Method == http.MethodPut {
			held <- r.Context()
			<-release
			http.Error(w, "<Error><Code>NoSuchBucket</Code></Error>", http.StatusNotFound) // so that the stop does not try again
			return
		}
		io.WriteString(w, "<ListBucketResult/>")
	}))
	for name, value := range tests3.Env(service.URL) {
		t.Setenv(name, value)
	}
	s := startServe(t, "--width=20", "--height=20", "--cooldown=0s", "--backup-to", tests3.Location)
	eventually(t, "an upload", func() bool { return len(held) > 0 })
	ann := s.login("Ann")
	for x := range 20 {
		place(t, ann, client.PostRequest{X: x, Colour: 5})
	}
	if upload := <-held; upload.Err() != nil {
		t.Error("the placements ended only after the upload had timed out")
	}
	close(release)
	s.stop()
	service.Close()

	r := runPlaced(t.Context(), "restore", tests3.Location, "--data-dir", t.TempDir(), "--retry-for=1s")
	if r.code != 1 || strings.Contains(r.stderr, "--admin") {
		t.Errorf("got %+v, want advice about the bucket, and none about a node", r)
	}
	wantContains(t, r.stderr, "Trying again for up to 1s", "Check AWS_ENDPOINT_URL", "says nothing about the copies")
}

func TestOnlyAPublicBoardMissesItsBackup(t *testing.T) {
	for flags, want := range map[string]bool{
		"":                                       false,
		"--public-url https://board.example":     true,
		"--trusted-proxies ::1 --backup-to none": false,
	} {
		s := startServe(t, append(strings.Fields(flags), "--width=20", "--height=20")...)
		if got := s.mustCtl("status").stdout; strings.Contains(got, noBackupWarning) != want {
			t.Errorf("%q: got %s, want a warning: %t", flags, got, want)
		}
	}
}

func TestArchiveCanBeTested(t *testing.T) {
	_, archive := serveWithTrolls(t)
	got := strings.Join(strings.Fields(runPlaced(t.Context(), "test-backup", archive).stdout), " ")
	wantContains(t, got, "placements 3", "violations 0", "session key right")
	t.Setenv("PLACED_SESSION_KEY", strings.Repeat("ab", 32))
	if r := runPlaced(t.Context(), "test-backup", archive); r.code != 1 || !strings.Contains(r.stderr, "is not the board's") {
		t.Errorf("got %+v, want a failure that names the session key", r)
	}
	whole := readText(t, archive)
	failsWith(t, runPlaced(t.Context(), "test-backup", tempFile(t, "cut.tar", whole[:len(whole)/2])), "damaged")
	wantExit(t, runPlaced(t.Context(), "restore", archive, "--at", "1h"), 2, "continuous backup")
}
