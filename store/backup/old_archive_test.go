package backup

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
)

// TestRestoreOfAnOldArchive restores testdata/engine-format-13.tar.gz, an archive with five commits in the oldest format
// of the engine that this version opens. The restored board has the engine's current format.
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
	fresh := filepath.Join(t.TempDir(), "board")
	mustClose(t, newBoard(t, fresh))
	// The layout number stays that of the archive until the board's migration.
	currentFormat := bytes.Replace(testfile.Read(t, filepath.Join(fresh, "FORMAT")), []byte(":102,"), []byte(":2,"), 1)
	if old := contents(t, archive)["FORMAT"]; len(old) == 0 || bytes.Equal(old, currentFormat) {
		t.Fatalf("the archive has the format %q, want one older than %q", old, currentFormat)
	}
	dataDir := DataDir{t.TempDir()}
	if _, err := dataDir.restore(t.Context(), Archive(bytes.NewReader(archive)), nil); err != nil {
		t.Fatal(err)
	}
	if _, err := dataDir.finish(); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(dataDir.Board(), "FORMAT")); err != nil || !bytes.Equal(got, currentFormat) {
		t.Errorf("the restored board has the format %q, %v, want %q", got, err, currentFormat)
	}
	restored := mustOpen(t, dataDir.Board())
	defer mustClose(t, restored)
	if got := checkJournal(t, restored); got != 5 {
		t.Errorf("got %d commits, want 5", got)
	}
}
