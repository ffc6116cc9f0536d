package wire

import (
	"go/build"
	"slices"
	"strings"
	"testing"
)

func TestImportsOnlyBoardAndStandardLibrary(t *testing.T) {
	const boardPath = "github.com/placed-board/placed/board"
	allPlatforms := build.Default
	allPlatforms.UseAllFiles = true
	pkg, err := allPlatforms.ImportDir(".", 0)
	if err != nil || !slices.Contains(pkg.Imports, boardPath) {
		t.Fatalf("got imports %v, %v; want board among them", pkg.Imports, err)
	}
	for _, path := range pkg.Imports {
		if path != boardPath && strings.Contains(path, ".") {
			t.Errorf("wire must not import %s", path)
		}
	}
}
