//go:build integration && unix

package system

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/placed-board/placed/test/kit/testprogram"
)

// mutantPatches are the changes to the product's code. They call testdata/mutants, or test the variable mutant.
var mutantPatches = []struct{ file, old, new string }{
	{"cmd/placed/internal/serve/serve.go", "\tdeps.Log = log", "\tdeps.Log, deps.WrapStore = log, mutantStore"},
	{"actors/shard/outbox.go", "\treturn s.unconfirmed < UnconfirmedMax &&", "\treturn IgnoreRoom || s.unconfirmed < UnconfirmedMax &&"},
	{"actors/feed/feed.go", "c := f.ensureChunk(t.Chunk)", "c := f.ensureChunk(t.Chunk); if IgnoreGaps { c.received = max(c.received, t.Sequence-1) }"},
	{"store/cassandra/host_policy.go", "if !a.comesLast(", `if mutant == "no-avoiding" || !a.comesLast(`},
	{"actors/internal/fitness/sides.go", "If(lostTie)", `If(lostTie || mutant == "all-leave" && len(f.Outsiders) > 0)`},
	{"actors/settings_actor.go", "a.health.MayPlan()", `(a.health.MayPlan() || mutant == "early-plans")`},
	{"store/pebble/config.go", "FS: vfs.Default", "FS: mutantDisk()"},
	{"transport/duties.go", "if needed == 0", `if mutant == "stale-readers" || needed == 0`},
}

// faultyBinary builds placed with faults, once for all tests. Environment variables turn them on: PLACED_CRASH_AT names
// a crash point, PLACED_CLOCK_FILE shifts the clock, PLACED_KILL_AT_WRITE counts the writes until a kill,
// PLACED_NEXT_FORMAT adds a step to the migration, and PLACED_MUTANT names a rule to break.
// The product's code has no hooks for mutants: the patched files exist only for this build.
var faultyBinary = sync.OnceValues(func() (string, error) {
	overlay, err := writeOverlay(filepath.Join(binaries, "overlay"))
	if err != nil {
		return "", err
	}
	path := filepath.Join(binaries, "placed-faulty")
	return testprogram.Build(path, testprogram.PlacedPackage, "-tags", "crashpoints", "-overlay", overlay)
})

// writeOverlay writes the patched files into dir and returns the path of a file for `go build -overlay`.
func writeOverlay(dir string) (string, error) {
	root, err := filepath.Abs("../..")
	if err != nil {
		return "", err
	}
	mutants := filepath.Join(root, "test", "system", "testdata", "mutants")
	replace := map[string]string{
		filepath.Join(root, "cmd/placed/internal/serve/mutant.go"): filepath.Join(mutants, "store.go"),
		filepath.Join(root, "actors", "shard", "mutant.go"):        filepath.Join(mutants, "shard.go"),
		filepath.Join(root, "actors", "feed", "mutant.go"):         filepath.Join(mutants, "feed.go"),
		filepath.Join(root, "store", "migrate", "mutant.go"):       filepath.Join(mutants, "migrate.go"),
		filepath.Join(root, "store", "pebble", "mutant.go"):        filepath.Join(mutants, "disk.go"),
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	for i, p := range mutantPatches {
		path := filepath.Join(root, filepath.FromSlash(p.file))
		source, err := os.ReadFile(path)
		if err != nil {
			return "", err
		}
		if n := strings.Count(string(source), p.old); n != 1 {
			return "", fmt.Errorf("%s contains %q %d times, want once: adapt mutantPatches", p.file, p.old, n)
		}
		patched := strings.Replace(string(source), p.old, p.new, 1)
		if strings.Contains(p.new, "mutant ==") {
			patched = strings.Replace(patched, "import (", `import ("os";`, 1) + `var mutant = os.Getenv("PLACED_MUTANT")`
		}
		replace[path] = filepath.Join(dir, fmt.Sprintf("%d.go", i))
		if err := os.WriteFile(replace[path], []byte(patched), 0o600); err != nil {
			return "", err
		}
	}
	text, err := json.Marshal(map[string]any{"Replace": replace})
	if err != nil {
		return "", err
	}
	path := filepath.Join(dir, "overlay.json")
	return path, os.WriteFile(path, text, 0o600)
}
