package backup

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// TestRestoreOfAnOldArchive restores testdata/engine-format-13.tar.gz, an archive with five commits in the oldest format
// of the engine that this version opens. The restored board has the current format.
func TestRestoreOfAnOldArchive(t *testing.T) {
	file, err := os.Open(filepath.Join("testdata", "engine-format-13.tar.gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}
	archive, err := io.ReadAll(unzipped)
	if err != nil {
		t.Fatal(err)
	}
	young := filepath.Join(t.TempDir(), "board")
	shut(t, newBoard(t, young))
	today, err := os.ReadFile(filepath.Join(young, "FORMAT"))
	if err != nil {
		t.Fatal(err)
	}
	if old := contents(t, archive)["FORMAT"]; len(old) == 0 || bytes.Equal(old, today) {
		t.Fatalf("the archive has the format %q, want one older than %q", old, today)
	}
	home := DataDir{t.TempDir()}
	if _, err := home.Restore(t.Context(), bytes.NewReader(archive), Audit{"op", "restored"}, quiet, nil); err != nil {
		t.Fatal(err)
	}
	if _, err := home.Settle(quiet); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(home.Board(), "FORMAT")); err != nil || !bytes.Equal(got, today) {
		t.Errorf("the restored board has the format %q, %v, want %q", got, err, today)
	}
	back := open(t, home.Board())
	defer shut(t, back)
	if got := whole(t, back); got != 5 {
		t.Errorf("got %d commits, want 5", got)
	}
}
