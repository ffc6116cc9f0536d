package site

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
	"github.com/placed-board/placed/internal/filewarn"
	"github.com/placed-board/placed/test/kit/testfile"
)

// The files are only a cache. When this fails, a full disk or a bad copy ends an event's page for good.
func TestDamagedFilesAreBuiltAgain(t *testing.T) {
	for name, c := range map[string]struct {
		change   func([]byte) []byte
		warnings int
	}{
		"intact":      {func(b []byte) []byte { return b }, 0},
		"empty":       {func([]byte) []byte { return nil }, 2},
		"cut short":   {func(b []byte) []byte { return b[:len(b)/2] }, 2},
		"wrong bytes": {func(b []byte) []byte { return bytes.Replace(b, []byte("IDAT"), []byte("idat"), 1) }, 2},
	} {
		synctest.Test(t, func(t *testing.T) {
			p := startParty(t)
			var log strings.Builder
			p.warnings = filewarn.New(slog.New(slog.NewTextHandler(&log, nil)), "")
			p.files.warnings = p.warnings
			p.paint(board.KindUser)
			p.setClosed(true)
			readPage := func() []byte {
				page, err := p.OpenEvent(t.Context(), 1, false)
				if err != nil {
					t.Fatalf("%s: %v", name, err)
				}
				defer page.Close()
				return []byte(testfile.Read(t, page.Name()))
			}
			want := readPage()
			for _, pattern := range []string{"*-page-*.zip", "*.zip"} {
				files, _ := filepath.Glob(filepath.Join(p.cfg.Dir, pattern))
				for _, file := range files {
					testfile.Write(t, file, string(c.change([]byte(testfile.Read(t, file)))))
					if err := os.Chtimes(file, time.Time{}, time.Now()); err != nil { // the disk's clock may be coarse
						t.Fatal(err)
					}
				}
				if !bytes.Equal(readPage(), want) {
					t.Errorf("%s: the page has changed", name)
				}
			}
			if got := strings.Count(log.String(), "is damaged"); got != c.warnings {
				t.Errorf("%s: %d warnings, want %d", name, got, c.warnings)
			}
			if got := p.Warnings(); len(got) != min(c.warnings, 1) {
				t.Errorf("%s: the status has the warnings %q", name, got)
			}
		})
	}
}
