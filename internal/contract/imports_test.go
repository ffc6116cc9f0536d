package contract

import (
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// mayImport lists the other top-level folders that each one may import. It is the table "Packages" of ARCHITECTURE.md.
var mayImport = map[string]string{
	"board":     "",
	"wire":      "board",
	"client":    "board wire",
	"store":     "board",
	"internal":  "board wire client",
	"archive":   "board store internal",
	"invites":   "board store internal",
	"cluster":   "internal",
	"actors":    "board wire store",
	"transport": "board wire internal",
	"bench":     "board wire client store internal archive",
	"cmd":       "board wire client store internal archive invites cluster actors transport",
}

func TestImportsGoDown(t *testing.T) {
	const ours = "github.com/placed-board/placed/"
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "../../...").Output()
	if err != nil {
		t.Fatal(err)
	}
	folder := func(path string) string {
		first, _, _ := strings.Cut(strings.TrimPrefix(path, ours), "/")
		return first
	}
	found := 0
	for line := range strings.Lines(string(out)) {
		paths := strings.Fields(line)
		from := folder(paths[0])
		for _, path := range paths[1:] {
			if !strings.HasPrefix(path, ours) || folder(path) == from {
				continue
			}
			found++
			if !slices.Contains(strings.Fields(mayImport[from]), folder(path)) {
				t.Errorf("%s imports %s", paths[0], path)
			}
		}
	}
	if found < 50 {
		t.Errorf("found only %d imports between folders", found)
	}
}
