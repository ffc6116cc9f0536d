// Package testprogram builds and finds the programs that tests run as separate processes.
package testprogram

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
)

// PlacedPackage is the import path of the program placed.
const PlacedPackage = "github.com/placed-board/placed/cmd/placed"

// Placed returns the path of the program placed. The Makefile links it once for all integration tests, and names it in
// the environment variable TEST_PLACED. Without that variable, Placed builds it in dir.
func Placed(dir string) (string, error) {
	if path := os.Getenv("TEST_PLACED"); path != "" {
		return path, nil
	}
	return Build(filepath.Join(dir, "placed"), PlacedPackage)
}

// Build runs go build with the given flags, and returns the path of the program. On Windows, that is path with ".exe" added.
func Build(path, pkg string, flags ...string) (string, error) {
	if err := DependOnSources(); err != nil {
		return "", err
	}
	if runtime.GOOS == "windows" {
		path += ".exe"
	}
	args := slices.Concat([]string{"build", "-ldflags=-w", "-o", path}, flags, []string{pkg}) // linking is faster without DWARF
	if out, err := exec.Command("go", args...).CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", pkg, err, out)
	}
	return path, nil
}
