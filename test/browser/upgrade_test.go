//go:build integration

package browser

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testport"
	"github.com/placed-board/placed/test/kit/testprogram"
)

// TestPageOfAnotherBuild fails if an upgrade costs a player their queued tile, their place or their input, or if a
// page keeps reloading.
func TestPageOfAnotherBuild(t *testing.T) {
	t.Parallel()
	runUpgrade(t, buildWithAnotherPage(t), "upgrade.test.mjs")
}

// TestPageOfThePreviousRelease fails if a page that was opened before the upgrade cannot place afterwards, or if any
// page runs a mix of both releases.
func TestPageOfThePreviousRelease(t *testing.T) {
	t.Parallel()
	runUpgrade(t, testprogram.PreviousRelease.Program(t), "upgrade-release.test.mjs")
}

// runUpgrade runs a script against an owner and an edge of an old program. Each node that the script restarts comes
// back with the current program.
func runUpgrade(t *testing.T, oldProgram, script string) {
	t.Helper()
	owner, edge := newServer(t, cooldown), newServer(t, cooldown)
	current := owner.program
	owner.program, edge.program = oldProgram, oldProgram
	remote := testport.Browser.Free(t)
	owner.mustStart(t, "--gossip-listen", testport.Browser.Free(t), "--remote-listen", remote)
	edge.mustStart(t, "--edge-of", remote, "--data-dir", owner.data)
	owner.program, edge.program = current, current
	runScript(t, owner, script, t.ArtifactDir(), "PLACED_EDGE_URL="+edge.url, "PLACED_EDGE_CONTROL_URL="+edge.control(t))
}

// buildWithAnotherPage builds the current program with one changed file in its page, which makes that another build.
func buildWithAnotherPage(t *testing.T) string {
	t.Helper()
	original, err := filepath.Abs("../../client/web/dist/SOURCE_HASH")
	if err != nil {
		t.Fatal(err)
	}
	changed := testfile.Temp(t, "SOURCE_HASH", []byte("another build\n"))
	overlay, err := json.Marshal(map[string]map[string]string{"Replace": {original: changed}})
	if err != nil {
		t.Fatal(err)
	}
	flag := "-overlay=" + testfile.Temp(t, "overlay.json", overlay)
	program, err := testprogram.Build(filepath.Join(t.TempDir(), "placed"), testprogram.PlacedPackage, flag)
	if err != nil {
		t.Fatal(err)
	}
	return program
}
