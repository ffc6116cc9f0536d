//go:build unix

package backup

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func chmod(t *testing.T, path string, mode fs.FileMode) {
	t.Helper()
	if err := os.Chmod(path, mode); err != nil {
		t.Fatal(err)
	}
}

func modeOf(t *testing.T, path string) fs.FileMode {
	t.Helper()
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	return info.Mode().Perm()
}

// TestOthersCannotReadTheBoard: boards in a world-readable data directory become private. Group access is kept.
func TestOthersCannotReadTheBoard(t *testing.T) {
	for name, c := range map[string]struct{ dataDir, board, want fs.FileMode }{
		"made by hand":             {0o755, 0o755, 0o700},
		"world-writable":           {0o777, 0o777, 0o700},
		"made by placed":           {0o700, 0o755, 0o755},
		"for a group":              {0o750, 0o755, 0o755},
		"group may read the board": {0o755, 0o750, 0o750},
	} {
		dataDir := DataDir{t.TempDir()}
		boards := []string{dataDir.Board(), dataDir.Board() + ".replaced-1"}
		foreign := filepath.Join(dataDir.Dir, "boards")
		for _, path := range append(boards, foreign) {
			if err := os.Mkdir(path, 0o700); err != nil {
				t.Fatal(err)
			}
			chmod(t, path, c.board)
		}
		chmod(t, dataDir.Dir, c.dataDir)
		dataDir.KeepPrivate(discardLog)
		for _, path := range boards {
			if got := modeOf(t, path); got != c.want {
				t.Errorf("%s: %s has mode %#o, want %#o", name, path, got, c.want)
			}
		}
		if modeOf(t, foreign) != c.board || modeOf(t, dataDir.Dir) != c.dataDir {
			t.Errorf("%s: the mode of a folder that is not a board has changed", name)
		}
	}
}

// TestOthersCannotReadTemporaryBoards: a backup's checkpoint and a board that is being restored are private too.
func TestOthersCannotReadTemporaryBoards(t *testing.T) {
	dataDir := DataDir{t.TempDir()}
	chmod(t, dataDir.Dir, 0o755)
	st := newBoard(t, dataDir.Board())
	defer mustClose(t, st)
	_, release, err := st.FilesForBackup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if got := modeOf(t, dataDir.Board()+".checkpoint"); got != 0o700 {
		t.Errorf("the checkpoint has mode %#o, want 0700", got)
	}
	if err := release(); err != nil {
		t.Fatal(err)
	}
	if err := dataDir.StageDraft(discardLog, leaveAsItIs); err != nil {
		t.Fatal(err)
	}
	if got := modeOf(t, dataDir.draft()); got != 0o700 {
		t.Errorf("the staged board has mode %#o, want 0700", got)
	}
}
