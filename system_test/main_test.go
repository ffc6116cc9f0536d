//go:build unix

// Package system_test runs real placed processes on real stores, lets people place tiles on them, and injects faults: it kills processes, cuts the
// network between them, and stops the store. Then it checks every promise of ARCHITECTURE.md.
//
// The fault campaign (TestFaults) has a function for each scenario, in faults_*_test.go. A scenario calls begin, injects faults between fault and
// the function that this returns, and ends with finish: everybody places again, all boards are equal to a replay of the journals, `placed ctl verify`
// finds nothing, and porcupine finds what users saw linearizable. Short scenarios run in `make test`, all of them in `make system-test`, which
// writes a report to results/system-test.md.
//
// TestMutants (`make system-mutants`) proves that the campaign can fail. It runs programs in which one rule is broken, and names the scenario that
// has to notice.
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

// binaries is where the programs under test are.
var binaries string

// placed is the program as it is released.
func placed() string { return filepath.Join(binaries, "placed") }

func TestMain(m *testing.M) { os.Exit(run(m)) }

func run(m *testing.M) int {
	dir, err := os.MkdirTemp("", "placed-system-test-")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer os.RemoveAll(dir)
	binaries = cmp.Or(os.Getenv("PLACED_SYSTEM_BINARIES"), dir) // the children of TestMutants share them, which saves linking
	if err := build(placed()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() {
		if theRing != nil {
			_ = theRing.Kill()
		}
		if theCassandra != nil {
			_ = theCassandra.Kill()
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

// crashing builds the program that dies at the crash point named by PLACED_CRASH_AT, once.
var crashing = sync.OnceValues(func() (string, error) {
	path := filepath.Join(binaries, "placed-crashing")
	return path, build(path, "-tags", "crashpoints")
})
