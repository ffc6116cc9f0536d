package web

import (
	"bytes"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/placed-board/placed/client/web/internal/source"
)

// scripts returns the TypeScript files of the page.
func scripts(t *testing.T) []string {
	t.Helper()
	names, err := source.Files(sources)
	if err != nil {
		t.Fatal(err)
	}
	return slices.DeleteFunc(names, func(name string) bool { return path.Ext(name) != ".ts" })
}

// TestImportsGoDown keeps the DOM out of the worker, and the features out of the first load. A folder imports only those before it.
func TestImportsGoDown(t *testing.T) {
	layers := []string{
		"src/protocol", "src/engine", "src/page/base", "src/page/board", "src/page", "src/features", "src/operators",
	}
	layerOf := func(name string) int {
		return slices.IndexFunc(layers, func(layer string) bool { return strings.HasPrefix(name, layer+"/") })
	}
	imports := regexp.MustCompile(`(?m)^import [^;]*from "(\.[^"]+)";`)
	found := 0
	for _, name := range scripts(t) {
		for _, m := range imports.FindAllStringSubmatch(string(readFile(t, sources, name)), -1) {
			found++
			from, to := layerOf(name), layerOf(path.Join(path.Dir(name), m[1]))
			if from >= 0 && from < to {
				t.Errorf("%s imports %s", name, m[1])
			}
		}
	}
	if found < 100 {
		t.Errorf("found only %d imports", found)
	}
}

// TestFeaturesShareTheTexts fails if a feature bundles its own copy of i18n.ts, which would stay English.
func TestFeaturesShareTheTexts(t *testing.T) {
	names, err := fs.Glob(FS(), "assets/features/*/index.js")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names {
		if bytes.Contains(readFile(t, FS(), name), []byte(`"status.connecting":`)) {
			t.Errorf("%s contains i18n.ts: import what needs texts from ../../app.js", name)
		}
	}
}
