// Package testmutant builds a package's tests with deliberate bugs, to show that its simulation catches them.
// The simulation is the test TestSim. It reports a broken rule in a line of the form "seed 7: RULE: details".
package testmutant

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/test/kit/testfile"
	"github.com/placed-board/placed/test/kit/testjson"
)

// Patch is a source file, a text that occurs once in it, and the replacement. In the replacement, OLD stands for the
// old text, and MUTANT for a condition that is true while this mutant runs.
type Patch [3]string

// Program is the path of a test program with mutants.
type Program string

// Build builds the tests of the current directory. All mutants share that one build.
func Build(t *testing.T, mutants map[string][]Patch) Program {
	program := filepath.Join(t.TempDir(), "mutants.exe")
	overlay := writeOverlay(t, mutants)
	build := exec.CommandContext(t.Context(), "go", "test", "-c", "-vet=off", "-ldflags=-w", "-overlay", overlay, "-o", program)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the mutants: %v\n%s", err, out)
	}
	return Program(program)
}

// Simulate runs the simulation with one mutant, and returns its output.
func (p Program) Simulate(t *testing.T, name string, seeds uint64) ([]byte, error) {
	run := exec.CommandContext(t.Context(), string(p), "-test.run=^TestSim$")
	run.Env = append(os.Environ(), "PLACED_MUTANT="+name, fmt.Sprint("PLACED_SIM_SEEDS=", seeds))
	return run.CombinedOutput()
}

var caught = regexp.MustCompile(`seed \d+: (\w+): .*`)

// WantCaught fails unless the simulation catches a mutant. It returns the rule that the mutant has broken.
func (p Program) WantCaught(t *testing.T, name string, seeds uint64) (rule string) {
	out, err := p.Simulate(t, name, seeds)
	found := caught.FindSubmatch(out)
	if err == nil || found == nil || string(found[1]) == "panic" {
		t.Fatalf("no check caught it within %d seeds: %v\n%s", seeds, err, out)
	}
	t.Logf("caught at %s", found[0])
	return string(found[1])
}

// WantQuoted fails unless the text of each patch occurs once in its file.
func WantQuoted(t *testing.T, mutants map[string][]Patch) { writeOverlay(t, mutants) }

// writeOverlay writes the patched files, and returns the path of an overlay file for the go command.
func writeOverlay(t *testing.T, mutants map[string][]Patch) string {
	sources := map[string][]byte{}
	for _, name := range slices.Sorted(maps.Keys(mutants)) { // the same text each time, for the build cache
		for _, p := range mutants[name] {
			file, old, replacement := p[0], []byte(p[1]), p[2]
			original, err := os.ReadFile(file)
			if n := bytes.Count(original, old); n != 1 {
				t.Fatalf("%s contains %q %d times, want once (%v): adapt the mutant %q", file, old, n, err, name)
			}
			if sources[file] == nil {
				sources[file] = original
				clause := regexp.MustCompile(`(?m)^package \w+`).Find(original)
				declaration := fmt.Appendf(nil, `%s; import "os"; var mutant = os.Getenv("PLACED_MUTANT")`, clause)
				sources[filepath.Join(filepath.Dir(file), "mutant.go")] = declaration
			}
			text := strings.NewReplacer("OLD", p[1], "MUTANT", fmt.Sprintf("(mutant == %q)", name)).Replace(replacement)
			sources[file] = bytes.Replace(sources[file], old, []byte(text), 1)
		}
	}
	replace := map[string]string{}
	for file, source := range sources {
		replace[file] = testfile.Temp(t, "overlay", source)
	}
	return testfile.Temp(t, "overlay", testjson.Encode(t, map[string]any{"Replace": replace}))
}
