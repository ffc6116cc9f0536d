//go:build integration && campaign

package browser

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// TestCounterShowsPlantedBugs fails if the demo's counter stays green although its store loses and repeats tiles.
func TestCounterShowsPlantedBugs(t *testing.T) {
	const command, healthy, faulty = "../../cmd/placed/", "Store: embedded,", "Store: &faultyStore{Store: embedded},"
	source := testfile.Text(t, command+"demo_store.go")
	if !strings.Contains(source, healthy) {
		t.Fatalf("demo_store.go lacks %q: adapt this test", healthy)
	}
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{
		command + "demo_store.go":   testfile.Temp(t, "demo_store.go", strings.Replace(source, healthy, faulty, 1)),
		command + "faulty_store.go": "testdata/faulty_store.go",
	}})
	if err != nil {
		t.Fatal(err)
	}
	program, overlayFile := filepath.Join(t.TempDir(), "placed"), testfile.Temp(t, "overlay.json", overlay)
	s := newServer(t, cooldown)
	s.program, err = testprogram.Build(program, testprogram.PlacedPackage, "-overlay", overlayFile)
	if err != nil {
		t.Fatal(err)
	}
	runOnClusterDemo(t, s, "counter.test.mjs", t.ArtifactDir())
}
