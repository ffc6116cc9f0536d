//go:build integration && unix

package system_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/placed-board/placed/internal/testkit/testprogram"
)

// mutantPatches are the changes that call the mutants of testdata/mutants from the product's code.
var mutantPatches = []struct{ file, old, new string }{
	{"cmd/placed/serve.go", "\tdeps.Log = log", "\tdeps.Log, deps.WrapStore = log, mutantStore"},
	{"actors/user/shard_outbox.go", "\treturn s.unconfirmed < ShardUnconfirmedMax &&", "\treturn IgnoreRoom || s.unconfirmed < ShardUnconfirmedMax &&"},
	{"actors/feed/feed.go", "c := f.chunk(t.Chunk)", "c := f.chunk(t.Chunk); if IgnoreGaps { c.received = max(c.received, t.Sequence-1) }"},
}

// mutated builds the program that breaks the rule named by PLACED_MUTANT, once. The product's code has no hooks for this: the patched files
// exist only for this build.
var mutated = sync.OnceValues(func() (string, error) {
	overlay, err := writeOverlay(filepath.Join(binaries, "overlay"))
	if err != nil {
		return "", err
	}
	return testprogram.Build(filepath.Join(binaries, "placed-mutated"), testprogram.PlacedPackage, "-overlay", overlay)
})

// writeOverlay writes the patched files into dir and returns the path of a file for `go build -overlay`.
func writeOverlay(dir string) (string, error) {
	root, err := filepath.Abs("..")
	if err != nil {
		return "", err
	}
	mutants := filepath.Join(root, "system_test", "testdata", "mutants")
	replace := map[string]string{
		filepath.Join(root, "cmd", "placed", "mutant.go"):  filepath.Join(mutants, "store.go"),
		filepath.Join(root, "actors", "user", "mutant.go"): filepath.Join(mutants, "user.go"),
		filepath.Join(root, "actors", "feed", "mutant.go"): filepath.Join(mutants, "feed.go"),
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
		replace[path] = filepath.Join(dir, fmt.Sprintf("%d.go", i))
		if err := os.WriteFile(replace[path], []byte(strings.Replace(string(source), p.old, p.new, 1)), 0o600); err != nil {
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

// TestMutantsBuild finds patches that no longer fit the product's code, before somebody runs the long TestMutants.
func TestMutantsBuild(t *testing.T) {
	t.Parallel()
	if _, err := mutated(); err != nil {
		t.Fatal(err)
	}
}
