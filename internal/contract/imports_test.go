package contract

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// mayImport lists the other top-level folders that each one may import. "Packages" in ARCHITECTURE.md gives the rough order.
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

const ours = "github.com/placed-board/placed/"

// listImports returns a row for each package: its path, then those of its imports.
func listImports(t *testing.T, pattern string) (rows [][]string) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, pattern).Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(out)) {
		rows = append(rows, strings.Fields(line))
	}
	return rows
}

func TestImportsGoDown(t *testing.T) {
	folder := func(path string) string {
		first, _, _ := strings.Cut(strings.TrimPrefix(path, ours), "/")
		return first
	}
	found := 0
	for _, paths := range listImports(t, "../../...") {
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

// coreMayImport lists what each package below actors/ may import of this module, besides board and store.
var coreMayImport = map[string]string{
	"partition":         "",
	"settings":          "actors/partition",
	"user":              "actors/partition wire",
	"region":            "actors/partition actors/user",
	"feed":              "actors/partition actors/user actors/region wire",
	"envelope":          "actors/user actors/region actors/feed wire",
	"internal/coretest": "actors/partition wire",
}

// impure matches what no core may import: other modules such as protoactor, clocks, locks, randomness and I/O.
var impure = regexp.MustCompile(`\.|^(time|context|sync|math/rand|crypto/rand|os|net|log)\b`)

// The simulation can replay a seed only while the cores depend on nothing but their arguments.
func TestCoresImportOnlyLowerCores(t *testing.T) {
	found := 0
	for _, paths := range listImports(t, "../../actors/...") {
		core, ok := strings.CutPrefix(paths[0], ours+"actors/")
		if !ok {
			continue
		}
		found++
		allowed := strings.Fields("board store " + coreMayImport[core])
		for _, path := range paths[1:] {
			own, isOwn := strings.CutPrefix(path, ours)
			if isOwn && !slices.Contains(allowed, own) || !isOwn && impure.MatchString(path) && core != "internal/coretest" {
				t.Errorf("%s imports %s", paths[0], path)
			}
		}
	}
	if found != len(coreMayImport) {
		t.Errorf("found %d packages below actors/, but coreMayImport lists %d", found, len(coreMayImport))
	}
}
