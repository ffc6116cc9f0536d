//go:build unix

package system_test

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
)

// binaries is the directory of the programs under test.
var binaries string

// placedBinary returns the path of the normal build.
func placedBinary() string { return filepath.Join(binaries, "placed") }

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	dir, err := os.MkdirTemp("", "placed-system-test-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	binaries = cmp.Or(os.Getenv("PLACED_SYSTEM_BINARIES"), dir) // the children of TestMutants share them, which saves linking
	if err := build(placedBinary()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() {
		if startedRing != nil {
			_ = startedRing.Kill()
		}
		if startedCassandra != nil {
			_ = startedCassandra.Kill()
		}
	}()
	return m.Run()
}

func build(path string, flags ...string) error {
	args := append([]string{"build", "-ldflags=-w", "-o", path}, flags...) // linking is faster without DWARF
	out, err := exec.Command("go", append(args, "github.com/placed-board/placed/cmd/placed")...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("build placed: %w\n%s", err, out)
	}
	return nil
}

// crashingBinary builds the program that dies at the crash point named by PLACED_CRASH_AT, once.
var crashingBinary = sync.OnceValues(func() (string, error) {
	path := filepath.Join(binaries, "placed-crashing")
	return path, build(path, "-tags", "crashpoints")
})
