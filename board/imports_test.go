package board

import (
	"go/build"
	"slices"
	"strings"
	"testing"
)

func TestImportsOnlyPureStandardPackages(t *testing.T) {
	allPlatforms := build.Default
	allPlatforms.UseAllFiles = true
	pkg, err := allPlatforms.ImportDir(".", 0)
	if err != nil || len(pkg.Imports) == 0 {
		t.Fatalf("found no imports: %v", err)
	}
	impure := []string{"time", "context", "log", "log/slog", "os", "math/rand", "math/rand/v2"}
	for _, path := range pkg.Imports {
		if strings.Contains(path, ".") || slices.Contains(impure, path) {
			t.Errorf("board must not import %s", path)
		}
	}
}
