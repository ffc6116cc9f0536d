package app

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/placed-board/placed/board"
)

// TestSharedWarnings: a warning of another node shows once, and ends when that node withdraws it or falls silent.
func TestSharedWarnings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWarnings(&Config{})
		report := func(address string, warnings ...string) {
			_, _ = w.collect(t.Context(), warningsReport{Address: address, Warnings: warnings})
		}
		check := func(want ...string) {
			t.Helper()
			own, backup := func() []string { return []string{"disk", "ended"} }, func() *board.BackupStatus { return nil }
			setup := func() *BackupSetup { return nil }
			_ = w.Worker(own, func() []board.Fault { return nil }, backup, setup).Round(t.Context())
			if got := w.OfOthers([]string{"disk"}); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		report("b", "proxy", "files")
		report("a", "disk", "proxy")
		check("on the node a: proxy", "on the node b: files")
		report("a")
		check("on the node b: proxy", "on the node b: files")
		time.Sleep(warningsKeptFor)
		check()
	})
}
