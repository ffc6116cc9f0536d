package transfer

import (
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/services/archive"
	"github.com/placed-board/placed/test/kit/testfile"
)

func TestSizeOfAPxlsBoard(t *testing.T) {
	const log = "2023-10-29 02:10:00,000\tann\t2\t2\t1\tuser place\n"
	const colours = `"palette": ["#FFFFFF", "#000000"]}`
	for _, c := range []struct {
		history, info            string
		widthFlag, width, height int
		err                      string
	}{
		{history: log, info: `{"width": 20, "height": 10, ` + colours, width: 20, height: 10},
		{history: log, info: `{"width": "20", "height": 10.0, ` + colours, widthFlag: 30, width: 30, height: 10},
		{history: log, info: "ffffff\n000000\n", width: 1000, height: 1000},
		{history: log, info: `{"width": 20, "height": 0, ` + colours, err: "height cannot be 0"},
		{history: "1,ann,2,2,1\n", info: `{"width": 20, "height": 10, ` + colours, width: 1000, height: 1000},
	} {
		command := ImportCommand{Palette: testfile.Temp(t, "info.json", c.info), Width: c.widthFlag}
		path := testfile.Temp(t, "history", c.history)
		config := archive.ImportConfig{Paths: []string{path}, Settings: board.DefaultSettings()}
		err := command.layout(&config)
		if c.err != "" && err != nil && strings.Contains(err.Error(), c.err) {
			continue
		}
		if l := config.Layout; err != nil || l.Width != c.width || l.Height != c.height || len(l.Palette) != 2 {
			t.Errorf("%+v: %+v, %v", c, l, err)
		}
	}
}

func TestHistoriesInAPxlsFolder(t *testing.T) {
	dir := t.TempDir()
	want := []string{filepath.Join(dir, "pixels.log"), filepath.Join(dir, "pixels_c71.sanit.log.tar.xz")}
	others := []string{filepath.Join(dir, "shadowbannedPixels.log"), filepath.Join(dir, "user_keys.csv")}
	for _, path := range slices.Concat(want, others) {
		if err := os.WriteFile(path, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if got, err := historyFiles([]string{dir}, io.Discard); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}
