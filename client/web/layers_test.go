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

// TestImportsGoDown keeps the DOM out of the worker, and the features out of the first load.
func TestImportsGoDown(t *testing.T) {
	layers := []string{"protocol", "engine", "page", "features"}
	layerOf := func(name string) int { return slices.Index(layers, strings.Split(name, "/")[1]) }
	imports := regexp.MustCompile(`(?m)^import (type )?[^;]*from "(\.[^"]+)";`)
	found := 0
	for _, name := range scripts(t) {
		for _, m := range imports.FindAllStringSubmatch(string(readFile(t, sources, name)), -1) {
			found++
			from, to := layerOf(name), layerOf(path.Join(path.Dir(name), m[2]))
			if from < 0 || from >= to {
				continue
			}
			if typeOfFeature := m[1] != "" && layers[from] == "page"; !typeOfFeature {
				t.Errorf("%s imports %s", name, m[2])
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
		if bytes.Contains(readFile(t, FS(), name), []byte(`"lang.name"`)) {
			t.Errorf("%s contains i18n.ts: import what needs texts from ../../app.js", name)
		}
	}
}
