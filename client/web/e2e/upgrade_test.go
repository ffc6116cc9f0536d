//go:build integration

package e2e

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testfile"
	"github.com/placed-board/placed/internal/testkit/testport"
	"github.com/placed-board/placed/internal/testkit/testprogram"
)

// The release from which nodes upgrade one by one.
const previousRelease, previousCommit = "0.7.0", "817c29e"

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
	runUpgrade(t, buildPreviousRelease(t), "upgrade-release.test.mjs")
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
	original, err := filepath.Abs("../dist/SOURCE_HASH")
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

// buildPreviousRelease builds that release from git's history. Without the history, it skips the test.
// PLACED_SYSTEM_RELEASES may name a folder of built programs instead, such as placed-0.7.0.
func buildPreviousRelease(t *testing.T) string {
	t.Helper()
	if folder := os.Getenv("PLACED_SYSTEM_RELEASES"); folder != "" {
		return filepath.Join(folder, "placed-"+previousRelease)
	}
	if err := exec.CommandContext(t.Context(), "git", "cat-file", "-e", previousCommit).Run(); err != nil {
		t.Skipf("git lacks %s: %v. Fetch the whole history, or set PLACED_SYSTEM_RELEASES", previousRelease, err)
	}
	program := filepath.Join(t.TempDir(), "placed")
	const script = `git -C ../../.. archive "$1" | tar -x -C "$2" && go build -C "$2" -o "$3" ./cmd/placed`
	build := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", previousCommit, t.TempDir(), program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", previousRelease, err, out)
	}
	return program
}
