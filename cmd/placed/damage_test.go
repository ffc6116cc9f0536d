package main

import (
	"os"
	"path/filepath"
	"testing"
)

// The operator of a damaged board must learn what has happened, and the advice must work.
func TestDamagedBoardAdvisesARestore(t *testing.T) {
	for name, damage := range map[string]func(table string) error{
		"missing": os.Remove,
		"changed": func(table string) error {
			content := []byte(readText(t, table))
			content[10] ^= 0x55
			return os.WriteFile(table, content, 0o600)
		},
	} {
		t.Run(name, func(t *testing.T) {
			dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "board.tar")
			t.Setenv("PLACED_DATA_DIR", dir)
			s := startServe(t, "--width=20", "--height=20")
			ann := s.login("Ann")
			s.stop()
			mustRun(t, "backup", archive)
			tables, _ := filepath.Glob(filepath.Join(dir, "board", "*.sst"))
			for _, table := range tables {
				if err := damage(table); err != nil {
					t.Fatal(err)
				}
			}
			r := tryToServe(t)
			wantContains(t, r.stderr, "the board in "+dir+" is damaged", "placed restore")
			if r.code != 2 {
				t.Errorf("got the exit code %d, after which systemd would start the node again", r.code)
			}
			mustRun(t, "restore", archive, "--yes")
			wantSignedIn(t, startServe(t), ann)
		})
	}
}
