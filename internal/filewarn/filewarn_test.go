package filewarn

import (
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// A folder of damaged files must not flood the log, nor keep later damage out of it.
func TestLogNamesOnlyTheFirstUnusableFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		w := New(slog.New(slog.NewTextHandler(&log, nil)), "cannot save")
		for files, want := range map[int]int{1: 1, 1000: unusableLoggedMax, 2: 2} {
			log.Reset()
			for range files {
				w.NoteUnusable("clip", io.ErrUnexpectedEOF)
			}
			if got := strings.Count(log.String(), "\n"); got != want || len(w.Current()) != 1 {
				t.Errorf("%d files: got %d lines and the warnings %q, want %d lines", files, got, w.Current(), want)
			}
			time.Sleep(UnusableWarnedFor)
		}
	})
}
