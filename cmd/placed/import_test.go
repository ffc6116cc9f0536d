package main

import (
	"compress/gzip"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/client"
	"github.com/placed-board/placed/cmd/placed/internal/datadir"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/store"
	"github.com/placed-board/placed/test/kit/testrequest"
)

// writeHistory writes a CSV file in the 2017 format, and returns its path.
func writeHistory(t *testing.T, rows ...string) string {
	t.Helper()
	return tempFile(t, "history.csv", archive.Header2017+"\n"+strings.Join(rows, "\n")+"\n")
}

// TestImportThenServe: an imported board is served, with its times and users, and its journals pass verify.
func TestImportThenServe(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	t.Setenv("PLACED_DATA_DIR", dir)
	path := writeHistory(t, "1490991480000,ada,4,33,13", "1490991470000,bob,4,33,5", "1490991490000,ada,999,999,3", "nonsense")
	r := runPlaced(t.Context(), "import", path, "--quiet")
	if r.code != 0 || !strings.Contains(r.stdout, "imported 3 placements of 2 users from 3 rows") || !strings.Contains(r.stdout, "1 row left out") ||
		!strings.Contains(r.stderr, path+":5: 1 columns") {
		t.Fatalf("got %+v, want 3 rows imported and line 5 left out", r)
	}
	if r := runPlaced(t.Context(), "import", path); r.code != 1 || !strings.Contains(r.stderr, "holds a board already") || !isOneLine(lastLine(r.stderr)) {
		t.Errorf("a second import: %+v", r)
	}
	if r := runPlaced(t.Context(), "import", "--discard"); r.code != 1 || !strings.Contains(r.stderr, "nothing is removed") {
		t.Errorf("discarding an open board: %+v", r)
	}
	s := startServe(t)
	tile, err := (&client.API{URL: s.board}).Tile(t.Context(), 4, 33)
	if err != nil || tile.User != "ada" || tile.Colour != 13 || tile.AtMs != 1490991480000 || tile.Kind != "import" {
		t.Errorf("got tile %+v, %v; want ada's imported placement", tile, err)
	}
	for name, want := range map[string]int{"ada": http.StatusConflict, "cleo": http.StatusOK} {
		res, _ := testrequest.Do(t, http.DefaultClient, "POST", s.board+"/api/login/"+name, "", "Origin: "+s.board) // as a browser
		if res.StatusCode != want {
			t.Errorf("a guest asks for the name %s: status %d, want %d", name, res.StatusCode, want)
		}
	}
	if r := s.ctl("verify"); r.code != 0 {
		t.Errorf("verify: %+v", r)
	}
}

func lastLine(text string) string {
	lines := strings.SplitAfter(text, "\n")
	return lines[max(0, len(lines)-2)]
}

// TestInterruptedImportIsNotServed: serve refuses a partly imported board until the import is finished or discarded.
func TestInterruptedImportIsNotServed(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	path := writeHistory(t, "1490991480000,ada,4,33,13")
	interruptImport(t, dir)
	if r := runPlaced(t.Context(), "serve", "--data-dir", dir, "--listen", "127.0.0.1:0", "--admin-listen", ""); r.code != 1 ||
		!strings.Contains(r.stderr, "has not ended") {
		t.Fatalf("serve: %+v", r)
	}
	if r := runPlaced(t.Context(), "import", "--data-dir", dir, path); r.code != 1 || !strings.Contains(r.stderr, "placed import --discard") {
		t.Fatalf("import of something else: %+v", r)
	}
	mustRun(t, "import", "--data-dir", dir, "--discard")
	mustRun(t, "import", "--data-dir", dir, path)
}

// interruptImport creates the state of an import that was interrupted after its first commit.
func interruptImport(t *testing.T, dir string) {
	t.Helper()
	st, err := datadir.OpenQuietly(dir, os.Stderr)
	if err != nil {
		t.Fatal(err)
	}
	record := board.SettingsRecord{Settings: board.DefaultSettings(), By: "test", Why: "import of something"}
	record.State = board.StateLoading
	value, err := store.EncodeSettings(record)
	if err != nil {
		t.Fatal(err)
	}
	err = st.Create(t.Context(), store.Meta{Format: store.FormatVersion, Epoch: 1, Shards: board.UserShards})
	if err == nil {
		_, err = st.Commit(t.Context(), &store.Commit{Partition: store.Settings(), Head: store.Head{Version: 1, Attempt: 1}, Rows: []store.Row{{Value: value}}})
	}
	if err != nil || st.Close() != nil {
		t.Fatal(err)
	}
}

func TestImportRefuses(t *testing.T) {
	empty := t.TempDir()
	path := writeHistory(t, "1490991480000,ada,4,33,13")
	wrong := writeText(t, filepath.Join(empty, "wrong.txt"), "hello\n")
	for args, c := range map[string]struct {
		code int
		want string
	}{
		"":                                {2, "which files?"},
		empty:                             {2, "no *.csv"},
		filepath.Join(empty, "none.csv"):  {1, "does not exist"},
		wrong:                             {1, "wrong.txt: line 1"},
		path + " --width 10001":           {2, "width 10001"},
		path + " --origin 5":              {2, "--origin"},
		path + " --origin 99999999,0":     {2, "--origin"},
		path + " --palette " + wrong:      {2, "palette"},
		path + " --cooldown 1us":          {2, "cooldown"},
		path + " --region-size 7":         {2, "region size"},
		path + " --discard":               {2, "name no files"},
		path + " --temp-dir /nowhere/at":  {1, "temporary file"},
		path + " --width 4 --height 1000": {1, "(4,33) is outside of the board"},
	} {
		t.Run(args, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), "data")
			r := runPlaced(t.Context(), append([]string{"import", "--data-dir", dir, "--quiet"}, strings.Fields(args)...)...)
			if r.code != c.code || !strings.Contains(r.stderr, c.want) || !isOneLine(lastLine(r.stderr)) {
				t.Fatalf("%+v, want code %d and %q", r, c.code, c.want)
			}
		})
	}
}

// With --origin, a host takes a part of a history. The rest of it is not bad, however long it is.
func TestImportOfAPart(t *testing.T) {
	path := writeHistory(t, "1,ada,4,33,13", "2,bob,900,900,5", "3,bob,901,900,5")
	r := runPlaced(t.Context(), "import", path, "--data-dir", filepath.Join(t.TempDir(), "data"),
		"--origin=0,30", "--width=10", "--height=10", "--bad-rows-max=1")
	if r.code != 0 || !strings.Contains(r.stdout, "imported 1 placement") {
		t.Errorf("got %+v, want 1 placement imported", r)
	}
}

func TestBadRowsAreShownAndWritten(t *testing.T) {
	rows := []string{"1,a,1,2,3"}
	for i := range 50 {
		rows = append(rows, fmt.Sprintf("bad %d", i))
	}
	path, list := writeHistory(t, rows...), filepath.Join(t.TempDir(), "bad.txt")
	r := runPlaced(t.Context(), "import", "--data-dir", filepath.Join(t.TempDir(), "data"), "--bad-rows-file", list, path)
	written, err := os.ReadFile(list)
	if r.code != 0 || strings.Count(r.stderr, "left out: ") != 20 || err != nil || strings.Count(string(written), "\n") != 50 ||
		!strings.Contains(string(written), path+":52: ") {
		t.Fatalf("got %+v and the file %q, %v; want 20 rows printed and 50 written", r, written, err)
	}
}

// TestImportOfAFolder: capitals in names do not matter, a compressed copy is imported once, and what is not imported is named.
func TestImportOfAFolder(t *testing.T) {
	dir, folder := t.TempDir(), t.TempDir()
	one, two := archive.Header2017+"\n1490991480000,ada,4,33,13\n", archive.Header2017+"\n1490991490000,ada,5,33,13\n"
	for name, content := range map[string]string{"a.csv": one, "copy.CSV.GZ": gzipped(t, one), "B.CSV": two, "._a.csv": "macOS", "notes.txt": "hello"} {
		writeText(t, filepath.Join(folder, name), content)
	}
	r := runPlaced(t.Context(), "import", "--data-dir", dir, folder)
	copied := "left out " + filepath.Join(folder, "copy.CSV.GZ") + ": " + filepath.Join(folder, "a.csv") + " has the same placements"
	if r.code != 0 || !strings.Contains(r.stdout, "imported 2 placements") || !strings.Contains(r.stdout, copied) || !strings.Contains(r.stderr, "notes.txt") {
		t.Fatalf("%+v, want 2 placements, %q, and notes.txt named", r, copied)
	}
}

func gzipped(t *testing.T, content string) string {
	t.Helper()
	var b strings.Builder
	w := gzip.NewWriter(&b)
	if _, err := w.Write([]byte(content)); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}
