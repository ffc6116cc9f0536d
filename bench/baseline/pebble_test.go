package baseline

import (
	"os"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// With a measured time of one nanosecond, each writer makes one placement.
func TestPebbleCommitsTwicePerPlacement(t *testing.T) {
	db, err := pebble.Open("", &pebble.Options{FS: vfs.NewMem(), Logger: quietLogger{pebble.DefaultLogger}})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	load := newPebbleLoad(db)
	result, err := load.run(t.Context(), PebbleConfig{InFlight: 400, Slots: 2, Duration: 1})
	if err != nil {
		t.Fatal(err)
	}
	if rows := load.rows.Load(); result.Latency.Count != 400 || rows != 800 {
		t.Errorf("got %d placements in %d rows, want 400 in 800", result.Latency.Count, rows)
	}
}

func TestPebbleLeavesNothingBehind(t *testing.T) {
	config := PebbleConfig{Dir: t.TempDir(), InFlight: 1, Slots: 1, Duration: 1}
	if _, err := Pebble(t.Context(), config); err != nil {
		t.Fatal(err)
	}
	left, err := os.ReadDir(config.Dir)
	if err != nil || len(left) != 0 {
		t.Errorf("got %d files and error %v, want none", len(left), err)
	}
}
