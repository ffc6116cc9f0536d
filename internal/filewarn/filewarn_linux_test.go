//go:build integration

package filewarn

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/test/kit/smalldisk"
)

// An operator who has freed the disk must see that it has helped, without waiting for the next write.
func TestWarningEndsWhenTheDiskIsFreed(t *testing.T) {
	const diskBytes = 20 << 20
	disk, ok := smalldisk.Mount(t, diskBytes)
	if !ok {
		t.Skip("no permission to mount a small disk: run the test as root")
	}
	filler := filepath.Join(disk, "filler")
	w := New(slog.New(slog.DiscardHandler), "cannot save")
	w.NoteWrite(os.WriteFile(filler, make([]byte, diskBytes+1), 0o600))
	for _, step := range []struct {
		fillerBytes int64
		warns       bool
	}{{diskBytes, true}, {diskBytes - 1<<20, true}, {0, false}} {
		if err := os.Truncate(filler, step.fillerBytes); err != nil {
			t.Fatal(err)
		}
		if got := w.Current(); (len(got) > 0) != step.warns || w.WriteFailedWithin(WriteWarnedFor) != step.warns {
			t.Errorf("with %d bytes used: got %q, want a warning: %v", step.fillerBytes, got, step.warns)
		}
	}
}
