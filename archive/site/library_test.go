package site

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testfile"
	"github.com/placed-board/placed/store/mem"
)

// A reset promises to end the pages of earlier events, so their files must go too. Other files are not ours to delete.
func TestFilesOfAReplacedBoardAreDeleted(t *testing.T) {
	dir := t.TempDir()
	kept := map[string]bool{"event-1-0000000000000007-0.zip": true, "event-1-0000000000000006-2.zip": false, "event-1.zip": true}
	for name := range kept {
		testfile.Write(t, filepath.Join(dir, name), "")
	}
	NewLibrary(dir, 7, mem.New(), nil, nil, nil)
	for name, want := range kept {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s: %v, want kept: %v", name, err, want)
		}
	}
}
