package testprogram

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// Release is an earlier version of placed, and the commit that it is built from.
type Release struct{ Number, Commit string }

// The releases that the tests of upgrades run.
var (
	PreviousRelease = Release{"0.7.0", "817c29e"} // may share a cluster with this build
	OlderRelease    = Release{"0.6.0", "cf648e2"} // may not
)

// releasesMu keeps the tests of one process from building the same release at once.
var releasesMu sync.Mutex

// Program returns the path of the release's program, such as .cache/releases/placed-0.7.0 in the repository.
// It builds a missing program from git's history. Without that history, it skips the test.
func (r Release) Program(t testing.TB) string {
	t.Helper()
	releasesMu.Lock()
	defer releasesMu.Unlock()
	root, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(root, ".cache", "releases", "placed-"+r.Number)
	if _, err := os.Stat(program); err == nil {
		return program
	}
	if err := exec.CommandContext(t.Context(), "git", "-C", root, "cat-file", "-e", r.Commit).Run(); err != nil {
		t.Skipf("git lacks %s (%v). Fetch the whole history, or put that release at %s", r.Number, err, program)
	}
	// The rename keeps other processes from running a file that is half written.
	const script = `git archive "$1" | tar -x -C "$2" && go build -C "$2" -o "$3.$$" ./cmd/placed && mv "$3.$$" "$3"`
	build := exec.CommandContext(t.Context(), "sh", "-c", script, "sh", r.Commit, t.TempDir(), program)
	build.Dir = root
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build %s: %v\n%s", r.Number, err, out)
	}
	return program
}

// moduleRoot returns the folder with go.mod.
func moduleRoot() (string, error) {
	modFile, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	return filepath.Dir(strings.TrimSpace(string(modFile))), nil
}
